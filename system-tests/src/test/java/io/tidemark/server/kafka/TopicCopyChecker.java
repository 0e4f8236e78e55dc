package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.store.ConditionWaiter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Checks that {@link TopicCopier}s copy a topic exactly once. Produces numbered records to the source topic, consumes
 * the target topic, and watches the copiers' committed offsets.
 */
public final class TopicCopyChecker implements AutoCloseable {
    public static final int PARTITIONS = 4;

    /**
     * The checker stops producing while the target topic is this many records behind the source topic. This limits the
     * backlog on slow machines.
     */
    private static final int MAX_BEHIND = 300;

    private final Properties configs = new Properties();
    private final Admin admin;
    private final Thread writer = new Thread(this::write, "writer");
    private final Thread reader = new Thread(this::read, "reader");
    private final Thread watcher = new Thread(this::watch, "watcher");
    private final List<Future<RecordMetadata>> written = new CopyOnWriteArrayList<>();
    private final List<String> copied = new CopyOnWriteArrayList<>();
    private final Map<TopicPartition, Long> committed = new ConcurrentHashMap<>();
    private final List<String> problems = new CopyOnWriteArrayList<>();
    private volatile boolean isWriting = true;
    private volatile boolean isReading = true;

    public TopicCopyChecker(String bootstrapServers) throws ExecutionException, InterruptedException {
        configs.putAll(Map.of(
                "bootstrap.servers",
                bootstrapServers,
                "isolation.level",
                "read_committed",
                "request.timeout.ms",
                10_000));
        admin = Admin.create(configs);
        admin.createTopics(List.of(
                        new NewTopic(TopicCopier.INPUT, PARTITIONS, (short) 1),
                        new NewTopic(TopicCopier.OUTPUT, PARTITIONS, (short) 1)))
                .all()
                .get();
        List.of(writer, reader, watcher).forEach(Thread::start);
    }

    private void write() {
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(configs, new StringSerializer(), new StringSerializer())) {
            while (isWriting) {
                int number = written.size();
                if (number - copied.size() < MAX_BEHIND) {
                    written.add(producer.send(new ProducerRecord<>(
                            TopicCopier.INPUT, number % PARTITIONS, "key", Integer.toString(number))));
                }
                Thread.sleep(10);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void read() {
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(configs, new StringDeserializer(), new StringDeserializer())) {
            List<TopicPartition> all = IntStream.range(0, PARTITIONS)
                    .mapToObj(partition -> new TopicPartition(TopicCopier.OUTPUT, partition))
                    .toList();
            consumer.assign(all);
            consumer.seekToBeginning(all);
            while (isReading) {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> copied.add(record.value()));
            }
        }
    }

    private void watch() {
        while (isReading) {
            try {
                Thread.sleep(300);
                admin.listConsumerGroupOffsets(TopicCopier.GROUP)
                        .partitionsToOffsetAndMetadata()
                        .get()
                        .forEach(this::check);
            } catch (ExecutionException _) {
                // The consumer group has no coordinator at the moment. The loop asks for its offsets again.
            } catch (InterruptedException _) {
                return;
            }
        }
    }

    private void check(TopicPartition partition, OffsetAndMetadata offset) {
        long before = committed.getOrDefault(partition, 0L);
        if (offset.offset() < before) {
            problems.add(partition + " went back from " + before + " to " + offset.offset());
        }
        committed.put(partition, offset.offset());
    }

    /** Waits until {@code count} more records are copied, or until a copier fails. */
    public void awaitCopies(int count, List<TopicCopier> copiers) {
        awaitTotal(copied.size() + count, copiers);
    }

    /** Waits as long as the copiers make progress, however slow the machine is. */
    private void awaitTotal(int count, List<TopicCopier> copiers) {
        BooleanSupplier hasFailure =
                () -> copiers.stream().anyMatch(copier -> copier.failure().isPresent());
        for (int seen = copied.size(); seen < count && !hasFailure.getAsBoolean(); seen = copied.size()) {
            int before = seen;
            ConditionWaiter.holds(
                    "more than " + before + " of " + count + " copies",
                    () -> copied.size() > before || hasFailure.getAsBoolean());
        }
        assertThat(copiers).allSatisfy(copier -> assertThat(copier.failure()).isEmpty());
    }

    /** Returns the port of the group coordinator, or empty if the lookup fails. */
    public OptionalInt coordinatorPort() {
        try {
            return admin.describeConsumerGroups(List.of(TopicCopier.GROUP)).all().get().values().stream()
                    .mapToInt(group -> group.coordinator().port())
                    .findFirst();
        } catch (ExecutionException _) {
            return OptionalInt.empty();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /**
     * Stops producing. Checks that each record was copied exactly once, and that committed offsets never decreased.
     *
     * @return the number of records that were produced
     */
    public int finish(List<TopicCopier> copiers) throws ExecutionException, InterruptedException {
        isWriting = false;
        writer.join();
        List<String> expected = new ArrayList<>();
        for (Future<RecordMetadata> each : written) {
            each.get();
            expected.add(Integer.toString(expected.size()));
        }
        awaitTotal(expected.size(), copiers);
        // If a record was copied twice, its second copy arrives during this pause.
        Thread.sleep(1_000);
        assertThat(copied).containsExactlyInAnyOrderElementsOf(expected);
        assertThat(problems).isEmpty();
        return expected.size();
    }

    @Override
    public void close() {
        isWriting = false;
        isReading = false;
        watcher.interrupt();
        try {
            for (Thread thread : List.of(writer, reader, watcher)) {
                thread.join();
            }
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
        admin.close();
    }
}
