package io.tidemark.functions;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.tidemark.TestProcess;
import io.tidemark.api.HandlerDependencies;
import io.tidemark.api.TestDependencies;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.simulation.ManualClock;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.aws.AwsSettings;
import io.tidemark.store.embedded.EmbeddedStore;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Isolated // sets system properties
final class QuotaReadWidthTest {
    private static final String TOPICS = "/v3/clusters/test/topics";

    private final Properties properties = (Properties) System.getProperties().clone();
    private final ManualClock clock = new ManualClock(TestEnvironment.START.toEpochMilli());
    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final HttpServer lambda;
    private volatile int status = 200;
    private volatile String answer = unreserved(1_000);

    QuotaReadWidthTest() throws IOException {
        lambda = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    }

    @BeforeEach
    void startLambda() {
        System.getProperties()
                .putAll(Map.of("aws.region", "us-east-1", "aws.accessKeyId", "test", "aws.secretAccessKey", "test"));
        lambda.createContext("/2016-08-19/account-settings", exchange -> {
            calls.add(exchange.getRequestMethod());
            try (exchange) {
                exchange.sendResponseHeaders(status, 0);
                exchange.getResponseBody().write(answer.getBytes(UTF_8));
            }
        });
        lambda.start();
    }

    @AfterEach
    void stopLambda() {
        lambda.stop(0);
        System.setProperties(properties);
    }

    @ParameterizedTest
    @CsvSource({"10, 250, 4", "59, 250, 5", "1000, 250, 100", "30000, 250, 250", "1000, 20, 20", "1000, 2, 2"})
    void widthIsATenthOfTheUnreservedConcurrencyWithinItsBounds(int unreserved, int cap, int expected) {
        answer = unreserved(unreserved);

        assertThat(width(cap).refreshed()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"429, {}", "403, {}", "200, {}", "200, <html>"})
    void failureKeepsTheLastWidthAndIsRetriedAfterAMinute(int failedStatus, String failedAnswer) {
        QuotaReadWidth width = width(250);
        assertThat(width.refreshed()).isEqualTo(100);
        status = failedStatus;
        answer = failedAnswer;
        clock.advance(Duration.ofHours(1));
        assertThat(width.refreshed()).isEqualTo(100);

        status = 200;
        answer = unreserved(2_000);
        clock.advance(Duration.ofSeconds(59));
        assertThat(width.refreshed()).isEqualTo(100);
        clock.advance(Duration.ofSeconds(1));
        assertThat(width.refreshed()).isEqualTo(200);
    }

    @Test
    void failureOfTheFirstRequestGivesFourForAMinute() {
        QuotaReadWidth width = width(250);
        status = 403;
        assertThat(width.refreshed()).isEqualTo(4);

        status = 200;
        clock.advance(Duration.ofMinutes(1));
        assertThat(width.refreshed()).isEqualTo(100);
    }

    @Test
    void successIsValidForAnHour() {
        QuotaReadWidth width = width(250);
        assertThat(width.refreshed()).isEqualTo(100);

        answer = unreserved(2_000);
        clock.advance(Duration.ofMinutes(59));
        assertThat(width.refreshed()).isEqualTo(100);
        assertThat(calls).hasSize(1);
    }

    @Test
    void onlyTheBeginningOfAReadThatGoesOnAsksLambda() {
        EmbeddedStore store = EmbeddedStore.inMemory();
        RuntimeEnvironment environment = new RuntimeEnvironment(clock, new Random(1), _ -> {}, Runnable::run);
        HandlerDependencies service = TestDependencies.of(
                        new TestProcess(store.objects(), store.items(), environment), "test", clock)
                .withReadWidth(width(250));
        post(new AdminHandler(service), TOPICS, "{\"topic_name\":\"orders\",\"partitions_count\":1}", Map.of());
        for (int i = 0; i < 3; i++) {
            post(new ProduceHandler(service), TOPICS + "/orders/values", "1", Map.of());
        }
        FetchHandler fetch = new FetchHandler(service);
        String read = TOPICS + "/orders/records:read";

        assertThat(post(fetch, read, "{}", Map.of()).path("data")).hasSize(3);
        assertThat(post(fetch, read, "{\"limit\":1}", Map.of("priority", "u=7")).has("max_parallel"))
                .isTrue();
        assertThat(calls).as("after a whole read, and a page of a split").isEmpty();

        assertThat(post(fetch, read, "{\"limit\":1}", Map.of())
                        .path("max_parallel")
                        .asInt())
                .isEqualTo(100);
        assertThat(calls).containsExactly("GET");

        answer = unreserved(2_000);
        clock.advance(Duration.ofHours(1));
        assertThat(post(fetch, read, "{\"split_bytes\":1}", Map.of())
                        .path("max_parallel")
                        .asInt())
                .isEqualTo(200);
    }

    private static JsonNode post(HttpEventHandler handler, String path, String body, Map<String, String> more) {
        Map<String, String> headers = new HashMap<>(more);
        headers.put("content-type", "application/json");
        Object event = LambdaApiHost.event("POST", path, headers, body, false);
        return StrictJsonMapper.read(LambdaApiHost.invoke(handler, event, Duration.ofSeconds(25))
                .path("body")
                .asText());
    }

    private QuotaReadWidth width(int cap) {
        URI endpoint = URI.create("http://127.0.0.1:" + lambda.getAddress().getPort());
        return new QuotaReadWidth(AwsSettings.of("table", "bucket").withEndpoint(endpoint), cap, clock);
    }

    private static String unreserved(int functions) {
        return "{\"AccountLimit\":{\"ConcurrentExecutions\":99999,\"UnreservedConcurrentExecutions\":" + functions
                + "}}";
    }
}
