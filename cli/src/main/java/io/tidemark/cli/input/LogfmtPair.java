package io.tidemark.cli.input;

import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** A pair of a line such as {@code level=info msg="a b"}. */
record LogfmtPair(String key, int valueStart, int valueEnd) {
    /** Returns the first result for a pair, if the line begins with one. Skips later words without a value. */
    static <T> Optional<T> first(String line, Function<LogfmtPair, Optional<T>> reader) {
        for (int start = 0, end; start < line.length(); start = end + 1) {
            int keyEnd = endOf(line, start, '=');
            boolean isPair = keyEnd > start && line.startsWith("=", keyEnd);
            boolean isQuoted = isPair && line.startsWith("\"", keyEnd + 1);
            end = isQuoted ? endOf(line, keyEnd + 2, '"') : endOf(line, keyEnd, ' ');
            Optional<T> result = isPair
                    ? reader.apply(new LogfmtPair(line.substring(start, keyEnd), keyEnd + (isQuoted ? 2 : 1), end))
                    : Optional.empty();
            if (result.isPresent() || (start == 0 && !isPair)) {
                return result;
            }
        }
        return Optional.empty();
    }

    /** White space ends a text too, unless it is in quotes. */
    private static int endOf(String line, int start, char stop) {
        int end = start;
        while (end < line.length() && line.charAt(end) != stop && (stop == '"' || line.charAt(end) > ' ')) {
            end += stop == '"' && line.charAt(end) == '\\' ? 2 : 1;
        }
        return Math.min(end, line.length());
    }

    /** Returns the value of the first pair with this key. */
    static Optional<String> value(String line, String key) {
        return first(line, pair -> Optional.of(pair).filter(found -> found.key.equalsIgnoreCase(key)))
                .map(pair -> line.substring(pair.valueStart, pair.valueEnd).replaceAll("\\\\([\"\\\\])", "$1"));
    }

    /** Returns whether the line is an entry of a log, and not only some pairs in a message. */
    static boolean isEntry(String line) {
        return Stream.of("level", "lvl", "msg").anyMatch(key -> value(line, key).isPresent());
    }
}
