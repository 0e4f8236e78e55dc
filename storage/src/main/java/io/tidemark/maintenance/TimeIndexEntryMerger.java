package io.tidemark.maintenance;

import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.TimeIndexEntry;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemStore;
import io.tidemark.topic.PartitionId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Shrinks the time index after a merge: replaces the index entries of the merged pages with a single entry.
 * Thread-safe.
 *
 * <p>An entry maps a timestamp to the offset at which a lookup starts reading. The new entry gets the largest timestamp
 * and the lowest offset of the old entries. With a higher offset, lookups could skip matching records.
 */
final class TimeIndexEntryMerger {
    private static final int ENTRIES_PER_QUERY = 200;

    private final ItemStore items;

    TimeIndexEntryMerger(ItemStore items) {
        this.items = items;
    }

    void merge(PartitionId partition, PartitionHead head, List<BatchReferencePage> merged) {
        List<TimeIndexEntry> entries = entries(partition, head, merged);
        if (entries.size() < 2) {
            return;
        }
        long version = head.timeIndex().indexVersion();
        TimeIndexEntry lowest = entries.get(0);
        TimeIndexEntry highest = entries.get(entries.size() - 1);
        TimeIndexEntry replacement =
                new TimeIndexEntry(highest.timestampMs(), lowest.offset(), lowest.previousMaxMs(), lowest.fromOffset());
        if (items.put(key(partition, version, highest), replacement.encode(), List.of(highest.unchangedCondition()))
                instanceof ConditionalWriteResult.ConditionFailed) {
            // The combined entry was not stored, because another process has changed the entry that it should replace.
            // So keep the other entries: time lookups still need them.
            return;
        }
        for (TimeIndexEntry entry : entries.subList(0, entries.size() - 1)) {
            items.delete(key(partition, version, entry), List.of(entry.unchangedCondition()));
        }
    }

    /**
     * Returns the time index entries that point into the merged pages, lowest timestamp first.
     *
     * <p>To save reads, searches backward and stops at the first entry that points before these pages. This can miss
     * entries. That is harmless: a missed entry stays in the index and is still valid.
     */
    private List<TimeIndexEntry> entries(PartitionId partition, PartitionHead head, List<BatchReferencePage> merged) {
        long version = head.timeIndex().indexVersion();
        long toMs = merged.stream()
                .mapToLong(BatchReferencePage::maxTimestampMs)
                .max()
                .orElse(-1);
        if (version == 0 || toMs < 0) {
            return List.of();
        }
        long first = merged.get(0).baseOffset();
        long last = merged.get(merged.size() - 1).lastOffset();
        Deque<TimeIndexEntry> entries = new ArrayDeque<>();
        int limit = Math.min(merged.size() + 1, ENTRIES_PER_QUERY);
        ItemIterator stored = new ItemIterator(items, TimeIndexEntry.atOrBelow(partition, version, toMs, limit));
        while (stored.hasNext()) {
            ItemQueryResult.ItemWithKey found = stored.next();
            TimeIndexEntry entry = TimeIndexEntry.decode(found.key(), found.item());
            if (entry.offset() < first) {
                break;
            }
            if (entry.offset() <= last) {
                entries.addFirst(entry);
            }
        }
        return List.copyOf(entries);
    }

    private static ItemKey key(PartitionId partition, long version, TimeIndexEntry entry) {
        return TimeIndexEntry.key(partition, version, entry.timestampMs());
    }
}
