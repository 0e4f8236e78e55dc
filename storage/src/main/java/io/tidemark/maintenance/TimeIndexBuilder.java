package io.tidemark.maintenance;

import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.SegmentOrPage;
import io.tidemark.layout.TimeIndexEntry;
import io.tidemark.partition.LogIterator;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.PartitionId;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Builds a new version of a partition's time index, which lookups use to find the offset for a timestamp. Used by one
 * thread.
 *
 * <p>If a build is interrupted, the next one resumes at the last written entry. A page gets an entry only if it has a
 * new maximum timestamp. So one run must have enough time to read all pages and segments between two entries.
 */
final class TimeIndexBuilder {
    private static final int ENTRIES_PER_QUERY = 100;

    private final ItemStore items;
    private final PartitionId partition;
    private final long oldVersion;
    private final long newVersion;

    /** The first offset that the new time index covers. This is the log start at the beginning of the build. */
    private final long fromOffset;

    /** The first offset that the new time index does not contain yet. */
    private long builtTo;

    private long maxTimestampMs;
    private long parts;

    TimeIndexBuilder(ItemStore items, PartitionId partition, PartitionHead head) {
        this.items = items;
        this.partition = partition;
        this.oldVersion = head.timeIndex().indexVersion();
        this.newVersion = oldVersion + 1;
        Optional<TimeIndexEntry> highest = highestEntry(head);
        this.fromOffset =
                highest.map(TimeIndexEntry::fromOffset).orElse(head.offsets().low());
        this.builtTo = highest.map(TimeIndexEntry::offset).orElse(fromOffset);
        this.maxTimestampMs = highest.map(TimeIndexEntry::timestampMs).orElse(SegmentOrPage.NO_TIMESTAMP);
    }

    /**
     * Returns the index entry at which an interrupted build resumes: the entry with the largest timestamp. If there is
     * none, returns empty, and the build begins at the log start.
     *
     * <p>Ignores entries at or below the log start, because their timestamps may come from deleted records. Also
     * ignores entries for pages that are newer than {@code head}.
     */
    private Optional<TimeIndexEntry> highestEntry(PartitionHead head) {
        ItemRangeQuery highestFirst =
                TimeIndexEntry.atOrBelow(partition, newVersion, Long.MAX_VALUE, ENTRIES_PER_QUERY);
        return ItemIterator.stream(items, highestFirst, TimeIndexEntry::decode)
                .filter(entry -> entry.offset() > head.offsets().low()
                        && entry.offset() < head.offsets().sealed())
                .findFirst();
    }

    /**
     * Adds the segments and pages that are not indexed yet to the new time index.
     *
     * @param head the latest head, which says where the pages end
     * @param isOver returns true once the deadline has passed
     * @return false if the deadline passed before indexing finished
     */
    boolean extendTo(PartitionHead head, BooleanSupplier isOver) {
        LogIterator<SegmentOrPage> log = LogIterator.of(items, partition, head, builtTo);
        while (builtTo < head.offsets().sealed() && log.hasNext()) {
            if (isOver.getAsBoolean()) {
                return false;
            }
            SegmentOrPage part = log.next();
            if (part.maxTimestampMs() > maxTimestampMs) {
                writeEntry(part);
            }
            parts++;
            builtTo = part.lastOffset() + 1;
        }
        return true;
    }

    private void writeEntry(SegmentOrPage part) {
        TimeIndexEntry entry =
                TimeIndexEntry.of(part, maxTimestampMs, fromOffset).orElseThrow();
        items.put(TimeIndexEntry.key(partition, newVersion, entry.timestampMs()), entry.encode(), List.of());
        maxTimestampMs = part.maxTimestampMs();
    }

    /**
     * Returns the head update that makes time lookups use the rebuilt index. The update fails if another process has
     * rebuilt the index first. It also fails if the partition has a new page that this builder has not indexed yet.
     */
    ItemUpdate switchToNewVersion(PartitionHead head) {
        long sealed = head.offsets().sealed();
        // The update must fail if a page is missing from the index. So it requires that the last page still ends where
        // indexing stopped. If the build began after the last page, it requires only that no page was added.
        long indexedTo = fromOffset >= sealed ? sealed : builtTo;
        return ItemUpdate.builder()
                .when(ItemFormatVersion.currentCondition())
                .when(ItemCondition.equal(PartitionHead.SEALED, ItemValue.of(indexedTo)))
                .when(ItemCondition.equal(PartitionHead.INDEX, ItemValue.of(oldVersion)))
                .when(ItemCondition.equal(
                        PartitionHead.MAX_TIMESTAMP,
                        ItemValue.of(head.timeIndex().maxTimestampMs())))
                .when(ItemCondition.equal(
                        PartitionHead.MAX_TIMESTAMP_FROM_OFFSET,
                        ItemValue.of(head.timeIndex().fromOffset())))
                .set(PartitionHead.INDEX, ItemValue.of(newVersion))
                .set(PartitionHead.MAX_TIMESTAMP, ItemValue.of(maxTimestampMs))
                .set(PartitionHead.MAX_TIMESTAMP_FROM_OFFSET, ItemValue.of(fromOffset))
                .build();
    }

    /**
     * Returns whether this build can continue with a newer head. Returns false if another process has finished a
     * rebuild first.
     *
     * <p>Also returns false if all pages and segments were deleted meanwhile. That deletion resets the largest
     * timestamp in the head. Finishing this build would undo the reset.
     */
    boolean canContinueWith(PartitionHead head) {
        return head.timeIndex().indexVersion() == oldVersion
                && head.timeIndex().fromOffset() <= fromOffset
                && head.offsets().sealed() >= builtTo;
    }

    long newVersion() {
        return newVersion;
    }

    /** Returns how many segments and pages were read to build the time index, for the log message. */
    long parts() {
        return parts;
    }
}
