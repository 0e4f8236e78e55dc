package io.tidemark.api.logformat;

import io.tidemark.common.Bytes;

/** Steps through the bytes of a line. All syntax of the formats is ASCII, so the line need not be decoded. */
final class Ascii {
    private Ascii() {}

    /** Returns 0 outside of the text. */
    static int at(Bytes text, int index) {
        return index >= 0 && index < text.size() ? text.at(index) : 0;
    }

    static boolean isSpace(int character) {
        return character == ' ' || isTabOrLineBreak(character);
    }

    static boolean isTabOrLineBreak(int character) {
        return character == '\t' || isLineBreak(character);
    }

    static boolean isLineBreak(int character) {
        return character == '\n' || character == '\r';
    }

    static boolean isDigit(int character) {
        return character >= '0' && character <= '9';
    }

    static int afterSpaces(Bytes text, int from) {
        int end = from;
        while (end < text.size() && isSpace(text.at(end))) {
            end++;
        }
        return end;
    }

    /** Padding consists only of spaces, without tabs and line breaks. */
    static int afterPadding(Bytes text, int from) {
        int end = from;
        while (at(text, end) == ' ') {
            end++;
        }
        return end;
    }

    /** Returns the start of the padding that ends at {@code end}, but at least {@code from}. */
    static int beforePadding(Bytes text, int from, int end) {
        int start = end;
        while (start > from && text.at(start - 1) == ' ') {
            start--;
        }
        return start;
    }

    /** Returns the index of the next line break, or the size of the text. */
    static int endOfLine(Bytes text, int from) {
        int end = from;
        while (end < text.size() && !isLineBreak(text.at(end))) {
            end++;
        }
        return end;
    }

    static int afterWord(Bytes text, int from) {
        int end = from;
        while (end < text.size() && !isSpace(text.at(end))) {
            end++;
        }
        return end;
    }

    /** Returns the index of the next quote that no backslash escapes, or the size of the text. */
    static int closingQuote(Bytes text, int from) {
        int end = from;
        while (end < text.size() && text.at(end) != '"') {
            end += text.at(end) == '\\' ? 2 : 1;
        }
        return Math.min(end, text.size());
    }

    static Bytes suffix(Bytes text, int from) {
        return text.part(from, text.size());
    }

    static boolean hasAt(Bytes text, int from, Bytes part) {
        for (int i = 0; i < part.size(); i++) {
            if (from + i >= text.size() || text.at(from + i) != part.at(i)) {
                return false;
            }
        }
        return true;
    }
}
