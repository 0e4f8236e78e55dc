package io.tidemark.benchmarks;

import io.tidemark.Log;
import io.tidemark.TidemarkServices;
import io.tidemark.admin.NewTopic;
import io.tidemark.common.Bytes;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.record.FrameCodec;
import io.tidemark.record.StoredBatch;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoredObject;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Writes records to a Kafka broker with a default producer, and gives the batches of the broker's log file to a
 * Tidemark log in memory. Prints the size of that file and of the merged segments. Fails unless the segments decompress
 * to the file.
 *
 * <p>Arguments: the broker's address, its log directory, and a file with log lines.
 */
public final class StoredSizeReport {
    private static final List<String> CITIES = List.of("Oslo", "Bern", "Turin", "Toronto", "Lisbon", "Rome", "Zürich");
    private static final List<String> STATES = List.of("placed", "paid", "packed", "shipped");

    private record Workload(String name, List<String> values, boolean isOneByOne) {}

    private StoredSizeReport() {}

    public static void main(String[] arguments) throws IOException, InterruptedException, ExecutionException {
        List<Workload> workloads = List.of(
                new Workload("JSON events", events(100_000), false),
                new Workload("JSON events, written one by one", events(5_000), true),
                new Workload("the sample log", Files.readAllLines(Path.of(arguments[2])), false));
        System.out.println("| what | Tidemark, bytes | broker, bytes | ratio |\n|---|---|---|---|");
        for (int i = 0; i < workloads.size(); i++) {
            String topic = "sizes" + i;
            send(arguments[0], topic, workloads.get(i));
            Bytes file = Bytes.wrap(Files.readAllBytes(Path.of(arguments[1], topic + "-0", "0".repeat(20) + ".log")));
            long storedBytes = storedBytes(file);
            System.out.printf(
                    Locale.ROOT,
                    "| %s | %,d | %,d | %.2f |%n",
                    workloads.get(i).name(),
                    storedBytes,
                    file.size(),
                    (double) storedBytes / file.size());
        }
    }

    /** Returns orders of about 220 bytes, whose numbers and ids are random. */
    private static List<String> events(int count) {
        Random random = new Random(1);
        return IntStream.range(0, count)
                .mapToObj(n -> """
                        {"id":%d,"type":"order.%s","time":"%s","customer":"customer-%d","city":"%s",\
                        "items":[{"product":"product-%d","count":%d}],"total":%d.%02d,"currency":"EUR","request":"%016x"}""".formatted(
                                n,
                                STATES.get(random.nextInt(STATES.size())),
                                Instant.ofEpochMilli(1_780_000_000_000L + 50L * n + random.nextInt(50)),
                                random.nextInt(100_000),
                                CITIES.get(random.nextInt(CITIES.size())),
                                random.nextInt(5_000),
                                1 + random.nextInt(5),
                                random.nextInt(500),
                                random.nextInt(100),
                                random.nextLong()))
                .toList();
    }

    private static void send(String broker, String topic, Workload workload)
            throws InterruptedException, ExecutionException {
        try (Producer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", broker), new StringSerializer(), new StringSerializer())) {
            List<Future<?>> results = new ArrayList<>();
            for (String value : workload.values()) {
                results.add(producer.send(new ProducerRecord<>(topic, value)));
                if (workload.isOneByOne()) {
                    producer.flush();
                }
            }
            for (Future<?> result : results) {
                result.get();
            }
        }
    }

    private static long storedBytes(Bytes file) {
        EmbeddedStore store = EmbeddedStore.inMemory();
        Log log = servicesAt(store, Duration.ZERO).log();
        TopicPartition partition = new TopicPartition(new TopicName("sizes"), 0);
        log.topics()
                .create(new NewTopic("sizes", Optional.of(1), Map.of(TopicConfig.SEGMENT_COMPRESSION, "zstd")))
                .orElseThrow(error -> new IllegalStateException(error.message()));
        for (int position = 0; position < file.size(); ) {
            int sizeBytes = StoredBatch.at(0, file.slice(position, file.size() - position))
                    .sizeBytes();
            Bytes batch = StoredBatch.at(0, file.slice(position, sizeBytes)).bytesWithOffset();
            log.batchWrites()
                    .produce(new ProduceRequest(Optional.empty(), List.of(new PartitionBatch(partition, batch))))
                    .getFirst()
                    .orElseThrow(error -> new IllegalStateException(error.message()));
            position += sizeBytes;
        }
        servicesAt(store, Duration.ofDays(2))
                .operations()
                .maintenance()
                .run(new MaintenanceRequest(Duration.ofMinutes(10), Set.of(), Set.of(partition.topic())));

        List<StoredObject> segments = store.objects().list("segments/", "", 100);
        if (segments.size() != 1
                || !decompress(store, segments.getFirst(), file.size()).equals(file)) {
            throw new IllegalStateException("the broker's log file is not the content of " + segments);
        }
        return segments.getFirst().sizeBytes();
    }

    private static Bytes decompress(EmbeddedStore store, StoredObject segment, int plainBytes) {
        byte[] content = new byte[plainBytes];
        FrameCodec.decompress(
                store.objects().get(segment.key(), 0, Integer.MAX_VALUE).orElseThrow(), ByteBuffer.wrap(content));
        return Bytes.wrap(content);
    }

    private static TidemarkServices servicesAt(EmbeddedStore store, Duration later) {
        Clock clock = Clock.offset(Clock.systemUTC(), later);
        return TidemarkServices.withDefaults(
                store.objects(), store.items(), new RuntimeEnvironment(clock, new Random(), _ -> {}, Runnable::run));
    }
}
