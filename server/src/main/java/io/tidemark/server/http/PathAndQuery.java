package io.tidemark.server.http;

/**
 * The path and query of a request, exactly as the client sent them. The path is not decoded or normalized, because it
 * can contain a transactional id. Such an id may contain {@code %2F}, {@code ..} or double slashes.
 *
 * @param rawPath percent-encoded, starts with a slash
 * @param rawQuery percent-encoded, without the question mark; may be empty
 */
record PathAndQuery(String rawPath, String rawQuery) {

    /**
     * Reads path and query from the URL in the first line of a request. If the URL has a scheme, host and port, removes
     * them.
     */
    static PathAndQuery of(String text) {
        String origin = ascii(text);
        if (!origin.startsWith("/")) {
            int authority = origin.indexOf("://");
            int path = authority < 0 ? -1 : origin.indexOf('/', authority + "://".length());
            origin = path < 0 ? "/" : origin.substring(path);
        }
        int fragment = origin.indexOf('#');
        String whole = fragment < 0 ? origin : origin.substring(0, fragment);
        int query = whole.indexOf('?');
        return query < 0
                ? new PathAndQuery(whole, "")
                : new PathAndQuery(whole.substring(0, query), whole.substring(query + 1));
    }

    /**
     * Percent-encodes all non-ASCII characters. The HTTP server passes each byte of the URL as one character. For
     * example, "é" arrives as its two UTF-8 bytes, and becomes {@code %C3%A9}.
     */
    private static String ascii(String text) {
        StringBuilder encoded = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < 0x80) {
                encoded.append(c);
            } else {
                encoded.append(String.format("%%%02X", c & 0xFF));
            }
        }
        return encoded.toString();
    }
}
