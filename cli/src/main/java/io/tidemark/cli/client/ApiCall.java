package io.tidemark.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.client.transport.Endpoints;
import io.tidemark.common.Bytes;
import io.tidemark.wire.WireJson;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A request to the API.
 *
 * @param path the encoded path and query below the cluster, such as {@code /topics/orders}
 * @param isRepeatable whether the request may be sent again if its answer is lost
 */
public record ApiCall(String method, String path, Map<String, String> headers, Bytes body, boolean isRepeatable) {
    public static ApiCall get(String path) {
        return new ApiCall("GET", path, Map.of(), Bytes.EMPTY, true);
    }

    public static ApiCall get(String path, Map<String, String> query) {
        return get(query.entrySet().stream()
                .map(entry -> entry.getKey() + "=" + encode(entry.getValue()))
                .collect(Collectors.joining("&", path + "?", "")));
    }

    public static ApiCall delete(String path) {
        return new ApiCall("DELETE", path, Map.of(), Bytes.EMPTY, false);
    }

    public static ApiCall json(String method, String path, JsonNode body) {
        return new ApiCall(
                method, path, Map.of("Content-Type", "application/json"), Bytes.utf8(body.toString()), false);
    }

    public static ApiCall json(String method, String path, Record body) {
        return json(method, path, WireJson.tree(body));
    }

    public static String topicPath(String topic) {
        return "/topics/" + encode(topic);
    }

    /** Encodes a part of a path, or a value of a query. */
    public static String encode(String text) {
        return Endpoints.encode(text);
    }

    public ApiCall withHeader(String name, String value) {
        return withHeaders(Map.of(name, value));
    }

    public ApiCall withHeaders(Map<String, String> more) {
        Map<String, String> all = new HashMap<>(headers);
        all.putAll(more);
        return new ApiCall(method, path, all, body, isRepeatable);
    }

    public ApiCall repeatable() {
        return new ApiCall(method, path, headers, body, true);
    }
}
