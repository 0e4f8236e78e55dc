package io.tidemark.api.http;

import io.tidemark.api.route.MediaType;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;

/**
 * A reply in API Gateway's payload format 2.0.
 *
 * @param body JSON as text, or binary data as base64; empty without content, because API Gateway does not accept null
 */
public record GatewayResponse(int statusCode, Map<String, String> headers, String body, boolean isBase64Encoded) {
    public static GatewayResponse of(ApiReply reply) {
        boolean isBinary = reply.is(MediaType.OCTETS);
        String body = isBinary
                ? Base64.getEncoder().encodeToString(reply.body().toByteArray())
                : reply.body().utf8();
        return new GatewayResponse(reply.status(), new TreeMap<>(reply.headers()), body, isBinary);
    }
}
