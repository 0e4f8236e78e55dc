package io.tidemark.api.http;

/**
 * Computes how many bytes a text needs after it is escaped as a JSON string. A Lambda response contains the HTTP body
 * as such a string, so the escaped size counts toward Lambda's limit.
 */
public final class JsonStringSizeEstimator {
    static final int LONGEST_ESCAPE = "\\u0000".length();

    private JsonStringSizeEstimator() {}

    /**
     * Returns the size in bytes of a UTF-8 text after it is escaped as a JSON string. May overestimate: it counts six
     * bytes for every control character, although some have a shorter escape, like {@code \n}.
     */
    public static long sizeOf(byte[] utf8) {
        long size = utf8.length;
        for (byte character : utf8) {
            if (character == '"' || character == '\\') {
                size++;
            } else if (character >= 0 && character < ' ') {
                size += LONGEST_ESCAPE - 1;
            }
        }
        return size;
    }
}
