package io.tidemark.api.http;

import io.tidemark.record.Bytes;

/**
 * Computes how many bytes a text needs after it is escaped as a JSON string. A Lambda response contains the HTTP body
 * as such a string, so the escaped size counts toward Lambda's limit.
 */
public final class JsonStringSizeEstimator {
    static final int LONGEST_ESCAPE = "\\u0000".length();
    public static final int LONGEST_DOUBLE_ESCAPE = LONGEST_ESCAPE + 1;

    private JsonStringSizeEstimator() {}

    /**
     * Returns the size in bytes of a UTF-8 text after it is escaped as a JSON string. May overestimate: it counts six
     * bytes for every control character, although some have a shorter escape, like {@code \n}.
     */
    public static long sizeOf(byte[] utf8) {
        return sizeOf(Bytes.wrap(utf8));
    }

    public static long sizeOf(Bytes utf8) {
        long size = utf8.size();
        for (int i = 0; i < utf8.size(); i++) {
            byte character = utf8.at(i);
            if (character == '"' || character == '\\') {
                size++;
            } else if (character >= 0 && character < ' ') {
                size += LONGEST_ESCAPE - 1;
            }
        }
        return size;
    }

    /** Like {@link #sizeOf}, for a text that is a JSON string in the body, and so is escaped twice. */
    public static long sizeEscapedTwice(Bytes utf8) {
        long size = utf8.size();
        for (int i = 0; i < utf8.size(); i++) {
            byte character = utf8.at(i);
            if (character == '"' || character == '\\') {
                size += 3;
            } else if (character >= 0 && character < ' ') {
                size += LONGEST_DOUBLE_ESCAPE - 1;
            }
        }
        return size;
    }
}
