package io.tidemark.api.http;

import java.util.Optional;
import java.util.regex.Pattern;

/** Parses integers in paths, query parameters and headers. */
public final class NumberParser {
    private static final Pattern WHOLE = Pattern.compile("-?[0-9]{1,19}");

    private NumberParser() {}

    public static Optional<Long> parse(String text, long min, long max) {
        if (!WHOLE.matcher(text).matches()) {
            return Optional.empty();
        }
        try {
            return Optional.of(Long.parseLong(text)).filter(number -> min <= number && number <= max);
        } catch (NumberFormatException _) {
            return Optional.empty();
        }
    }
}
