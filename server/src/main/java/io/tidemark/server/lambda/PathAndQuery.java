package io.tidemark.server.lambda;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;

/**
 * The path and query of a request, exactly as the client sent them. The path is not decoded or normalized, because it
 * can contain a transactional id. Such an id may contain {@code %2F}, {@code ..} or double slashes.
 *
 * @param rawPath percent-encoded, starts with a slash
 * @param rawQuery percent-encoded, without the question mark; may be empty
 */
public record PathAndQuery(String rawPath, String rawQuery) {

    /**
     * Reads path and query from the URL in the first line of a request. If the URL has a scheme, host and port, removes
     * them.
     */
    public static PathAndQuery of(String text) {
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
     * Returns the decoded query parameters by name. If a parameter is repeated, its values are joined with commas, as
     * in API Gateway.
     */
    public Map<String, String> queryParameters() {
        Map<String, String> parameters = new TreeMap<>();
        for (String pair : rawQuery.split("&", -1)) {
            if (pair.isEmpty()) {
                continue;
            }
            int equals = pair.indexOf('=');
            String name = equals < 0 ? pair : pair.substring(0, equals);
            String value = equals < 0 ? "" : pair.substring(equals + 1);
            parameters.merge(formDecoded(name), formDecoded(value), (some, more) -> some + "," + more);
        }
        return parameters;
    }

    private static String formDecoded(String text) {
        return URLDecoder.decode(text, StandardCharsets.UTF_8);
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
