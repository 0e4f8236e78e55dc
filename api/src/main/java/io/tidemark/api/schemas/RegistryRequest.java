package io.tidemark.api.schemas;

import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.http.ApiRequest;
import io.tidemark.api.http.HttpErrorException;
import io.tidemark.api.http.NumberParser;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.registry.subject.Subject;
import io.tidemark.schemas.format.SchemaError;
import io.tidemark.schemas.format.SchemaException;
import io.tidemark.schemas.registry.SchemaDefinition;
import io.tidemark.schemas.registry.SubjectNames;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Reads the path, the query and the body of a request to the registry. Ignores nulls and what it does not know. */
record RegistryRequest(ApiRequest request) {
    private static final List<String> RULE_SETS = List.of("ruleSet", "defaultRuleSet", "overrideRuleSet");
    private static final Pattern GUID = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    SubjectPermissions permissions() {
        return new SubjectPermissions(request.permissions());
    }

    /** Returns the subject in the path, or {@link Subject#GLOBAL} if the route has none. */
    String subject() {
        return Optional.ofNullable(request.path().get("subject"))
                .map(SubjectNames::check)
                .orElse(Subject.GLOBAL);
    }

    /** Works like {@link #subject}, and requires the right to read it. */
    String readableSubject() {
        permissions().requireRead(subject());
        return subject();
    }

    /** Returns the version in the path: a number, or {@link SchemaDefinition#LATEST}. */
    int version() {
        return version(request.variable("version"));
    }

    static int version(String text) {
        if (text.equalsIgnoreCase("latest") || text.equals("-1")) {
            return SchemaDefinition.LATEST;
        }
        return positive(text)
                .orElseThrow(() -> SchemaError.BAD_VERSION.exception("The version is " + SchemaException.quoted(text)
                        + ", but must be a number from 1 to " + Integer.MAX_VALUE + ", or \"latest\"."));
    }

    static Optional<Integer> positive(String text) {
        return NumberParser.parse(text, 1, Integer.MAX_VALUE).map(Long::intValue);
    }

    static Optional<UUID> guid(String text) {
        return GUID.matcher(text).matches() ? Optional.of(UUID.fromString(text)) : Optional.empty();
    }

    String variable(String name) {
        return request.variable(name);
    }

    /** Clients send {@code False}, {@code None} or {@code undefined} for a flag that is not set. */
    boolean flag(String name) {
        return text(name).equalsIgnoreCase("true");
    }

    String text(String name) {
        return request.query().text(name).orElse("");
    }

    /** Returns the pairs of the parameters {@code key} and {@code value}. */
    Map<String, String> properties() {
        List<String> keys = request.query().all("key");
        List<String> values = request.query().all("value");
        if (keys.size() != values.size()) {
            throw HttpErrorException.badRequest("Specify the parameter value once for each parameter key.");
        }
        Map<String, String> properties = new HashMap<>();
        IntStream.range(0, keys.size()).forEach(i -> properties.put(keys.get(i), values.get(i)));
        return properties;
    }

    /** Returns a parameter that counts entries. Clients send -1 or 0 for no limit. */
    Optional<Integer> count(String name) {
        return positive(text(name));
    }

    /** @throws SchemaException if the body has rules. To ignore them could store fields that should be encrypted. */
    JsonNode body() {
        JsonNode body = StrictJsonMapper.read(request.text());
        if (!body.isObject()) {
            throw HttpErrorException.badRequest("The body must be a JSON object.");
        }
        for (String field : RULE_SETS) {
            if (body.path(field).valueStream().anyMatch(rules -> !rules.isEmpty())) {
                throw SchemaError.RULE_SET.exception("The field " + field
                        + " has rules, but this registry does not support rule sets or field encryption."
                        + " Nothing was stored.");
            }
        }
        return body;
    }

    /** Returns the constant that a field names in any letter case; empty if the field is missing or null. */
    static <E extends Enum<E>> Optional<E> choice(JsonNode body, String field, Class<E> choices, SchemaError ifWrong) {
        if (!body.hasNonNull(field)) {
            return Optional.empty();
        }
        String given = body.get(field).asText();
        return Optional.of(EnumSet.allOf(choices).stream()
                .filter(choice -> choice.name().equalsIgnoreCase(given))
                .findFirst()
                .orElseThrow(() -> ifWrong.exception("The field " + field + " is " + SchemaException.quoted(given)
                        + ", but must be one of "
                        + EnumSet.allOf(choices).stream().map(Enum::name).collect(joining(", ")) + ".")));
    }
}
