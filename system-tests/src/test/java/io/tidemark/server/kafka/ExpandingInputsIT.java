package io.tidemark.server.kafka;

import static io.tidemark.server.kafka.SlowConsumersIT.fetch;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.record.ExpandingBatches;
import io.tidemark.server.FreePort;
import io.tidemark.server.ServerProcess;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.system.UnderLoad;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends small inputs that become large to a server process, which ends if its heap is full. */
@UnderLoad
final class ExpandingInputsIT {
    private static final String SMALL_HEAP = "256m";
    private static final String DEFAULT_HEAP = "768m";
    private static final String TOPICS = "/v3/clusters/local/topics/";
    private static final String MAINTAIN = "/2015-03-31/functions/maintenance/invocations";
    private static final Map<String, String> LARGE_BATCHES = Map.of("max.message.bytes", "5000000");

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    @TempDir
    Path data;

    private URI url = URI.create("");
    private int port;

    /** Kills the server that runs, if any, and starts one on the same directory. */
    private void start(String heap) throws Exception {
        stop();
        port = FreePort.find();
        ServerProcess server = ServerProcess.startWithHeap(
                heap,
                "--port",
                "0",
                "--kafka-port",
                "" + port,
                "--data",
                data.toString(),
                "--maintenance-interval",
                "off");
        opened.push(server);
        opened.push(server::kill);
        url = server.url();
        opened.push(() -> assertThat(server.errors()).doesNotContain("OutOfMemoryError", "unexpected failure"));
    }

    @AfterEach
    void stop() throws Exception {
        if (!opened.isEmpty()) {
            try {
                opened.pop().close();
            } finally {
                stop();
            }
        }
    }

    private RawClient connect() throws IOException {
        RawClient client = new RawClient(port);
        opened.push(client);
        return client;
    }

    private List<String> create(String prefix, int topics, int partitions, Map<String, String> configs)
            throws Exception {
        List<String> names = IntStream.range(0, topics)
                .mapToObj(i -> i == 0 ? prefix : prefix + i)
                .toList();
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + port))) {
            for (String name : names) {
                admin.createTopics(List.of(new NewTopic(name, partitions, (short) 1).configs(configs)))
                        .all()
                        .get();
            }
        }
        return names;
    }

    private static ProduceRequest produce(String topic, IntStream partitions, Bytes batch) {
        ProduceRequestData request = new ProduceRequestData().setAcks((short) -1);
        request.topicData()
                .add(new TopicProduceData()
                        .setName(topic)
                        .setPartitionData(partitions
                                .mapToObj(partition -> new PartitionProduceData()
                                        .setIndex(partition)
                                        .setRecords(
                                                MemoryRecords.readableRecords(ByteBuffer.wrap(batch.toByteArray()))))
                                .toList()));
        return new ProduceRequest(request, (short) 9);
    }

    private void append(String topic, int partitions, int times, Bytes batch) throws IOException {
        RawClient client = connect();
        for (int i = 0; i < partitions * times; i++) {
            assertThat(client.call(produce(topic, IntStream.of(i % partitions), batch))
                            .errorCounts())
                    .containsOnlyKeys(Errors.NONE);
        }
    }

    private static Bytes plain(int valueBytes) {
        return Bytes.copyOf(MemoryRecords.withRecords(
                        Compression.NONE, new SimpleRecord(System.currentTimeMillis(), new byte[valueBytes]))
                .buffer());
    }

    private CompletableFuture<HttpResponse<String>> get(String path) {
        return http.sendAsync(HttpRequest.newBuilder(url.resolve(path)).build(), HttpResponse.BodyHandlers.ofString());
    }

    private CompletableFuture<HttpResponse<String>> post(String path, String json) {
        return http.sendAsync(
                HttpRequest.newBuilder(url.resolve(path))
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(json))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private double usedBytes(String pool) {
        Matcher line = Pattern.compile("tidemark_memory_used_bytes\\{pool=\"" + pool + "\"} (.*)")
                .matcher(get("/metrics").join().body());
        assertThat(line.find()).isTrue();
        return Double.parseDouble(line.group(1));
    }

    @Test
    void patternOfABillionStepsIsInvalid() throws Exception {
        start("512m");
        String pattern = "((a{1000}){1000}){1000}";
        GroupRequests requests = new GroupRequests(connect());

        assertThat(requests.errorOf(new ListTransactionsRequestData().setTransactionalIdPattern(pattern)))
                .isEqualTo(Errors.INVALID_REGULAR_EXPRESSION);
        assertThat(requests.errorOf(GroupRequests.joining("g").setSubscribedTopicRegex(pattern)))
                .isEqualTo(Errors.INVALID_REGULAR_EXPRESSION);
    }

    @ParameterizedTest
    @ValueSource(strings = {DEFAULT_HEAP, SMALL_HEAP})
    void recordWithMillionsOfHeadersIsTooLargeForEachReader(String heap) throws Exception {
        start(heap);
        create("t", 1, 1, Map.of("tidemark.table.enable", "true", "retention.ms", "-1"));
        append("t", 1, 1, ExpandingBatches.withHeaders(5_000_000));
        append("t", 1, 1, ExpandingBatches.withHeaders(2_500_000));
        append("t", 1, 4, ExpandingBatches.withHeaders(100_000));
        append("t", 1, 12, ExpandingBatches.withValue(7_000_000));

        start(heap);

        // On a busy machine, one run does not have the time to copy all records.
        String metrics = ConditionWaiter.until(
                () -> {
                    assertThat(post(MAINTAIN, "{}").join().statusCode()).isEqualTo(200);
                    return get("/metrics").join().body();
                },
                text -> text.contains("tidemark_table_rows_total 18.0"));
        assertThat(metrics).contains("tidemark_table_rows_with_error_total 2.0", "tidemark_table_failures_total 0.0");
        assertThat(get(TOPICS + "t/records?limit=2").join().body()).contains("\"too_large\":true");
        assertThat(get(TOPICS + "t/partitions/0/records?offset=1").join().statusCode())
                .isEqualTo(413);
        assertThat(get(TOPICS + "t/histogram").join().statusCode()).isEqualTo(200);
    }

    @Test
    void groupsThatDoNotFitAreRefusedAndADirectoryWithThemOpens() throws Exception {
        start(SMALL_HEAP);
        List<String> topics = create("t", 5, 1_000, Map.of());
        assertThat(joinGroups(topics)).containsOnly(Errors.NONE, Errors.GROUP_MAX_SIZE_REACHED);
        // This heap admits them all, as earlier releases did.
        start("6g");
        assertThat(joinGroups(topics)).containsOnly(Errors.NONE);

        for (int starts = 0; starts < 2; starts++) {
            start(SMALL_HEAP);

            assertThat(joinGroups(topics))
                    .contains(Errors.GROUP_MAX_SIZE_REACHED)
                    .isSubsetOf(Errors.NONE, Errors.GROUP_MAX_SIZE_REACHED);
            assertThat(usedBytes("group_members")).isBetween(10e6, 45e6);
            append("t", 1, 1, plain(1));
        }
    }

    private List<Errors> joinGroups(List<String> topics) throws IOException {
        GroupRequests groups = new GroupRequests(connect());
        return IntStream.range(0, 262)
                .mapToObj(group -> groups.join("g" + group, topics))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {DEFAULT_HEAP, SMALL_HEAP})
    void eightReadersOfSixteenLargeRecordsEachGetAPage(String heap) throws Exception {
        start(heap);
        create("t", 1, 16, LARGE_BATCHES);
        append("t", 16, 1, plain(4_000_000));

        List<CompletableFuture<HttpResponse<String>>> pages = Stream.generate(() -> get(TOPICS + "t/records?limit=10"))
                .limit(8)
                .toList();

        assertThat(pages)
                .allSatisfy(
                        page -> assertThat(page.join().body().substring(0, 100)).contains("next_page_token"));
    }

    @Test
    void batchesThatExpandWithoutCompressionAreTooLargeOrWait() throws Exception {
        start(SMALL_HEAP);
        create("t", 1, 1_000, Map.of("compression.type", "uncompressed"));
        Bytes batch = ExpandingBatches.withValue(60_000_000);

        assertThat(together(2, produce("t", IntStream.of(0), batch), produce("t", IntStream.of(1), batch)))
                .allSatisfy(response -> assertThat(response.errorCounts()).containsOnlyKeys(Errors.MESSAGE_TOO_LARGE));
        assertThat(connect()
                        .call(produce("t", IntStream.range(0, 300), ExpandingBatches.withValue(1_000_000)))
                        .errorCounts())
                .containsOnlyKeys(Errors.NONE);
    }

    /** Sends the requests in turn on this many connections, before it reads any response. */
    private List<AbstractResponse> together(int connections, AbstractRequest... requests) throws IOException {
        List<RawClient> clients = new ArrayList<>();
        List<RequestHeader> sent = new ArrayList<>();
        for (int i = 0; i < connections; i++) {
            clients.add(connect());
            sent.add(clients.get(i).send(requests[i % requests.length]));
        }
        ExecutorService readers = Executors.newCachedThreadPool();
        opened.push(readers::shutdownNow);
        return IntStream.range(0, connections)
                .mapToObj(i -> CompletableFuture.supplyAsync(() -> receive(clients.get(i), sent.get(i)), readers))
                .toList()
                .stream()
                .map(CompletableFuture::join)
                .toList();
    }

    private static AbstractResponse receive(RawClient client, RequestHeader header) {
        try {
            return client.receive(header);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void thirtyMetadataRequestsForEightyThousandPartitionsAreAllAnswered() throws Exception {
        start(SMALL_HEAP);
        create("t", 80, 1_000, Map.of());

        assertThat(together(30, MetadataRequest.Builder.allTopics().build()))
                .allSatisfy(response -> assertThat(response.errorCounts()).isEqualTo(Map.of(Errors.NONE, 80_080)));
    }

    /** This server may close such consumers after 3 seconds. {@link SlowConsumersIT} checks what happens before. */
    @Test
    void serverOutlivesEightSlowConsumersOfLargeResponses() throws Exception {
        start(DEFAULT_HEAP);
        create("big", 1, 16, Map.of());
        create("small", 1, 1, Map.of());
        append("big", 16, 4, plain(250_000));
        append("small", 1, 1, plain(10));
        for (int i = 0; i < 8; i++) {
            RawClient slow = connect();
            slow.send(fetch("big", 16));
            ConditionWaiter.until(slow::unreadBytes, bytes -> bytes > 0);
        }

        FetchResponse small = (FetchResponse) connect().call(fetch("small", 1));

        assertThat(FetchResponse.recordsSize(
                        small.data().responses().get(0).partitions().get(0)))
                .isPositive();
    }

    @Test
    void lookupsAndFetchesOfManyLargeBatchesAreAnswered() throws Exception {
        start(SMALL_HEAP);
        create("t", 1, 32, LARGE_BATCHES);
        append("t", 32, 1, plain(4_000_000));
        // The in-memory time index does not answer a lookup of the largest timestamp, so it reads the batches.
        ListOffsetsRequestData lookup = new ListOffsetsRequestData()
                .setReplicaId(-1)
                .setTopics(List.of(new ListOffsetsTopic()
                        .setName("t")
                        .setPartitions(IntStream.range(0, 32)
                                .mapToObj(partition -> new ListOffsetsPartition()
                                        .setPartitionIndex(partition)
                                        .setTimestamp(ListOffsetsRequest.MAX_TIMESTAMP))
                                .toList())));

        assertThat(together(16, RawClient.request(lookup), fetch("t", 32)))
                .allSatisfy(response -> assertThat(response.errorCounts()).containsOnlyKeys(Errors.NONE));
    }

    @Test
    void jsonBodiesOfMillionsOfValuesAreStoredOrRefused() throws Exception {
        start(SMALL_HEAP);
        create("t", 1, 1, LARGE_BATCHES);
        String values = "[" + "{},".repeat(1_400_000) + "{}]";
        String nested = "[" + "{\"a\":{\"a\":{\"a\":{}}}},".repeat(200_000) + "{}]";

        assertThat(Stream.of("{\"value\":{\"type\":\"JSON\",\"data\":" + values + "}}", values, nested, nested)
                        .map(body -> post(TOPICS + "t/records", body))
                        .toList())
                .extracting(response -> response.join().statusCode())
                .containsExactly(200, 400, 400, 400);
    }
}
