package io.tidemark.api.http;

import com.amazonaws.services.lambda.runtime.events.APIGatewayV2HTTPResponse;
import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.route.MediaType;
import io.tidemark.record.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;

/**
 * The response to an HTTP request.
 *
 * @param headers values by header name; the names are in lower case
 */
public record ApiReply(int status, Map<String, String> headers, MediaType type, Bytes body) {
    public ApiReply {
        headers = Map.copyOf(headers);
    }

    public static ApiReply json(int status, JsonNode body) {
        return json(status, Bytes.wrap(StrictJsonMapper.bytes(body)));
    }

    public static ApiReply json(int status, Bytes body) {
        return new ApiReply(status, Map.of(), MediaType.JSON, body);
    }

    public static ApiReply binary(Bytes body) {
        return new ApiReply(200, Map.of(), MediaType.OCTETS, body);
    }

    /** Returns a response with status 204 and an empty body. */
    public static ApiReply noContent() {
        return new ApiReply(204, Map.of(), MediaType.JSON, Bytes.EMPTY);
    }

    public ApiReply with(Map<String, String> more) {
        Map<String, String> all = new TreeMap<>(headers);
        all.putAll(more);
        return new ApiReply(status, all, type, body);
    }

    /**
     * Converts the response to API Gateway's payload format 2.0. A JSON body is sent as text, and a binary body as
     * base64.
     */
    APIGatewayV2HTTPResponse toEvent() {
        Map<String, String> all = new TreeMap<>(headers);
        APIGatewayV2HTTPResponse event = new APIGatewayV2HTTPResponse();
        event.setStatusCode(status);
        if (status != 204) {
            all.put("content-type", type.value());
        }
        byte[] bytes = body.toByteArray();
        boolean binary = type == MediaType.OCTETS;
        event.setIsBase64Encoded(binary);
        // API Gateway does not accept null as body. A response without content has an empty string.
        event.setBody(binary ? Base64.getEncoder().encodeToString(bytes) : new String(bytes, StandardCharsets.UTF_8));
        event.setHeaders(all);
        return event;
    }

    /** Returns the size of the body in the Lambda response, after base64 encoding or JSON escaping. */
    long carriedBytes() {
        return type == MediaType.OCTETS
                ? (body.size() + 2L) / 3 * 4
                : JsonStringSizeEstimator.sizeOf(body.toByteArray());
    }
}
