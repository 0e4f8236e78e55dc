package io.tidemark.api;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Reads environment variables. If a value is wrong, the error contains the name of the variable, its value, and the
 * allowed values.
 */
public record EnvironmentVariables(Map<String, String> values) {
    public EnvironmentVariables {
        values = Map.copyOf(values);
    }

    /** Returns the value of a variable; absent if the variable is missing or blank. */
    public Optional<String> text(String name) {
        return Optional.ofNullable(values.get(name)).filter(value -> !value.isBlank());
    }

    /**
     * Returns the value of a variable that must match a pattern.
     *
     * @param expected describes the allowed values in the error message
     * @throws IllegalArgumentException if the variable is missing or its value does not match
     */
    public String matching(String name, Pattern pattern, String expected) {
        String value = text(name).orElse("");
        if (pattern.matcher(value).matches()) {
            return value;
        }
        throw wrong(name, value, expected);
    }

    public String matching(String name, Pattern pattern, String expected, String defaultValue) {
        return text(name).isPresent() ? matching(name, pattern, expected) : defaultValue;
    }

    /**
     * Returns the value of a variable that must be one of {@code values}.
     *
     * @throws IllegalArgumentException if the variable is missing or has another value
     */
    public String oneOf(String name, Collection<String> values) {
        String value = text(name).orElse("");
        if (values.contains(value)) {
            return value;
        }
        throw wrong(name, value, "one of " + String.join(", ", values));
    }

    public int number(String name, int min, int max, int defaultValue) {
        Optional<String> text = text(name);
        if (text.isEmpty()) {
            return defaultValue;
        }
        try {
            int number = Integer.parseInt(text.get());
            if (number >= min && number <= max) {
                return number;
            }
        } catch (NumberFormatException _) {
            // The value is not a number. The code below throws the same error as for a number that is out of range.
        }
        throw wrong(name, text.get(), "a whole number from " + min + " to " + max);
    }

    public boolean flag(String name, boolean defaultValue) {
        String value = text(name).orElse(Boolean.toString(defaultValue));
        if (value.equals("true") || value.equals("false")) {
            return value.equals("true");
        }
        throw wrong(name, value, "true or false");
    }

    public static IllegalArgumentException wrong(String name, String value, String expected) {
        return new IllegalArgumentException("The environment variable " + name + " is "
                + (value.isBlank() ? "not set" : "\"" + value + "\"") + ": set it to " + expected + ".");
    }
}
