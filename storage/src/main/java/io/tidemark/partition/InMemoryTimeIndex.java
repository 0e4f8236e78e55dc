package io.tidemark.partition;

import io.tidemark.common.Bytes;
import io.tidemark.concurrent.MemoryBudget;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.SwapItem;
import io.tidemark.layout.UnreadableItemException;
import io.tidemark.record.OffsetAndTimestamp;
import io.tidemark.record.ValidatedBatch;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.Fingerprint;
import io.tidemark.store.ForwardingItemStore;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemQueryResult.ItemWithKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemUpdateAction;
import io.tidemark.store.ItemValue;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicId;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The in-memory time index. It holds an {@link InMemoryPartitionIndex} for each partition, so that a lookup by timestamp
 * needs no read from the stores. Thread-safe.
 *
 * <p><b>Every write to the item store must pass through this object,</b> so only a process with exclusive use of its
 * store can use it. The index learns each new head from the result of the write. Before it forwards a write that can
 * remove records, it drops their entries.
 */
public final class InMemoryTimeIndex extends ForwardingItemStore {
    private static final int HINT_FORMAT = 1;

    /** Dropping the entries below this offset also disables the partition's index, which is then discarded. */
    private static final long ALL = Long.MAX_VALUE;

    private final MemoryBudget memory;
    /** In the order of their writes. */
    private final Map<PartitionId, InMemoryPartitionIndex> partitions = new LinkedHashMap<>();

    private long usedBytes;

    /**
     * What the index knows about a timestamp in a partition.
     *
     * @param match the first record at or after the timestamp. If it is empty, such a record may still exist.
     * @param isCurrent false if a write in flight may have changed {@code isAboveAll}, {@code low} or {@code end}
     * @param isAboveAll whether the timestamp is known to be above those of all records
     * @param low the log start offset
     * @param end the high watermark, or the last stable offset for a READ_COMMITTED lookup
     */
    public record View(Optional<OffsetAndTimestamp> match, boolean isCurrent, boolean isAboveAll, long low, long end) {}

    public InMemoryTimeIndex(ItemStore items, MemoryBudget memory) {
        super(items);
        this.memory = memory;
    }

    public MemoryBudget memory() {
        return memory;
    }

    public synchronized Optional<View> view(PartitionId partition, long timestampMs, boolean readsCommitted) {
        InMemoryPartitionIndex partitionIndex = partitions.get(partition);
        return partitionIndex == null ? Optional.empty() : partitionIndex.view(timestampMs, readsCommitted);
    }

    /**
     * Adds the entries of a batch that was just appended.
     *
     * @param head a head that includes the batch
     */
    public void appended(PartitionId partition, long baseOffset, ValidatedBatch batch, PartitionHead head) {
        change(partition, partitionIndex -> partitionIndex.append(baseOffset, batch, head));
    }

    @Override
    public ConditionalWriteResult<Item> update(ItemKey key, ItemUpdate update) {
        return write(key, () -> super.update(key, update), partitionIndex -> {
            for (ItemUpdateAction action : update.actions()) {
                if (action instanceof ItemUpdateAction.Set set && set.path().equals(PartitionHead.LOW)) {
                    partitionIndex.dropBelow(((ItemValue.Number) set.value()).value());
                }
            }
        });
    }

    @Override
    public ConditionalWriteResult<Item> put(ItemKey key, Item item, List<ItemCondition> conditions) {
        // Every change of a segment is first committed in the partition's swap item.
        SwapItem.partitionOfSwap(key, item)
                .ifPresent(partition -> beforeSwap(
                        partition, SwapItem.decode(partition, item).swap().orElseThrow()));
        return write(key, () -> super.put(key, item, conditions), partitionIndex -> {
            // The put may replace a head that the index knows, and so invalidate all entries. An index that has seen no
            // head has no entries, and must stay enabled, so that it can serve a new partition from its first record
            // on.
            if (partitionIndex.canAnswer()) {
                partitionIndex.dropBelow(ALL);
            }
        });
    }

    /**
     * Drops the entries of a segment that may lose records. All earlier entries are dropped too, because a partition's
     * index tracks only one offset from which its entries are valid.
     */
    private void beforeSwap(PartitionId partition, SwapItem.Swap swap) {
        if (!swap.isJoin()) {
            long end = swap.result().lastOffset() + 1;
            change(partition, partitionIndex -> partitionIndex.dropBelow(end));
        }
    }

    @Override
    public ConditionalWriteResult<Item> delete(ItemKey key, List<ItemCondition> conditions) {
        return write(key, () -> super.delete(key, conditions), partitionIndex -> partitionIndex.dropBelow(ALL));
    }

    /**
     * Performs a write. If it changes a head, also updates the index from the result.
     *
     * @param before is applied to the partition's index before a write to its head
     */
    private ConditionalWriteResult<Item> write(
            ItemKey key, Supplier<ConditionalWriteResult<Item>> write, Consumer<InMemoryPartitionIndex> before) {
        PartitionId partition = PartitionHead.partitionOf(key).orElse(null);
        if (partition == null) {
            return write.get();
        }
        change(partition, before.andThen(partitionIndex -> partitionIndex.openWrites++));
        try {
            ConditionalWriteResult<Item> result = write.get();
            Optional<PartitionHead> head = headOf(key, result);
            change(partition, partitionIndex -> {
                head.ifPresentOrElse(partitionIndex::see, () -> partitionIndex.dropBelow(ALL));
                partitionIndex.openWrites--;
            });
            return result;
        } catch (StoreUnavailableException e) {
            // Only Effect.NONE proves that nothing was written. After any other failure, the write may still be
            // applied, so it counts as in flight forever.
            if (e.effect() == StoreUnavailableException.Effect.NONE) {
                change(partition, partitionIndex -> partitionIndex.openWrites--);
            }
            throw e;
        }
    }

    private static Optional<PartitionHead> headOf(ItemKey key, ConditionalWriteResult<Item> result) {
        Optional<Item> item = switch (result) {
            case ConditionalWriteResult.Applied(var written) -> Optional.of(written);
            case ConditionalWriteResult.ConditionFailed(var current) -> current;
        };
        try {
            return item.map(found -> PartitionHead.decode(key, found));
        } catch (UnreadableItemException _) {
            return Optional.empty();
        }
    }

    private synchronized void change(PartitionId partition, Consumer<InMemoryPartitionIndex> change) {
        InMemoryPartitionIndex partitionIndex = partitions.remove(partition);
        if (partitionIndex == null) {
            partitionIndex = new InMemoryPartitionIndex();
        } else {
            usedBytes -= partitionIndex.heapBytes();
        }
        change.accept(partitionIndex);
        keep(partition, partitionIndex);
    }

    /** Puts a partition into the index, unless it has nothing to remember. Then enforces the memory limit. */
    private void keep(PartitionId partition, InMemoryPartitionIndex partitionIndex) {
        if (partitionIndex.canAnswer() || partitionIndex.openWrites > 0) {
            partitions.put(partition, partitionIndex);
            usedBytes += partitionIndex.heapBytes();
        }
        if (usedBytes > memory.limitBytes()) {
            shrinkTo(memory.limitBytes() * 15 / 16);
        }
        memory.add(usedBytes - memory.usedBytes());
    }

    /**
     * Evicts entries until the index needs at most {@code goalBytes}, or nothing more can be evicted. The partitions
     * with the most entries lose their oldest ones first, so that a busy topic does not push out a quiet one.
     */
    private void shrinkTo(long goalBytes) {
        while (usedBytes > goalBytes) {
            int mostChunks = partitions.values().stream()
                    .mapToInt(InMemoryPartitionIndex::chunkCount)
                    .max()
                    .orElse(0);
            int maxChunks = mostChunks * 15 / 16;
            limitChunks(maxChunks, goalBytes);
            if (maxChunks == 0) {
                return;
            }
        }
    }

    /**
     * Cuts one partition after another to its newest {@code maxChunks} chunks, until the goal is reached. A limit of 0
     * removes the whole partition from the index, unless a write to its head is in flight.
     */
    private void limitChunks(int maxChunks, long goalBytes) {
        Iterator<InMemoryPartitionIndex> leastRecentFirst = partitions.values().iterator();
        while (leastRecentFirst.hasNext() && usedBytes > goalBytes) {
            InMemoryPartitionIndex partitionIndex = leastRecentFirst.next();
            usedBytes -= partitionIndex.heapBytes();
            partitionIndex.keepNewest(maxChunks);
            if (maxChunks == 0 && partitionIndex.openWrites == 0) {
                leastRecentFirst.remove();
            } else {
                usedBytes += partitionIndex.heapBytes();
            }
        }
    }

    /**
     * Serializes the index, so that the next process can {@link #load} it. The result contains the entries and a
     * fingerprint for each partition, and ends with a CRC-32C.
     */
    public synchronized Bytes save() {
        // The heap estimate is an upper bound. Entries take less space when encoded, and the 256 bytes that are counted
        // for each partition cover its id, fingerprint and offsets. That leaves the format number and the CRC.
        byte[] hint = new byte[Math.toIntExact(usedBytes + 2 * Integer.BYTES)];
        ByteBuffer out = ByteBuffer.wrap(hint).putInt(HINT_FORMAT);
        partitions.forEach((partition, partitionIndex) -> {
            UUID topic = partition.topic().value();
            out.putLong(topic.getMostSignificantBits()).putLong(topic.getLeastSignificantBits());
            partitionIndex.encode(out.putInt(partition.partition()).putLong(fingerprint(partition)));
        });
        out.putInt(Bytes.wrap(hint).slice(0, out.position()).crc32c());
        return Bytes.wrap(hint).slice(0, out.position());
    }

    /**
     * Loads the saved entries of each partition that has not changed since {@link #save}. Call this before the first
     * write.
     */
    public synchronized void load(Bytes hint) {
        int size = hint.size() - Integer.BYTES;
        ByteBuffer in = hint.asByteBuffer();
        if (size < Integer.BYTES || in.getInt(size) != hint.slice(0, size).crc32c() || in.getInt() != HINT_FORMAT) {
            throw new UnreadableItemException("the saved time index is damaged, or was written by another release");
        }
        while (in.position() < size) {
            PartitionId partition = new PartitionId(new TopicId(new UUID(in.getLong(), in.getLong())), in.getInt());
            boolean isUnchanged = in.getLong() == fingerprint(partition);
            InMemoryPartitionIndex partitionIndex = new InMemoryPartitionIndex();
            partitionIndex.decode(in);
            if (isUnchanged) {
                new PartitionHeadStore(this).read(partition).ifPresent(partitionIndex::see);
                keep(partition, partitionIndex);
            }
        }
    }

    /**
     * Returns a hash that changes whenever the partition does. It covers the swap item as well as the head, because
     * some changes of a segment, such as a second repair, leave the head unchanged.
     */
    private long fingerprint(PartitionId partition) {
        Fingerprint fingerprint = new Fingerprint();
        getAll(Set.of(PartitionHead.key(partition), SwapItem.key(partition)))
                .forEach((key, item) -> fingerprint.add(List.of(new ItemWithKey(key, item))));
        return fingerprint.value();
    }
}
