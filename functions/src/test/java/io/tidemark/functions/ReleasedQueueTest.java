package io.tidemark.functions;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.TestProcess;
import io.tidemark.api.HandlerDependencies;
import io.tidemark.api.TestDependencies;
import io.tidemark.api.delivery.SubscriberInvocationConfig;
import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.search.EventFilter;
import io.tidemark.api.suite.InMemoryApiClient.ApiResponse;
import io.tidemark.delivery.SubscriberInvoker.Response;
import io.tidemark.functions.background.SubscriptionDeliveryHandler;
import io.tidemark.ops.migration.ReleasedSample;
import io.tidemark.schemas.registry.SchemaRegistry;
import io.tidemark.simulation.ManualClock;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.TopicName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Goes on with the queues, configs, filters and conditions of the releases. See {@code WriteRelease050} and its subclasses. */
@SuppressWarnings("NullAway.Init") // each test opens its release
class ReleasedQueueTest {
    static final List<String> RELEASES = List.of("0.5.0", "0.6.0", "0.7.0", "0.8.0", "0.9.0", "0.10.0", "0.11.0");
    private static final String SORTERS = "/topics/tasks/queues/sorters";
    private static final String SHIPPERS = "/topics/parcels/queues/shippers";
    private static final String PRINTERS = "/topics/labels/queues/printers";
    private static final String QUEUE = "/topics/jobs/queues/packers";
    private static final String SUBSCRIPTION = "/topics/sales/subscriptions/paid";
    private static final String DEAD_LETTERS = "/topics/dlq.packers/partitions/0/records?offset=earliest";

    private final Path directory;
    private final LambdaApiHost host = new LambdaApiHost();
    private final List<Long> delivered = new CopyOnWriteArrayList<>();

    private Path answers;
    private ManualClock clock;
    private EmbeddedStore store;
    private HandlerDependencies service;

    ReleasedQueueTest(@TempDir Path directory) {
        this.directory = directory;
    }

    private void open(String release) throws IOException {
        store = EmbeddedStore.open(
                ReleasedSample.ofRelease(release, directory).killed().data());
        answers = directory.resolve("http");
        clock = new ManualClock(Long.parseLong(Files.readString(answers.resolve("time.txt"))));
        TestProcess log = new TestProcess(
                store.objects(),
                store.items(),
                new RuntimeEnvironment(clock, new Random(5), clock::advance, Runnable::run));
        log.useFilters(EventFilter.compiler(new SchemaRegistry(log.registryStore()).lookup()));
        service = TestDependencies.of(log, "local", clock)
                .with(new SubscriberInvocationConfig(
                        _ -> Optional.empty(),
                        10,
                        (_, records) -> {
                            records.forEach(record -> delivered.add(record.sourceOffset()));
                            return new Response.Handled();
                        },
                        _ -> {},
                        _ -> {}));
        host.start(service);
    }

    @AfterEach
    void close() {
        store.close();
    }

    @ParameterizedTest
    @FieldSource("RELEASES")
    void answersHaveEachValueThatTheReleaseGave(String release) throws IOException {
        open(release);
        assertHas(send("GET", QUEUE, ""), released("queue"));
        assertHas(send("GET", DEAD_LETTERS, ""), released("letters"));
        assertHas(send("GET", SUBSCRIPTION, ""), released("subscription"));
        assertThat(send("GET", "/groups/packers/configs", "").path("data"))
                .containsAll(released("configs").path("data"));
    }

    @ParameterizedTest
    @FieldSource("RELEASES")
    void openLocksHoldTheirRecordsForTheGroupsLockTime(String release) throws IOException {
        open(release);
        assertThat(workOff())
                .containsExactlyInAnyOrder("job 4, try 2", "job 8, try 1", "job 9, try 1", "job 10, try 1");
        clock.advance(Duration.ofMinutes(50));
        assertThat(workOff()).isEmpty();

        clock.advance(Duration.ofMinutes(10));

        assertThat(workOff()).containsExactlyInAnyOrder("job 2, try 2", "job 3, try 2", "job 6, try 2", "job 7, try 2");
        assertThat(send("GET", QUEUE, "").required("lag").asLong()).isZero();
    }

    @ParameterizedTest
    @FieldSource("RELEASES")
    void workerOfTheReleaseCanStillRejectItsRecords(String release) throws IOException {
        open(release);
        assertThat(acknowledge(released("received").at("/data/0"), "REJECT")).isEqualTo("APPLIED");

        assertThat(send("GET", DEAD_LETTERS, "").findValuesAsText("job")).containsExactly("1", "6");
        assertThat(send("GET", QUEUE, "").required("held").asLong()).isEqualTo(3);
    }

    @ParameterizedTest
    @FieldSource("RELEASES")
    void resumedSubscriptionDeliversOnlyWhatItsFilterPasses(String release) throws IOException {
        open(release);
        send("POST", SUBSCRIPTION + ":resume", "{}");
        String topic = TestEnvironment.value(service.services().log().topics().describe(new TopicName("sales")))
                .id()
                .toString();

        new SubscriptionDeliveryHandler(service)
                .handleRequest(
                        Map.of("topic_id", topic, "partition_id", 0, "subscription", "paid"),
                        FixedLambdaContext.with(Duration.ofMinutes(15)));

        assertThat(delivered).containsExactly(0L, 2L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.6.0", "0.7.0", "0.8.0", "0.9.0", "0.10.0", "0.11.0"})
    void releasedRecordWaitsForItsTimeAndTheDeadLetterKeepsItsReason(String release) throws IOException {
        open(release);
        assertHas(send("GET", "/topics/dlq.sorters/partitions/0/records?offset=earliest", ""), released("reasons"));
        assertThat(send("GET", SORTERS, "").toString()).contains("\"waiting\":1,", "\"retry_backoff_ms\":900000");
        clock.advance(Duration.ofMinutes(14));
        assertThat(send("POST", SORTERS + "/deliveries:receive", "{}").path("data"))
                .isEmpty();

        clock.advance(Duration.ofMinutes(2));

        JsonNode received = send("POST", SORTERS + "/deliveries:receive", "{}");
        assertThat(received.findValuesAsText("job")).containsExactly("2");
        assertThat(received.findValuesAsText("delivery_count")).containsExactly("2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.6.0", "0.7.0", "0.8.0", "0.9.0", "0.10.0", "0.11.0"})
    void functionOfAQueueKeepsItsSettingsAndGetsItsRecordAndItsRedrive(String release) throws IOException {
        open(release);
        assertThat(send("GET", SHIPPERS, "").path("function").toString())
                .contains("\"concurrency\":3,\"batch_size\":1,\"decode\":true", "cannot connect");
        clock.advance(Duration.ofHours(1));

        deliver("parcels", "shippers");

        assertThat(delivered).containsExactlyInAnyOrder(1L, 2L);
        assertThat(send("GET", SHIPPERS, "").required("lag").asLong()).isZero();
    }

    @Test
    void pausedFunctionGetsItsRecordAndItsRedriveOnlyAfterItIsResumed() throws IOException {
        open("0.7.0");
        clock.advance(Duration.ofHours(1));
        deliver("labels", "printers");
        assertThat(delivered).isEmpty();
        assertThat(send("GET", PRINTERS, "").at("/function/state").asText()).isEqualTo("PAUSED");

        send("POST", PRINTERS + ":resume", "{}");
        deliver("labels", "printers");

        assertThat(delivered).containsExactlyInAnyOrder(0L, 1L, 2L, 3L, 4L);
    }

    @Test
    void grownTopicRefusesAConditionWithoutAPartition() throws IOException {
        open("0.7.0");

        ApiResponse response = claimSeat("ann-2");

        assertThat(response.status()).as(response.text()).isEqualTo(400);
        assertThat(response.text()).contains("Partitions were added");
    }

    @Test
    void repeatedWriteFromBeforeTheGrowthGetsItsFirstOffset() throws IOException {
        open("0.7.0");

        assertHas(claimSeat("ann-1").json(), released("claimed"));
    }

    private ApiResponse claimSeat(String idempotencyKey) {
        Map<String, String> headers = Map.of("content-type", "application/json", "idempotency-key", idempotencyKey);
        return host.send("POST", "/v3/clusters/local/topics/seats/records:batch", headers, """
            {"entries":[{"id":"a","key":{"type":"STRING","data":"a"},"value":{"type":"STRING","data":"Ann"}}],
             "condition":{"scope":"key","end_offset":0}}""");
    }

    private void deliver(String topic, String group) {
        new SubscriptionDeliveryHandler(service)
                .handleRequest(
                        Map.of("queue_topic", topic, "queue_group", group),
                        FixedLambdaContext.with(Duration.ofMinutes(15)));
    }

    /** Polls for a minute, and accepts each record. */
    private List<String> workOff() {
        List<String> jobs = new ArrayList<>();
        for (int poll = 0; poll < 12; poll++) {
            for (JsonNode record :
                    send("POST", QUEUE + "/deliveries:receive", "{}").path("data")) {
                jobs.add("job " + record.at("/value/data/job") + ", try " + record.path("delivery_count"));
                assertThat(acknowledge(record, "ACCEPT")).isEqualTo("APPLIED");
            }
            clock.advance(Duration.ofSeconds(5));
        }
        return jobs;
    }

    private String acknowledge(JsonNode record, String type) {
        String body = """
            {"acknowledgements":[{"lock":%s,"type":"%s","offsets":[%s]}]}""".formatted(record.path("lock"), type, record.path("offset"));
        return send("POST", QUEUE + "/deliveries:acknowledge", body)
                .at("/results/0")
                .asText();
    }

    /** A later release may add fields. */
    private static void assertHas(JsonNode today, JsonNode released) {
        if (released instanceof ObjectNode fields) {
            fields.forEachEntry((name, value) -> assertHas(today.required(name), value));
        } else if (released.isArray()) {
            assertThat(today).hasSameSizeAs(released);
            for (int i = 0; i < released.size(); i++) {
                assertHas(today.path(i), released.path(i));
            }
        } else {
            assertThat(today).isEqualTo(released);
        }
    }

    private JsonNode released(String name) throws IOException {
        return StrictJsonMapper.read(Files.readString(answers.resolve(name + ".json")));
    }

    private JsonNode send(String method, String path, String body) {
        ApiResponse response =
                host.send(method, "/v3/clusters/local" + path, Map.of("content-type", "application/json"), body);
        assertThat(response.status()).as(response.text()).isEqualTo(200);
        return response.json();
    }
}
