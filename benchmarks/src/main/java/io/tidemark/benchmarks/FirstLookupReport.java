package io.tidemark.benchmarks;

import static java.util.stream.Collectors.toMap;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.PrimitiveIterator;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.stream.IntStream;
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

    private static final int RECORDS_IN_COMPRESSED_BATCH = 900;

    private static final int WARM_UP_PAIRS = 5;

    /** Linux counts CPU time in steps of 10 ms, so a turn must be long. */
    private static final Duration TURN = Duration.ofSeconds(2);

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
                try (Server ours = report.new Server(arguments[4], Long.parseLong(arguments[5]));
                        Server peer = report.new Server(arguments[6], Long.parseLong(arguments[7]))) {
                    measure(Integer.parseInt(arguments[3]), ours, peer);
                }
            }
            default -> throw new IllegalArgumentException("there is no step " + arguments[2]);
        }
    }

    private void fill(String address, String codec) throws InterruptedException, ExecutionException {
        try (Admin admin = Admin.create(Map.<String, Object>of("bootstrap.servers", address))) {
            NewTopic topic = new NewTopic(TOPIC, partitions.size(), (short) 1)
                    .configs(Map.of("segment.bytes", "" + (128 << 20), "retention.ms", "-1"));
            admin.createTopics(List.of(topic)).all().get();
        }
        // Each batch is full and is written alone, so each run gets the same batches and pages.
        boolean compresses = !codec.equals("none");
        Map<String, Object> configs = Map.ofEntries(
                Map.entry("bootstrap.servers", address),
                Map.entry("linger.ms", 10_000),
                Map.entry("max.in.flight.requests.per.connection", 1),
                Map.entry("compression.type", codec),
                Map.entry("batch.size", compresses ? 1_000_000 : 16_384));
        try (var producer = new KafkaProducer<>(configs, new ByteArraySerializer(), new ByteArraySerializer())) {
            Random random = new Random(1);
            for (int offset = 0; offset < records; offset++) {
                if (compresses && offset % RECORDS_IN_COMPRESSED_BATCH == 0) {
                    producer.flush();
                }
                byte[] value = hexDigits(random);
                for (TopicPartition partition : partitions) {
                    // The lookups notice a lost record, because it shifts the later offsets.
                    var _ = producer.send(
                            new ProducerRecord<>(TOPIC, partition.partition(), timeOf(offset), null, value));
                }
            }
        }
    }

    private static byte[] hexDigits(Random random) {
        byte[] bytes = new byte[RECORD_BYTES / 2];
        random.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes).getBytes(StandardCharsets.US_ASCII);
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
    private static void measure(int pairs, Server ours, Server peer) {
        for (int pair = -WARM_UP_PAIRS; pair < pairs; pair++) {
            if (pair == 0) {
                System.err.println("The warm-up is over. Tidemark is process " + ours.process.pid() + ".");
            }
            Map<Server, Long> nanos = (pair % 2 == 0 ? List.of(ours, peer) : List.of(peer, ours))
                    .stream().collect(toMap(Function.identity(), Server::nanosPerLookup));
            if (pair >= 0) {
                System.out.println(nanos.get(ours) + " " + nanos.get(peer));
            }
        }
    }

    private <T> Map<TopicPartition, T> forAllPartitions(T value) {
        return partitions.stream().collect(toMap(Function.identity(), _ -> value));
    }

    private static long timeOf(long offset) {
        return FIRST_MS + offset * MS_BETWEEN_RECORDS;
    }

    /** A server on this machine, with one consumer that asks it. */
    private final class Server implements AutoCloseable {
        private final String address;
        private final ProcessHandle process;
        private final KafkaConsumer<byte[], byte[]> consumer;
        private final PrimitiveIterator.OfLong unaskedTimes = new Random(1)
                .longs(lastAskedOffset * MS_BETWEEN_RECORDS, FIRST_MS, timeOf(lastAskedOffset))
                .distinct()
                .iterator();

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

        long nanosPerLookup() {
            Duration before = cpuTime();
            long requests = 0;
            for (long start = System.nanoTime(); System.nanoTime() - start < TURN.toNanos(); requests++) {
                lookUp(unaskedTimes.nextLong());
            }
            return cpuTime().minus(before).toNanos() / requests / partitions.size();
        }

        private void lookUp(long timeMs) {
            long offset = Math.ceilDiv(timeMs - FIRST_MS, MS_BETWEEN_RECORDS);
            Map<TopicPartition, OffsetAndTimestamp> answers = consumer.offsetsForTimes(forAllPartitions(timeMs));
            for (TopicPartition partition : partitions) {
                OffsetAndTimestamp found = answers.get(partition);
                if (found == null || found.offset() != offset || found.timestamp() != timeOf(offset)) {
                    throw new IllegalStateException("%s returns %s for the time %d in %s, instead of offset %d"
                            .formatted(address, found, timeMs, partition, offset));
                }
            }
        }

        private Duration cpuTime() {
            return process.info().totalCpuDuration().orElseThrow();
        }

        @Override
        public void close() {
            consumer.close();
        }
    }
}
