package io.tidemark.server.http;

import java.util.Set;

/**
 * Who can use the HTTP API.
 *
 * @param host name or address on which the server listens
 * @param allowedHosts names that clients can use for this server, besides localhost and IP addresses
 * @param allowedOrigins origins of web pages that can use the API, such as {@code https://example.com}
 */
public record HttpAccessSettings(String host, Set<String> allowedHosts, Set<String> allowedOrigins) {
    /** Only this machine can use the API. */
    public static final HttpAccessSettings LOCAL = new HttpAccessSettings("127.0.0.1", Set.of(), Set.of());

    public HttpAccessSettings {
        allowedHosts = Set.copyOf(allowedHosts);
        allowedOrigins = Set.copyOf(allowedOrigins);
    }
}
