package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.server.FreePort;
import io.tidemark.server.ServerProcess;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.system.UnderLoad;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.InvalidCommitOffsetSizeException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Clients that reset, time out, stop reading and commit wide offsets use both ports of a server with a small heap.
 * Afterwards the server works, and each of its queues and pools is back at its start value.
 */
@UnderLoad
final class SmallHeapSoakIT {
    private static final int ROUNDS = 40;
    private static final int CLIENTS = 16;
    private static final int PARTITIONS = 200;
    private static final int RECORD_BYTES = 900_000;
    private static final String RECORDS = "/v3/clusters/local/topics/big";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    Path data;

    private boolean hasStalledConsumers;

    /** One round of a kind of clients. */
    @FunctionalInterface
    private interface Round {
        void run(int number) throws Exception;
    }

    @Test
    void allMemoryIsFreeAgainAfterRudeClients() throws Exception {
        int port = FreePort.find();
        ExecutorService threads = Executors.newCachedThreadPool();
        try (ServerProcess server = ServerProcess.startWithHeap(
                "256m", "--port", "0", "--kafka-port", "" + port, "--data", data.toString())) {
            URI url = server.url();
            try (Admin admin =
                    Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + port, "default.api.timeout.ms", 180_000))) {
                Map<String, Double> atStart = usedBytes(url);
                assertThat(atStart)
                        .containsKeys(
                                "kafka_large_requests", "kafka_fetched_records", "committed_offsets", "http_uploads");
                admin.createTopics(
                                List.of(new NewTopic("big", 1, (short) 1), new NewTopic("wide", PARTITIONS, (short) 1)))
                        .all()
                        .get();
                for (int i = 0; i < 10; i++) {
                    assertAppends(port);
                }

                List<Future<?>> running = new ArrayList<>();
                for (Round round : List.<Round>of(
                        _ -> killProducers(port),
                        _ -> stallConsumers(port, url),
                        _ -> abandonUploads(url),
                        _ -> stallReaders(url),
                        number -> commitWideOffsets(admin, number))) {
                    running.add(threads.submit(() -> repeat(round)));
                }
                for (Future<?> each : running) {
                    assertThatCode(each::get).as(server::errors).doesNotThrowAnyException();
                }
                assertThat(hasStalledConsumers).isTrue();
                fillOffsetMemory(admin);
                admin.deleteConsumerGroups(admin.listGroups().all().get().stream()
                                .map(GroupListing::groupId)
                                .toList())
                        .all()
                        .get();

                // The HTTP client keeps the connections of uploads that were answered in time.
                double keptConnections = CLIENTS * Objects.requireNonNull(atStart.remove("http_connections"));
                ConditionWaiter.until(() -> usedBytes(url), used -> {
                    Map<String, Double> others = new HashMap<>(used);
                    return Objects.requireNonNull(others.remove("http_connections")) <= keptConnections
                            && others.equals(atStart);
                });
                assertAppends(port);
                assertThat(get(url, RECORDS + "/partitions/0/records?offset=0&limit=1")
                                .statusCode())
                        .isEqualTo(200);
                assertThat(server.errors()).doesNotContain("OutOfMemoryError", "unexpected failure");
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private static int repeat(Round round) throws Exception {
        for (int number = 0; number < ROUNDS; number++) {
            round.run(number);
        }
        return ROUNDS;
    }

    private static void killProducers(int port) throws IOException {
        byte[] request =
                RawClient.withSize(produce(RECORD_BYTES).serializeWithHeader(RawClient.header(ApiKeys.PRODUCE, 9)));
        for (int i = 0; i < CLIENTS; i++) {
            try (RawClient client = new RawClient(port)) {
                client.send(new ApiVersionsRequest.Builder().build());
                client.send(request);
                client.send(Arrays.copyOf(request, request.length / (i + 1)));
                client.reset();
            }
        }
        try (RawClient client = new RawClient(port)) {
            assertThat(client.call(produce(20 << 20)).errorCounts()).containsOnlyKeys(Errors.MESSAGE_TOO_LARGE);
        }
    }

    private void stallConsumers(int port, URI url) throws IOException {
        FetchTopic topic = new FetchTopic()
                .setTopic("big")
                .setPartitions(List.of(new FetchPartition().setPartitionMaxBytes(8 << 20)));
        FetchRequest fetch =
                new FetchRequest(new FetchRequestData().setMaxWaitMs(500).setTopics(List.of(topic)), (short) 12);
        List<RawClient> clients = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            RawClient client = new RawClient(port);
            clients.add(client);
            client.send(fetch);
            client.send(fetch);
        }
        // On a busy machine, the server can have answered or closed them all before its metrics are read.
        Instant limit = Instant.now().plusSeconds(10);
        Map<String, Double> used = ConditionWaiter.until(
                () -> usedBytes(url),
                now -> hasFetchedRecords(now) || Instant.now().isAfter(limit));
        hasStalledConsumers |= hasFetchedRecords(used);
        for (RawClient client : clients) {
            client.reset();
        }
    }

    private static boolean hasFetchedRecords(Map<String, Double> used) {
        return used.getOrDefault("kafka_fetched_records", 0.0) > 0;
    }

    private void abandonUploads(URI url) {
        byte[] body = ("{\"value\":{\"type\":\"STRING\",\"data\":\"" + "v".repeat(5_000_000) + "\"}}")
                .getBytes(StandardCharsets.UTF_8);
        HttpRequest upload = HttpRequest.newBuilder(url.resolve(RECORDS + "/records"))
                .header("Content-Type", "application/json")
                .timeout(Duration.ofMillis(500))
                .POST(HttpRequest.BodyPublishers.ofByteArray(body))
                .build();
        Stream.generate(() -> http.sendAsync(upload, HttpResponse.BodyHandlers.discarding())
                        .handle((_, _) -> true))
                .limit(CLIENTS)
                .toList()
                .forEach(CompletableFuture::join);
    }

    private static void stallReaders(URI url) throws IOException {
        byte[] request = ("GET " + RECORDS
                        + "/partitions/0/records?offset=0&max_bytes=4000000 HTTP/1.1\r\nHost: localhost\r\n\r\n")
                .getBytes(StandardCharsets.UTF_8);
        List<Socket> readers = new ArrayList<>();
        for (int i = 0; i < CLIENTS / 2; i++) {
            Socket reader = new Socket(url.getHost(), url.getPort());
            readers.add(reader);
            reader.setSoLinger(true, 0);
            reader.setSoTimeout((int) ConditionWaiter.PATIENCE.toMillis());
            reader.getOutputStream().write(request);
        }
        assertThat(new String(readers.get(0).getInputStream().readNBytes(12), StandardCharsets.UTF_8))
                .isIn("HTTP/1.1 200", "HTTP/1.1 503");
        for (Socket reader : readers) {
            reader.close();
        }
    }

    private static void commitWideOffsets(Admin admin, int round) throws Exception {
        for (int i = 0; i < CLIENTS; i++) {
            commit(admin, "busy", round * CLIENTS + i);
        }
    }

    private static void fillOffsetMemory(Admin admin) throws Exception {
        assertThatThrownBy(() -> {
                    for (int group = 0; group < 100; group++) {
                        commit(admin, "group-" + group, 0);
                    }
                })
                .hasCauseInstanceOf(InvalidCommitOffsetSizeException.class);
        // A group that has offsets can still commit.
        commit(admin, "busy", 0);
    }

    private static void commit(Admin admin, String group, int offset) throws Exception {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            offsets.put(new TopicPartition("wide", partition), new OffsetAndMetadata(offset, "m".repeat(4_000)));
        }
        admin.alterConsumerGroupOffsets(group, offsets).all().get();
    }

    private static void assertAppends(int port) throws IOException {
        try (RawClient client = new RawClient(port)) {
            assertThat(client.call(produce(RECORD_BYTES)).errorCounts()).containsOnlyKeys(Errors.NONE);
        }
    }

    private static ProduceRequest produce(int valueBytes) {
        MemoryRecords records = MemoryRecords.withRecords(
                Compression.NONE, new SimpleRecord(System.currentTimeMillis(), new byte[valueBytes]));
        ProduceRequestData request = new ProduceRequestData().setAcks((short) -1);
        request.topicData()
                .add(new TopicProduceData()
                        .setName("big")
                        .setPartitionData(List.of(new PartitionProduceData().setRecords(records))));
        return new ProduceRequest(request, (short) 9);
    }

    /** Leaves out the entries of the in-memory time index, which stay as long as their records. */
    private Map<String, Double> usedBytes(URI url) {
        return Pattern.compile("(?m)^tidemark_memory_used_bytes\\{pool=\"(\\w+)\"} (.*)$")
                .matcher(get(url, "/metrics").body())
                .results()
                .filter(line -> !line.group(1).equals("time_steps"))
                .collect(Collectors.toMap(line -> line.group(1), line -> Double.valueOf(line.group(2))));
    }

    private HttpResponse<String> get(URI url, String path) {
        return http.sendAsync(HttpRequest.newBuilder(url.resolve(path)).build(), HttpResponse.BodyHandlers.ofString())
                .join();
    }
}
