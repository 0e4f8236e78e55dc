package io.tidemark.api.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.tidemark.api.route.PercentEncoding;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The query parameters of a request. A request with an unknown or repeated parameter is rejected. */
public final class QueryParameters {
    private final Map<String, String> values;

    /** What error messages call a parameter. */
    private final String noun;

    /** All values of each parameter, if the route allows to repeat one. */
    private final Map<String, List<String>> repeated = new TreeMap<>();

    /** The values that have a bare {@code +} in the URL, with a space in its place. */
    private final Map<String, String> spaced = new TreeMap<>();

    private QueryParameters(String noun, Map<String, String> values) {
        this.noun = noun;
        this.values = values;
    }

    /**
     * Parses the query string of a URL.
     *
     * @param raw the percent-encoded query string. A {@code +} is a plus sign and not a space, because timestamps can
     *     contain it. {@link #formText} and {@link #withSpaces} read it as a space.
     * @param known the names of the allowed parameters
     * @throws HttpErrorException 400 if the encoding is invalid, or if a parameter is unknown or repeated
     */
    static QueryParameters parse(String raw, List<String> known) {
        QueryParameters parsed = new QueryParameters("query parameter", new TreeMap<>());
        for (String pair : raw.split("&", -1)) {
            if (pair.isEmpty()) {
                continue;
            }
            int equals = pair.indexOf('=');
            String name = decode(equals < 0 ? pair : pair.substring(0, equals));
            String encoded = equals < 0 ? "" : pair.substring(equals + 1);
            String value = decode(encoded);
            if (!known.contains(name)) {
                throw HttpErrorException.badRequest("The query parameter \"" + ErrorTextShortener.text(name)
                        + "\" is unknown. "
                        + (known.isEmpty()
                                ? "This route has no query parameters."
                                : "The allowed parameters are " + String.join(", ", known) + "."));
            }
            if (parsed.values.putIfAbsent(name, value) != null) {
                throw HttpErrorException.badRequest("The query parameter " + name + " is given more than once.");
            }
            if (encoded.contains("+")) {
                parsed.spaced.put(name, decode(encoded.replace('+', ' ')));
            }
        }
        return parsed;
    }

    /** Works like {@link #parse}, but ignores unknown parameters. Of a repeated one, the first counts. */
    static QueryParameters parseKnown(String raw, List<String> known) {
        QueryParameters parsed = new QueryParameters("query parameter", new TreeMap<>());
        for (String pair : raw.split("&", -1)) {
            String[] nameAndValue = pair.split("=", 2);
            if (nameAndValue.length == 2 && known.contains(nameAndValue[0])) {
                String value = decode(nameAndValue[1]);
                parsed.values.putIfAbsent(nameAndValue[0], value);
                parsed.repeated
                        .computeIfAbsent(nameAndValue[0], _ -> new ArrayList<>())
                        .add(value);
            }
        }
        return parsed;
    }

    /** Returns parameters that came as the fields of a JSON body. */
    public static QueryParameters ofFields(Map<String, String> fields) {
        return new QueryParameters("field", fields);
    }

    /** Returns the parameters that have a value. A form sends {@code to=} for an input that was left empty. */
    public QueryParameters withoutEmptyValues(String... except) {
        QueryParameters filled = new QueryParameters(noun, new TreeMap<>(values));
        filled.values
                .entrySet()
                .removeIf(
                        entry -> entry.getValue().isEmpty() && !List.of(except).contains(entry.getKey()));
        filled.spaced.putAll(spaced);
        return filled;
    }

    /** Returns a copy in which one parameter has this value. */
    public QueryParameters with(String name, String value) {
        QueryParameters copy = new QueryParameters(noun, new TreeMap<>(values));
        copy.values.put(name, value);
        copy.spaced.putAll(spaced);
        copy.spaced.remove(name);
        return copy;
    }

    /** Returns the error for a parameter; {@code reason} is the rest of the sentence after its name. */
    public HttpErrorException invalid(String name, String reason) {
        return HttpErrorException.badRequest("The " + noun + " " + name + " " + reason + ".")
                .withReason(name, reason);
    }

    public Optional<String> text(String name) {
        return Optional.ofNullable(values.get(name));
    }

    /** Returns a value as forms encode it: a bare {@code +} is a space, and only {@code %2B} is a plus. */
    public Optional<String> formText(String name) {
        return withSpaces(name).or(() -> text(name));
    }

    /** Returns the strings of a value that is a JSON array of strings. Any other {@link #formText} is the only string. */
    public List<String> texts(String name) {
        Optional<String> text = formText(name);
        if (text.isPresent()
                && StrictJsonMapper.isJson(text.get(), 0)
                && StrictJsonMapper.read(text.get()) instanceof ArrayNode list
                && !list.isEmpty()
                && list.valueStream().allMatch(JsonNode::isTextual)) {
            return list.valueStream().map(JsonNode::asText).toList();
        }
        return text.stream().toList();
    }

    /** Returns the {@link #formText} if it differs from the {@link #text}. A search looks for both. */
    public Optional<String> withSpaces(String name) {
        return Optional.ofNullable(spaced.get(name));
    }

    /** Returns each value of a parameter of {@link #parseKnown}. */
    public List<String> all(String name) {
        return List.copyOf(repeated.getOrDefault(name, List.of()));
    }

    public String required(String name) {
        return text(name).orElseThrow(() -> invalid(name, "is missing"));
    }

    /**
     * Returns the value of a numeric parameter; absent if the parameter is missing.
     *
     * @throws HttpErrorException 400 if the value is not a whole number from {@code min} to {@code max}
     */
    public Optional<Long> number(String name, long min, long max) {
        return text(name)
                .map(value -> NumberParser.parse(value, min, max)
                        .orElseThrow(() -> wrong(name, value, "a whole number from " + min + " to " + max)));
    }

    /** Returns the numbers of a list with commas, none of them negative; an empty list if the parameter is missing. */
    public List<Integer> numbers(String name) {
        return text(name).stream()
                .flatMap(list -> Arrays.stream(list.split(",", -1))
                        .map(value -> NumberParser.parse(value.strip(), 0, Integer.MAX_VALUE)
                                .orElseThrow(
                                        () -> wrong(name, list, "a comma-separated list of numbers, such as 0,2,5"))))
                .map(Long::intValue)
                .toList();
    }

    /**
     * Looks up the parameter's value in {@code choices}, in any letter case; absent if the parameter is missing.
     *
     * @throws HttpErrorException 400 if {@code choices} has no such key
     */
    public <T> Optional<T> choice(String name, Map<String, T> choices) {
        return text(name)
                .map(value -> Words.find(choices, value).orElseThrow(() -> wrong(name, value, oneOf(choices))));
    }

    /**
     * Looks up the parameter's value in {@code choices} and returns the result.
     *
     * @throws HttpErrorException 400 if the parameter is missing, or if {@code choices} has no such key
     */
    public <T> T requiredChoice(String name, Map<String, T> choices) {
        return choice(name, choices).orElseThrow(() -> invalid(name, "is missing: specify " + oneOf(choices)));
    }

    private HttpErrorException wrong(String name, String value, String expected) {
        return invalid(name, "is \"" + ErrorTextShortener.text(value) + "\", but must be " + expected);
    }

    /**
     * Returns whether a parameter is {@code true}; false if it is missing.
     *
     * @throws HttpErrorException 400 if the value is neither true nor false
     */
    public boolean flag(String name) {
        return choice(name, Map.of("true", true, "false", false)).orElse(false);
    }

    private static String oneOf(Map<String, ?> choices) {
        return "one of " + String.join(", ", new TreeMap<>(choices).keySet());
    }

    private static String decode(String encoded) {
        return PercentEncoding.decode(encoded)
                .orElseThrow(() -> HttpErrorException.badRequest(
                        "The query string is badly encoded: a % needs two hex digits, and the bytes must be UTF-8."));
    }
}
