package io.tidemark.maintenance.compaction;

import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.ObjectId;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.SwapItem;
import io.tidemark.partition.BatchLoader;
import io.tidemark.record.StoredBatch;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.SegmentCompression;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Replaces consecutive segments of one partition with one, for a join, a trim, a compaction or an erasure. Used by one thread.
 *
 * <p><b>The problem.</b> Say the items S#0, S#10 and S#20 name the objects a, b and c, and a join has copied these into d. Three
 * items must now change, but the store changes only one at a time. The process can stop in between. And another run may have
 * compacted b meanwhile, so that d would bring removed records back.
 *
 * <p><b>What must hold.</b> After each write, a reader finds every live record once. A copy counts only if no other swap has
 * committed since its segments were read.
 *
 * <p><b>The steps.</b> Each swap first commits in one item, the partition's {@link SwapItem}.
 *
 * <ol>
 *   <li>{@link #open} reads that item, and finishes a swap that it finds there. Only then may the caller read the segments.
 *   <li>{@link #copy} writes d. Nothing refers to it yet.
 *   <li>{@link #swap} stores "d replaces a, b and c" in the item, if that is unchanged since step 1. This is the commit. A
 *       compaction of b would have changed the item.
 *   <li>S#0 now gets d, with the offsets 0 to 29. A reader that comes from there skips S#10 and S#20.
 *   <li>S#10 is deleted, and then S#20. A reader that starts at offset 15 finds either both of them, or S#0.
 * </ol>
 *
 * <p>The writes of steps 4 and 5 require that the item names its old object. So any run can repeat them, however late.
 */
public final class SegmentSwapper {

    private final ItemStore items;
    private final ObjectStore objects;
    private final RuntimeEnvironment environment;
    private final PartitionId partition;
    private final SegmentCompression compression;

    /** Its swap is finished. The next write clears it. */
    private SwapItem stored;

    private SegmentSwapper(
            ItemStore items,
            ObjectStore objects,
            RuntimeEnvironment environment,
            PartitionId partition,
            SegmentCompression compression) {
        this.compression = compression;
        this.items = items;
        this.objects = objects;
        this.environment = environment;
        this.partition = partition;
        this.stored = SwapItem.read(items, partition);
    }

    /**
     * Reads the item, and finishes its swap.
     *
     * @param compression the topic's config. Each copy follows it, whatever form the old segments have.
     */
    public static SegmentSwapper open(
            ItemStore items,
            ObjectStore objects,
            RuntimeEnvironment environment,
            PartitionId partition,
            SegmentCompression compression) {
        SegmentSwapper swapper = new SegmentSwapper(items, objects, environment, partition, compression);
        swapper.stored.swap().filter(swap -> swapper.canFinish(swap.result())).ifPresent(swapper::finish);
        return swapper;
    }

    /** A restored table can have a swap whose object is gone. It must not replace segments that are sound. */
    private boolean canFinish(LogSegment result) {
        return result.blocks().isEmpty()
                || items.get(LogSegment.key(partition, result.beginOffset()))
                        .filter(item -> LogSegment.refersTo(item, result.object()))
                        .isPresent()
                || objects.get(result.objectKey(partition), 0, 1).isPresent();
    }

    public SwapItem state() {
        return stored.withSwap(Optional.empty());
    }

    /** Stores a changed {@link #state}. Returns false if another run has written the item. */
    public boolean save(SwapItem changed) {
        SwapItem next = changed.withRevision(stored.revision());
        if (stored.isStored() && next.equals(stored)) {
            return true;
        }
        Optional<SwapItem> written = next.write(items, partition, environment.random());
        stored = written.orElse(stored);
        return written.isPresent();
    }

    /** Stores the item if it is new. Call this before you write an object: the sweep needs a revision to stop its late commit. */
    public boolean prepare() {
        return stored.isStored() || save(stored);
    }

    /**
     * Call this before you commit a segment that lacks offsets, unless a compaction has removed them. The audit of each
     * release accepts gaps if the head's {@code cleaned} is not 0, so this raises it from 0 to 1.
     *
     * <p>It must not go higher. If the topic is compacted later, all offsets below {@code cleaned} count as compacted. Their
     * tombstones would expire while older records of their keys stay. Offset 0 alone is safe, because no record is older.
     */
    public void allowGaps() {
        items.update(
                PartitionHead.key(partition),
                ItemUpdate.builder()
                        .when(ItemFormatVersion.currentCondition())
                        .when(ItemCondition.equal(PartitionHead.CLEANED, ItemValue.of(0)))
                        .set(PartitionHead.CLEANED, ItemValue.of(PartitionHead.CLEANED_FOR_GAPS))
                        .build());
    }

    public ObjectId newObjectId() {
        return ObjectId.create(items.now(environment.clock()), environment.random());
    }

    /** Copies the records of consecutive segments from an offset on, and returns the result for {@link #swap}. */
    public LogSegment copy(List<LogSegment> segments, long fromOffset) {
        long oldestMs = segments.stream()
                .filter(segment -> !segment.blocks().isEmpty())
                .mapToLong(LogSegment::oldestMs)
                .min()
                .orElse(Long.MAX_VALUE);
        try (SegmentRewriter rewriter = new SegmentRewriter(
                objects, new BatchLoader(objects), partition, segments, this::newObjectId, compression)) {
            return rewriter.copyFrom(fromOffset).with(new LogSegment.Swapped(fromOffset, oldestMs));
        }
    }

    /**
     * Copies what a filter leaves of a segment, and returns the result for {@link #swap}; empty if nothing changes.
     *
     * @param filter returns the same instance for a batch that stays as it is
     */
    public Optional<LogSegment> filter(LogSegment segment, Function<StoredBatch, Optional<StoredBatch>> filter) {
        try (SegmentRewriter rewriter = new SegmentRewriter(
                objects, new BatchLoader(objects), partition, List.of(segment), this::newObjectId, compression)) {
            return rewriter.run(filter).map(result -> result.with(segment.history()));
        }
    }

    /**
     * Replaces consecutive segments.
     *
     * @param next the state that commits with the swap
     * @return false if the segments were changed or removed meanwhile
     */
    public boolean swap(List<LogSegment> segments, LogSegment result, SwapItem next) {
        SwapItem.Swap swap = new SwapItem.Swap(
                result,
                segments.stream()
                        .map(old -> new SwapItem.Replaced(old.beginOffset(), old.object()))
                        .toList());
        return save(next.withSwap(Optional.of(swap))) && finish(swap);
    }

    private boolean finish(SwapItem.Swap swap) {
        SwapItem.Replaced first = swap.replaced().get(0);
        ConditionalWriteResult<Item> result =
                items.put(keyOf(first), swap.result().encode(), unchanged(first));
        if (result instanceof ConditionalWriteResult.ConditionFailed<Item> failed
                && failed.current()
                        .filter(item -> LogSegment.refersTo(item, swap.result().object()))
                        .isEmpty()) {
            // The log start has passed the first segment. The others still have the only copy of their records.
            return false;
        }
        // Lowest first: a reader that has found one of them also finds those after it.
        for (SwapItem.Replaced covered :
                swap.replaced().subList(1, swap.replaced().size())) {
            items.delete(keyOf(covered), unchanged(covered));
        }
        return true;
    }

    private ItemKey keyOf(SwapItem.Replaced old) {
        return LogSegment.key(partition, old.beginOffset());
    }

    private static List<ItemCondition> unchanged(SwapItem.Replaced old) {
        return List.of(LogSegment.objectCondition(old.object()));
    }
}
