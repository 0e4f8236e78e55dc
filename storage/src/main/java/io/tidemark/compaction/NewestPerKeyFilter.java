package io.tidemark.compaction;

import io.tidemark.record.Bytes;
import io.tidemark.record.CompactionDecision;
import io.tidemark.record.CompactionRecordFilter;
import io.tidemark.record.StoredBatch;
import java.time.Instant;
import java.util.Optional;

/**
 * Decides which records of a batch remain after compaction, like Kafka's {@code Cleaner.shouldRetainRecord}. Does no
 * I/O.
 *
 * <p>The newest record of each key remains. A tombstone remains only until the delete horizon of its batch (KIP-534).
 *
 * @param keys the newest offset of each key
 * @param mappedTo the exclusive end of the offsets that {@code keys} covers. Records from this offset on always remain.
 * @param isMapped whether the whole batch is below {@code mappedTo}; only such a batch gets a delete horizon
 * @param horizonHasPassed whether the batch has a delete horizon that has passed
 */
record NewestPerKeyFilter(KeyOffsetTable keys, long mappedTo, boolean isMapped, boolean horizonHasPassed)
        implements CompactionRecordFilter {
    static NewestPerKeyFilter of(KeyOffsetTable keys, long mappedTo, StoredBatch batch, Instant now) {
        boolean horizonHasPassed = batch.deleteHorizonMs()
                .filter(horizon -> horizon <= now.toEpochMilli())
                .isPresent();
        return new NewestPerKeyFilter(keys, mappedTo, batch.lastOffset() < mappedTo, horizonHasPassed);
    }

    @Override
    public CompactionDecision decide(long offset, Optional<Bytes> key, boolean hasValue) {
        if (offset >= mappedTo) {
            return CompactionDecision.KEEP;
        }
        if (key.isEmpty() || keys.newest(key.get()) > offset) {
            // also remove records without a key: they were written before the topic became a compacted topic
            return CompactionDecision.DROP;
        }
        if (hasValue) {
            return CompactionDecision.KEEP;
        }
        if (horizonHasPassed) {
            return CompactionDecision.DROP;
        }
        return isMapped ? CompactionDecision.KEEP_UNTIL_HORIZON : CompactionDecision.KEEP;
    }
}
