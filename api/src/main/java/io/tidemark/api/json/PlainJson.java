package io.tidemark.api.json;

import io.tidemark.api.route.StrictUtf8Codec;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * Recognizes the usual objects and arrays in their bytes, several times faster than a parser. All that it takes is valid UTF-8,
 * and JSON for {@link io.tidemark.api.http.StrictJsonMapper#isJson}. That method judges the rest, such as exponents.
 */
final class PlainJson {
    private static final int NO = -1;

    /** These three are far below the parser's limits. */
    private static final int MAX_BYTES = 32 << 10;

    private static final int MAX_DEPTH = 20;
    private static final int MAX_DIGITS = 100;

    private static final int MAX_OPEN_NAMES = 64;

    private final byte[] text;

    /** The hashes of the names in the open objects. A name must not occur twice in one. */
    private final int[] names = new int[MAX_OPEN_NAMES];

    private PlainJson(byte[] text) {
        this.text = text;
    }

    static boolean isObjectOrArray(byte[] text) {
        return text.length > 0
                && text.length <= MAX_BYTES
                && (text[0] == '{' || text[0] == '[')
                && new PlainJson(text).value(0, 0, 0) == text.length;
    }

    /** Like the methods below, returns where the element ends that begins here, or {@link #NO}. */
    private int value(int from, int depth, int openNames) {
        return switch (byteAt(from)) {
            case '"' -> string(from);
            case '{' -> members(from, '}', depth + 1, openNames);
            case '[' -> members(from, ']', depth + 1, openNames);
            case 't' -> word(from, "true");
            case 'f' -> word(from, "false");
            case 'n' -> word(from, "null");
            default -> number(from);
        };
    }

    private int members(int from, char closing, int depth, int outerNames) {
        int at = from;
        if (byteAt(from + 1) == closing) {
            return from + 2;
        }
        if (depth > MAX_DEPTH) {
            return NO;
        }
        int count = outerNames;
        while (true) {
            at = spaces(at + 1);
            if (closing == '}') {
                at = spaces(newName(at, outerNames, count++));
            }
            at = spaces(value(at, depth, count));
            if (byteAt(at) != ',') {
                return byteAt(at) == closing ? at + 1 : NO;
            }
        }
    }

    /** Takes a name without escapes, and its colon. */
    private int newName(int from, int firstOfObject, int index) {
        if (byteAt(from) != '"' || index == MAX_OPEN_NAMES) {
            return NO;
        }
        int at = from + 1;
        int hash = 0;
        while (at < text.length && isOrdinary(text[at])) {
            hash = 31 * hash + text[at++];
        }
        for (int i = firstOfObject; i < index; i++) {
            if (names[i] == hash) {
                return NO;
            }
        }
        names[index] = hash;
        return byteAt(at) == '"' && byteAt(at + 1) == ':' ? at + 2 : NO;
    }

    private int string(int from) {
        byte[] bytes = text;
        for (int at = from + 1; at != NO; at = byteAt(at) == '\\' ? escape(at) : beyondAscii(at)) {
            while (at < bytes.length && isOrdinary(bytes[at])) {
                at++;
            }
            if (byteAt(at) == '"') {
                return at + 1;
            }
        }
        return NO;
    }

    private static boolean isOrdinary(byte each) {
        return each >= ' ' && each != '"' && each != '\\';
    }

    private int escape(int from) {
        if (byteAt(from + 1) != 'u') {
            return "\"\\/bfnrt".indexOf(byteAt(from + 1)) >= 0 ? from + 2 : NO;
        }
        int at = from + 2;
        while (at < from + 6 && HexFormat.isHexDigit(byteAt(at))) {
            at++;
        }
        return at == from + 6 ? at : NO;
    }

    private int beyondAscii(int from) {
        int at = from;
        while (byteAt(at) < 0) {
            at++;
        }
        return at > from
                        && StrictUtf8Codec.decode(Arrays.copyOfRange(text, from, at))
                                .isPresent()
                ? at
                : NO;
    }

    private int number(int from) {
        int at = byteAt(from) == '-' ? from + 1 : from;
        at = byteAt(at) == '0' ? at + 1 : digits(at);
        return byteAt(at) == '.' ? digits(at + 1) : at;
    }

    private int digits(int from) {
        int at = from;
        while (byteAt(at) >= '0' && text[at] <= '9') {
            at++;
        }
        return at > from && at - from <= MAX_DIGITS ? at : NO;
    }

    private int word(int from, String word) {
        int length = 0;
        while (length < word.length() && byteAt(from + length) == word.charAt(length)) {
            length++;
        }
        return length == word.length() ? from + length : NO;
    }

    private int spaces(int from) {
        int at = from;
        while (byteAt(at) == ' ') {
            at++;
        }
        return at;
    }

    /** Returns 0 outside of the text. No element begins with it, so each method passes {@link #NO} on. */
    private int byteAt(int at) {
        return at >= 0 && at < text.length ? text[at] : 0;
    }
}
