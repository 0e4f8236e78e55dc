package io.tidemark.server.http;

import io.tidemark.api.http.HttpError;
import io.tidemark.api.http.HttpLimits;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Checks the first line and the headers of a request, before its body is received. */
final class RequestHeaderValidator {
    /** Maximum size of the request line and all headers together. API Gateway has the same limit. */
    static final int MAX_HEAD_BYTES = 10_240;

    /**
     * Host headers that are always allowed: localhost and IP addresses. Other names would let a malicious web site read
     * all data through DNS rebinding.
     */
    private static final Pattern SAFE_HOST = Pattern.compile("(localhost|[0-9.]+|\\[[0-9a-fA-F:.]+])(:\\d+)?");

    private static final Set<String> READS = Set.of("GET", "HEAD", "OPTIONS");

    private RequestHeaderValidator() {}

    /**
     * Returns the error for a request that must be rejected; empty if the request is allowed.
     *
     * @param needsTls whether the server has a certificate
     */
    static Optional<HttpError> rejection(HttpServerRequest request, HttpAccessSettings access, boolean needsTls) {
        if (needsTls && !request.isSSL()) {
            return rejection(400, "This port requires TLS. Use a URL that starts with https://");
        }
        if (request.version() == HttpVersion.HTTP_2) {
            return rejection(400, "The request line does not end with HTTP/1.1 or HTTP/1.0");
        }
        if (!isValid(request.uri())) {
            return rejection(400, "The path and query are not a valid URL");
        }
        if (sizeBytes(request) > MAX_HEAD_BYTES) {
            return rejection(431, "The request line and headers are larger than " + MAX_HEAD_BYTES + " bytes");
        }
        Optional<String> host = Optional.ofNullable(request.getHeader(HttpHeaders.HOST));
        // With TLS, a browser accepts only the names in the certificate, so DNS rebinding cannot work.
        if (!needsTls
                && host.filter(name -> !isAllowed(name, access.allowedHosts())).isPresent()) {
            return rejection(
                    421,
                    "The host must be localhost or an IP address, so that web pages cannot read your data. Allow other"
                            + " names with --allow-host");
        }
        if (isChangeByOtherSite(request, access)) {
            return rejection(403, "Cross-origin requests must not change data. Allow an origin with --allow-origin");
        }
        if (hasUnsupportedEncoding(request)) {
            return rejection(501, "Unsupported Transfer-Encoding: only chunked is supported");
        }
        Optional<String> length = Optional.ofNullable(request.getHeader(HttpHeaders.CONTENT_LENGTH));
        if (length.filter(bytes -> Long.parseLong(bytes) > HttpLimits.MAX_CARRIED_BYTES)
                .isPresent()) {
            return Optional.of(HttpError.BODY_TOO_LARGE);
        }
        return Optional.empty();
    }

    /**
     * Returns whether a web page of another site tries to change data (cross-site request forgery). Browsers send some
     * of these requests without a CORS preflight, and only hide the response from the page.
     */
    private static boolean isChangeByOtherSite(HttpServerRequest request, HttpAccessSettings access) {
        boolean isRead = READS.contains(request.method().name());
        Optional<String> origin = Optional.ofNullable(request.getHeader(HttpHeaders.ORIGIN));
        String host = request.getHeader(HttpHeaders.HOST);
        return !isRead
                && origin.filter(page -> (request.isSSL() || !page.equals("http://" + host))
                                && !page.equals("https://" + host)
                                && !access.allowedOrigins().contains(page))
                        .isPresent();
    }

    private static Optional<HttpError> rejection(int status, String message) {
        return Optional.of(new HttpError(status * 100, message));
    }

    private static boolean isAllowed(String host, Set<String> allowedHosts) {
        return SAFE_HOST.matcher(host).matches() || allowedHosts.contains(host.replaceFirst(":\\d+$", ""));
    }

    private static boolean isValid(String target) {
        try {
            return target.startsWith("/") ? new URI("http://x" + target).isAbsolute() : new URI(target).isAbsolute();
        } catch (URISyntaxException _) {
            return false;
        }
    }

    static boolean hasUnsupportedEncoding(HttpServerRequest request) {
        String encoding = request.getHeader(HttpHeaders.TRANSFER_ENCODING);
        return encoding != null && !encoding.equalsIgnoreCase("chunked");
    }

    static boolean announcesBody(HttpServerRequest request) {
        String length = request.getHeader(HttpHeaders.CONTENT_LENGTH);
        return request.headers().contains(HttpHeaders.TRANSFER_ENCODING) || (length != null && !length.equals("0"));
    }

    static long sizeBytes(HttpServerRequest request) {
        long bytes = request.uri().length();
        for (Map.Entry<String, String> header : request.headers()) {
            bytes += header.getKey().length() + header.getValue().length();
        }
        return bytes;
    }
}
