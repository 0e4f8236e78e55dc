package io.tidemark.maintenance.compaction;

import io.tidemark.layout.AbortedTransaction;
import io.tidemark.record.StoredBatch;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the aborted batches and the transaction markers that compaction can remove. Readers of a batch need its marker.
 * So a marker stays until earlier compactions have removed all batches of its transaction.
 *
 * <p>Pass the batches to this class in offset order. Used by one thread.
 */
final class CompactionTransactionTracker {
    /**
     * The aborted transactions of each producer id. The inner map has the first offset of each transaction as key, and
     * the offset of its marker as value.
     */
    private final Map<Long, NavigableMap<Long, Long>> aborted = new HashMap<>();

    /** Ids of the producers whose transaction is open at the offset that compaction has reached. */
    private final Set<Long> openProducers;

    /**
     * Creates a tracker that starts at the offset where compaction starts reading.
     *
     * @param aborts the aborted transactions, whose batches compaction can remove
     * @param openProducers ids of the producers that have an open transaction at the start offset
     */
    CompactionTransactionTracker(List<AbortedTransaction> aborts, Set<Long> openProducers) {
        this.openProducers = new HashSet<>(openProducers);
        aborts.forEach(each -> aborted.computeIfAbsent(each.producerId(), _ -> new TreeMap<>())
                .put(each.firstOffset(), each.markerOffset()));
    }

    /** Returns whether the batch belongs to an aborted transaction. */
    boolean isAborted(StoredBatch batch) {
        return batch.isTransactional()
                && batch.producerId()
                        .flatMap(producer -> Optional.ofNullable(aborted.get(producer)))
                        .flatMap(ranges -> Optional.ofNullable(ranges.floorEntry(batch.baseOffset())))
                        .filter(range -> range.getValue() >= batch.baseOffset())
                        .isPresent();
    }

    /**
     * Remembers that this batch's transaction has records in the log, so that compaction keeps its marker.
     *
     * <p>Call this for every data batch, even for one that compaction is about to remove. Readers of a batch need the
     * marker to know how the transaction ended. So only a later compaction may remove the marker.
     */
    void addBatch(StoredBatch batch) {
        if (batch.isTransactional()) {
            batch.producerId().ifPresent(openProducers::add);
        }
    }

    /**
     * Handles a commit or abort marker. Returns true if this compaction has seen a batch of the same transaction. The
     * marker must then be kept, because readers of that batch need to know how the transaction ended.
     */
    boolean endWithMarker(StoredBatch marker) {
        return marker.producerId().map(openProducers::remove).orElse(false);
    }

    Set<Long> openProducers() {
        return Set.copyOf(openProducers);
    }
}
