package io.tidemark.api.http;

import io.tidemark.api.route.PathTemplate;
import io.tidemark.api.route.Route;
import io.tidemark.api.route.RouteTable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The result of looking for the route of a request. */
public sealed interface RouteMatch {
    /** @param variables the decoded variable parts of the path, such as the topic name, by variable name */
    record Found(Route route, Map<String, String> variables) implements RouteMatch {}

    /** No route has this method and path. */
    record Missing(HttpError error) implements RouteMatch {}

    /** Looks for the route of a percent-encoded path. */
    static RouteMatch of(List<Route> routes, String method, String rawPath) {
        return PathTemplate.segmentsOf(rawPath)
                .map(segments -> of(routes, method, segments))
                .orElseGet(() -> new Missing(new HttpError(
                        40000, "The path is badly encoded: a % needs two hex digits, and the bytes must be UTF-8.")));
    }

    /** Looks for the route of a path that is already split and decoded. */
    static RouteMatch of(List<Route> routes, String method, List<String> segments) {
        List<Route> atPath = RouteTable.at(routes, segments);
        for (Route route : atPath) {
            if (route.method().equals(method)) {
                return new Found(route, route.path().match(segments).orElseThrow());
            }
        }
        if (!List.of("GET", "HEAD").contains(method) && IcebergErrors.isCatalog(String.join("/", segments))) {
            return new Missing(IcebergErrors.READ_ONLY);
        }
        if (!atPath.isEmpty()) {
            return new Missing(methodNotAllowed(method, atPath));
        }
        int last = segments.size() - 1;
        if (last > 0 && segments.get(last).isEmpty()) {
            List<Route> lenient = routes.stream()
                    .filter(route -> route.is(Route.Trait.LENIENT) || route.is(Route.Trait.TOLERANT))
                    .toList();
            return of(lenient, method, segments.subList(0, last));
        }
        String path = "/" + String.join("/", segments);
        if (path.endsWith("/v1/logs") || path.endsWith("/otlp")) {
            return new Missing(
                    new HttpError(
                            HttpError.NOTHING_AT_PATH.errorCode(),
                            "There is nothing at this path. Send OTLP logs to /v3/clusters/CLUSTER/topics/TOPIC/otlp/v1/logs."));
        }
        return new Missing(HttpError.NOTHING_AT_PATH);
    }

    private static HttpError methodNotAllowed(String method, List<Route> atPath) {
        String allowed = atPath.stream().map(Route::method).sorted().collect(Collectors.joining(", "));
        return new HttpError(
                40500,
                "This path does not allow the method " + ErrorTextShortener.text(method) + ". Allowed: " + allowed
                        + ".",
                Optional.empty(),
                Map.of("allow", allowed));
    }
}
