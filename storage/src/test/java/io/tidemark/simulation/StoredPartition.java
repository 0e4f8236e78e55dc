package io.tidemark.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.BatchReferenceWithOffset;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.TimeIndexEntry;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemStore;
import io.tidemark.topic.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Snapshot of a partition, for assertions. Contains the head, all batch references, and the index for lookups by
 * timestamp.
 *
 * <p>{@link #read} needs all pages from offset 0 on. So call it before maintenance deletes any page.
 */
public record StoredPartition(
        PartitionHead head, List<BatchReferenceWithOffset> batches, List<TimeIndexEntry> entries) {
    private static final int ANY_NUMBER = 1_000_000;

    public static StoredPartition read(ItemStore items, PartitionId partition) {
        ItemKey key = PartitionHead.key(partition);
        PartitionHead head = PartitionHead.decode(key, items.get(key).orElseThrow());
        List<BatchReferenceWithOffset> batches = new ArrayList<>();
        long next = 0;
        for (ItemQueryResult.ItemWithKey found :
                all(items, BatchReferencePage.between(partition, 0, Long.MAX_VALUE, ANY_NUMBER))) {
            BatchReferencePage page = BatchReferencePage.decode(found.key(), found.item());
            if (page.baseOffset() < head.offsets().sealed()) {
                assertThat(page.baseOffset()).as("pages have no gap").isEqualTo(next);
                batches.addAll(page.referencesWithOffsets());
                next = page.lastOffset() + 1;
            }
        }
        assertThat(next)
                .as("the tail begins after the last page")
                .isEqualTo(head.offsets().sealed());
        batches.addAll(head.tailWithOffsets());
        List<TimeIndexEntry> entries = all(
                        items,
                        new ItemRangeQuery(
                                key.partitionKey(),
                                "I",
                                "I~",
                                ItemRangeQuery.Direction.ASCENDING,
                                ANY_NUMBER,
                                Optional.empty()))
                .stream()
                .map(found -> TimeIndexEntry.decode(found.key(), found.item()))
                .toList();
        return new StoredPartition(head, List.copyOf(batches), entries);
    }

    /**
     * Asserts that an entry of the index for lookups by timestamp is correct. An entry states a maximum timestamp for a
     * range of offsets. No batch in this range may exceed it.
     */
    public void assertTrue(TimeIndexEntry entry) {
        assertThat(batches)
                .as("%s is true", entry)
                .noneMatch(batch -> batch.baseOffset() >= entry.fromOffset()
                        && batch.baseOffset() < entry.offset()
                        && batch.maxTimestampMs() > entry.previousMaxMs());
    }

    /**
     * Checks that no sealed batch has a timestamp above the maximum that the head stores for sealed batches. Otherwise
     * a lookup by timestamp could miss that batch. Ignores batches below the log start.
     */
    public void assertMaximumCovers() {
        long sealed = head.offsets().sealed();
        assertThat(batches)
                .noneMatch(batch -> batch.lastOffset() >= head.offsets().low()
                        && batch.baseOffset() < sealed
                        && batch.maxTimestampMs() > head.timeIndex().maxTimestampMs());
    }

    /** Decodes an item if it belongs to the index for lookups by timestamp. Returns empty for all other items. */
    public static Optional<TimeIndexEntry> entryIn(ItemKey key, Item item) {
        return key.sortKey().startsWith("I") ? Optional.of(TimeIndexEntry.decode(key, item)) : Optional.empty();
    }

    private static List<ItemQueryResult.ItemWithKey> all(ItemStore items, ItemRangeQuery range) {
        List<ItemQueryResult.ItemWithKey> entries = new ArrayList<>();
        Optional<ItemRangeQuery> rest = Optional.of(range);
        while (rest.isPresent()) {
            ItemQueryResult page = items.query(rest.get());
            entries.addAll(page.entries());
            rest = page.next();
        }
        return entries;
    }
}
