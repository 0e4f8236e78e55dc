package io.tidemark.oracle;

import io.tidemark.common.Bytes;
import io.tidemark.record.CompressionCodec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Chooses the topic configs, batches and requests of a random test. The same seed always gives the same choices. Used
 * by one thread.
 */
final class RandomRequestGenerator {
    private static final int MAX_PARTITIONS = 5;
    private static final int MAX_RECORDS = 20;
    private static final List<CompressionCodec> CODECS = List.of(CompressionCodec.values());
    private static final int[] BATCHES = {10, 20, 40, 80, 160, 400};

    private final RandomGenerator random;
    private final int partitions;
    private final int batches;
    private final boolean appendTimes;
    private final boolean idempotent;
    private final RandomRecordTimes times;
    private final Map<Integer, RandomProducer> producers = new HashMap<>();

    RandomRequestGenerator(long seed) {
        random = new SplittableRandom(seed);
        partitions = 1 + random.nextInt(MAX_PARTITIONS);
        batches = BATCHES[skewed(BATCHES.length)];
        appendTimes = random.nextInt(6) == 0;
        idempotent = random.nextInt(4) == 0;
        times = new RandomRecordTimes(random);
    }

    int partitions() {
        return partitions;
    }

    /** Returns how many batches the test must send in total. */
    int batches() {
        return batches;
    }

    boolean appendTimes() {
        return appendTimes;
    }

    RandomGenerator random() {
        return random;
    }

    /**
     * Returns topic configs that make Kafka keep all records in one segment. With several segments, Kafka's lookup by
     * timestamp can miss a record that Tidemark finds. The reason is that Kafka searches only one of the segments.
     */
    Map<String, String> configs() {
        return Map.of(
                "segment.ms",
                Long.toString(Long.MAX_VALUE),
                "retention.ms",
                "-1",
                "message.timestamp.after.max.ms",
                Long.toString(Long.MAX_VALUE),
                "message.timestamp.type",
                appendTimes ? "LogAppendTime" : "CreateTime");
    }

    /** Returns the batches of a random produce request: one batch for each of one or more partitions. */
    SortedMap<Integer, Bytes> request() {
        if (random.nextInt(40) == 0) {
            times.turn();
        }
        SortedMap<Integer, Bytes> request = new TreeMap<>();
        int wanted = random.nextInt(3) == 0 ? 1 + random.nextInt(partitions) : 1;
        for (int i = 0; i < wanted; i++) {
            int partition = random.nextInt(partitions);
            request.computeIfAbsent(partition, this::batchFor);
        }
        return request;
    }

    /**
     * Returns a random offset for a DeleteRecords request. Sometimes the offset is above the high watermark, so that
     * the request must fail.
     */
    long deletionOffset(long logStartOffset, long highWatermark) {
        return switch (random.nextInt(12)) {
            case 0 -> -1;
            case 1 -> highWatermark + 1;
            case 2 -> Math.max(0, logStartOffset - 1);
            case 3 -> highWatermark;
            default -> logStartOffset + random.nextLong(1 + (highWatermark - logStartOffset) / 3);
        };
    }

    private Bytes batchFor(int partition) {
        if (idempotent && random.nextBoolean()) {
            return producers
                    .computeIfAbsent(partition, p -> new RandomProducer(random, 7_000 + p))
                    .next(this::plainBatch);
        }
        return plainBatch().bytes();
    }

    private RawBatch plainBatch() {
        long[] timestamps = new long[1 + random.nextInt(MAX_RECORDS)];
        for (int i = 0; i < timestamps.length; i++) {
            timestamps[i] = times.next();
        }
        CompressionCodec codec =
                random.nextBoolean() ? CompressionCodec.UNCOMPRESSED : CODECS.get(random.nextInt(CODECS.size()));
        return RawBatch.of(timestamps).in(codec).valued("v".repeat(random.nextInt(30)));
    }

    /** Returns a random number from 0 to {@code bound - 1}. Small numbers are more frequent. */
    private int skewed(int bound) {
        int first = random.nextInt(bound);
        return Math.min(first, random.nextInt(bound));
    }
}
