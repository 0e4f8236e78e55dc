package io.tidemark.server.lambda;

import com.amazonaws.services.lambda.runtime.events.APIGatewayV2HTTPEvent;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Converts HTTP requests to API Gateway events (payload format 2.0).
 *
 * <p>The path stays percent-encoded, as on the {@code $default} route of API Gateway. This matters for a transactional
 * id with a slash: in {@code /transactions/a%2Fb}, the id must remain one part of the path.
 */
final class GatewayEventConverter {
    private static final String NO_ROUTE = "$default";

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("dd/MMM/yyyy:HH:mm:ss Z", Locale.ENGLISH)
            .withZone(ZoneOffset.UTC);

    private GatewayEventConverter() {}

    /**
     * Returns the event for an HTTP request. If the request has no body or no query parameters, the fields for them are
     * null, as in events from API Gateway.
     */
    static APIGatewayV2HTTPEvent event(HttpRequest request, String requestId, Instant receivedAt) {
        APIGatewayV2HTTPEvent event = APIGatewayV2HTTPEvent.builder()
                .withVersion("2.0")
                .withRouteKey(NO_ROUTE)
                .withRawPath(request.target().rawPath())
                .withRawQueryString(request.target().rawQuery())
                .withHeaders(joined(request.headers()))
                .withRequestContext(context(request, requestId, receivedAt))
                .build();
        cookies(request).ifPresent(event::setCookies);
        unlessEmpty(request.target().queryParameters()).ifPresent(event::setQueryStringParameters);
        if (!request.body().isEmpty()) {
            Optional<String> text = text(request);
            event.setIsBase64Encoded(text.isEmpty());
            event.setBody(text.orElseGet(
                    () -> Base64.getEncoder().encodeToString(request.body().toByteArray())));
        }
        return event;
    }

    private static Optional<Map<String, String>> unlessEmpty(Map<String, String> parameters) {
        return Optional.of(parameters).filter(all -> !all.isEmpty());
    }

    private static Map<String, String> joined(Map<String, List<String>> headers) {
        Map<String, String> joined = new TreeMap<>();
        headers.forEach((name, values) -> {
            if (!name.equals("cookie")) {
                joined.put(name, String.join(",", values));
            }
        });
        return joined;
    }

    private static Optional<List<String>> cookies(HttpRequest request) {
        return Optional.ofNullable(request.headers().get("cookie"))
                .map(lines -> lines.stream()
                        .flatMap(line -> Stream.of(line.split(";", -1)))
                        .map(String::strip)
                        .filter(cookie -> !cookie.isEmpty())
                        .toList());
    }

    /**
     * Returns the body as text. Returns empty if the body needs base64: it is compressed, has a binary type, or is not
     * UTF-8.
     */
    static Optional<String> text(HttpRequest request) {
        boolean textual = request.header("content-type")
                        .map(GatewayEventConverter::isText)
                        .orElse(true)
                && request.header("content-encoding").isEmpty();
        if (!textual) {
            return Optional.empty();
        }
        try {
            return Optional.of(StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(request.body().asByteBuffer())
                    .toString());
        } catch (CharacterCodingException e) {
            return Optional.empty();
        }
    }

    private static boolean isText(String contentType) {
        String type = contentType.split(";", 2)[0].strip().toLowerCase(Locale.ROOT);
        return type.startsWith("text/")
                || type.equals("application/json")
                || type.endsWith("+json")
                || type.equals("application/javascript")
                || type.equals("application/xml");
    }

    private static APIGatewayV2HTTPEvent.RequestContext context(
            HttpRequest request, String requestId, Instant receivedAt) {
        String host = request.header("host").orElse("localhost");
        return APIGatewayV2HTTPEvent.RequestContext.builder()
                .withAccountId("000000000000")
                .withApiId("local")
                .withDomainName(host)
                .withDomainPrefix(Stream.of(host.split("[.:]", 2)).findFirst().orElse(host))
                .withHttp(APIGatewayV2HTTPEvent.RequestContext.Http.builder()
                        .withMethod(request.method())
                        .withPath(request.target().rawPath())
                        .withProtocol(request.protocol())
                        .withSourceIp(request.sourceIp())
                        .withUserAgent(request.header("user-agent").orElse(""))
                        .build())
                .withRequestId(requestId)
                .withRouteKey(NO_ROUTE)
                .withStage("$default")
                .withTime(TIME.format(receivedAt))
                .withTimeEpoch(receivedAt.toEpochMilli())
                .build();
    }
}
