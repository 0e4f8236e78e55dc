package io.tidemark.server.lambda;

import com.amazonaws.services.lambda.runtime.events.APIGatewayV2HTTPResponse;
import io.tidemark.record.Bytes;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A complete HTTP response.
 *
 * @param headers values by header name. If a header has several values, each one is sent in its own line
 */
public record HttpReply(int status, Map<String, List<String>> headers, Bytes body) {
    private static final Bytes NEWLINE = Bytes.utf8("\n");

    public HttpReply {
        headers = Map.copyOf(headers);
    }

    /**
     * Converts the response of a function to an HTTP response, as API Gateway does.
     *
     * @throws IllegalArgumentException if the status or the base64 body is invalid. The client must then get status
     *     500, as from API Gateway
     */
    static HttpReply of(APIGatewayV2HTTPResponse response) {
        int status = response.getStatusCode();
        if (status < 200 || status > 599) {
            throw new IllegalArgumentException("the function returned the invalid status " + status);
        }
        Map<String, List<String>> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        Optional.ofNullable(response.getMultiValueHeaders()).ifPresent(headers::putAll);
        Optional.ofNullable(response.getHeaders())
                .ifPresent(single -> single.forEach((name, value) -> headers.put(name, List.of(value))));
        Optional.ofNullable(response.getCookies())
                .filter(cookies -> !cookies.isEmpty())
                .ifPresent(cookies -> headers.put("Set-Cookie", cookies));
        Bytes body = body(response);
        if (!body.isEmpty()) {
            headers.putIfAbsent("Content-Type", List.of("text/plain;charset=UTF-8"));
        }
        return new HttpReply(status, headers, body);
    }

    private static Bytes body(APIGatewayV2HTTPResponse response) {
        String body = Optional.ofNullable(response.getBody()).orElse("");
        return response.getIsBase64Encoded() ? Bytes.wrap(Base64.getDecoder().decode(body)) : Bytes.utf8(body);
    }

    public static HttpReply empty(int status) {
        return new HttpReply(status, Map.of(), Bytes.EMPTY);
    }

    public static HttpReply json(int status, Bytes body) {
        return new HttpReply(status, Map.of("Content-Type", List.of("application/json")), body);
    }

    /** Returns an error response. Its JSON has the same fields as the errors of Tidemark's HTTP API. */
    public static HttpReply error(int status, String message) {
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("error_code", status * 100);
        body.put("message", message);
        return json(status, LambdaPayloadCodec.write(body));
    }

    /**
     * Returns this response with a newline at the end of its body, if the body is JSON. The newline separates the
     * output of {@code curl} from the next shell prompt.
     */
    public HttpReply endingWithNewline() {
        Map<String, List<String>> byName = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        byName.putAll(headers);
        boolean isJson = byName.getOrDefault("Content-Type", List.of()).contains("application/json");
        if (!isJson || body.isEmpty() || body.slice(body.size() - 1, 1).equals(NEWLINE)) {
            return this;
        }
        return new HttpReply(status, headers, Bytes.concat(List.of(body, NEWLINE)));
    }

    public HttpReply with(String name, String value) {
        Map<String, List<String>> more = new TreeMap<>(headers);
        more.put(name, List.of(value));
        return new HttpReply(status, more, body);
    }
}
