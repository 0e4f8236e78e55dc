package io.tidemark.cli.input;

import java.util.Optional;

/** Steps through the pairs at the start of a line such as {@code level=info msg="a b"}. */
final class Logfmt {
    private final String line;
    private int keyStart;
    private int keyEnd;
    private int valueStart;
    private int valueEnd;
    private int position;

    Logfmt(String line) {
        this.line = line;
    }

    /** Returns the value of the first pair with this key. */
    static Optional<String> value(String line, String key) {
        for (Logfmt pairs = new Logfmt(line); pairs.next(); ) {
            if (pairs.key().equalsIgnoreCase(key)) {
                return Optional.of(pairs.value());
            }
        }
        return Optional.empty();
    }

    /** Returns whether the line is an entry of a log, and not only some pairs in a message. */
    static boolean isEntry(String line) {
        return value(line, "level")
                .or(() -> value(line, "lvl"))
                .or(() -> value(line, "msg"))
                .isPresent();
    }

    /** Goes to the next pair. Skips a word without a value, unless it is the first. */
    boolean next() {
        do {
            keyStart = position;
            keyEnd = endOf(keyStart, '=');
            boolean isPair = keyEnd > keyStart && line.startsWith("=", keyEnd);
            if (!isPair && keyStart == 0) {
                return false;
            }
            position = isPair ? readValue(keyEnd + 1) : endOf(keyStart, ' ');
            while (position < line.length() && line.charAt(position) <= ' ') {
                position++;
            }
            if (isPair) {
                return true;
            }
        } while (position < line.length());
        return false;
    }

    /** Returns the position after the value. */
    private int readValue(int start) {
        if (!line.startsWith("\"", start)) {
            valueStart = start;
            valueEnd = endOf(start, ' ');
            return valueEnd;
        }
        valueStart = start + 1;
        int end = valueStart;
        while (end < line.length() && line.charAt(end) != '"') {
            end += line.charAt(end) == '\\' ? 2 : 1;
        }
        valueEnd = Math.min(end, line.length());
        return Math.min(end + 1, line.length());
    }

    private int endOf(int start, char stop) {
        int end = start;
        while (end < line.length() && line.charAt(end) > ' ' && line.charAt(end) != stop) {
            end++;
        }
        return end;
    }

    String key() {
        return line.substring(keyStart, keyEnd);
    }

    int valueStart() {
        return valueStart;
    }

    private String value() {
        return line.substring(valueStart, valueEnd).replaceAll("\\\\([\"\\\\])", "$1");
    }
}
