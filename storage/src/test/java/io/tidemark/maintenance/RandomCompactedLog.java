package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.producer.ProducerEpoch;
import io.tidemark.record.CompressionCodec;
import java.util.Comparator;
import java.util.Random;

/**
 * Fills a compacted topic with random records, tombstones and transactions. A transaction can have records in several
 * segments.
 */
final class RandomCompactedLog {
    private static final int PRODUCERS = 3;
    private static final int BATCHES = 6;
    private static final int KEYS = 8;

    final CompactedTopicEnvironment compacted;
    private final Random random;
    private final short[] epochs = new short[PRODUCERS];

    RandomCompactedLog(Random random, CompactedTopicEnvironment compacted) {
        this.random = random;
        this.compacted = compacted;
    }

    static CompactedTopicEnvironment env(long seed) {
        return new CompactedTopicEnvironment(seed, "min.cleanable.dirty.ratio", "0", "delete.retention.ms", "3600000");
    }

    /**
     * Creates a log that begins with compacted segments and ends with uncompacted ones. No transaction is open.
     *
     * @param clean minimum number of compacted segments
     * @param dirty minimum number of segments that are not compacted yet
     */
    static CompactedTopicEnvironment filled(long seed, int clean, int dirty) {
        RandomCompactedLog segments = new RandomCompactedLog(new Random(seed), env(seed));
        segments.add(clean / 2);
        segments.compacted.compact();
        segments.add(clean - clean / 2);
        segments.endAll();
        segments.compacted.merge();
        segments.compacted.compact();
        segments.add(dirty);
        segments.endAll();
        segments.compacted.merge();
        assertThat(segments.compacted.segments()).hasSizeGreaterThanOrEqualTo(clean + dirty);
        return segments.compacted;
    }

    private void add(int segments) {
        for (int segment = 0; segment < segments; segment++) {
            for (int i = 0; i < BATCHES; i++) {
                append(i);
            }
            compacted.merge();
        }
    }

    /** Does one random operation: appends a batch with or without a transaction, or ends a transaction. */
    void append(int number) {
        int producer = random.nextInt(PRODUCERS);
        ProducerEpoch transaction = new ProducerEpoch(producer, epochs[producer]);
        int what = random.nextInt(6);
        if (what < 2) {
            compacted.appendIn(transaction, record(number), record(number));
        } else if (what < 4 && compacted.open().contains(transaction)) {
            end(transaction, random.nextInt(3) > 0);
        } else {
            compacted.append(
                    random.nextBoolean() ? CompressionCodec.GZIP : CompressionCodec.UNCOMPRESSED,
                    record(number),
                    record(number));
        }
    }

    void endAll() {
        compacted.open().stream()
                .sorted(Comparator.comparingLong(ProducerEpoch::producerId))
                .forEach(transaction -> end(transaction, transaction.producerId() > 0));
    }

    private void end(ProducerEpoch transaction, boolean committed) {
        compacted.end(transaction, committed);
        epochs[(int) transaction.producerId()]++;
    }

    private String record(int number) {
        String value = random.nextInt(5) == 0 ? "" : "=v" + number;
        return "k" + random.nextInt(KEYS) + value + "@" + random.nextInt(500);
    }
}
