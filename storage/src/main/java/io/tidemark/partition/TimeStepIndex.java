package io.tidemark.partition;

import io.tidemark.common.Bytes;
import io.tidemark.concurrent.MemoryBudget;
import io.tidemark.layout.CompactionCursor;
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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Keeps the {@link PartitionSteps} of a store in memory, so that a lookup by time reads nothing. Thread-safe.
 *
 * <p><b>Each write to the store must pass through this object,</b> so only a process that owns its store can use it. It
 * learns each head from the write that made it. It drops steps before it passes on a write that can remove their records.
 */
public final class TimeStepIndex extends ForwardingItemStore {
    private static final int HINT_FORMAT = 1;
    private static final long ALL = Long.MAX_VALUE;

    private final MemoryBudget memory;
    private final Map<PartitionId, PartitionSteps> partitions = new LinkedHashMap<>(); // in the order of their writes
    private long usedBytes;

    /**
     * What is known about a time in a partition.
     *
     * @param match the first record at or after the time. If it is empty, there may still be one.
     * @param isCurrent false while a write may have changed the values that follow
     * @param isAboveAll whether no record reaches the time
     */
    public record View(Optional<OffsetAndTimestamp> match, boolean isCurrent, boolean isAboveAll, long low, long end) {}

    public TimeStepIndex(ItemStore items, MemoryBudget memory) {
        super(items);
        this.memory = memory;
    }

    public MemoryBudget memory() {
        return memory;
    }

    public synchronized Optional<View> view(PartitionId partition, long timestampMs, boolean readsCommitted) {
        PartitionSteps steps = partitions.get(partition);
        return steps == null ? Optional.empty() : steps.view(timestampMs, readsCommitted);
    }

    /** @param head a head that has the batch */
    public void appended(PartitionId partition, long baseOffset, ValidatedBatch batch, PartitionHead head) {
        change(partition, steps -> steps.append(baseOffset, batch, head));
    }

    @Override
    public ConditionalWriteResult<Item> update(ItemKey key, ItemUpdate update) {
        return write(key, () -> super.update(key, update), steps -> {
            for (ItemUpdateAction action : update.actions()) {
                if (action instanceof ItemUpdateAction.Set set && set.path().equals(PartitionHead.LOW)) {
                    steps.dropBelow(((ItemValue.Number) set.value()).value());
                }
            }
        });
    }

    @Override
    public ConditionalWriteResult<Item> put(ItemKey key, Item item, List<ItemCondition> conditions) {
        // Each change of a segment commits in this item first. Only a join, which replaces several, keeps each record.
        SwapItem.partitionOfSwap(key, item).ifPresent(partition -> {
            SwapItem.Swap swap = SwapItem.decode(partition, item).swap().orElseThrow();
            long end = swap.replaced().size() > 1 ? 0 : swap.result().lastOffset() + 1;
            change(partition, steps -> steps.dropBelow(end));
        });
        return write(key, () -> super.put(key, item, conditions), old -> old.dropBelow(old.canAnswer() ? ALL : 0));
    }

    @Override
    public ConditionalWriteResult<Item> delete(ItemKey key, List<ItemCondition> conditions) {
        return write(key, () -> super.delete(key, conditions), steps -> steps.dropBelow(ALL));
    }

    /** @param before is called if the key is that of a head */
    private ConditionalWriteResult<Item> write(
            ItemKey key, Supplier<ConditionalWriteResult<Item>> write, Consumer<PartitionSteps> before) {
        PartitionId partition = PartitionHead.partitionOf(key).orElse(null);
        if (partition == null) {
            return write.get();
        }
        change(partition, before.andThen(steps -> steps.openWrites++));
        try {
            ConditionalWriteResult<Item> result = write.get();
            Optional<PartitionHead> head = headOf(key, result);
            change(partition, steps -> {
                head.ifPresentOrElse(steps::see, () -> steps.dropBelow(ALL));
                steps.openWrites--;
            });
            return result;
        } catch (StoreUnavailableException e) {
            // After any other failure, the write stays open for ever, because it may still land.
            if (e.effect() == StoreUnavailableException.Effect.NONE) {
                change(partition, steps -> steps.openWrites--);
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
        } catch (UnreadableItemException e) {
            return Optional.empty();
        }
    }

    private synchronized void change(PartitionId partition, Consumer<PartitionSteps> change) {
        PartitionSteps steps = partitions.remove(partition);
        usedBytes -= steps == null ? 0 : steps.heapBytes();
        steps = steps == null ? new PartitionSteps() : steps;
        change.accept(steps);
        keep(partition, steps);
    }

    private void keep(PartitionId partition, PartitionSteps steps) {
        if (steps.canAnswer() || steps.openWrites > 0) {
            partitions.put(partition, steps);
            usedBytes += steps.heapBytes();
        }
        // The partitions with the most steps lose their oldest, so a busy topic does not push out a quiet one.
        long goalBytes = usedBytes > memory.limitBytes() ? memory.limitBytes() * 15 / 16 : usedBytes;
        var all = partitions.values();
        for (int kept = Integer.MAX_VALUE; kept > 0 && usedBytes > goalBytes; ) {
            kept = all.stream().mapToInt(PartitionSteps::chunkCount).max().orElse(0) * 15 / 16;
            for (var each = all.iterator(); each.hasNext() && usedBytes > goalBytes; ) {
                PartitionSteps other = each.next();
                usedBytes -= other.heapBytes();
                other.keepNewest(kept);
                if (kept == 0 && other.openWrites == 0) {
                    each.remove();
                } else {
                    usedBytes += other.heapBytes();
                }
            }
        }
        memory.add(usedBytes - memory.usedBytes());
    }

    /** Returns a hint for the next process: the steps and the fingerprint of each partition, and a CRC-32C. */
    public synchronized Bytes save() {
        byte[] hint = new byte[Math.toIntExact(usedBytes + 8)];
        ByteBuffer out = ByteBuffer.wrap(hint).putInt(HINT_FORMAT);
        partitions.forEach((partition, steps) -> {
            UUID topic = partition.topic().value();
            out.putLong(topic.getMostSignificantBits()).putLong(topic.getLeastSignificantBits());
            steps.encode(out.putInt(partition.partition()).putLong(fingerprint(partition)));
        });
        out.putInt(Bytes.wrap(hint).slice(0, out.position()).crc32c());
        return Bytes.wrap(hint).slice(0, out.position());
    }

    /** Takes the steps of each partition that is as it was at {@link #save}. Call it before the first write. */
    public synchronized void load(Bytes hint) {
        int size = hint.size() - Integer.BYTES;
        ByteBuffer in = hint.asByteBuffer();
        if (size < Integer.BYTES || in.getInt(size) != hint.slice(0, size).crc32c() || in.getInt() != HINT_FORMAT) {
            throw new UnreadableItemException("the hint is damaged, or comes from another release");
        }
        while (in.position() < size) {
            PartitionId partition = new PartitionId(new TopicId(new UUID(in.getLong(), in.getLong())), in.getInt());
            boolean isUnchanged = in.getLong() == fingerprint(partition);
            PartitionSteps steps = new PartitionSteps();
            steps.decode(in);
            if (isUnchanged) {
                new PartitionHeadStore(this).read(partition).ifPresent(steps::see);
                keep(partition, steps);
            }
        }
    }

    /** The head does not show each change of a segment, such as a second repair. But the item of the swaps does. */
    private long fingerprint(PartitionId partition) {
        Fingerprint fingerprint = new Fingerprint();
        getAll(Set.of(PartitionHead.key(partition), CompactionCursor.key(partition)))
                .forEach((key, item) -> fingerprint.add(List.of(new ItemWithKey(key, item))));
        return fingerprint.value();
    }
}
