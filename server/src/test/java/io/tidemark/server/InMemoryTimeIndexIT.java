package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.InterceptedItemStore;
import io.tidemark.simulation.InterceptedObjectStore;
import io.tidemark.simulation.StoreCall;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A server that owns its data directory serves lookups on both ports without reading the stores, even after a clean
 * restart.
 */
final class InMemoryTimeIndexIT {
    private static final TopicPartition PARTITION = new TopicPartition("times", 0);

    private final AtomicInteger reads = new AtomicInteger();

    @TempDir
    Path data;

    @BeforeEach
    void writeRecordsAndStop() throws Exception {
        try (LocalServer server = start();
                var producer = new KafkaProducer<>(configs(server), new StringSerializer(), new StringSerializer())) {
            new HttpApiClient(server.url()).post("/topics", "{\"topic_name\":\"times\"}");
            for (long timeMs : List.of(10L, 30L, 20L, 40L)) {
                producer.send(new ProducerRecord<>("times", 0, timeMs, "k", "v"))
                        .get();
            }
            assertThat(readsOfLookups(server)).isZero();
            Files.setPosixFilePermissions(data.resolve("items.mv"), PosixFilePermissions.fromString("rw-r-----"));
        }
    }

    @Test
    void entriesSurviveEachCleanStopInAFileWithTheModeOfTheItems() throws Exception {
        for (int start = 0; start < 2; start++) {
            assertThat(Files.getPosixFilePermissions(hint())).isEqualTo(PosixFilePermissions.fromString("rw-r-----"));
            try (LocalServer server = start()) {
                assertThat(readsOfLookups(server)).isZero();
                assertThat(hint()).doesNotExist();
            }
        }
    }

    @Test
    void withADamagedFileTheStoresGiveTheSameAnswers() throws Exception {
        byte[] bytes = Files.readAllBytes(hint());
        bytes[bytes.length - 6] ^= 2;
        Files.write(hint(), bytes);

        try (LocalServer server = start()) {
            assertThat(readsOfLookups(server)).isPositive();
        }
    }

    @Test
    void metricsShowTheMemoryOfTheEntries() throws Exception {
        try (LocalServer server = start();
                InputStream metrics = server.url().resolve("/metrics").toURL().openStream()) {
            assertThat(new String(metrics.readAllBytes(), StandardCharsets.UTF_8))
                    .containsPattern("tidemark_memory_used_bytes\\{pool=\"time_steps\"} [1-9]")
                    .containsPattern("tidemark_memory_limit_bytes\\{pool=\"time_steps\"} [1-9]");
        }
    }

    private Path hint() {
        return data.resolve("time-steps");
    }

    private int readsOfLookups(LocalServer server) throws Exception {
        try (var consumer = new KafkaConsumer<>(configs(server), new StringDeserializer(), new StringDeserializer())) {
            reads.set(0);
            assertThat(consumer.offsetsForTimes(Map.of(PARTITION, 15L)).get(PARTITION))
                    .returns(1L, found -> found.offset())
                    .returns(30L, found -> found.timestamp());
            assertThat(consumer.offsetsForTimes(Map.of(PARTITION, 41L)).get(PARTITION))
                    .isNull();
            assertThat(consumer.endOffsets(List.of(PARTITION))).containsEntry(PARTITION, 4L);
            assertThat(new HttpApiClient(server.url())
                            .get("/topics/times/partitions/0/offset?offset_type=timestamp&timestamp=31")
                            .json()
                            .path("offset")
                            .asLong())
                    .isEqualTo(3);
            return reads.get();
        }
    }

    private static Map<String, Object> configs(LocalServer server) {
        return Map.of("bootstrap.servers", server.kafkaAddress());
    }

    private LocalServer start() throws StartupException {
        FaultInjector calls = new FaultInjector().local().beforeEach((call, _) -> count(call));
        return LocalServer.start(
                ServerOptions.DEFAULT
                        .withPort(0)
                        .withKafkaPort(0)
                        .withLocation(new StorageBackend.Directory(data))
                        .withMaintenanceInterval(Optional.empty()),
                stores -> new ItemAndObjectStores(
                        new InterceptedObjectStore(stores.objects(), calls),
                        new InterceptedItemStore(stores.items(), calls),
                        stores.embedded(),
                        stores.closing()));
    }

    /** Counts the reads of objects, and of the items of partitions. */
    private void count(StoreCall call) {
        if (!call.isWrite() && (call.isForObjects() || call.key().startsWith("P#"))) {
            reads.incrementAndGet();
        }
    }
}
