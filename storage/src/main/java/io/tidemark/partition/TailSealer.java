package io.tidemark.partition;

import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.TimeIndexEntry;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.PartitionId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Moves batch references from the tail (a list in the partition head) into a {@link BatchReferencePage}. This is called
 * sealing, and takes two steps:
 *
 * <ol>
 *   <li>Write the batch references of the tail into a page, and write an entry of the time index.
 *   <li>Update the head, which removes the references from the tail. This commits the change.
 * </ol>
 *
 * <p>A crash between the steps does no harm, and each step can be repeated. Several processes can seal the same tail at
 * the same time. If another process has already written the page, this process uses the existing page. Thread-safe.
 */
public final class TailSealer {
    private final PartitionHeadStore heads;
    private final ItemStore items;
    private final Executor executor;

    public TailSealer(PartitionHeadStore heads, Executor executor) {
        this.heads = heads;
        this.items = heads.items();
        this.executor = executor;
    }

    /**
     * Moves the batch references of the tail into a page.
     *
     * @return the new head, or {@code ConditionFailed} after a conflict with a concurrent seal or record deletion
     */
    public ConditionalWriteResult<PartitionHead> seal(PartitionId partition, PartitionHead head) {
        return seal(partition, head, Optional.empty());
    }

    /** @param keys present if the topic has a key index */
    public ConditionalWriteResult<PartitionHead> seal(
            PartitionId partition, PartitionHead head, Optional<TailKeyReader> keys) {
        BatchReferencePage own = new BatchReferencePage(head.offsets().sealed(), head.tail());
        List<Supplier<BatchReferencePage>> writes = List.of(
                () -> putPage(
                        partition,
                        keys.map(reader -> reader.addFilters(partition, own)).orElse(own)),
                () -> {
                    putIndexEntry(partition, head, own);
                    return own;
                });
        BatchReferencePage stored =
                ParallelTaskRunner.map(executor, writes, Supplier::get).get(0);
        if (!stored.references().equals(own.references())) {
            putIndexEntry(partition, head, stored);
        }
        return heads.update(partition, commit(head, stored));
    }

    /**
     * Writes a page for the tail and returns it. If another process has already written a page with the same base
     * offset, returns that page instead.
     */
    private BatchReferencePage putPage(PartitionId partition, BatchReferencePage page) {
        ItemKey key = BatchReferencePage.key(partition, page.baseOffset());
        ConditionalWriteResult<Item> outcome =
                items.put(key, page.encode(), List.of(ItemFormatVersion.absentCondition()));
        return outcome instanceof ConditionalWriteResult.ConditionFailed<Item> failed
                ? BatchReferencePage.decode(key, failed.current().orElseThrow())
                : page;
    }

    private void putIndexEntry(PartitionId partition, PartitionHead head, BatchReferencePage page) {
        indexEntry(head, page).ifPresent(entry -> {
            ItemKey key = TimeIndexEntry.key(partition, head.timeIndex().indexVersion(), entry.timestampMs());
            items.put(key, entry.encode(), List.of());
        });
    }

    /**
     * Returns the page's entry for the time index, which tells lookups by timestamp where to start. A page gets an
     * entry only if it raises the partition's maximum timestamp. Returns empty for other pages, or if the partition has
     * no time index.
     */
    static Optional<TimeIndexEntry> indexEntry(PartitionHead head, BatchReferencePage page) {
        PartitionHead.TimeIndexState timeIndex = head.timeIndex();
        return timeIndex.indexVersion() == 0
                ? Optional.empty()
                : TimeIndexEntry.of(page, timeIndex.maxTimestampMs(), timeIndex.fromOffset());
    }

    private static ItemUpdate commit(PartitionHead head, BatchReferencePage page) {
        long previousMaxMs = head.timeIndex().maxTimestampMs();
        return ItemUpdate.builder()
                .when(ItemFormatVersion.currentCondition())
                .when(ItemCondition.equal(
                        PartitionHead.SEALED, ItemValue.of(head.offsets().sealed())))
                .when(ItemCondition.equal(PartitionHead.MAX_TIMESTAMP, ItemValue.of(previousMaxMs)))
                .removeFirst(PartitionHead.TAIL, page.references().size())
                .set(PartitionHead.SEALED, ItemValue.of(page.lastOffset() + 1))
                .set(PartitionHead.MAX_TIMESTAMP, ItemValue.of(Math.max(previousMaxMs, page.maxTimestampMs())))
                .build();
    }
}
