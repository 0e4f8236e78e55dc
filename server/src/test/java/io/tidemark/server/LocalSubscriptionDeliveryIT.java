package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.api.ProductionRuntimeEnvironment;
import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.delivery.SubscriberInvoker;
import io.tidemark.delivery.SubscriptionService;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.NewRecord;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.SubscriptionAndPartition;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the local server delivers records to subscriber functions over HTTP. */
class LocalSubscriptionDeliveryIT {
    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final int HANGING = 10;

    /** Number of appends whose delivery latency is measured. The default is low, because CI machines are busy. */
    private static final int MEASURED = Integer.getInteger("tidemark.deliveries", 50);

    private final List<Received> received = new CopyOnWriteArrayList<>();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private HttpServer functions;
    private LocalServer server;
    private HttpApiClient client;

    @TempDir
    private Path data;

    private record Received(String value, long nanos) {}

    @BeforeEach
    void start() throws Exception {
        functions = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        functions.setExecutor(Executors.newCachedThreadPool());
        functions.createContext("/works", this::answer);
        functions.createContext("/hangs", exchange -> {
            exchange.getRequestBody().readAllBytes();
            ConditionWaiter.open(stopped);
            exchange.close();
        });
        functions.start();
        server = LocalServer.start(
                ServerOptions.DEFAULT.withPort(0).withKafkaPort(0).withLocation(new StorageBackend.Directory(data)));
        client = new HttpApiClient(server.url());
    }

    @AfterEach
    void stop() {
        server.close();
        stopped.countDown();
        functions.stop(0);
    }

    private void answer(HttpExchange exchange) throws IOException {
        JsonNode event = MAPPER.readTree(exchange.getRequestBody());
        long now = System.nanoTime();
        event.path("records")
                .forEach(partition -> partition.forEach(record -> received.add(new Received(
                        new String(
                                Base64.getDecoder().decode(record.path("value").textValue()), StandardCharsets.UTF_8),
                        now))));
        // Send no body, because the JDK's HTTP server would delay the body by about 40 ms.
        exchange.sendResponseHeaders(200, -1);
        exchange.close();
    }

    @Test
    void functionGetsOnlyTheRecordsThatMatchItsFilter() throws Exception {
        subscribe("mixed", "/works", ",\"filters\":[{\"value\":[{\"prefix\":\"paid\"}]}],\"batch_window_ms\":100");

        for (String value : List.of("open 1", "paid 1", "open 2", "paid 2")) {
            append("mixed", value);
        }

        ConditionWaiter.holds("two records have arrived", () -> received.size() >= 2);
        assertThat(received).extracting(Received::value).containsExactly("paid 1", "paid 2");
    }

    @Test
    void failedCallsAndDeadLettersAreExported() throws Exception {
        functions.createContext("/fails", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody()
                    .write("{\"errorType\":\"E\",\"errorMessage\":\"no\"}".getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        subscribe("failing", "/fails", ",\"tries\":1");

        append("failing", "bad");

        ConditionWaiter.holds(
                "the dead letter is counted", () -> metrics().contains("tidemark_subscription_dead_letters_total 1.0"));
        assertThat(metrics())
                .contains("tidemark_subscription_failed_calls_total 1.0")
                .contains("tidemark_subscription_skipped_offsets_total 0.0")
                .contains("tidemark_subscription_lag_seconds ");
    }

    private String metrics() {
        try (InputStream body = server.url().resolve("/metrics").toURL().openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void subscribe(String topic, String path) throws Exception {
        subscribe(topic, path, "");
    }

    private void subscribe(String topic, String path, String fields) throws Exception {
        client.post("/topics", "{\"topic_name\":\"" + topic + "\"}");
        String function = "http://127.0.0.1:" + functions.getAddress().getPort() + path;
        assertThat(client.put(
                                "/topics/" + topic + "/subscriptions/s",
                                "{\"function\":\"" + function + "\"" + fields + "}")
                        .status())
                .isEqualTo(201);
    }

    private void append(String topic, String value) throws Exception {
        client.post("/topics/" + topic + "/records", "{\"value\":{\"type\":\"STRING\",\"data\":\"" + value + "\"}}");
    }

    /**
     * Also prints the median time from an append to the call of the function. The goal is 50 ms, but the test does not
     * fail if it takes longer.
     */
    @Test
    void appendedRecordsReachTheFunctionOneByOneInOrder() throws Exception {
        subscribe("orders", "/works");
        List<Long> micros = new ArrayList<>();
        for (int i = 0; i < MEASURED; i++) {
            long begin = System.nanoTime();
            append("orders", "r" + i);
            int count = i + 1;
            ConditionWaiter.holds("record " + i + " is delivered", () -> received.size() == count);
            micros.add((received.get(i).nanos() - begin) / 1_000);
        }

        assertThat(received.stream().map(Received::value))
                .containsExactlyElementsOf(
                        IntStream.range(0, MEASURED).mapToObj(i -> "r" + i).toList());
        micros.sort(null);
        System.out.printf("from append to call: median %d us, of %d%n", micros.get(MEASURED / 2), MEASURED);
    }

    @Test
    @Exhaustive
    void hangingFunctionsDoNotBlockOtherSubscriptions() throws Exception {
        for (int i = 0; i < HANGING; i++) {
            subscribe("slow" + i, "/hangs");
            append("slow" + i, "never");
        }
        subscribe("orders", "/works");

        append("orders", "tea");

        ConditionWaiter.holds("the other function is called", () -> !received.isEmpty());
        assertThat(client.get("/topics/slow0/subscriptions/s")
                        .json()
                        .path("partitions")
                        .path(0)
                        .path("lag")
                        .intValue())
                .isEqualTo(1);
    }

    /** A lease lasts longer than the test waits. */
    @Test
    void serverThatWasKilledDuringACallDeliversAtOnceAfterItsRestart() throws Exception {
        subscribe("orders", "/works");
        server.close();
        leaveLeaseBehind();

        server = LocalServer.start(
                ServerOptions.DEFAULT.withPort(0).withKafkaPort(0).withLocation(new StorageBackend.Directory(data)));

        ConditionWaiter.holds("the record is delivered", () -> received.size() == 1);
    }

    /** Appends a record, and delivers it in a process that ends in the middle of the call. */
    private void leaveLeaseBehind() {
        try (EmbeddedStore store = EmbeddedStore.open(data)) {
            TestProcess log = new TestProcess(store.objects(), store.items(), ProductionRuntimeEnvironment.create());
            NewRecord tea = new NewRecord(0, Optional.empty(), Optional.of(Bytes.utf8("tea")), List.of());
            TestEnvironment.value(TopicEnvironment.produce(log, 0, BatchWriter.plain(List.of(tea), Optional.empty())));
            SubscriptionService subscriptions = log.subscriptions();
            SubscriberInvoker killed = (_, _) -> {
                throw new IllegalStateException("killed");
            };
            List<SubscriptionAndPartition> due = new CopyOnWriteArrayList<>();
            subscriptions.wakeAll(due::add);
            assertThatThrownBy(() -> subscriptions.deliver(due.get(0), killed, RequestDeadline.NONE, _ -> {}))
                    .hasMessage("killed");
        }
    }

    @Test
    void recordsThatWereAppendedBeforeARestartAreDeliveredAfterIt() throws Exception {
        subscribe("orders", "/works");
        client.post("/topics/orders/subscriptions/s:pause", "");
        append("orders", "tea");
        server.close();
        server = LocalServer.start(
                ServerOptions.DEFAULT.withPort(0).withKafkaPort(0).withLocation(new StorageBackend.Directory(data)));
        client = new HttpApiClient(server.url());

        assertThat(received).isEmpty();
        client.post("/topics/orders/subscriptions/s:resume", "");

        ConditionWaiter.holds("the record is delivered", () -> received.size() == 1);
    }
}
