package io.tidemark.ops.audit;

import io.tidemark.layout.BatchLocations;
import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.BatchReferenceWithOffset;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.TimeIndexEntry;
import io.tidemark.store.Item;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemStore;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Finds wrong entries in the time index of a partition. Not thread-safe.
 *
 * <p>An entry lets a time lookup skip data. For example, it says: "offsets 10 to 19 have no timestamp above 500". This
 * entry is wrong if a batch at these offsets has the timestamp 501. Its {@link BatchLocations} are wrong if the log has
 * other batches there.
 */
final class TimeIndexAudit {
    /**
     * Maximum number of time-index entries that an audit checks in one partition. This limits the memory that it needs.
     */
    static final int MAX_ENTRIES = 500_000;

    private static final int ITEMS_PER_QUERY = 500;

    /** The entries without their batch locations, which would need too much memory. */
    private final List<TimeIndexEntry> byOffset;
    /**
     * Element {@code i} is the lowest {@code previousMaxMs} of the entries in {@link #byOffset} from index {@code i}
     * on. If a batch has no timestamp above this value, it contradicts none of these entries. So {@link #check} can
     * stop early.
     */
    private final long[] lowestPreviousMax;

    /** The items of the entries in {@link #byOffset} from {@link #loadedFrom} on, as many as one request reads. */
    private Map<ItemKey, Item> loaded = Map.of();

    private int loadedFrom = -ItemStore.MAX_KEYS;

    private final ItemStore items;
    private final PartitionUnderAudit partition;
    private final AuditReportBuilder findings;

    private TimeIndexAudit(
            List<TimeIndexEntry> entries, ItemStore items, PartitionUnderAudit partition, AuditReportBuilder findings) {
        this.items = items;
        this.byOffset = new ArrayList<>(entries);
        this.byOffset.sort(Comparator.comparingLong(TimeIndexEntry::offset));
        this.lowestPreviousMax = new long[byOffset.size()];
        this.partition = partition;
        this.findings = findings;
        long lowest = Long.MAX_VALUE;
        for (int i = byOffset.size() - 1; i >= 0; i--) {
            lowest = Math.min(lowest, byOffset.get(i).previousMaxMs());
            lowestPreviousMax[i] = lowest;
        }
    }

    /**
     * Loads the entries of the partition's time index. Maintenance sometimes replaces the index with a new version.
     * Like a time lookup, this method reads only the version that the head names.
     */
    static TimeIndexAudit load(ItemStore items, PartitionUnderAudit partition, AuditReportBuilder findings) {
        PartitionHead.TimeIndexState timeIndex = partition.head().timeIndex();
        List<TimeIndexEntry> entries = new ArrayList<>();
        if (timeIndex.indexVersion() != 0) {
            ItemIterator found = new ItemIterator(
                    items, TimeIndexEntry.all(partition.id(), timeIndex.indexVersion(), ITEMS_PER_QUERY));
            while (entries.size() < MAX_ENTRIES && found.hasNext()) {
                ItemQueryResult.ItemWithKey entry = found.next();
                String where = partition.name() + " " + entry.key().sortKey();
                findings.decode(where, () -> TimeIndexEntry.decode(entry.key(), entry.item()))
                        .map(TimeIndexEntry::withoutLocations)
                        .ifPresent(entries::add);
            }
        }
        findings.countIndexEntries(entries.size());
        return new TimeIndexAudit(entries, items, partition, findings);
    }

    /**
     * Checks the time index against one batch, or one block of a segment. Reports each entry that would make a lookup
     * of {@code maxTimestampMs} skip this batch or block.
     *
     * @param firstOffset base offset of the batch or block
     * @param lastOffset for a block, its last offset; for a batch, its base offset, because the index points only to
     *     the start of a batch
     * @param maxTimestampMs largest timestamp in the batch or block
     */
    void check(long firstOffset, long lastOffset, long maxTimestampMs) {
        for (int i = firstAbove(lastOffset); i < byOffset.size() && lowestPreviousMax[i] < maxTimestampMs; i++) {
            TimeIndexEntry entry = byOffset.get(i);
            if (entry.previousMaxMs() < maxTimestampMs && entry.fromOffset() <= firstOffset) {
                findings.add(
                        AuditRule.INDEX_IS_CORRECT,
                        partition.name() + " offset " + firstOffset,
                        "a batch with the maximum timestamp " + maxTimestampMs + " contradicts " + entry);
            }
        }
    }

    /** Checks that the entries which point into a page have the same references as the page. */
    void checkLocations(BatchReferencePage page) {
        for (TimeIndexEntry entry : readEntriesIn(page.baseOffset(), page.lastOffset())) {
            if (entry.locations().orElse(null) instanceof BatchLocations.InPage locations) {
                // The entry may come from a seal that has lost against one with fewer references.
                List<BatchReferenceWithOffset> named = locations.withOffsets(entry.offset()).stream()
                        .filter(batch -> batch.baseOffset() <= page.lastOffset())
                        .toList();
                if (!page.referencesWithOffsets().containsAll(named)) {
                    reportLocations(entry, "has different references than its page");
                }
            }
        }
    }

    /** Returns an audit for each entry whose batch locations a lookup in this segment would use. */
    List<SpanAudit> spansOf(LogSegment segment) {
        return readEntriesIn(segment.beginOffset(), segment.lastOffset()).stream()
                .filter(entry -> entry.hasLocationsIn(segment))
                .map(entry -> new SpanAudit(
                        entry, (BatchLocations.InSegment) entry.locations().orElseThrow(), segment))
                .toList();
    }

    void reportLocations(TimeIndexEntry entry, String fault) {
        findings.add(
                AuditRule.INDEX_IS_CORRECT,
                partition.name() + " " + keyOf(entry).sortKey(),
                "the entry for offset " + entry.offset() + " " + fault);
    }

    /** Reads the entries that point to these offsets again, with their batch locations. */
    private List<TimeIndexEntry> readEntriesIn(long firstOffset, long lastOffset) {
        List<TimeIndexEntry> entries = new ArrayList<>();
        int end = firstAbove(lastOffset);
        for (int i = firstAbove(firstOffset - 1); i < end; i++) {
            if (i < loadedFrom || i >= loadedFrom + ItemStore.MAX_KEYS) {
                loadedFrom = i;
                loaded = items.getAll(byOffset.subList(i, Math.min(i + ItemStore.MAX_KEYS, byOffset.size())).stream()
                        .map(this::keyOf)
                        .collect(Collectors.toSet()));
            }
            ItemKey key = keyOf(byOffset.get(i));
            Optional.ofNullable(loaded.get(key))
                    .flatMap(item -> findings.decode(
                            partition.name() + " " + key.sortKey(), () -> TimeIndexEntry.decode(key, item)))
                    .ifPresent(entries::add);
        }
        return entries;
    }

    private ItemKey keyOf(TimeIndexEntry entry) {
        return TimeIndexEntry.key(partition.id(), partition.head().timeIndex().indexVersion(), entry.timestampMs());
    }

    /** Returns the index in {@link #byOffset} of the first entry whose offset is above {@code offset}. */
    private int firstAbove(long offset) {
        int from = 0;
        int to = byOffset.size();
        while (from < to) {
            int middle = (from + to) >>> 1;
            if (byOffset.get(middle).offset() > offset) {
                to = middle;
            } else {
                from = middle + 1;
            }
        }
        return from;
    }
}
