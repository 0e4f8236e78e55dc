package io.tidemark.api.logformat;

import io.tidemark.common.Bytes;

/**
 * The text between two placeholders of a pattern. Loggers pad their columns, so a space in it matches a run of spaces.
 * Clients choose both the pattern and the line, so the search is that of Knuth, Morris and Pratt, which takes linear
 * time. Thread-safe.
 */
final class Literal {
    /** Has no two spaces in a row. */
    private final byte[] text;

    /** The failure function: for each number of matched bytes, how many of the last ones can start another match. */
    private final int[] overlaps;

    Literal(String typed) {
        this.text = Bytes.utf8(typed.replaceAll(" +", " ")).toByteArray();
        this.overlaps = new int[text.length + 1];
        for (int i = 1; i < text.length; i++) {
            overlaps[i + 1] = advance(overlaps[i], text[i]);
        }
    }

    boolean isEmpty() {
        return text.length == 0;
    }

    boolean isBlank() {
        return Ascii.afterSpaces(Bytes.wrap(text), 0) == text.length;
    }

    boolean isOneSpace() {
        return text.length == 1 && text[0] == ' ';
    }

    boolean beginsWithQuote() {
        return text.length > 0 && text[0] == '"';
    }

    /**
     * Returns the end of the match that begins at this index, or -1. A final space takes only one space, because the
     * others may belong to the literal text after an empty value.
     */
    int endOfMatchAt(Bytes line, int start) {
        int at = start;
        for (int i = 0; i < text.length; i++) {
            if (at >= line.size() || line.at(at) != text[i]) {
                return -1;
            }
            at = text[i] == ' ' && i < text.length - 1 ? Ascii.afterPadding(line, at) : at + 1;
        }
        return at;
    }

    /** Returns the start of the first match at or after this index, or -1. */
    int indexIn(Bytes line, int from) {
        int matched = 0;
        int at = from;
        while (matched < text.length && at < line.size()) {
            boolean continuesRun = line.at(at) == ' ' && at > from && line.at(at - 1) == ' ';
            if (!continuesRun) {
                matched = advance(matched, line.at(at));
            }
            at++;
        }
        return matched == text.length ? startOfMatch(line, from, at) : -1;
    }

    private int advance(int matched, byte next) {
        int kept = matched;
        while (kept > 0 && text[kept] != next) {
            kept = overlaps[kept];
        }
        return text[kept] == next ? kept + 1 : 0;
    }

    private int startOfMatch(Bytes line, int from, int end) {
        int start = end;
        for (int i = text.length - 1; i >= 0; i--) {
            start = text[i] == ' ' ? Ascii.beforePadding(line, from, start) : start - 1;
        }
        return start;
    }
}
