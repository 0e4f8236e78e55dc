package io.tidemark.maintenance.compaction;

import io.tidemark.common.Bytes;
import io.tidemark.record.CompactionDecision;
import io.tidemark.record.CompactionRecordFilter;
import io.tidemark.record.StoredBatch;
import java.time.Instant;
import java.util.Optional;

/**
 * Decides which records of a batch survive compaction, like Kafka's {@code Cleaner.shouldRetainRecord}. Does no I/O.
 *
 * <p>Compaction first scans a range of the log to find the newest record of each key. This filter then drops the older
 * records. It also drops expired tombstones. Their expiry time is stored in the batch header, and is called the delete
 * horizon (KIP-534).
 *
 * @param keys the newest offset of each key that the scan found
 * @param scanEnd the exclusive end offset of the scan. Records from there on are always kept.
 * @param isFullyScanned whether the scan covered the whole batch; only then can the batch get a delete horizon
 * @param horizonHasPassed whether the batch's tombstones have expired
 */
record NewestPerKeyFilter(KeyOffsetTable keys, long scanEnd, boolean isFullyScanned, boolean horizonHasPassed)
        implements CompactionRecordFilter {
    static NewestPerKeyFilter of(KeyOffsetTable keys, long scanEnd, StoredBatch batch, Instant now) {
        boolean horizonHasPassed = batch.deleteHorizonMs()
                .filter(horizon -> horizon <= now.toEpochMilli())
                .isPresent();
        return new NewestPerKeyFilter(keys, scanEnd, batch.lastOffset() < scanEnd, horizonHasPassed);
    }

    @Override
    public CompactionDecision decide(long offset, Optional<Bytes> key, boolean hasValue) {
        if (offset >= scanEnd) {
            return CompactionDecision.KEEP;
        }
        if (key.isEmpty() || keys.newest(key.get()) > offset) {
            // The record is outdated, or it has no key. Records without a key date from before compaction was enabled.
            return CompactionDecision.DROP;
        }
        if (hasValue) {
            return CompactionDecision.KEEP;
        }
        if (horizonHasPassed) {
            return CompactionDecision.DROP;
        }
        return isFullyScanned ? CompactionDecision.KEEP_UNTIL_HORIZON : CompactionDecision.KEEP;
    }
}
