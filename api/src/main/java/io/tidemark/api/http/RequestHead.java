package io.tidemark.api.http;

import io.tidemark.api.route.Route;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * An HTTP request without its body, and the route that was found for it.
 *
 * @param id the id that the client gets in the header {@code Apigw-Requestid}
 * @param path the path for the log; handlers use the variables of {@code match}
 * @param query the percent-encoded query, without the question mark
 * @param headers values by case-insensitive name. The values of a repeated header are joined with commas.
 * @param allowsStream whether the host can answer this request with server-sent events
 */
public record RequestHead(
        String id, String path, String query, Map<String, String> headers, RouteMatch match, boolean allowsStream) {
    public RequestHead {
        Map<String, String> byName = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        byName.putAll(headers);
        // An event in JSON can have a header whose value is null.
        byName.values().removeIf(Objects::isNull);
        headers = Collections.unmodifiableMap(byName);
    }

    /** Returns the reply for an error, in the form that the clients of this route read. */
    public ApiReply replyTo(HttpError error) {
        if (route().filter(route -> route.is(Route.Trait.OTLP)).isPresent()) {
            return OtlpReplies.error(OtlpReplies.typeOf(this), error);
        }
        return IcebergErrors.toReply(path, error);
    }

    public Optional<Route> route() {
        return match instanceof RouteMatch.Found found ? Optional.of(found.route()) : Optional.empty();
    }
}
