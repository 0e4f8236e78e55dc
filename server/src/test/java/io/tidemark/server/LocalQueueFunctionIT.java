package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.tidemark.Exhaustive;
import io.tidemark.store.ConditionWaiter;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the local server calls the function of a queue at a URL. */
class LocalQueueFunctionIT {
    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final String QUEUE = "/topics/jobs/queues/packers";

    /** The value and the delivery count of each record, such as "tea#1". */
    private final List<String> received = new CopyOnWriteArrayList<>();

    private final CountDownLatch stopped = new CountDownLatch(1);
    private HttpServer function;
    private LocalServer server;
    private HttpApiClient client;

    @TempDir
    private Path data;

    @BeforeEach
    void start() throws Exception {
        function = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        function.setExecutor(Executors.newCachedThreadPool());
        function.createContext("/", this::answer);
        function.start();
        startServer();
        client.post("/topics", "{\"topic_name\":\"jobs\"}");
        client.put(QUEUE, "{\"retry_backoff_ms\":0}");
        client.put(
                QUEUE + "/function",
                "{\"function\":\"http://127.0.0.1:" + function.getAddress().getPort() + "/\",\"batch_size\":1}");
    }

    private void startServer() throws Exception {
        server = LocalServer.start(
                ServerOptions.DEFAULT.withPort(0).withKafkaPort(0).withLocation(new StorageBackend.Directory(data)));
        client = new HttpApiClient(server.url());
    }

    @AfterEach
    void stop() {
        server.close();
        stopped.countDown();
        function.stop(0);
    }

    private void answer(HttpExchange exchange) throws IOException {
        JsonNode record = MAPPER.readTree(exchange.getRequestBody()).at("/records/jobs-0/0");
        String value =
                new String(Base64.getDecoder().decode(record.path("value").asText()), StandardCharsets.UTF_8);
        received.add(value + "#" + record.path("deliveryCount"));
        if (value.equals("hangs")) {
            ConditionWaiter.open(stopped);
        }
        exchange.sendResponseHeaders(
                value.equals("bad") && record.path("deliveryCount").asInt() <= 5 ? 500 : 200, -1);
        exchange.close();
    }

    private void append(String value) throws Exception {
        client.post("/topics/jobs/records", "{\"value\":{\"type\":\"STRING\",\"data\":\"" + value + "\"}}");
    }

    private JsonNode queue() {
        try {
            return client.get(QUEUE).json();
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void recordReachesTheFunctionOnceAndIsFinished() throws Exception {
        append("tea");

        ConditionWaiter.until(this::queue, now -> now.path("lag").asInt(-1) == 0 && !received.isEmpty());

        assertThat(received).containsExactly("tea#1");
    }

    @Test
    @Exhaustive
    void failingRecordBecomesADeadLetterBesideOneThatHangsAndCanBeRedriven() throws Exception {
        append("hangs");
        append("bad");
        append("tea");
        JsonNode queue = ConditionWaiter.until(
                this::queue,
                now -> now.path("lag").asInt() == 1
                        && now.at("/function/last_error").isTextual());

        assertThat(queue.path("dead_letters").asInt()).isEqualTo(1);
        assertThat(queue.at("/function/state").asText()).isEqualTo("RUNNING");
        assertThat(queue.at("/function/last_error").asText()).isEqualTo("HTTP status 500");
        client.post(QUEUE + ":redrive", "");
        ConditionWaiter.until(
                this::queue, now -> now.at("/function/redrive_lag").asInt() == 0);
        assertThat(received)
                .containsExactlyInAnyOrder("hangs#1", "tea#1", "bad#1", "bad#2", "bad#3", "bad#4", "bad#5", "bad#6");
    }

    @Test
    @Exhaustive
    void callThatAShutdownEndsCostsNoDeliveryAndComesAgainAfterTheStart() throws Exception {
        append("hangs");
        ConditionWaiter.holds("the call runs", () -> received.size() == 1);

        server.close();
        startServer();

        assertThat(ConditionWaiter.until(() -> List.copyOf(received), all -> all.size() == 2))
                .containsOnly("hangs#1");
    }
}
