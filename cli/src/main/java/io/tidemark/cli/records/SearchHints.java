package io.tidemark.cli.records;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.tidemark.api.search.Comparison;
import io.tidemark.api.search.Condition;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.Terminal;
import io.tidemark.client.page.ReadRecord;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Says which conditions of a search probably mean something else than the user thinks, and why an answer is empty. The
 * web page does the same, in hints.js. Used for one search.
 */
final class SearchHints {
    private static final int MAX_SHOWN_CHARS = 40;
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private final NewestRecords newest;
    private final String topic;
    private final TextFilter filter;
    private final ConditionOptions conditions;
    private final OtherCase otherCase;
    private final Set<String> hints = new LinkedHashSet<>();
    private final List<Wanted> otherFields = new ArrayList<>();
    private boolean hasPrinted;

    /**
     * A list of allowed values in a pattern, with a path such as {@code value.user.id}.
     *
     * @param isMet whether the answer shows that a record meets it
     */
    private record Wanted(String path, JsonNode allowed, boolean isMet) {
        String name() {
            return Condition.nameOf(path);
        }
    }

    SearchHints(
            ApiClient api,
            SourceOptions source,
            Map<String, String> range,
            TextFilter filter,
            ConditionOptions conditions) {
        this.filter = filter;
        this.newest = new NewestRecords(api, source, range, conditions);
        this.topic = source.topic;
        this.conditions = conditions;
        this.otherCase = new OtherCase(newest, conditions);
    }

    /** Also looks whether these fields are misspelled. */
    SearchHints alsoFor(List<String> names) {
        names.forEach(name -> otherFields.add(new Wanted(Condition.fullPath(name), NODES.arrayNode(), false)));
        return this;
    }

    /** Prints the hints for the conditions on standard error, at the first call. */
    void print(boolean hasRecords) {
        if (hasPrinted) {
            return;
        }
        hasPrinted = true;
        try {
            findHints(hasRecords);
        } catch (CommandFailure e) {
            hints.add("The conditions could not be checked for mistakes. " + e.getMessage());
        }
        hints.forEach(hint -> conditions.spec.commandLine().getErr().println("tidemark: " + Terminal.safe(hint)));
    }

    /** Returns a reason for an empty answer, unless a condition has got a hint. */
    Optional<String> whyEmpty() {
        if (!hints.isEmpty()) {
            return Optional.empty();
        }
        Optional<String> advice = conditions.parameters().isEmpty() ? filter.advice() : Optional.empty();
        String otherwise = advice.orElse("No records match.");
        try {
            RecordSample sample = newest.sample();
            return conditions
                    .key()
                    .flatMap(key -> missingField(new Wanted("key", NODES.arrayNode(), false))
                            .or(() -> numberKey(key, sample)))
                    .or(() -> Optional.of(
                            newest.isRangeEmpty()
                                    ? "The range has no records. Run \"tidemark histogram " + topic
                                            + "\" to see which times have records."
                                    : otherwise))
                    .map(Terminal::safe);
        } catch (CommandFailure hintsNeverFailACommand) {
            return Optional.of(otherwise);
        }
    }

    private void findHints(boolean hasRecords) {
        if (hasRecords) {
            newest.avoidScans();
        } else {
            filter.regexHint().ifPresent(hints::add);
        }
        Set<String> explained = new HashSet<>();
        for (Condition.AnyOf option : conditions.where) {
            for (Condition condition :
                    option.alternatives().stream().flatMap(List::stream).toList()) {
                boolean isFound = hasRecords
                        && option.alternatives().size() == 1
                        && condition.operator().equals("=");
                Optional<String> hint = hintFor(condition, isFound);
                if (hint.isPresent()) {
                    hints.add(hint.get());
                    explained.add(Condition.fullPath(condition.path()));
                }
            }
        }
        Stream.concat(wantedBy("", conditions.patterns(), hasRecords), otherFields.stream())
                .filter(field -> !field.isMet() && !explained.contains(field.path()))
                .distinct()
                .forEach(field -> missingField(field)
                        .or(() -> textField(field))
                        .or(() -> hiddenOtherField(field))
                        .ifPresent(hints::add));
        if (hints.isEmpty()) {
            otherCase.inOlderRecords().ifPresent(hints::add);
        }
    }

    /** @param isFound whether the result shows that a record meets the condition */
    private Optional<String> hintFor(Condition condition, boolean isFound) {
        if (isFound) {
            return otherCase.inSample(condition).or(() -> otherField(condition));
        }
        return hiddenField(condition.path(), condition.with(condition.operator(), condition.typed()))
                .or(() -> otherCase.inSample(condition))
                .or(() -> otherField(condition))
                .or(() -> new MisreadValues(newest, conditions).hintFor(condition))
                .or(() -> numberField(condition));
    }

    /** The levels of pino and bunyan are numbers, so {@code level=error} finds nothing. */
    private Optional<String> numberField(Condition condition) {
        if (condition.isKey() || !condition.equalsText() || !condition.text().matches("\\pL+")) {
            return Optional.empty();
        }
        List<JsonNode> values = newest.sample().valuesAt(Condition.fullPath(condition.path()));
        if (values.isEmpty() || !values.stream().allMatch(JsonNode::isNumber)) {
            return Optional.empty();
        }
        return Optional.of("The field " + Condition.nameOf(Condition.fullPath(condition.path()))
                + " is a number in recent records, such as " + values.getFirst() + ".");
    }

    private Optional<String> hiddenOtherField(Wanted field) {
        return otherFields.contains(field) ? hiddenField(field.path(), field.path()) : Optional.empty();
    }

    private Optional<String> hiddenField(String part, String typed) {
        if (!part.equals("key") || !newest.sample().paths().contains("value.key")) {
            return Optional.empty();
        }
        return Optional.of("key refers to the record's key. For a field named key, write value." + typed);
    }

    private Optional<String> otherField(Condition condition) {
        String word = condition.typed();
        boolean mayBeField = !condition.isKey()
                && word.matches("[\\pL_@$].*")
                && condition.value().isTextual();
        if (!mayBeField || !newest.sample().paths().contains(Condition.fullPath(word))) {
            return Optional.empty();
        }
        return Optional.of(condition.with(condition.operator(), word) + " compares with the text "
                + NODES.textNode(word) + ", and not with the field " + word
                + ". A condition cannot compare two fields.");
    }

    /** @param isOneMet whether a record is known to match one of the patterns */
    private static Stream<Wanted> wantedBy(String prefix, JsonNode patterns, boolean isOneMet) {
        boolean isMet = isOneMet && patterns.size() == 1;
        return patterns.valueStream().flatMap(JsonNode::propertyStream).flatMap(field -> {
            if (field.getKey().equals("$or")) {
                return wantedBy(prefix, field.getValue(), isMet);
            }
            return field.getValue().isArray()
                    ? Stream.of(new Wanted(prefix + field.getKey(), field.getValue(), isMet))
                    : wantedBy(prefix + field.getKey() + ".", NODES.arrayNode().add(field.getValue()), isMet);
        });
    }

    private Optional<String> missingField(Wanted field) {
        RecordSample sample = newest.sample();
        ArrayNode present = NODES.arrayNode().add(NODES.objectNode().put("exists", true));
        if (sample.records().isEmpty()
                || !sample.valuesAt(field.path()).isEmpty()
                || newest.sampleHas(field.path(), present)
                        .orElseGet(() -> !sample.isPlainJson() && !otherFields.contains(field))) {
            return Optional.empty();
        }
        String missing = "No recent record has the field " + field.name() + ".";
        if (field.path().startsWith("value.")
                && sample.valuesAt("value").stream().noneMatch(JsonNode::isObject)) {
            return Optional.of(
                    missing
                            + " Their values are neither JSON objects nor in a known format. --parse gives them fields, and --grep finds any text.");
        }
        if (sample.paths().contains("value.lambda." + field.name())) {
            return Optional.of(missing + " Did you mean lambda." + field.name() + "?");
        }
        if (sample.paths().contains("value." + field.path())) {
            return Optional.of(missing + " Did you mean value." + field.path() + "?");
        }
        return Optional.of(missing + sample.adviceOnMissing(field.name(), conditions.parse));
    }

    private Optional<String> textField(Wanted field) {
        boolean meansField =
                field.path().equals("value") && newest.sample().paths().contains("value.value");
        List<JsonNode> values = newest.sample().valuesAt(meansField ? "value.value" : field.path()).stream()
                .filter(value -> !value.isNull() && !"".equals(value.textValue()))
                .toList();
        JsonNode entry = field.allowed().path(0);
        String operator = entry.has(Comparison.NAME) ? Comparison.NAME : "numeric";
        JsonNode bound = entry.isNumber() ? entry : entry.path(operator).path(1);
        boolean needsOrder = field.allowed().size() == 1
                && bound.isValueNode()
                && !entry.path(operator).path(0).asText().equals("!=");
        if (!needsOrder || values.isEmpty() || !values.stream().allMatch(JsonNode::isTextual)) {
            return Optional.empty();
        }
        ArrayNode comparable = NODES.arrayNode();
        Stream.of("<", ">=")
                .forEach(side ->
                        comparable.addObject().putArray(operator).add(side).add(bound));
        if (newest.sampleHas(field.path(), comparable).orElse(true)) {
            return Optional.empty();
        }
        String example = values.get(0).asText().replaceFirst("(?s)^(.{" + MAX_SHOWN_CHARS + "}).+", "$1…");
        boolean isDate = bound.asText().matches("\\d{4}-.*");
        return Optional.of("The field " + field.name() + " is a string, such as \"" + example
                + "\". The search cannot compare that with " + bound.asText() + "."
                + (isDate ? " To select records by their timestamp, use --from and --to." : ""));
    }

    /** Java's serializers write a long, an int or a short as its bytes, the highest first. */
    private static Optional<String> numberKey(String typed, RecordSample sample) {
        if (!typed.matches("-?\\d{1,19}")) {
            return Optional.empty();
        }
        BigInteger number = new BigInteger(typed);
        byte[] asLong =
                ByteBuffer.allocate(Long.BYTES).putLong(number.longValue()).array();
        return sample.records().stream()
                .map(ReadRecord::key)
                .filter(key -> key.decoded().isEmpty()
                        && key.text().filter(text -> text.matches("\\P{Cc}*")).isEmpty())
                .map(key -> key.bytes().length)
                .filter(size -> List.of(Long.BYTES, Integer.BYTES, Short.BYTES).contains(size)
                        && number.bitLength() < size * Byte.SIZE)
                .findFirst()
                .map(size -> "Recent keys are not strings, but binary values of " + size + " bytes. For the number "
                        + typed + ", use --key base64:"
                        + Base64.getEncoder()
                                .encodeToString(Arrays.copyOfRange(asLong, Long.BYTES - size, Long.BYTES)));
    }
}
