package io.tidemark.benchmarks;

import static java.util.stream.Collectors.toMap;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.PrimitiveIterator;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * The client of benchmarks/first-lookups.sh. It writes a log, and later measures the CPU time that two servers need for
 * lookups in it. Each step is a process of its own, because the servers restart between them.
 *
 * <p>The arguments are the number of partitions, the records in each, the step, and the arguments of the step.
 */
public final class FirstLookupReport {
    private static final String TOPIC = "times";
    private static final long FIRST_MS = Instant.parse("2025-01-01T00:00:00Z").toEpochMilli();
    private static final long MS_BETWEEN_RECORDS = 1_000;

    /** A producer's default batch of 16 KB holds 16 such records. */
    private static final int RECORD_BYTES = 1_000;

    private static final int WARM_UP_PAIRS = 6;

    private final List<TopicPartition> partitions;
    private final int records;

    /** Lookups ask only for the first half of the log, because its end is not merged. */
    private final long lastAskedOffset;

    private FirstLookupReport(int partitionCount, int records) {
        this.partitions = IntStream.range(0, partitionCount)
                .mapToObj(number -> new TopicPartition(TOPIC, number))
                .toList();
        this.records = records;
        this.lastAskedOffset = records / 2;
    }

    public static void main(String[] arguments) throws InterruptedException, ExecutionException {
        var report = new FirstLookupReport(Integer.parseInt(arguments[0]), Integer.parseInt(arguments[1]));
        switch (arguments[2]) {
            case "fill" -> report.fill(arguments[3], arguments[4]);
            case "check-merged" -> report.checkMerged(arguments[3]);
            case "measure" -> {
                try (Server ours = report.new Server(arguments[5], Long.parseLong(arguments[6]));
                        Server peer = report.new Server(arguments[7], Long.parseLong(arguments[8]))) {
                    report.measure(Integer.parseInt(arguments[3]), Integer.parseInt(arguments[4]), ours, peer);
                }
            }
            default -> throw new IllegalArgumentException("there is no step " + arguments[2]);
        }
    }

    private void fill(String address, String segmentBytes) throws InterruptedException, ExecutionException {
        try (Admin admin = Admin.create(Map.<String, Object>of("bootstrap.servers", address))) {
            NewTopic topic = new NewTopic(TOPIC, partitions.size(), (short) 1)
                    .configs(Map.of("segment.bytes", segmentBytes, "retention.ms", "-1"));
            admin.createTopics(List.of(topic)).all().get();
        }
        // Each batch is full and is written alone, so each run gets the same batches and pages.
        Map<String, Object> configs =
                Map.of("bootstrap.servers", address, "linger.ms", 10_000, "max.in.flight.requests.per.connection", 1);
        try (var producer = new KafkaProducer<>(configs, new ByteArraySerializer(), new ByteArraySerializer())) {
            byte[] value = new byte[RECORD_BYTES];
            for (int offset = 0; offset < records; offset++) {
                for (TopicPartition partition : partitions) {
                    // The lookups notice a lost record, because it shifts the later offsets.
                    var unused = producer.send(
                            new ProducerRecord<>(TOPIC, partition.partition(), timeOf(offset), null, value));
                }
            }
        }
    }

    private void checkMerged(String address) throws InterruptedException, ExecutionException {
        try (Admin admin = Admin.create(Map.<String, Object>of("bootstrap.servers", address))) {
            var lastMerged = admin.listOffsets(forAllPartitions(OffsetSpec.latestTiered()));
            for (TopicPartition partition : partitions) {
                long offset = lastMerged.partitionResult(partition).get().offset();
                if (offset < lastAskedOffset) {
                    throw new IllegalStateException("%s is merged up to offset %d, not %d: use more records"
                            .formatted(partition, offset, lastAskedOffset));
                }
            }
        }
    }

    /** Prints a line for each pair: the CPU time of a lookup on both servers, in nanoseconds. */
    private void measure(int pairs, int requests, Server ours, Server peer) {
        long count = (long) (WARM_UP_PAIRS + pairs) * requests;
        if (count > lastAskedOffset * MS_BETWEEN_RECORDS / 2) {
            throw new IllegalArgumentException(
                    "the log has too few times for " + count + " requests: use more records");
        }
        PrimitiveIterator.OfLong unaskedTimes = new Random(1)
                .longs(FIRST_MS, timeOf(lastAskedOffset))
                .distinct()
                .iterator();
        for (int pair = -WARM_UP_PAIRS; pair < pairs; pair++) {
            if (pair == 0) {
                System.err.println("The warm-up is over. Tidemark is process " + ours.process.pid() + ".");
            }
            long[] times =
                    LongStream.generate(unaskedTimes::nextLong).limit(requests).toArray();
            Map<Server, Long> nanos = (pair % 2 == 0 ? List.of(ours, peer) : List.of(peer, ours))
                    .stream().collect(toMap(Function.identity(), server -> server.nanosPerLookup(times)));
            if (pair >= 0) {
                System.out.println(nanos.get(ours) + " " + nanos.get(peer));
            }
        }
    }

    private <T> Map<TopicPartition, T> forAllPartitions(T value) {
        return partitions.stream().collect(toMap(Function.identity(), partition -> value));
    }

    private static long timeOf(long offset) {
        return FIRST_MS + offset * MS_BETWEEN_RECORDS;
    }

    /** A server on this machine, with one consumer that asks it. */
    private final class Server implements AutoCloseable {
        private final String address;
        private final ProcessHandle process;
        private final KafkaConsumer<byte[], byte[]> consumer;

        Server(String address, long pid) {
            this.address = address;
            this.process = ProcessHandle.of(pid).orElseThrow();
            this.consumer = new KafkaConsumer<>(
                    Map.<String, Object>of("bootstrap.servers", address),
                    new ByteArrayDeserializer(),
                    new ByteArrayDeserializer());
            // Otherwise the consumer asks for the topic's metadata again and again.
            consumer.assign(partitions);
        }

        long nanosPerLookup(long[] times) {
            Duration before = cpuTime();
            for (long timeMs : times) {
                lookUp(timeMs);
            }
            return cpuTime().minus(before).toNanos() / times.length / partitions.size();
        }

        private void lookUp(long timeMs) {
            long offset = (timeMs - FIRST_MS + MS_BETWEEN_RECORDS - 1) / MS_BETWEEN_RECORDS;
            Map<TopicPartition, OffsetAndTimestamp> answers = consumer.offsetsForTimes(forAllPartitions(timeMs));
            for (TopicPartition partition : partitions) {
                OffsetAndTimestamp found = answers.get(partition);
                if (found == null || found.offset() != offset || found.timestamp() != timeOf(offset)) {
                    throw new IllegalStateException("%s answers %s for the time %d in %s, instead of offset %d"
                            .formatted(address, found, timeMs, partition, offset));
                }
            }
        }

        /** Linux counts it in steps of 10 ms, so a turn should take a second or so. */
        private Duration cpuTime() {
            return process.info().totalCpuDuration().orElseThrow();
        }

        @Override
        public void close() {
            consumer.close();
        }
    }
}
