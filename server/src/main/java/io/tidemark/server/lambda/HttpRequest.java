package io.tidemark.server.lambda;

import io.tidemark.record.Bytes;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A complete HTTP request.
 *
 * @param protocol such as HTTP/1.1
 * @param headers values by header name; the names are in lower case
 * @param body at most {@link LambdaPayloadLimit#LIMIT_BYTES}
 */
public record HttpRequest(
        String method,
        PathAndQuery target,
        String protocol,
        String sourceIp,
        SortedMap<String, List<String>> headers,
        Bytes body) {

    /** Groups the header values by lower-case header name. */
    public static SortedMap<String, List<String>> lowerCased(Iterable<Map.Entry<String, String>> headers) {
        SortedMap<String, List<String>> lowerCased = new TreeMap<>();
        headers.forEach(header -> lowerCased.merge(
                header.getKey().toLowerCase(Locale.ROOT),
                List.of(header.getValue()),
                (some, more) -> Stream.concat(some.stream(), more.stream()).toList()));
        return lowerCased;
    }

    /** Returns the first value of a header; absent if the request does not have the header. */
    public Optional<String> header(String lowerCaseName) {
        List<String> values = headers.getOrDefault(lowerCaseName, List.of());
        return values.isEmpty() ? Optional.empty() : Optional.of(values.get(0));
    }
}
