package io.tidemark.topic;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Checks the values of a config, and converts them to the form that Kafka returns. Ignores white space around the
 * value.
 *
 * <p>Kafka's implementation is {@code org.apache.kafka.common.config.ConfigDef}. A test compares each config with
 * Kafka.
 */
public interface ConfigType {
    Pattern COMMA = Pattern.compile("\\s*,\\s*");

    /** Returns the value as Kafka's DescribeConfigs writes it. Returns empty if the value is invalid. */
    Optional<String> normalized(String given);

    /** Describes the valid values in words, for error messages. */
    String expected();

    /** Returns the error message for an invalid value, if this type can say more than {@link #expected}. */
    default Optional<String> whyInvalid(String given) {
        return Optional.empty();
    }

    /** Returns the {@link #normalized} value of the config {@code name}, or INVALID_CONFIG. */
    default ResultOrError<String> check(String name, String given) {
        return normalized(given)
                .map(ResultOrError::of)
                .orElseGet(() -> ResultOrError.failure(
                        KafkaError.INVALID_CONFIG,
                        whyInvalid(given)
                                .orElseGet(() -> "Invalid value '" + shown(given) + "' for " + name + ": expected "
                                        + expected() + ".")));
    }

    /** Shortens a client's text for an error message. */
    static String shown(String text) {
        int max = 100;
        return text.length() <= max ? text : text.substring(0, max) + "…";
    }

    /** Splits a comma-separated list into its elements. Removes the spaces around each element, like Kafka. */
    static List<String> elements(String given) {
        String trimmed = given.trim();
        return trimmed.isEmpty() ? List.of() : List.of(COMMA.split(trimmed, -1));
    }

    /** A whole number from {@code min} to {@code max}, both inclusive. */
    record WholeNumber(long min, long max) implements ConfigType {
        static WholeNumber int32(int min) {
            return new WholeNumber(min, Integer.MAX_VALUE);
        }

        static WholeNumber int64(long min) {
            return new WholeNumber(min, Long.MAX_VALUE);
        }

        @Override
        public Optional<String> normalized(String given) {
            try {
                long number = Long.parseLong(given.trim());
                return number < min || number > max ? Optional.empty() : Optional.of(Long.toString(number));
            } catch (NumberFormatException _) {
                return Optional.empty();
            }
        }

        @Override
        public String expected() {
            return "a whole number from " + min + " to " + max;
        }
    }

    /** A whole number in a range, or one special value outside of the range, such as -1. */
    record WholeNumberOr(long special, WholeNumber range) implements ConfigType {
        @Override
        public Optional<String> normalized(String given) {
            return new WholeNumber(special, special).normalized(given).or(() -> range.normalized(given));
        }

        @Override
        public String expected() {
            return range.expected() + ", or " + special;
        }
    }

    /** A number from 0 to 1. Like Kafka, also accepts "NaN". */
    record Ratio() implements ConfigType {
        @Override
        public Optional<String> normalized(String given) {
            try {
                double number = Double.parseDouble(given.trim());
                return number < 0 || number > 1 ? Optional.empty() : Optional.of(Double.toString(number));
            } catch (NumberFormatException _) {
                return Optional.empty();
            }
        }

        @Override
        public String expected() {
            return "a number from 0 to 1";
        }
    }

    /** A boolean: "true" or "false", in upper or lower case. */
    record Flag() implements ConfigType {
        @Override
        public Optional<String> normalized(String given) {
            return Stream.of("true", "false")
                    .filter(given.trim()::equalsIgnoreCase)
                    .findFirst();
        }

        @Override
        public String expected() {
            return "true or false";
        }
    }

    /** A declaration of {@link TableColumns}. */
    record Columns() implements ConfigType {
        @Override
        public Optional<String> normalized(String given) {
            return TableColumns.parse(given).toOptional().map(TableColumns::toString);
        }

        @Override
        public String expected() {
            return "columns such as id long, city string /to/city";
        }

        @Override
        public Optional<String> whyInvalid(String given) {
            return TableColumns.parse(given) instanceof ResultOrError.Failure<TableColumns> refused
                    ? Optional.of(refused.details().message())
                    : Optional.empty();
        }
    }

    /** One word from a list of allowed words, which is case-sensitive. */
    record Choice(List<String> words) implements ConfigType {
        public Choice {
            words = List.copyOf(words);
        }

        @Override
        public Optional<String> normalized(String given) {
            return Optional.of(given.trim()).filter(words::contains);
        }

        @Override
        public String expected() {
            return "one of " + String.join(", ", words);
        }
    }

    /**
     * A comma-separated list of allowed words, which are case-sensitive. The list may be empty. Duplicates are removed.
     */
    record Choices(Set<String> words) implements ConfigType {
        public Choices {
            words = Set.copyOf(words);
        }

        @Override
        public Optional<String> normalized(String given) {
            Set<String> chosen = new LinkedHashSet<>(elements(given));
            return words.containsAll(chosen) ? Optional.of(String.join(",", chosen)) : Optional.empty();
        }

        @Override
        public String expected() {
            return "a possibly empty list of "
                    + String.join(", ", words.stream().sorted().toList());
        }
    }

    /** A list of distinct names, which may be empty. */
    record Names() implements ConfigType {
        /** Kafka has no limit, but all configs of a group must fit into one item. */
        private static final int MAX_CHARS = 1_000;

        @Override
        public Optional<String> normalized(String given) {
            List<String> names = elements(given);
            if (given.length() > MAX_CHARS
                    || names.contains("")
                    || Set.copyOf(names).size() < names.size()) {
                return Optional.empty();
            }
            return Optional.of(String.join(",", names));
        }

        @Override
        public String expected() {
            return "a list of distinct names, with at most " + MAX_CHARS + " characters in total";
        }
    }

    /**
     * A list of replicas: pairs of partition and broker number, such as {@code 0:1,1:1}. Also accepts {@code *} for all
     * replicas.
     */
    record Replicas() implements ConfigType {
        private static final Pattern REPLICA = Pattern.compile("([0-9]+:[0-9]+)?");

        @Override
        public Optional<String> normalized(String given) {
            List<String> elements = elements(given);
            boolean replicas = elements.stream()
                    .allMatch(element -> REPLICA.matcher(element.trim()).matches());
            boolean all = String.join("", elements).trim().equals("*");
            return replicas || all ? Optional.of(String.join(",", elements)) : Optional.empty();
        }

        @Override
        public String expected() {
            return "* or a list of partition:broker";
        }
    }
}
