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
     * Stores the item of the segment.
     *
     * <p>A put that only requires a free item key would allow this race:
     *
     * <ol>
     *   <li>This process freezes, and another merge commits a segment at the same offset.
     *   <li>Compaction removes records from that segment. A join then absorbs it, and deletes its item.
     *   <li>This process stores its item under the free key, and readers find the removed records again.
     * </ol>
     *
     * <p>So a free item key first gets a reservation, which readers skip. The segment replaces the reservation only if
     * the head, read afterwards, shows that no merge has been committed at this offset.
     *
     * @return the segment to commit, which is that of another merge if it was stored first. Empty if there is nothing
     *     to commit, because the head has moved on or is gone, or because the reservation was lost.
     */
    public Optional<LogSegment> storeAfterReservation(LogSegment written, RandomGenerator random) {
        // No object has this id. Its random part tells this reservation from any other in a condition. Its time lets
        // the sweep delete an abandoned reservation once the segment is too old to be committed.
        ObjectId reservationToken =
                ObjectId.create(Instant.ofEpochMilli(written.object().timeMs()), random);
        LogSegment reservation = LogSegment.reservation(written.beginOffset(), reservationToken);
        LogSegment stored =
                put(reservation, ItemFormatVersion.absentCondition()).orElseThrow();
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

    /** Returns what is stored under the item key afterwards, whether or not the condition held. */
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
            // SAVED is the number of bytes that compression saves. It is absent until the first compressed segment, and
            // ItemUpdate can add only to an existing number, so the sum is computed here. The condition on MERGED keeps
            // other merges out. This can overwrite a concurrent correction by retention or a recount, but the recount
            // that follows each merge repairs that.
            update.set(PartitionHead.SAVED, ItemValue.of(before.savedBytes() + savedBytes));
        }
        return switch (new PartitionHeadStore(items).update(partition, update.build())) {
            case ConditionalWriteResult.Applied(var head) -> Optional.of(head);
            case ConditionalWriteResult.ConditionFailed<?> _ -> Optional.empty();
        };
    }
}
