package io.tidemark.api.http;

import io.tidemark.api.invocation.FunctionInvocation;
import io.tidemark.api.invocation.InvocationMetric;
import io.tidemark.api.route.MediaType;
import io.tidemark.api.route.Route;
import io.tidemark.common.Bytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Checks the query, the media types and the body of a request against its route. */
final class ApiRequestReader {
    private ApiRequestReader() {}

    /**
     * Reads the request.
     *
     * @throws HttpErrorException if the request is invalid; the status is 400, 406, 413 or 415
     */
    static ApiRequest read(
            RequestHead head, RouteMatch.Found found, Supplier<Bytes> content, FunctionInvocation invocation) {
        Route route = found.route();
        Map<String, String> headers = head.headers();
        if (route.is(Route.Trait.LENIENT)) {
            QueryParameters none = QueryParameters.parse("", List.of());
            return new ApiRequest(found.variables(), none, headers, content.get(), MediaType.JSON, invocation);
        }
        Bytes body = route.consumes().isEmpty() ? Bytes.EMPTY : body(content, route, headers);
        invocation.add(InvocationMetric.BYTES_IN, body.size());
        if (route.is(Route.Trait.TOLERANT)) {
            QueryParameters known = QueryParameters.parseKnown(head.query(), route.queryParameters());
            return new ApiRequest(found.variables(), known, headers, body, MediaType.JSON, invocation);
        }
        return new ApiRequest(
                found.variables(),
                QueryParameters.parse(head.query(), route.queryParameters()),
                headers,
                body,
                answerType(route, head),
                invocation);
    }

    private static MediaType answerType(Route route, RequestHead head) {
        if (route.is(Route.Trait.OTLP)) {
            return OtlpReplies.typeOf(head);
        }
        // The sender of any body looks only at the status, and often cannot choose its headers.
        if (route.consumes().contains(MediaType.ANY)) {
            return MediaType.JSON;
        }
        String accept = head.headers().getOrDefault("accept", "*/*");
        // Clients that are generated from the API description list events after JSON, and expect JSON.
        if (head.allowsStream()
                && route.produces().contains(MediaType.EVENTS)
                && accept.strip().startsWith(MediaType.EVENTS.value())) {
            return MediaType.EVENTS;
        }
        List<MediaType> offers = route.produces().stream()
                .filter(type -> type != MediaType.EVENTS)
                .toList();
        return AcceptHeader.choose(accept, offers)
                .orElseThrow(() -> new HttpErrorException(
                        new HttpError(40600, "The response is only available as " + names(offers) + ".")));
    }

    private static Bytes body(Supplier<Bytes> content, Route route, Map<String, String> headers) {
        int maxBytes = maxBytes(route, headers.getOrDefault("content-type", ""));
        String encoding =
                headers.getOrDefault("content-encoding", "identity").strip().toLowerCase(Locale.ROOT);
        return switch (encoding) {
            case "identity" -> atMost(content.get(), maxBytes);
            case "gzip" -> unzip(atMost(content.get(), HttpLimits.MAX_BINARY_BYTES), maxBytes);
            default ->
                throw new HttpErrorException(new HttpError(
                        41500,
                        "The content encoding is \"" + ErrorTextShortener.text(encoding)
                                + "\": send gzip, or no encoding."));
        };
    }

    /** Returns the size limit of a body with this content type, if the route takes that type. */
    private static int maxBytes(Route route, String type) {
        if (route.consumes().contains(MediaType.ANY)) {
            return HttpLimits.MAX_BINARY_BYTES;
        }
        // A JSON body may have its values on lines of their own anyway.
        String meant =
                MediaType.JSON_LINES.isNamedBy(type) || route.is(Route.Trait.TOLERANT) ? MediaType.JSON.value() : type;
        MediaType consumed = route.consumes().stream()
                .filter(each -> each.isNamedBy(meant))
                .findFirst()
                .orElseThrow(() -> new HttpErrorException(new HttpError(
                        41500,
                        "The content type is \"" + ErrorTextShortener.text(type) + "\": send " + names(route.consumes())
                                + ".")));
        return consumed.isBinary() ? HttpLimits.MAX_BINARY_BYTES : HttpLimits.MAX_CARRIED_BYTES;
    }

    private static Bytes unzip(Bytes zipped, int maxBytes) {
        try (var members = new GzipMembers(new ByteArrayInputStream(zipped.toByteArray()))) {
            return atMost(Bytes.wrap(members.readNBytes(maxBytes + 1)), maxBytes);
        } catch (IOException _) {
            throw HttpErrorException.badRequest("The content encoding is gzip, but the body is not valid gzip.");
        }
    }

    private static Bytes atMost(Bytes body, int maxBytes) {
        if (body.size() > maxBytes) {
            throw new HttpErrorException(HttpError.BODY_TOO_LARGE);
        }
        return body;
    }

    private static String names(List<MediaType> types) {
        return types.stream().map(MediaType::value).collect(Collectors.joining(" or "));
    }
}
