package io.tidemark.server.kafka;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * A member of a consumer group that copies records from one topic to another, in transactions. After an error, it
 * continues with the same producer and consumer.
 */
public final class TopicCopier implements AutoCloseable {
    public static final String GROUP = "copiers";
    public static final String INPUT = "input";
    public static final String OUTPUT = "output";

    private final Thread thread = new Thread(this::run, "copier");
    private final Properties configs = new Properties();
    private volatile boolean isStopped;
    private volatile int generation;
    private volatile int assignedPartitions;
    private volatile Optional<Throwable> failure = Optional.empty();

    /** @param protocol the group protocol: classic or consumer */
    public static TopicCopier start(String bootstrapServers, String protocol, int number) {
        TopicCopier copier = new TopicCopier();
        // Refresh metadata often, so that the client finds a restarted server quickly.
        copier.configs.put("metadata.max.age.ms", 5_000);
        // A copier ends each of its transactions itself. The default of a minute could fence it on a slow machine.
        copier.configs.put("transaction.timeout.ms", 900_000);
        copier.configs.putAll(Map.of(
                "bootstrap.servers",
                bootstrapServers,
                "group.id",
                GROUP,
                "group.protocol",
                protocol,
                "auto.offset.reset",
                "earliest",
                "enable.auto.commit",
                false,
                "isolation.level",
                "read_committed",
                "transactional.id",
                "copier-" + number,
                "request.timeout.ms",
                10_000,
                "max.poll.records",
                50,
                // By default, a client that cannot reach any server forgets all partitions and rejoins its group. Turn
                // this off, because a test checks that a server restart causes no rebalance.
                "metadata.recovery.strategy",
                "none"));
        copier.thread.start();
        return copier;
    }

    private void run() {
        try (KafkaProducer<String, String> producer =
                        new KafkaProducer<>(configs, new StringSerializer(), new StringSerializer());
                KafkaConsumer<String, String> consumer =
                        new KafkaConsumer<>(configs, new StringDeserializer(), new StringDeserializer())) {
            untilAnswered(producer::initTransactions);
            consumer.subscribe(Set.of(INPUT));
            while (!isStopped) {
                ConsumerRecords<String, String> records = poll(consumer);
                generation = consumer.groupMetadata().generationId();
                assignedPartitions = consumer.assignment().size();
                if (!records.isEmpty()) {
                    copy(records, producer, consumer);
                }
            }
        } catch (RuntimeException | Error e) {
            failure = Optional.of(e);
        }
    }

    /**
     * Polls, and ignores a client bug similar to KAFKA-16227. Kafka's new consumer can throw IllegalStateException if
     * it loses a partition during the poll. The next poll works.
     */
    private static ConsumerRecords<String, String> poll(KafkaConsumer<String, String> consumer) {
        try {
            return consumer.poll(Duration.ofMillis(100));
        } catch (IllegalStateException _) {
            return ConsumerRecords.empty();
        }
    }

    private static void copy(
            ConsumerRecords<String, String> records,
            KafkaProducer<String, String> producer,
            KafkaConsumer<String, String> consumer) {
        try {
            producer.beginTransaction();
            records.forEach(record -> {
                var _ = producer.send(new ProducerRecord<>(OUTPUT, record.partition(), record.key(), record.value()));
            });
            Map<TopicPartition, OffsetAndMetadata> next = new HashMap<>(records.nextOffsets());
            producer.sendOffsetsToTransaction(next, consumer.groupMetadata());
            untilAnswered(producer::commitTransaction);
        } catch (ProducerFencedException | InvalidProducerEpochException e) {
            // These errors are fatal for the producer. Stop the copier, so that the test fails.
            throw e;
        } catch (KafkaException _) {
            untilAnswered(producer::abortTransaction);
            untilAnswered(() -> returnToCommittedOffsets(consumer));
        }
    }

    /** Retries a call after each timeout. Kafka's clients allow such retries. */
    private static void untilAnswered(Runnable call) {
        while (true) {
            try {
                call.run();
                return;
            } catch (TimeoutException e) {
                if (Thread.currentThread().isInterrupted()) {
                    throw e;
                }
            }
        }
    }

    private static void returnToCommittedOffsets(KafkaConsumer<String, String> consumer) {
        Map<TopicPartition, OffsetAndMetadata> committed = consumer.committed(consumer.assignment());
        for (TopicPartition partition : consumer.assignment()) {
            Optional.ofNullable(committed.get(partition))
                    .ifPresentOrElse(
                            offset -> consumer.seek(partition, offset.offset()),
                            () -> consumer.seekToBeginning(Set.of(partition)));
        }
    }

    /** Returns the generation of the group. This number grows with each rebalance. */
    public int generation() {
        return generation;
    }

    /** Returns how many partitions the consumer group has assigned to this copier. */
    public int assignedPartitions() {
        return assignedPartitions;
    }

    /** Returns the exception that stopped this copier, if any. */
    public Optional<Throwable> failure() {
        return failure;
    }

    @Override
    public void close() {
        isStopped = true;
        try {
            thread.join(Duration.ofMinutes(1).toMillis());
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
        thread.interrupt();
    }
}
