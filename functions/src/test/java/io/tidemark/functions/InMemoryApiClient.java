package io.tidemark.functions;

import static org.assertj.core.api.Assertions.assertThat;

import com.amazonaws.services.lambda.runtime.RequestHandler;
import com.amazonaws.services.lambda.runtime.events.APIGatewayV2HTTPEvent;
import com.amazonaws.services.lambda.runtime.events.APIGatewayV2HTTPResponse;
import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.Tidemark;
import io.tidemark.api.HandlerDependencies;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.route.HttpLambdaFunction;
import io.tidemark.api.route.MediaType;
import io.tidemark.api.route.PathTemplate;
import io.tidemark.api.route.Route;
import io.tidemark.api.route.RouteTable;
import io.tidemark.record.Bytes;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.embedded.EmbeddedStore;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;

/**
 * A client for tests that calls the HTTP handlers directly, with a log in memory. It checks that every answer, and the
 * body of every successful request, matches the API description in docs/openapi.yaml.
 */
final class InMemoryApiClient {
    static final String CLUSTER = "test";
    static final String TOPICS = "/v3/clusters/" + CLUSTER + "/topics";
    static final Instant NOW = Instant.parse("2026-05-01T12:00:00Z");

    private static final OpenApiChecker DESCRIPTION = new OpenApiChecker();

    private final Tidemark tidemark;
    private Duration remainingTime = Duration.ofSeconds(25);
    private final Map<HttpLambdaFunction, RequestHandler<APIGatewayV2HTTPEvent, APIGatewayV2HTTPResponse>> handlers;

    /** The HTTP answer that a client would receive. */
    record HttpAnswer(int status, Map<String, String> headers, Bytes body) {

        JsonNode json() {
            return StrictJsonMapper.read(text());
        }

        /** Returns all JSON values of the body. The body of some answers has several values, one after the other. */
        List<JsonNode> values() {
            return StrictJsonMapper.readSeveral(text(), Integer.MAX_VALUE);
        }

        String text() {
            return body.utf8();
        }

        String type() {
            return headers.getOrDefault("content-type", "");
        }
    }

    InMemoryApiClient() {
        this(new Random(1));
    }

    InMemoryApiClient(Random random) {
        this(tidemark(random), Clock.fixed(NOW, ZoneOffset.UTC));
    }

    InMemoryApiClient(Tidemark tidemark, Clock clock) {
        this.tidemark = tidemark;
        HandlerDependencies service = new HandlerDependencies(tidemark, CLUSTER, clock);
        handlers = Map.of(
                HttpLambdaFunction.PRODUCE, new ProduceHandler(service),
                HttpLambdaFunction.FETCH, new FetchHandler(service),
                HttpLambdaFunction.LOOKUP, new OffsetLookupHandler(service),
                HttpLambdaFunction.ADMIN, new AdminHandler(service),
                HttpLambdaFunction.TRANSACTIONS, new TransactionsHandler(service));
    }

    private static Tidemark tidemark(Random random) {
        EmbeddedStore store = EmbeddedStore.inMemory();
        Clock clock = Clock.fixed(NOW, ZoneOffset.UTC);
        return new Tidemark(
                store.objects(),
                store.items(),
                new RuntimeEnvironment(clock, random, InMemoryApiClient::pause, Runnable::run));
    }

    /** Sets how much time the next invocations have until Lambda's timeout. */
    void setRemainingTime(Duration time) {
        remainingTime = time;
    }

    Tidemark tidemark() {
        return tidemark;
    }

    HttpAnswer get(String target) {
        return send("GET", target, Map.of(), "");
    }

    HttpAnswer post(String target, String json) {
        return send("POST", target, Map.of("content-type", "application/json"), json);
    }

    /**
     * Sends a request and returns its answer.
     *
     * @param target the path and query of the URL
     */
    HttpAnswer send(String method, String target, Map<String, String> headers, String body) {
        return answer(event(method, target, headers, body, false));
    }

    HttpAnswer sendBinary(String method, String target, Map<String, String> headers, byte[] body) {
        return answer(event(method, target, headers, Base64.getEncoder().encodeToString(body), true));
    }

    static APIGatewayV2HTTPEvent event(
            String method, String target, Map<String, String> headers, String body, boolean base64) {
        int question = target.indexOf('?');
        APIGatewayV2HTTPEvent event = new APIGatewayV2HTTPEvent();
        event.setVersion("2.0");
        event.setRawPath(question < 0 ? target : target.substring(0, question));
        event.setRawQueryString(question < 0 ? "" : target.substring(question + 1));
        event.setHeaders(headers);
        event.setBody(body);
        event.setIsBase64Encoded(base64);
        event.setRequestContext(APIGatewayV2HTTPEvent.RequestContext.builder()
                .withRequestId("request-1")
                .withHttp(APIGatewayV2HTTPEvent.RequestContext.Http.builder()
                        .withMethod(method)
                        .build())
                .build());
        return event;
    }

    HttpAnswer answer(APIGatewayV2HTTPEvent event) {
        String method = event.getRequestContext().getHttp().getMethod();
        HttpLambdaFunction function =
                route(event).map(Route::function).orElseGet(() -> RouteTable.functionFor(method, event.getRawPath()));
        var handler = Optional.ofNullable(handlers.get(function)).orElseThrow();
        APIGatewayV2HTTPResponse response = handler.handleRequest(event, FixedLambdaContext.with(remainingTime));
        String body = response.getBody();
        assertThat(body).as("body of status %s", response.getStatusCode()).isNotNull();
        HttpAnswer answer = new HttpAnswer(
                response.getStatusCode(),
                new TreeMap<>(response.getHeaders()),
                response.getIsBase64Encoded() ? Bytes.wrap(Base64.getDecoder().decode(body)) : Bytes.utf8(body));
        checkAgainstDescription(event, answer);
        return answer;
    }

    private static void checkAgainstDescription(APIGatewayV2HTTPEvent event, HttpAnswer answer) {
        String method = event.getRequestContext().getHttp().getMethod();
        Optional<Route> route = route(event);
        if (route.isEmpty()) {
            assertThat(DESCRIPTION.problemErrors(answer.json())).isEmpty();
            return;
        }
        boolean isJson = answer.type().equals("application/json");
        assertThat(DESCRIPTION.answerErrors(
                        route.get().operationId(),
                        answer.status(),
                        answer.type(),
                        isJson ? answer.values() : List.of()))
                .as("%s %s: %s", method, event.getRawPath(), answer)
                .isEmpty();
        boolean hasJsonBody = route.get().consumes().contains(MediaType.JSON)
                && !event.getHeaders().containsKey("content-encoding");
        if (answer.status() < 300 && hasJsonBody) {
            for (JsonNode value : StrictJsonMapper.readSeveral(text(event), Integer.MAX_VALUE)) {
                assertThat(DESCRIPTION.requestErrors(route.get().operationId(), value))
                        .as("%s", value)
                        .isEmpty();
            }
        }
    }

    /**
     * Finds the route that matches the event's HTTP method and path. If the event has a {@code routeKey}, it imitates
     * API Gateway, so its path is already decoded. Otherwise this method decodes the path first.
     */
    private static Optional<Route> route(APIGatewayV2HTTPEvent event) {
        String path = event.getRawPath();
        List<String> segments = event.getRouteKey() == null
                ? PathTemplate.segmentsOf(path).orElse(List.of())
                : PathTemplate.split(path);
        return RouteTable.at(segments).stream()
                .filter(route -> route.method()
                        .equals(event.getRequestContext().getHttp().getMethod()))
                .findFirst();
    }

    private static String text(APIGatewayV2HTTPEvent event) {
        return event.getIsBase64Encoded()
                ? new String(Base64.getDecoder().decode(event.getBody()), StandardCharsets.UTF_8)
                : event.getBody();
    }

    private static void pause(Duration duration) {}
}
