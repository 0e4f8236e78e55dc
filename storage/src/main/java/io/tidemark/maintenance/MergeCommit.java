package io.tidemark.maintenance;

import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.ObjectId;
import io.tidemark.layout.PartitionHead;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.PartitionId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** The writes that add a new segment to the end of a partition's segments: first its item, then the head. Thread-safe. */
public record MergeCommit(ItemStore items, PartitionId partition) {
    /**
     * Returns the segment of a merge that has stored its item, and has not updated the head yet.
     *
     * @param merged the offset at which the segments of the head end
     */
    public static Optional<LogSegment> findUncommitted(ItemStore items, PartitionId partition, long merged) {
        ItemKey key = LogSegment.key(partition, merged);
        return items.get(key).map(item -> LogSegment.decode(key, item)).filter(segment -> !segment.isReservation());
    }

    /**
     * Stores the item of the segment. If another merge has stored a segment at this offset, returns that one.
     *
     * <p>A join frees the keys of segments, so a late write could bring back records that compaction has removed. So
     * only a reservation takes a free key. The segment replaces it if the head, read afterwards, still waits for this merge.
     */
    public Optional<LogSegment> storeAfterReservation(LogSegment written, RandomGenerator random) {
        ObjectId id = ObjectId.create(Instant.ofEpochMilli(written.object().timeMs()), random);
        LogSegment stored = put(LogSegment.reservation(written.beginOffset(), id), ItemFormatVersion.absentCondition())
                .orElseThrow();
        if (!stored.isReservation()) {
            return Optional.of(stored);
        }
        if (new PartitionHeadStore(items)
                .read(partition)
                .filter(head -> head.offsets().merged() == written.beginOffset())
                .isEmpty()) {
            items.delete(LogSegment.key(partition, written.beginOffset()), List.of(stored.unchangedCondition()));
            return Optional.empty();
        }
        return put(written, stored.unchangedCondition()).filter(segment -> !segment.isReservation());
    }

    /** Returns what the key has afterwards. */
    private Optional<LogSegment> put(LogSegment segment, ItemCondition condition) {
        ItemKey key = LogSegment.key(partition, segment.beginOffset());
        return switch (items.put(key, segment.encode(), List.of(condition))) {
            case ConditionalWriteResult.Applied<?> _ -> Optional.of(segment);
            case ConditionalWriteResult.ConditionFailed(var current) ->
                current.map(item -> LogSegment.decode(key, item));
        };
    }

    /**
     * Makes a stored segment a part of the log, and returns the new head. Returns empty if another merge was faster.
     *
     * @param before a head whose segments end where this one begins
     */
    public Optional<PartitionHead> commit(LogSegment segment, PartitionHead before) {
        ItemUpdate.Builder update = ItemUpdate.builder()
                .when(ItemFormatVersion.currentCondition())
                .when(ItemCondition.equal(PartitionHead.MERGED, ItemValue.of(segment.beginOffset())))
                .set(PartitionHead.MERGED, ItemValue.of(segment.lastOffset() + 1));
        long savedBytes = segment.sizeBytes() - segment.storedBytes();
        if (savedBytes != 0) {
            // An update cannot add to an attribute that may be absent. The condition keeps other merges out. If
            // the number was corrected in between, the recount that follows each merge repairs it.
            update.set(PartitionHead.SAVED, ItemValue.of(before.savedBytes() + savedBytes));
        }
        return switch (new PartitionHeadStore(items).update(partition, update.build())) {
            case ConditionalWriteResult.Applied(var head) -> Optional.of(head);
            case ConditionalWriteResult.ConditionFailed<?> _ -> Optional.empty();
        };
    }
}
