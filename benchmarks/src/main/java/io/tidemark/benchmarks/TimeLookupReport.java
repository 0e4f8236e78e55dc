package io.tidemark.benchmarks;

import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Looks up random times in one partition of two servers, in turns, and checks each answer. Prints pairs for
 * benchmarks/pairs.sh. The arguments are the numbers of pairs and of records, and the addresses of both servers.
 */
public final class TimeLookupReport {
    private static final TopicPartition PARTITION = new TopicPartition("times", 0);
    private static final int RECORD_BYTES = 1_000;
    private static final int CONSUMERS = 4;
    private static final int WARM_UP_PAIRS = 4;
    private static final Duration TURN = Duration.ofSeconds(4);

    private final Map<String, Object> configs;
    private final int records;

    /** Each record is one millisecond newer than the one before. */
    private final long firstMs;

    private TimeLookupReport(String address, int records) {
        this.configs = Map.of("bootstrap.servers", address);
        this.records = records;
        this.firstMs = System.currentTimeMillis() - records;
    }

    public static void main(String[] arguments) throws InterruptedException, ExecutionException {
        TimeLookupReport ours = new TimeLookupReport(arguments[2], Integer.parseInt(arguments[1]));
        TimeLookupReport peer = new TimeLookupReport(arguments[3], Integer.parseInt(arguments[1]));
        ours.fill();
        peer.fill();
        for (int pair = -WARM_UP_PAIRS; pair < Integer.parseInt(arguments[0]); pair++) {
            String rates = ours.lookupsPerSecond() + "\t" + peer.lookupsPerSecond();
            if (pair >= 0) {
                System.out.println("time lookups, against a broker\ta second\t" + rates);
            }
        }
    }

    private void fill() throws InterruptedException, ExecutionException {
        try (var producer = new KafkaProducer<>(configs, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int offset = 0; offset < records; offset++) {
                Future<?> sent = producer.send(
                        new ProducerRecord<>(PARTITION.topic(), 0, firstMs + offset, null, new byte[RECORD_BYTES]));
                if (offset == 0) {
                    // A broker can refuse the first batches of a new topic, and accept later ones.
                    sent.get();
                }
            }
        }
    }

    private long lookupsPerSecond() throws InterruptedException, ExecutionException {
        ExecutorService threads = Executors.newFixedThreadPool(CONSUMERS);
        try {
            long lookups = 0;
            for (Future<Long> count : threads.invokeAll(Collections.<Callable<Long>>nCopies(CONSUMERS, this::lookUp))) {
                lookups += count.get();
            }
            return lookups / TURN.toSeconds();
        } finally {
            threads.shutdown();
        }
    }

    private long lookUp() {
        try (var consumer = new KafkaConsumer<>(configs, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            // Otherwise the consumer asks for the topic's metadata again and again.
            consumer.assign(Collections.singleton(PARTITION));
            long lookups = 0;
            for (long start = System.nanoTime(); System.nanoTime() - start < TURN.toNanos(); lookups++) {
                int offset = ThreadLocalRandom.current().nextInt(records);
                OffsetAndTimestamp found = consumer.offsetsForTimes(Map.of(PARTITION, firstMs + offset))
                        .get(PARTITION);
                if (found == null || found.offset() != offset) {
                    throw new IllegalStateException(configs + " returns " + found + " instead of offset " + offset);
                }
            }
            return lookups;
        }
    }
}
