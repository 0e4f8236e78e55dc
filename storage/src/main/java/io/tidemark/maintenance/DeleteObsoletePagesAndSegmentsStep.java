package io.tidemark.maintenance;

import io.tidemark.layout.AbortedTransaction;
import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.PartitionItemKeys;
import io.tidemark.layout.SegmentOrPage;
import io.tidemark.layout.TimeIndexEntry;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.Item;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemStore;
import io.tidemark.topic.PartitionId;
import java.util.List;
import java.util.Optional;

/**
 * Maintenance step that deletes obsolete items: pages already merged into a segment, and all segments and pages below
 * the log start offset. The sweep deletes their objects later. Thread-safe.
 */
final class DeleteObsoletePagesAndSegmentsStep implements MaintenanceStep {
    private static final int ITEMS_PER_QUERY = 100;

    private final ItemStore items;

    DeleteObsoletePagesAndSegmentsStep(ItemStore items) {
        this.items = items;
    }

    @Override
    public MaintenanceStepName name() {
        return MaintenanceStepName.REMOVE;
    }

    @Override
    public MaintenanceStepResult run(MaintenanceStepInput job) {
        PartitionId partition = job.partition();
        PartitionHead.Offsets offsets = job.head().offsets();
        Removed removed = removePages(partition, offsets, removeSegments(partition, offsets));
        if (removed.count() > 0) {
            removeIndexEntries(partition, job.head(), removed);
            removeAbortedTransactions(partition, offsets);
        }
        if (removed.conflict()) {
            return new MaintenanceStepResult.Skipped("a segment that was to be deleted was rewritten concurrently");
        }
        return removed.count() > 0 ? new MaintenanceStepResult.Done(job.head(), false) : MaintenanceStepResult.idle();
    }

    /**
     * Result of deleting old segments and pages.
     *
     * @param count number of deleted segments and pages
     * @param conflict whether a segment was not deleted, because compaction rewrote it at the same time
     * @param maxTimestampMs largest record timestamp in the segments and pages that were found below the log start
     */
    private record Removed(int count, boolean conflict, long maxTimestampMs) {
        static final Removed NOTHING = new Removed(0, false, SegmentOrPage.NO_TIMESTAMP);

        Removed with(ConditionalWriteResult<Item> outcome, long timestampMs) {
            long max = Math.max(maxTimestampMs, timestampMs);
            if (outcome instanceof ConditionalWriteResult.ConditionFailed<Item> failed
                    && failed.current().isPresent()) {
                return new Removed(count, true, max);
            }
            return new Removed(count + 1, conflict, max);
        }
    }

    private Removed removeSegments(PartitionId partition, PartitionHead.Offsets offsets) {
        Removed removed = Removed.NOTHING;
        if (offsets.low() == 0) {
            return removed;
        }
        ItemIterator segments =
                new ItemIterator(items, LogSegment.between(partition, 0, offsets.low(), ITEMS_PER_QUERY));
        while (segments.hasNext()) {
            ItemQueryResult.ItemWithKey stored = segments.next();
            LogSegment segment = LogSegment.decode(stored.key(), stored.item());
            if (segment.lastOffset() >= offsets.low()) {
                break;
            }
            ConditionalWriteResult<Item> outcome = items.delete(stored.key(), List.of(segment.unchangedCondition()));
            removed = removed.with(outcome, segment.maxTimestampMs());
        }
        return removed;
    }

    private Removed removePages(PartitionId partition, PartitionHead.Offsets offsets, Removed segments) {
        Removed removed = segments;
        long end = Math.max(offsets.low(), offsets.merged());
        if (end == 0) {
            return removed;
        }
        ItemIterator pages = new ItemIterator(items, BatchReferencePage.between(partition, 0, end, ITEMS_PER_QUERY));
        while (pages.hasNext()) {
            ItemQueryResult.ItemWithKey stored = pages.next();
            BatchReferencePage page = BatchReferencePage.decode(stored.key(), stored.item());
            if (page.lastOffset() >= end) {
                break;
            }
            boolean isBelowLogStart = page.lastOffset() < offsets.low();
            long timestampMs = isBelowLogStart ? page.maxTimestampMs() : SegmentOrPage.NO_TIMESTAMP;
            removed = removed.with(items.delete(stored.key(), List.of()), timestampMs);
        }
        return removed;
    }

    /**
     * Deletes the time-index entries that point to the log start or below it, and have no batch location above it. They
     * are useless, because a search never starts below the log start.
     *
     * <p>The index is sorted by timestamp, not by offset, so useless and useful entries can be mixed. The scan stops at
     * the first useful entry with a higher timestamp than all deleted records. Later entries cannot belong to those
     * records.
     */
    private void removeIndexEntries(PartitionId partition, PartitionHead head, Removed removed) {
        int limit = Math.min(removed.count() + 1, ITEMS_PER_QUERY);
        ItemIterator entries = new ItemIterator(
                items, TimeIndexEntry.all(partition, head.timeIndex().indexVersion(), limit));
        while (entries.hasNext()) {
            ItemQueryResult.ItemWithKey stored = entries.next();
            TimeIndexEntry entry = TimeIndexEntry.decode(stored.key(), stored.item());
            if (!entry.isUsefulFrom(head.offsets().low())) {
                items.delete(stored.key(), List.of(entry.unchangedCondition()));
            } else if (entry.timestampMs() > removed.maxTimestampMs()) {
                return;
            }
        }
    }

    /**
     * Returns the lowest offset for which the partition still has data.
     *
     * <p>Read the pages before the segments, because a concurrent merge moves data from pages to a segment. In the
     * other order, data that moves between the two reads would be found by neither.
     */
    private long firstRemainingOffset(PartitionId partition, PartitionHead.Offsets offsets) {
        long end = Math.max(1, offsets.sealed());
        Optional<Long> page = PartitionItemKeys.firstOffset(items, BatchReferencePage.between(partition, 0, end, 1));
        Optional<Long> segment = ItemIterator.first(items, LogSegment.between(partition, 0, end, 1))
                .map(found -> LogSegment.decode(found.key(), found.item()))
                .map(first -> Math.max(first.fromOffset(), first.firstOffset()));
        return Math.min(page.orElse(offsets.sealed()), segment.orElse(offsets.sealed()));
    }

    /**
     * Deletes the {@link AbortedTransaction} items whose abort marker is below all remaining data.
     * Without these items, READ_COMMITTED readers would return the aborted records.
     */
    void removeAbortedTransactions(PartitionId partition, PartitionHead.Offsets offsets) {
        long end = Math.min(offsets.low(), firstRemainingOffset(partition, offsets));
        if (end == 0) {
            return;
        }
        new ItemIterator(items, AbortedTransaction.below(partition, end, ITEMS_PER_QUERY))
                .forEachRemaining(stored -> items.delete(stored.key(), List.of()));
    }
}
