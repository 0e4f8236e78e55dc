package io.tidemark.compaction;

import io.tidemark.record.BatchCompactor;
import io.tidemark.record.CompactionDecision;
import io.tidemark.record.StoredBatch;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Removes outdated records from batches during one compaction. Batches must arrive in offset order. Used by one thread.
 *
 * <p>Based on Kafka's {@code Cleaner.cleanInto}, but never keeps empty batches. Kafka needs them to remember producer
 * sequence numbers; Tidemark stores those in the head.
 */
final class OutdatedRecordRemover {
    private final KeyOffsetTable keys;
    private final long mappedTo;
    private final CompactionTransactionTracker transactions;
    private final Instant now;
    private final long horizonMs;
    private final Set<Long> keptMarkers = new HashSet<>();

    /**
     * Creates a remover for one compaction.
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
        this.mappedTo = dirty.end();
        this.transactions = transactions;
        this.now = now;
        this.horizonMs = horizon(now, deleteRetention);
    }

    private static long horizon(Instant now, Duration deleteRetention) {
        try {
            return Math.addExact(now.toEpochMilli(), deleteRetention.toMillis());
        } catch (ArithmeticException e) {
            return Long.MAX_VALUE;
        }
    }

    /**
     * Returns the batch without its outdated records, or empty if no record remains. If nothing in the batch changes,
     * returns the same object.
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
        return BatchCompactor.compact(batch, NewestPerKeyFilter.of(keys, mappedTo, batch, now), horizonMs);
    }

    private Optional<StoredBatch> applyToMarker(StoredBatch marker) {
        boolean isNeeded = transactions.endWithMarker(marker);
        if (isNeeded || marker.lastOffset() >= mappedTo) {
            return Optional.of(marker);
        }
        boolean horizonHasPassed = marker.deleteHorizonMs()
                .filter(horizon -> horizon <= now.toEpochMilli())
                .isPresent();
        if (horizonHasPassed) {
            return Optional.empty();
        }
        return BatchCompactor.compact(
                marker, (offset, key, hasValue) -> CompactionDecision.KEEP_UNTIL_HORIZON, horizonMs);
    }

    /** Returns whether {@link #apply} has found a transaction marker at this offset, and has kept it. */
    boolean hasKeptMarker(long offset) {
        return keptMarkers.contains(offset);
    }
}
