package io.tidemark.server.http;

import io.tidemark.api.http.ApiReply;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** CORS headers, which tell browsers which origins may read the responses of the API. */
record CrossOriginHeaders(Set<String> allowedOrigins) {
    private static final String METHODS = "GET, HEAD, POST, PUT, PATCH, DELETE";
    private static final String MAX_AGE_SECONDS = "600";
    private static final String READABLE = "Retry-After, Tidemark-High-Watermark, Tidemark-Last-Stable-Offset,"
            + " Tidemark-Log-Start-Offset, Tidemark-Next-Offset, Tidemark-Aborted-Transactions";

    /** Adds the CORS headers to the response if the request's origin is allowed. */
    void addTo(HttpServerRequest request, HttpServerResponse response) {
        if (allowedOrigins.isEmpty()) {
            return;
        }
        response.putHeader(HttpHeaders.VARY, "Origin");
        allowedOrigin(request)
                .ifPresent(origin -> response.putHeader(HttpHeaders.ACCESS_CONTROL_ALLOW_ORIGIN, origin)
                        .putHeader(HttpHeaders.ACCESS_CONTROL_EXPOSE_HEADERS, READABLE));
    }

    /** Returns the response to a CORS preflight request from an allowed origin, or empty for any other request. */
    Optional<ApiReply> preflight(HttpServerRequest request) {
        boolean isPreflight = request.method().equals(HttpMethod.OPTIONS)
                && request.headers().contains(HttpHeaders.ACCESS_CONTROL_REQUEST_METHOD);
        if (!isPreflight || allowedOrigin(request).isEmpty()) {
            return Optional.empty();
        }
        String headers = Optional.ofNullable(request.getHeader(HttpHeaders.ACCESS_CONTROL_REQUEST_HEADERS))
                .orElse("");
        return Optional.of(ApiReply.noContent()
                .with(Map.of(
                        "access-control-allow-methods", METHODS,
                        "access-control-allow-headers", headers,
                        "access-control-max-age", MAX_AGE_SECONDS)));
    }

    private Optional<String> allowedOrigin(HttpServerRequest request) {
        return Optional.ofNullable(request.getHeader(HttpHeaders.ORIGIN)).filter(allowedOrigins::contains);
    }
}
