package io.tidemark.api.http;

import io.tidemark.api.route.HttpLambdaFunction;
import io.tidemark.api.route.PathTemplate;
import io.tidemark.api.route.RouteTable;
import io.tidemark.api.route.StrictUtf8Codec;
import io.tidemark.common.Bytes;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The fields of an API Gateway event (payload format 2.0) that the API needs.
 *
 * @param routeKey the route that API Gateway has found; absent or {@code $default} if it has found none
 */
public record GatewayEvent(
        Optional<String> requestId,
        String method,
        Optional<String> routeKey,
        String rawPath,
        String rawQueryString,
        Map<String, String> headers,
        String body,
        boolean isBase64Encoded) {

    /** Returns the head of the request. A function finds only its own routes. */
    public RequestHead head(HttpLambdaFunction function) {
        RouteMatch match = match();
        if (match instanceof RouteMatch.Found found) {
            HttpLambdaFunction owner = found.route().function().orElseThrow();
            if (owner != function) {
                match = new RouteMatch.Missing(new HttpError(
                        40404,
                        "The function " + function.handlerName() + " does not serve this path. Call the function "
                                + owner.handlerName() + "."));
            }
        }
        String query = isFromLocalStack() ? rawQueryString.replace("+", "%20") : rawQueryString;
        return new RequestHead(requestId.orElse("unknown"), rawPath, query, headers, match, false);
    }

    /**
     * The REST API in localstack/stack sets this header. LocalStack decodes the path although the event names no route,
     * and writes a space in the query as "+". A caller who sets the header gains nothing: no path is decoded once more.
     */
    private boolean isFromLocalStack() {
        return "localstack".equals(headers.get("tidemark-gateway"));
    }

    private RouteMatch match() {
        String name = method.toUpperCase(Locale.ROOT);
        // If API Gateway matched a route, it has already decoded the path. A second decoding could change the path to
        // that of another route, for which the caller has no permission.
        return routeKey.filter(key -> !key.equals("$default")).isPresent() || isFromLocalStack()
                ? RouteMatch.of(RouteTable.ON_LAMBDA, name, PathTemplate.split(rawPath))
                : RouteMatch.of(RouteTable.ON_LAMBDA, name, rawPath);
    }

    /**
     * Returns the body as the client has sent it.
     *
     * @throws HttpErrorException 400 if the body is badly encoded, 413 if it is too large
     */
    public Bytes content() {
        byte[] carried = StrictUtf8Codec.encode(body)
                .orElseThrow(() -> HttpErrorException.badRequest("The body has an unpaired surrogate."));
        if (carried.length > HttpLimits.MAX_CARRIED_BYTES) {
            throw new HttpErrorException(HttpError.BODY_TOO_LARGE);
        }
        try {
            return Bytes.wrap(isBase64Encoded ? Base64.getDecoder().decode(carried) : carried);
        } catch (IllegalArgumentException _) {
            throw HttpErrorException.badRequest("The event says that its body is base64, but it is not valid base64.");
        }
    }
}
