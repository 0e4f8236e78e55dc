package io.tidemark.api.suite;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.TestProcess;
import io.tidemark.api.DeliveryFilters;
import io.tidemark.api.HandlerDependencies;
import io.tidemark.api.TestDependencies;
import io.tidemark.api.http.RouteMatch;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.route.MediaType;
import io.tidemark.api.route.Route;
import io.tidemark.api.route.RouteTable;
import io.tidemark.common.Bytes;
import io.tidemark.schemas.record.RecordSchemas;
import io.tidemark.store.NewStores;
import io.tidemark.store.RuntimeEnvironment;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.ServiceLoader;

/**
 * A client for tests that calls a host of the API, with a log in memory. It checks that every answer, and the
 * body of every successful request, matches the API description in docs/openapi.yaml.
 */
public final class InMemoryApiClient implements AutoCloseable {
    public static final String CLUSTER = "test";
    public static final String TOPICS = "/v3/clusters/" + CLUSTER + "/topics";
    public static final Instant NOW = Instant.parse("2026-05-01T12:00:00Z");

    private static final OpenApiChecker DESCRIPTION = new OpenApiChecker();

    private final TestProcess tidemark;
    private final ApiHost host = ServiceLoader.load(ApiHost.class).findFirst().orElseThrow();

    /** The HTTP answer that a client would receive. */
    public record ApiResponse(int status, Map<String, String> headers, Bytes body) {

        public JsonNode json() {
            return StrictJsonMapper.read(text());
        }

        /** Returns all JSON values of the body. The body of some answers has several values, one after the other. */
        public List<JsonNode> values() {
            return StrictJsonMapper.readSeveral(text(), Integer.MAX_VALUE);
        }

        /** Returns the body without the newline that a server puts at the end of JSON. */
        public String text() {
            return body.utf8().stripTrailing();
        }

        public String type() {
            return headers.getOrDefault("content-type", "");
        }
    }

    public InMemoryApiClient() {
        this(new Random(1));
    }

    public InMemoryApiClient(Random random) {
        this(tidemark(random), Clock.fixed(NOW, ZoneOffset.UTC));
    }

    public InMemoryApiClient(TestProcess tidemark, Clock clock) {
        this.tidemark = tidemark;
        HandlerDependencies service = TestDependencies.of(tidemark, CLUSTER, clock);
        tidemark.use(RecordSchemas.plugins(
                service.schemas(), new DeliveryFilters(service.schemas().lookup()), clock));
        host.start(service);
    }

    @Override
    public void close() {
        host.close();
    }

    private static TestProcess tidemark(Random random) {
        NewStores store = NewStores.create();
        Clock clock = Clock.fixed(NOW, ZoneOffset.UTC);
        return new TestProcess(
                store.objects(),
                store.items(),
                new RuntimeEnvironment(clock, random, InMemoryApiClient::pause, Runnable::run));
    }

    public TestProcess tidemark() {
        return tidemark;
    }

    public ApiResponse get(String target) {
        return send("GET", target, Map.of(), "");
    }

    public ApiResponse post(String target, String json) {
        return send("POST", target, Map.of("content-type", "application/json"), json);
    }

    /**
     * Sends a request and returns its answer.
     *
     * @param target the path and query of the URL
     */
    public ApiResponse send(String method, String target, Map<String, String> headers, String body) {
        return checked(method, target, headers, body, host.send(method, target, headers, body));
    }

    /** Posts a body in a form that the API accepts, but that its schemas do not have. Checks only the answer. */
    public ApiResponse postAsTyped(String target, String contentType, String body) {
        Map<String, String> headers = Map.of("content-type", contentType);
        return checked("POST", target, headers, "", host.send("POST", target, headers, body));
    }

    public ApiResponse sendBinary(String method, String target, Map<String, String> headers, byte[] body) {
        return checked(
                method,
                target,
                headers,
                new String(body, StandardCharsets.UTF_8),
                host.send(method, target, headers, body));
    }

    private static ApiResponse checked(
            String method, String target, Map<String, String> headers, String body, ApiResponse response) {
        Optional<Route> route =
                RouteMatch.of(RouteTable.ON_LAMBDA, method, target.split("\\?", 2)[0]) instanceof RouteMatch.Found found
                        ? Optional.of(found.route())
                        : Optional.empty();
        if (route.isEmpty()) {
            assertThat(DESCRIPTION.problemErrors(response.json())).isEmpty();
            return response;
        }
        // The description names the registry's own type once, for all its routes.
        String type = response.type().replace(MediaType.REGISTRY_JSON.value(), MediaType.JSON.value());
        boolean isJson = type.equals("application/json");
        assertThat(DESCRIPTION.answerErrors(
                        route.get().operationId(), response.status(), type, isJson ? response.values() : List.of()))
                .as("%s %s: %s", method, target, response)
                .isEmpty();
        boolean hasJsonBody = route.get().consumes().contains(MediaType.JSON)
                && !headers.containsKey("content-encoding")
                && !MediaType.OCTETS.isNamedBy(headers.getOrDefault("content-type", ""))
                && !type.equals(MediaType.PROTOBUF.value());
        if (response.status() < 300 && hasJsonBody) {
            for (JsonNode value : StrictJsonMapper.readSeveral(body, Integer.MAX_VALUE)) {
                assertThat(DESCRIPTION.requestErrors(route.get().operationId(), value))
                        .as("%s", value)
                        .isEmpty();
            }
        }
        return response;
    }

    private static void pause(Duration duration) {}
}
