package io.tidemark.maintenance.compaction;

import io.tidemark.layout.AbortedTransaction;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemStore;
import io.tidemark.topic.PartitionId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Loads the aborted transactions of a partition, so that compaction can remove their records. Used by one thread. */
final class AbortedTransactionLoader {
    /** Maximum number of aborted transactions in memory. At this limit, compaction stops early and continues later. */
    private static final int MAX_LOADED = 100_000;

    private static final int ITEMS_PER_QUERY = 500;

    private final ItemStore items;
    private final PartitionId partition;
    private final List<AbortedTransaction> loaded = new ArrayList<>();
    private final boolean isEmpty;
    private final long end;

    /** One walk serves all segments of a pass, so that a segment needs no query of its own. */
    private Optional<ItemIterator> unchecked = Optional.empty();

    private final Deque<ItemQueryResult.ItemWithKey> putBack = new ArrayDeque<>();

    /**
     * Loads the aborted transactions, so that compaction can remove their records. Loading begins at the first offset
     * that is not compacted yet.
     *
     * @param end the offset at which compaction plans to stop, exclusive
     */
    AbortedTransactionLoader(ItemStore items, CompactionInput task, long end) {
        this.items = items;
        this.partition = task.partition();
        long logStart = task.head().offsets().low();
        this.isEmpty = !new ItemIterator(items, AbortedTransaction.from(partition, logStart, 1)).hasNext();
        this.end = isEmpty ? end : load(task.dirtyFrom(), end);
    }

    /**
     * Loads the aborted transactions that overlap the given offset range. Stops early if there are too many to keep in
     * memory.
     *
     * @return the offset up to which all aborted transactions are loaded: {@code to}, or less after an early stop
     */
    private long load(long from, long to) {
        for (AbortedTransaction aborted : ItemIterator.each(
                items, AbortedTransaction.from(partition, from, ITEMS_PER_QUERY), AbortedTransaction::decode)) {
            loaded.add(aborted);
            // The items come in the order of the aborts. Transactions that aborted later have no records below
            // stableOffset. So all aborted transactions with records below stableOffset are loaded now.
            long stableOffset = aborted.stableOffset();
            boolean isFull = loaded.size() >= MAX_LOADED && stableOffset > from;
            if (stableOffset >= to || isFull) {
                return Math.min(to, stableOffset);
            }
        }
        return to;
    }

    /**
     * Returns the offset up to which all aborted transactions are loaded. Compaction must stop there, because beyond it
     * aborted records could be mistaken for committed ones.
     */
    long end() {
        return end;
    }

    /**
     * Creates a tracker that recognizes aborted batches. The caller must pass every batch to it, in offset order.
     *
     * @param openProducers ids of the producers with an open transaction at the first offset to read
     */
    CompactionTransactionTracker newTracker(Set<Long> openProducers) {
        return new CompactionTransactionTracker(loaded, openProducers);
    }

    /**
     * Deletes each {@link AbortedTransaction} item whose abort marker is no longer in the log. Readers need the item
     * only to skip aborted records, and compaction removes those records before the marker.
     *
     * @param filter must already have compacted the offsets {@code firstOffset} to {@code lastOffset}, so that it knows
     *     which markers remain. Only markers in this range are checked.
     */
    void deleteWithoutMarker(OutdatedRecordRemover filter, long firstOffset, long lastOffset) {
        if (isEmpty) {
            return;
        }
        ItemIterator entries = unchecked.orElseGet(
                () -> new ItemIterator(items, AbortedTransaction.from(partition, firstOffset, ITEMS_PER_QUERY)));
        unchecked = Optional.of(entries);
        while (!putBack.isEmpty() || entries.hasNext()) {
            ItemQueryResult.ItemWithKey entry = putBack.isEmpty() ? entries.next() : putBack.remove();
            AbortedTransaction aborted = AbortedTransaction.decode(entry.key(), entry.item());
            if (aborted.markerOffset() > lastOffset) {
                putBack.add(entry);
                return;
            }
            if (!filter.hasKeptMarker(aborted.markerOffset())) {
                items.delete(entry.key(), List.of());
            }
        }
    }
}
