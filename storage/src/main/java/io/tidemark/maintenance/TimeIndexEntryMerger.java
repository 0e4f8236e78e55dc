package io.tidemark.maintenance;

import io.tidemark.concurrent.ParallelLoop;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.SegmentOrPage;
import io.tidemark.layout.Span;
import io.tidemark.layout.TimeIndexEntry;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.topic.PartitionId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Replaces the index entries that point into one segment, such as those of the pages that were merged into it.
 *
 * <p>New entries are written before old ones are deleted. Each entry is true by itself, so a crash only leaves some
 * lookups slower.
 */
final class TimeIndexEntryMerger {
    private static final int ENTRIES_PER_QUERY = 200;

    private final ItemStore items;
    private final PartitionId partition;
    private final PartitionHead head;
    private final LogSegment segment;
    private final ParallelLoop deleting;

    /** The entries that point into the segment, lowest timestamp first. */
    private final List<TimeIndexEntry> entries;

    /**
     * Reads the entries that point into the segment.
     *
     * @param head a head that includes the segment
     * @param expectedEntries how many entries the first query asks for
     */
    TimeIndexEntryMerger(
            ItemStore items,
            PartitionId partition,
            PartitionHead head,
            LogSegment segment,
            int expectedEntries,
            ParallelLoop deleting) {
        this.deleting = deleting;
        this.items = items;
        this.partition = partition;
        this.head = head;
        this.segment = segment;
        boolean hasLostRecords = segment.swapped().isPresent()
                && segment.beginOffset()
                        < Math.max(segment.fromOffset(), head.offsets().cleaned());
        this.entries =
                hasLostRecords ? readEntriesByOffset() : readEntries(Math.min(expectedEntries + 1, ENTRIES_PER_QUERY));
    }

    /** Returns whether lookups in the segment would gain from {@link #mergeWithLocations}. */
    boolean lacksLocations() {
        if (entries.isEmpty()) {
            return isFirstSegment() && segment.maxTimestampMs() > SegmentOrPage.NO_TIMESTAMP;
        }
        return !entries.stream().allMatch(entry -> entry.hasLocationsIn(segment));
    }

    /**
     * Replaces the entries with as many as the spans need.
     *
     * @param spans the spans of the segment's object that raise its largest timestamp
     */
    void mergeWithLocations(List<Span> spans) {
        List<TimeIndexEntry> located;
        if (isFirstSegment()) {
            // Nothing lies before it. Its own entry may be gone: earlier releases delete the entry at the log start.
            located = TimeIndexEntry.ofSpans(
                    segment, spans, SegmentOrPage.NO_TIMESTAMP, Math.max(segment.firstOffset(), segment.fromOffset()));
        } else if (entries.isEmpty()) {
            return;
        } else {
            TimeIndexEntry lowest = lowest();
            located = TimeIndexEntry.ofSpans(segment, spans, lowest.previousMaxMs(), lowest.fromOffset());
        }
        Set<Long> replaced = new HashSet<>();
        for (TimeIndexEntry entry : located) {
            items.put(key(entry), entry.encode(), List.of());
            replaced.add(entry.timestampMs());
        }
        deleting.forEach(
                entries.stream()
                        .filter(entry -> !replaced.contains(entry.timestampMs()))
                        .toList(),
                this::delete);
    }

    /**
     * Replaces the entries with a single one without batch locations. It gets their largest timestamp and their lowest
     * offset. With a higher offset, lookups could skip matching records.
     */
    void mergeIntoOne() {
        if (entries.size() < 2) {
            return;
        }
        TimeIndexEntry lowest = lowest();
        TimeIndexEntry highest = entries.getLast();
        TimeIndexEntry replacement =
                new TimeIndexEntry(highest.timestampMs(), lowest.offset(), lowest.previousMaxMs(), lowest.fromOffset());
        if (items.put(key(highest), replacement.encode(), List.of(highest.unchangedCondition()))
                instanceof ConditionalWriteResult.ConditionFailed) {
            // The combined entry was not stored, because another process has changed the entry that it should replace.
            // So keep the other entries: time lookups still need them.
            return;
        }
        deleting.forEach(entries.subList(0, entries.size() - 1), this::delete);
    }

    /** After a merge that has stopped half-way, this need not be the entry with the smallest timestamp. */
    private TimeIndexEntry lowest() {
        return Collections.min(entries, Comparator.comparingLong(TimeIndexEntry::offset));
    }

    private boolean isFirstSegment() {
        return head.timeIndex().indexVersion() != 0
                && segment.firstOffset()
                        <= Math.max(
                                head.offsets().low(),
                                segment.fromOffset() > segment.beginOffset() ? segment.fromOffset() : 0);
    }

    /**
     * To save reads, searches backward and stops at the first entry that points before the segment. This can miss
     * entries. That is harmless: a missed entry stays in the index and is still valid.
     */
    private List<TimeIndexEntry> readEntries(int perQuery) {
        long version = head.timeIndex().indexVersion();
        long toMs = segment.maxTimestampMs();
        if (version == 0 || toMs < 0) {
            return List.of();
        }
        Deque<TimeIndexEntry> found = new ArrayDeque<>();
        for (TimeIndexEntry entry : ItemIterator.each(
                items, TimeIndexEntry.atOrBelow(partition, version, toMs, perQuery), TimeIndexEntry::decode)) {
            if (entry.offset() < segment.firstOffset()) {
                break;
            }
            if (entry.offset() <= segment.lastOffset()) {
                found.addFirst(entry);
            }
        }
        return List.copyOf(found);
    }

    /** Searches from the start of the index, because the segment no longer knows the timestamps of its entries. */
    private List<TimeIndexEntry> readEntriesByOffset() {
        List<TimeIndexEntry> found = new ArrayList<>();
        for (TimeIndexEntry entry : ItemIterator.each(
                items,
                TimeIndexEntry.all(partition, head.timeIndex().indexVersion(), ENTRIES_PER_QUERY),
                TimeIndexEntry::decode)) {
            if (entry.offset() > segment.lastOffset()) {
                break;
            }
            if (entry.offset() >= segment.beginOffset()) {
                found.add(entry);
            }
        }
        return found;
    }

    private void delete(TimeIndexEntry entry) {
        items.delete(key(entry), List.of(entry.unchangedCondition()));
    }

    private ItemKey key(TimeIndexEntry entry) {
        return TimeIndexEntry.key(partition, head.timeIndex().indexVersion(), entry.timestampMs());
    }
}
