package io.tidemark.api.http;

import com.amazonaws.services.lambda.runtime.events.APIGatewayV2HTTPEvent;
import io.tidemark.api.invocation.FunctionInvocation;
import io.tidemark.api.invocation.InvocationMetric;
import io.tidemark.api.route.MediaType;
import io.tidemark.api.route.PathTemplate;
import io.tidemark.api.route.Route;
import io.tidemark.api.route.RouteTable;
import io.tidemark.api.route.StrictUtf8Codec;
import io.tidemark.record.Bytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.zip.GZIPInputStream;

/** Reads an HTTP request from an API Gateway event (payload format 2.0) and finds its route. */
final class ApiRequestReader {
    /** The route key of an event for which API Gateway has found no route. */
    private static final String DEFAULT_ROUTE = "$default";

    private ApiRequestReader() {}

    record RoutedRequest(Route route, ApiRequest request) {}

    /**
     * Reads the request and finds its route.
     *
     * @throws HttpErrorException if the request is invalid; the status is 400, 404, 405, 406, 413 or 415
     */
    static RoutedRequest read(APIGatewayV2HTTPEvent event, FunctionInvocation invocation) {
        String method = method(event);
        List<String> segments = segments(event);
        List<Route> atPath = RouteTable.at(segments);
        if (atPath.isEmpty()) {
            throw new HttpErrorException(new HttpError(40404, "There is nothing at this path."));
        }
        Route route = atPath.stream()
                .filter(candidate -> candidate.method().equals(method))
                .findFirst()
                .orElseThrow(() -> new HttpErrorException(methodNotAllowed(method, atPath)));
        Map<String, String> path = route.path().match(segments).orElseThrow();
        invocation.setSubject(new FunctionInvocation.Subject(
                route.operationId(), shortened(path, "topic_name"), shortened(path, "partition_id")));
        Map<String, String> headers = headers(event);
        Bytes body = body(event, route, headers);
        invocation.add(InvocationMetric.BYTES_IN, body.size());
        String query = Optional.ofNullable(event.getRawQueryString()).orElse("");
        return new RoutedRequest(
                route,
                new ApiRequest(
                        path,
                        QueryParameters.parse(query, route.queryParameters()),
                        headers,
                        body,
                        answerType(route, headers),
                        invocation));
    }

    /**
     * Splits the path at its slashes, and returns the percent-decoded parts.
     *
     * <p>If API Gateway matched a route, it has already decoded the path. A second decoding could change the path to
     * that of another route, for which the caller has no permission.
     */
    private static List<String> segments(APIGatewayV2HTTPEvent event) {
        String path = Optional.ofNullable(event.getRawPath()).orElse("");
        String route = Optional.ofNullable(event.getRouteKey()).orElse(DEFAULT_ROUTE);
        if (!route.equals(DEFAULT_ROUTE)) {
            return PathTemplate.split(path);
        }
        return PathTemplate.segmentsOf(path)
                .orElseThrow(() -> HttpErrorException.badRequest(
                        "The path is badly encoded: a % needs two hex digits, and the bytes must be UTF-8."));
    }

    private static Optional<String> shortened(Map<String, String> path, String variable) {
        return Optional.ofNullable(path.get(variable)).map(ErrorTextShortener::text);
    }

    private static String method(APIGatewayV2HTTPEvent event) {
        return Optional.ofNullable(event.getRequestContext())
                .map(APIGatewayV2HTTPEvent.RequestContext::getHttp)
                .map(APIGatewayV2HTTPEvent.RequestContext.Http::getMethod)
                .map(method -> method.toUpperCase(Locale.ROOT))
                .orElseThrow(() -> HttpErrorException.badRequest(
                        "The event has no requestContext.http.method: send API Gateway's payload format 2.0."));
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

    private static Map<String, String> headers(APIGatewayV2HTTPEvent event) {
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        Optional.ofNullable(event.getHeaders())
                .ifPresent(given -> given.forEach((name, value) -> {
                    if (value != null) {
                        headers.put(name, value);
                    }
                }));
        return headers;
    }

    private static MediaType answerType(Route route, Map<String, String> headers) {
        return AcceptHeader.choose(headers.getOrDefault("accept", "*/*"), route.produces())
                .orElseThrow(() -> new HttpErrorException(
                        new HttpError(40600, "The answer can only be " + names(route.produces(), " or ") + ".")));
    }

    private static Bytes body(APIGatewayV2HTTPEvent event, Route route, Map<String, String> headers) {
        if (route.consumes().isEmpty()) {
            return Bytes.EMPTY;
        }
        String type = headers.getOrDefault("content-type", "");
        String essence = type.split(";", 2)[0].strip().toLowerCase(Locale.ROOT);
        if (route.consumes().stream().noneMatch(consumed -> consumed.value().equals(essence))) {
            throw new HttpErrorException(new HttpError(
                    41500,
                    "The content type is \"" + ErrorTextShortener.text(type) + "\": send "
                            + names(route.consumes(), " or ") + "."));
        }
        String encoding =
                headers.getOrDefault("content-encoding", "identity").strip().toLowerCase(Locale.ROOT);
        return switch (encoding) {
            case "identity" -> content(event);
            case "gzip" ->
                unzip(
                        content(event),
                        essence.equals(MediaType.OCTETS.value())
                                ? HttpLimits.MAX_BINARY_BYTES
                                : HttpLimits.MAX_CARRIED_BYTES);
            default ->
                throw new HttpErrorException(new HttpError(
                        41500,
                        "The content encoding is \"" + ErrorTextShortener.text(encoding)
                                + "\": send gzip, or no encoding."));
        };
    }

    private static Bytes unzip(Bytes zipped, int maxBytes) {
        try (InputStream content = new GZIPInputStream(new ByteArrayInputStream(zipped.toByteArray()))) {
            byte[] bytes = content.readNBytes(maxBytes + 1);
            if (bytes.length > maxBytes) {
                throw tooLarge();
            }
            return Bytes.wrap(bytes);
        } catch (IOException e) {
            throw HttpErrorException.badRequest("The content encoding is gzip, but the body is not valid gzip.");
        }
    }

    private static Bytes content(APIGatewayV2HTTPEvent event) {
        String body = Optional.ofNullable(event.getBody()).orElse("");
        byte[] carried = StrictUtf8Codec.encode(body)
                .orElseThrow(() -> HttpErrorException.badRequest("The body has an unpaired surrogate."));
        if (carried.length > HttpLimits.MAX_CARRIED_BYTES) {
            throw tooLarge();
        }
        if (!event.getIsBase64Encoded()) {
            return Bytes.wrap(carried);
        }
        try {
            return Bytes.wrap(Base64.getDecoder().decode(carried));
        } catch (IllegalArgumentException e) {
            throw HttpErrorException.badRequest("The event says that its body is base64, but it is not valid base64.");
        }
    }

    private static HttpErrorException tooLarge() {
        return new HttpErrorException(new HttpError(
                41300,
                "The body is too large: the limit is " + HttpLimits.MAX_CARRIED_BYTES + " bytes of text or "
                        + HttpLimits.MAX_BINARY_BYTES + " bytes of binary data. Send the records in several requests,"
                        + " or compressed, as a Kafka record batch."));
    }

    private static String names(List<MediaType> types, String separator) {
        return types.stream().map(MediaType::value).collect(Collectors.joining(separator));
    }
}
