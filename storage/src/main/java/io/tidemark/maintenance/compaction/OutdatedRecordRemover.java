package io.tidemark.maintenance.compaction;

import io.tidemark.record.BatchCompactor;
import io.tidemark.record.CompactionDecision;
import io.tidemark.record.StoredBatch;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Removes records from batches during one compaction: older values of a key, aborted records, and expired tombstones
 * and markers. Batches must arrive in offset order. Used by one thread.
 *
 * <p>Based on Kafka's {@code Cleaner.cleanInto}, but never keeps empty batches. Kafka needs them to remember producer
 * sequence numbers; Tidemark stores those in the head.
 */
final class OutdatedRecordRemover {
    private final KeyOffsetTable keys;
    private final long scanEnd;
    private final CompactionTransactionTracker transactions;
    private final Instant now;
    private final long horizonMs;
    private final Set<Long> keptMarkers = new HashSet<>();
    private long earliestHorizonMs = Long.MAX_VALUE;

    /**
     * Prepares to remove records during one compaction.
     *
     * @param deleteRetention {@code delete.retention.ms}: how long to keep tombstones, and the markers of transactions
     *     that have no records left
     */
    OutdatedRecordRemover(
            KeyOffsetTableBuilder dirty,
            CompactionTransactionTracker transactions,
            Instant now,
            Duration deleteRetention) {
        this.keys = dirty.newestOffsets();
        this.scanEnd = dirty.end();
        this.transactions = transactions;
        this.now = now;
        this.horizonMs = horizon(now, deleteRetention);
    }

    private static long horizon(Instant now, Duration deleteRetention) {
        try {
            return Math.addExact(now.toEpochMilli(), deleteRetention.toMillis());
        } catch (ArithmeticException _) {
            return Long.MAX_VALUE;
        }
    }

    /**
     * Compacts one batch: drops older values of a key, aborted records, and expired tombstones and markers. Returns
     * empty if no record remains, and the same instance if nothing changes.
     */
    Optional<StoredBatch> apply(StoredBatch batch) {
        if (batch.isControl()) {
            Optional<StoredBatch> marker = applyToMarker(batch);
            marker.ifPresent(kept -> keptMarkers.add(kept.baseOffset()));
            return marker;
        }
        transactions.addBatch(batch);
        if (transactions.isAborted(batch)) {
            return Optional.empty();
        }
        NewestPerKeyFilter filter = NewestPerKeyFilter.of(keys, scanEnd, batch, now);
        Optional<StoredBatch> kept = BatchCompactor.compact(batch, filter, horizonMs);
        if (!filter.horizonHasPassed()) {
            earliestHorizonMs = Math.min(
                    earliestHorizonMs,
                    kept.flatMap(StoredBatch::deleteHorizonMs).orElse(Long.MAX_VALUE));
        }
        return kept;
    }

    /** Returns when the first of the tombstones that were kept expires; the largest number if there is none. */
    long earliestHorizonMs() {
        return earliestHorizonMs;
    }

    private Optional<StoredBatch> applyToMarker(StoredBatch marker) {
        boolean isNeeded = transactions.endWithMarker(marker);
        if (isNeeded || marker.lastOffset() >= scanEnd) {
            return Optional.of(marker);
        }
        boolean horizonHasPassed = marker.deleteHorizonMs()
                .filter(horizon -> horizon <= now.toEpochMilli())
                .isPresent();
        if (horizonHasPassed) {
            return Optional.empty();
        }
        return BatchCompactor.compact(marker, (_, _, _) -> CompactionDecision.KEEP_UNTIL_HORIZON, horizonMs);
    }

    /** Returns whether {@link #apply} has found a transaction marker at this offset, and has kept it. */
    boolean hasKeptMarker(long offset) {
        return keptMarkers.contains(offset);
    }
}
