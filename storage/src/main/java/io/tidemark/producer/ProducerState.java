package io.tidemark.producer;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * What a partition knows about one idempotent producer.
 *
 * @param epoch the newest producer epoch that the partition knows
 * @param nextSequence the sequence number of the next batch
 * @param minute the time of the last append, in minutes since 1970 modulo 256. Only used to find idle producers.
 * @param batches the last batches of this epoch, newest first, at most {@link #MAX_BATCHES}. Empty if only the epoch is
 *     known.
 */
public record ProducerState(short epoch, int nextSequence, int minute, List<Batch> batches) {
    /** Number of recent batches that are remembered per producer, to detect duplicates. Same as in Kafka. */
    public static final int MAX_BATCHES = 5;

    private static final int MINUTES = 256;

    public record Batch(int recordCount, long baseOffset) {}

    public ProducerState {
        batches = List.copyOf(batches);
        if (batches.size() > MAX_BATCHES) {
            throw new IllegalArgumentException(
                    "a producer state can hold at most " + MAX_BATCHES + " batches, not " + batches.size());
        }
        if (minute < 0 || minute >= MINUTES) {
            throw new IllegalArgumentException("invalid minute " + minute);
        }
    }

    /** Encodes the time of a producer's last append so that it fits into one byte: minutes since 1970, modulo 256. */
    public static int minuteOf(Instant time) {
        return (int) Math.floorMod(TimeUnit.SECONDS.toMinutes(time.getEpochSecond()), (long) MINUTES);
    }

    /** Returns the minutes since the last append. The result wraps at 256, because the time is stored in one byte. */
    public int idleMinutes(Instant now) {
        return Math.floorMod(minuteOf(now) - minute, MINUTES);
    }

    /** Returns the base offset of the newest batch. */
    public Optional<Long> newestOffset() {
        return batches.stream().findFirst().map(Batch::baseOffset);
    }

    /** Returns whether this state is older than the other state of the same producer. */
    public boolean isOlderThan(ProducerState other) {
        if (epoch != other.epoch) {
            return epoch < other.epoch;
        }
        return newestOffset().orElse(-1L) < other.newestOffset().orElse(-1L);
    }

    /**
     * Detects a duplicate: returns the offset at which a batch with exactly these sequence numbers was appended.
     * Returns empty if none of the producer's last five batches matches.
     */
    Optional<Long> offsetOf(int baseSequence, int recordCount) {
        return downFrom(baseSequence).stream()
                .findFirst()
                .filter(batch -> batch.recordCount() == recordCount)
                .map(Batch::baseOffset);
    }

    /**
     * Returns the batch that begins with this sequence number and all older batches, newest first. Returns an empty
     * list if this state has no batch with this sequence number.
     */
    List<Batch> downFrom(int baseSequence) {
        int end = nextSequence;
        for (int i = 0; i < batches.size(); i++) {
            end = SequenceNumbers.before(end, batches.get(i).recordCount());
            if (end == baseSequence) {
                return batches.subList(i, batches.size());
            }
        }
        return List.of();
    }

    /** Returns the batches that stay in this state when a new batch is added, newest first. */
    List<Batch> batchesKeptOnAppend() {
        return batches.subList(0, Math.min(batches.size(), MAX_BATCHES - 1));
    }
}
