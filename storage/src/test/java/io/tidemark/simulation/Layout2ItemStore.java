package io.tidemark.simulation;

import io.tidemark.common.Bytes;
import io.tidemark.layout.BatchReference;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.PartitionHead;
import io.tidemark.store.AttributePath;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ForwardingItemStore;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemUpdateAction;
import io.tidemark.store.ItemValue;
import java.util.List;

/**
 * Can store appends and merges as release 0.2.0 did, without runs and smallest timestamps. So tests can build any log of
 * layout 2, beyond the stored samples. It leaves a run of several batches, and each partition that has one, as they are.
 */
final class Layout2ItemStore extends ForwardingItemStore {
    private volatile boolean isOn;

    Layout2ItemStore(ItemStore items) {
        super(items);
    }

    boolean isOn() {
        return isOn;
    }

    void turn(boolean on) {
        isOn = on;
    }

    @Override
    public ConditionalWriteResult<Item> update(ItemKey key, ItemUpdate update) {
        if (!isOn || PartitionHead.partitionOf(key).isEmpty()) {
            return super.update(key, update);
        }
        List<ItemUpdateAction> actions =
                update.actions().stream().map(Layout2ItemStore::withoutRuns).toList();
        boolean hasRun = actions.stream()
                .anyMatch(action -> action instanceof ItemUpdateAction.AppendToList append
                        && append.path().equals(PartitionHead.TAIL)
                        && append.elements().stream()
                                .map(BatchReference::unpack)
                                .anyMatch(BatchReference.Run.class::isInstance));
        ItemUpdateAction raise = new ItemUpdateAction.Set(AttributePath.of("v"), ItemValue.of(3));
        return super.update(
                key,
                new ItemUpdate(
                        update.conditions(),
                        actions.stream()
                                .filter(action -> hasRun || !action.equals(raise))
                                .toList()));
    }

    private static ItemUpdateAction withoutRuns(ItemUpdateAction action) {
        return action instanceof ItemUpdateAction.AppendToList append
                        && append.path().equals(PartitionHead.TAIL)
                ? new ItemUpdateAction.AppendToList(
                        append.path(),
                        append.elements().stream().map(Layout2ItemStore::single).toList())
                : action;
    }

    /** No reader uses the flag for transactions. */
    private static Bytes single(Bytes packed) {
        return BatchReference.unpack(packed) instanceof BatchReference.Run run && !run.hasSeveralBatches()
                ? new BatchReference.SingleBatch(
                                run.object(),
                                false,
                                run.position(),
                                run.sizeBytes(),
                                run.lastOffsetDelta(),
                                run.maxTimestampMs())
                        .packed()
                : packed;
    }

    @Override
    public ConditionalWriteResult<Item> put(ItemKey key, Item item, List<ItemCondition> conditions) {
        if (!isOn || !key.sortKey().startsWith("S#") || !hasVersion(item, 3) || !hasVersion(headOf(key), 2)) {
            return super.put(key, item, conditions);
        }
        LogSegment segment = LogSegment.decode(key, item);
        LogSegment old = new LogSegment(
                segment.beginOffset(),
                segment.lastOffset(),
                segment.object(),
                segment.sizeBytes(),
                segment.newestObjectMs(),
                segment.blocks().stream()
                        .map(block ->
                                new LogSegment.Block(block.baseOffset(), block.position(), block.maxTimestampMs()))
                        .toList());
        return super.put(key, old.encode(), conditions);
    }

    private Item headOf(ItemKey key) {
        return get(new ItemKey(key.partitionKey(), "H")).orElseThrow();
    }

    private static boolean hasVersion(Item item, long version) {
        return item.attribute("v").orElseThrow().equals(ItemValue.of(version));
    }
}
