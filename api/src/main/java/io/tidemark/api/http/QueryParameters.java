package io.tidemark.api.http;

import io.tidemark.api.route.PercentEncoding;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The query parameters of a request. A request with an unknown or repeated parameter is rejected. */
public final class QueryParameters {
    private final Map<String, String> values;

    private QueryParameters(Map<String, String> values) {
        this.values = values;
    }

    /**
     * Parses the query string of a URL.
     *
     * @param raw the percent-encoded query string. A {@code +} is a plus sign and not a space, because timestamps can
     *     contain it
     * @param known the names of the allowed parameters
     * @throws HttpErrorException 400 if the encoding is invalid, or if a parameter is unknown or repeated
     */
    static QueryParameters parse(String raw, List<String> known) {
        Map<String, String> values = new TreeMap<>();
        for (String pair : raw.split("&", -1)) {
            if (pair.isEmpty()) {
                continue;
            }
            int equals = pair.indexOf('=');
            String name = decode(equals < 0 ? pair : pair.substring(0, equals));
            String value = decode(equals < 0 ? "" : pair.substring(equals + 1));
            if (!known.contains(name)) {
                throw HttpErrorException.badRequest("The query parameter \"" + ErrorTextShortener.text(name)
                        + "\" is unknown here: "
                        + (known.isEmpty() ? "none are allowed." : "allowed are " + String.join(", ", known) + "."));
            }
            if (values.putIfAbsent(name, value) != null) {
                throw HttpErrorException.badRequest("The query parameter " + name + " is given more than once.");
            }
        }
        return new QueryParameters(values);
    }

    public Optional<String> text(String name) {
        return Optional.ofNullable(values.get(name));
    }

    public String required(String name) {
        return text(name)
                .orElseThrow(() -> HttpErrorException.badRequest("The query parameter " + name + " is missing."));
    }

    /**
     * Returns the value of a numeric parameter; absent if the parameter is missing.
     *
     * @throws HttpErrorException 400 if the value is not a whole number from {@code min} to {@code max}
     */
    public Optional<Long> number(String name, long min, long max) {
        return text(name)
                .map(value -> NumberParser.parse(value, min, max)
                        .orElseThrow(() -> HttpErrorException.badRequest(
                                "The query parameter " + name + " is \"" + ErrorTextShortener.text(value)
                                        + "\": give a whole number from " + min + " to " + max + ".")));
    }

    /**
     * Looks up the parameter's value in {@code choices} and returns the result; absent if the parameter is missing.
     *
     * @throws HttpErrorException 400 if {@code choices} has no such key
     */
    public <T> Optional<T> choice(String name, Map<String, T> choices) {
        return text(name)
                .map(value -> Optional.ofNullable(choices.get(value))
                        .orElseThrow(() -> HttpErrorException.badRequest("The query parameter " + name + " is \""
                                + ErrorTextShortener.text(value) + "\": " + giveOneOf(choices))));
    }

    /**
     * Looks up the parameter's value in {@code choices} and returns the result.
     *
     * @throws HttpErrorException 400 if the parameter is missing, or if {@code choices} has no such key
     */
    public <T> T requiredChoice(String name, Map<String, T> choices) {
        return choice(name, choices)
                .orElseThrow(() -> HttpErrorException.badRequest(
                        "The query parameter " + name + " is missing: " + giveOneOf(choices)));
    }

    /**
     * Returns whether a parameter is {@code true}; false if it is missing.
     *
     * @throws HttpErrorException 400 if the value is neither true nor false
     */
    public boolean flag(String name) {
        return choice(name, Map.of("true", true, "false", false)).orElse(false);
    }

    private static String giveOneOf(Map<String, ?> choices) {
        return "give one of " + String.join(", ", new TreeMap<>(choices).keySet()) + ".";
    }

    private static String decode(String encoded) {
        return PercentEncoding.decode(encoded)
                .orElseThrow(() -> HttpErrorException.badRequest(
                        "The query string is badly encoded: a % needs two hex digits, and the bytes must be UTF-8."));
    }
}
