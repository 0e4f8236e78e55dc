package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpServer;
import io.tidemark.Exhaustive;
import io.tidemark.api.ProductionRuntimeEnvironment;
import io.tidemark.common.Bytes;
import io.tidemark.layout.UnfinishedCopy;
import io.tidemark.ops.audit.DataIntegrityAudit;
import io.tidemark.ops.audit.TestAudits;
import io.tidemark.ops.migration.ReleasedSample;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.store.ForwardingItemStore;
import io.tidemark.store.ForwardingObjectStore;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemValue;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.embedded.EmbeddedStore;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Opens the stored sample of release 0.12.0, and continues its work. {@code write_release_0120.py} has written it. */
@SuppressWarnings("NullAway.Init") // each test starts its server
final class Release0120SampleIT {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String API = "/v3/clusters/local";
    private static final String BUCKET = "orders-log-1234";

    /** These fields depend on the time, or on where the sample is unpacked. */
    private static final Set<String> CHANGING_FIELDS = Set.of("lag_seconds", "metadata_location", "duckdb_command");

    private final Path sample;

    @AutoClose
    private final HttpClient client = HttpClient.newHttpClient();

    @AutoClose
    private LocalServer server;

    private ItemAndObjectStores stores;
    private Clock clock;

    Release0120SampleIT(@TempDir Path sample) throws IOException {
        this.sample = sample;
        ReleasedSample.unzip("release-0.12.0", sample);
    }

    @ParameterizedTest
    @ValueSource(strings = {"stopped", "killed"})
    void directoryGivesTheResponsesOfItsRelease(String directory) throws Exception {
        startOnDirectory(directory);

        assertResponsesOfTheRelease(sample);
        assertAuditFindsNothing();
    }

    @Test
    @Exhaustive
    void repeatedWriteGetsItsFirstOffsetAndTheOpenTransactionCommits() throws Exception {
        startOnDirectory("killed");
        JsonNode requests = read(sample.resolve("requests.json"));

        JsonNode repeated = send(
                "POST",
                API + "/topics/orders/records:batch",
                requests.get("repeated").toString(),
                "Idempotency-Key",
                "order-1300");
        send(
                "POST",
                API + "/transactions/shop:end",
                requests.withObject("/open").put("committed", true).toString());
        maintain();

        assertContains(repeated, requests.get("response"), "the repeated write");
        assertThat(numbers(get("/topics/orders/records?key=once"), "/value/data/n"))
                .containsExactly(1300L);
        assertThat(numbers(get("/topics/orders/records?key=tx"), "/value/data/n"))
                .containsExactly(1301L, 1303L);
        assertAuditFindsNothing();
    }

    @Test
    @Exhaustive
    void pausedReplaySendsTheRestOfItsSelectionAndTheDeadLetterIsRedriven() throws Exception {
        startOnDirectory("killed");
        String subscription = API + "/topics/sales/subscriptions/mail";
        List<Long> delivered = new CopyOnWriteArrayList<>();
        HttpServer function =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", call -> {
                    JSON.readTree(call.getRequestBody())
                            .findValues("offset")
                            .forEach(offset -> delivered.add(offset.asLong()));
                    call.sendResponseHeaders(204, -1);
                    call.close();
                });
        function.start();
        try {
            send("PUT", subscription, """
                {"function":"http://127.0.0.1:%d","start":"earliest","batch_size":1,"tries":1}""".formatted(function.getAddress().getPort()));

            send("POST", subscription + "-replay:resume", "{}");
            JsonNode replay = ConditionWaiter.until(
                    () -> get("/topics/sales/subscriptions/mail-replay"),
                    status -> status.path("state").asText().equals("DONE"));
            assertThat(delivered).containsExactly(4L, 6L);
            assertThat(replay.at("/replay/handled").asInt()).isEqualTo(4);

            send("POST", subscription + ":redrive", "{}");
            ConditionWaiter.holds("the dead letter is delivered", () -> delivered.size() > 2);
            assertThat(delivered).containsExactly(4L, 6L, 1L);
        } finally {
            function.stop(0);
        }
    }

    @Test
    @Exhaustive
    void queueDeliversOnlyItsUnfinishedRecord() throws Exception {
        startOnDirectory("killed");

        JsonNode received = send("POST", API + "/topics/jobs/queues/packers/deliveries:receive", "{}");

        assertThat(numbers(received, "/offset")).containsExactly(1L);
    }

    /** The table has five rows, and two of them have the erased key. The tombstone adds no row with that key. */
    @Test
    @Exhaustive
    void erasureRemovesItsRowsFromTheTable() throws Exception {
        startOnDirectory("killed");

        ConditionWaiter.holds("the table has lost the rows", () -> {
            maintain();
            JsonNode table = get("/topics/customers/table");
            assertThat(table.path("last_error").asText()).isEmpty();
            return table.path("lag").asInt() == 0 && rowCount(table) == 3;
        });
    }

    @Test
    void restoredTableKeepsItsOffsetGapAndAcceptsWrites() throws Exception {
        Path restore = sample.resolve("restore");
        start(loadTable("orders-log-restored"), environmentAtTheTimeOf(restore), ServerOptions.DEFAULT);
        assertResponsesOfTheRelease(restore);

        send("POST", API + "/topics/payments/records", "{\"value\":null}");
        maintain();

        assertThat(numbers(get("/topics/payments/records"), "/offset")).containsExactly(0L, 1L, 2L, 6L, 7L);
        assertAuditFindsNothing();
    }

    @Test
    void retiredTableIsRefusedWithTheNameOfItsSuccessor() throws IOException {
        try (ItemAndObjectStores retired = loadTable("orders-log")) {
            assertThatThrownBy(() -> UnfinishedCopy.isIn(retired.items()))
                    .hasMessageContainingAll("retired", "orders-log-restored");
        }
    }

    private void startOnDirectory(String name) throws IOException, StartupException {
        StorageBackend directory = new StorageBackend.Directory(sample.resolve(name));
        RuntimeEnvironment environment = environmentAtTheTimeOf(sample);
        start(
                ItemAndObjectStores.open(directory, environment),
                environment,
                ServerOptions.DEFAULT.withLocation(directory));
    }

    private void start(ItemAndObjectStores opened, RuntimeEnvironment environment, ServerOptions options)
            throws StartupException {
        stores = opened;
        clock = environment.clock();
        server = LocalServer.listen(
                opened,
                new SystemEnvironment(environment),
                options.withPort(0).withKafkaPort(0).withMaintenanceInterval(Optional.empty()));
    }

    /** The clock continues where that of the release has stopped, so no transaction or idempotency key has expired. */
    private static RuntimeEnvironment environmentAtTheTimeOf(Path folder) throws IOException {
        RuntimeEnvironment real = ProductionRuntimeEnvironment.create();
        long timeMs = Long.parseLong(Files.readString(folder.resolve("time.txt")));
        Clock shifted = Clock.offset(
                real.clock(), Duration.ofMillis(timeMs - real.clock().millis()));
        return new RuntimeEnvironment(shifted, real.random(), real.sleeper(), real.executor());
    }

    /** Loads a DynamoDB table and its bucket into memory. They keep their names, because their items refer to those. */
    private ItemAndObjectStores loadTable(String table) throws IOException {
        EmbeddedStore store = EmbeddedStore.inMemory();
        for (JsonNode item : read(sample.resolve("restore/" + table + ".json"))) {
            ItemKey key =
                    new ItemKey(item.at("/pk/S").asText(), item.at("/sk/S").asText());
            store.items().put(key, new Item(attributes(((ObjectNode) item).without(List.of("pk", "sk")))), List.of());
        }
        for (Map.Entry<String, JsonNode> object :
                read(sample.resolve("restore/" + BUCKET + ".json")).properties()) {
            store.objects().putIfAbsent(object.getKey(), bytes(object.getValue()));
        }
        ObjectStore objects = new ForwardingObjectStore(store.objects()) {
            @Override
            public Optional<String> bucketName() {
                return Optional.of(BUCKET);
            }
        };
        ItemStore items = new ForwardingItemStore(store.items()) {
            @Override
            public Optional<String> tableName() {
                return Optional.of(table);
            }

            @Override
            public boolean isDirectory() {
                return false;
            }
        };
        return new ItemAndObjectStores(objects, items, Optional.empty(), store::close);
    }

    private static Map<String, ItemValue> attributes(JsonNode dynamoDbJson) {
        Map<String, ItemValue> attributes = new HashMap<>();
        dynamoDbJson.properties().forEach(attribute -> attributes.put(attribute.getKey(), value(attribute.getValue())));
        return attributes;
    }

    private static ItemValue value(JsonNode dynamoDbJson) {
        String type = dynamoDbJson.fieldNames().next();
        JsonNode content = dynamoDbJson.get(type);
        return switch (type) {
            case "N" -> ItemValue.of(Long.parseLong(content.asText()));
            case "S" -> ItemValue.of(content.asText());
            case "B" -> ItemValue.of(bytes(content));
            case "L" ->
                new ItemValue.Sequence(
                        content.valueStream().map(Release0120SampleIT::value).toList());
            case "M" -> new ItemValue.Dictionary(attributes(content));
            default -> throw new IllegalArgumentException(type);
        };
    }

    private static Bytes bytes(JsonNode base64) {
        return Bytes.wrap(Base64.getDecoder().decode(base64.asText()));
    }

    private void assertResponsesOfTheRelease(Path folder) {
        JsonNode responses = read(folder.resolve("responses.json"));
        assertThat(responses).isNotEmpty();
        responses
                .properties()
                .forEach(response -> assertContains(get(response.getKey()), response.getValue(), response.getKey()));
    }

    /** Today's response may have more fields. */
    private static void assertContains(JsonNode today, JsonNode released, String where) {
        if (released.isObject()) {
            for (Map.Entry<String, JsonNode> field : released.properties()) {
                if (!CHANGING_FIELDS.contains(field.getKey())) {
                    assertContains(today.path(field.getKey()), field.getValue(), where + " " + field.getKey());
                }
            }
        } else if (released.isArray()) {
            assertThat(today).as(where).hasSameSizeAs(released);
            for (int i = 0; i < released.size(); i++) {
                assertContains(today.path(i), released.path(i), where + " " + i);
            }
        } else {
            assertThat(today).as(where).isEqualTo(released);
        }
    }

    private void assertAuditFindsNothing() {
        assertThat(new DataIntegrityAudit(stores.objects(), stores.items(), clock, Runnable::run)
                        .run(TestAudits.EVERYTHING)
                        .findings())
                .isEmpty();
    }

    private static long rowCount(JsonNode table) {
        JsonNode metadata = read(Path.of(table.path("metadata_location").asText()));
        return metadata.path("snapshots")
                .valueStream()
                .filter(snapshot -> snapshot.get("snapshot-id").equals(metadata.get("current-snapshot-id")))
                .mapToLong(snapshot -> snapshot.at("/summary/total-records").asLong())
                .sum();
    }

    private static List<Long> numbers(JsonNode page, String pointer) {
        return page.path("data")
                .valueStream()
                .map(record -> record.requiredAt(pointer).asLong())
                .toList();
    }

    private void maintain() {
        assertThat(send("POST", "/2015-03-31/functions/maintenance/invocations", "{}")
                        .required("failed"))
                .isEmpty();
    }

    private JsonNode get(String path) {
        return send("GET", API + path, "");
    }

    private JsonNode send(String method, String path, String body, String... header) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(server.url() + path))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .header("Content-Type", "application/json");
        if (header.length > 0) {
            request.headers(header);
        }
        try {
            HttpResponse<String> response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode())
                    .as("%s: %s", path, response.body())
                    .isBetween(200, 207);
            return JSON.readTree(response.body());
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static JsonNode read(Path file) {
        try {
            return JSON.readTree(file.toFile());
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
