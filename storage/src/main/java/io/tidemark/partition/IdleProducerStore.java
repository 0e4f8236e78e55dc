package io.tidemark.partition;

import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.layout.IdleProducerItem;
import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.ProducerStateCodec;
import io.tidemark.producer.IdempotencyKey;
import io.tidemark.producer.ProducerState;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.PartitionId;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * Moves ("offloads") the state of each idle producer from the {@link PartitionHead} to its own item, an
 * {@link IdleProducerItem}. Otherwise the head would grow with every client restart. Thread-safe.
 *
 * <p>The producer's next append reads the state from that item. That state can become stale before the append commits:
 * another process may append for the same producer, and offload it again.
 *
 * <p>To detect this, the head stores an offset, {@link PartitionHead.Fencing#offloadedBelow}. All offloaded producers
 * wrote their last batch below that offset. Example: an append reads the item when the log ends at offset 49. Another
 * process appends offset 50 and offloads the producer, so {@code offloadedBelow} becomes 51. The first append sees that
 * 51 is above its high watermark of 50, and reads the item again.
 */
public final class IdleProducerStore {
    /** If the head holds more producers than this, the state of idle producers moves to separate items. */
    public static final int OFFLOAD_IDLE_ABOVE = 8;

    /**
     * If the head holds more producers than this, even active producers move to separate items. The least recently used
     * producer moves first.
     */
    static final int OFFLOAD_ANY_ABOVE = 64;

    /** A producer is idle if it has not appended for more than this time. */
    public static final Duration IDLE_TIME = Duration.ofMinutes(2);

    /**
     * Maximum number of producers that one update removes from the head. DynamoDB limits the size of an update
     * expression.
     */
    static final int MAX_AT_ONCE = 25;

    private static final ConditionalWriteResult<PartitionHead> NOTHING =
            new ConditionalWriteResult.ConditionFailed<>(Optional.empty());

    private final int offloadAnyAbove;
    private final PartitionHeadStore heads;
    private final ItemStore items;
    private final Executor executor;

    public IdleProducerStore(PartitionHeadStore heads, Executor executor) {
        this(heads, executor, OFFLOAD_ANY_ABOVE);
    }

    /**
     * Creates a store with a custom limit for the number of producers in the head.
     *
     * @param offloadAnyAbove if the head holds more producers than this, even active ones are moved into separate items
     */
    public IdleProducerStore(PartitionHeadStore heads, Executor executor, int offloadAnyAbove) {
        this.offloadAnyAbove = offloadAnyAbove;
        this.heads = heads;
        this.items = heads.items();
        this.executor = executor;
    }

    /**
     * Keeps the head small by moving producer state into separate items. Stops when no more producers need to be moved,
     * or when a head update has a conflict.
     *
     * @return the head after the last update
     */
    public PartitionHead offloadAll(PartitionId partition, PartitionHead head, Instant now) {
        PartitionHead current = head;
        while (offloadSome(partition, current, now).orElse(NOTHING)
                instanceof ConditionalWriteResult.Applied<PartitionHead> applied) {
            current = applied.item();
        }
        return current;
    }

    /**
     * Moves the state of up to {@link #MAX_AT_ONCE} producers from the head into separate items.
     *
     * @return the result of the head update that removes them; empty if no producer needs to be moved
     */
    public Optional<ConditionalWriteResult<PartitionHead>> offloadSome(
            PartitionId partition, PartitionHead head, Instant now) {
        List<IdleProducerItem> idle = idle(head, now);
        if (idle.isEmpty()) {
            return Optional.empty();
        }
        ParallelTaskRunner.map(executor, idle, producer -> put(partition, producer));
        return Optional.of(heads.update(partition, removal(head, idle)));
    }

    /**
     * Reads a producer's state that was moved from the head into a separate item. Returns empty if there is no such
     * item.
     */
    public Optional<ProducerState> read(PartitionId partition, long producerId) {
        ItemKey key = IdleProducerItem.key(partition, producerId);
        return items.get(key).map(item -> IdleProducerItem.decode(key, item).state());
    }

    /** Returns a producer's state from the head, or else from its item. */
    public Optional<ProducerState> find(PartitionId partition, PartitionHead head, long producerId) {
        return head.knownProducer(producerId).or(() -> read(partition, producerId));
    }

    /** Returns whether the head holds so many producer states that the idle ones should move to separate items. */
    public static boolean hasTooManyProducers(PartitionHead head) {
        return head.producers().size()
                > OFFLOAD_IDLE_ABOVE + head.transactions().open().size();
    }

    /**
     * Chooses the producers whose state should move to separate items, to keep the head small. A producer with an open
     * transaction always stays in the head.
     */
    private List<IdleProducerItem> idle(PartitionHead head, Instant now) {
        List<Map.Entry<Long, ProducerState>> longestIdleFirst = head.producers().entrySet().stream()
                .filter(producer ->
                        head.transactions().openOf(producer.getKey()).isEmpty())
                .sorted(Comparator.comparingInt((Map.Entry<Long, ProducerState> producer) ->
                                -rank(producer.getKey(), producer.getValue(), now))
                        .thenComparing(Map.Entry::getKey))
                .toList();
        Instant offloadedAt = now.truncatedTo(ChronoUnit.MILLIS);
        int left = head.producers().size();
        List<IdleProducerItem> offloaded = new ArrayList<>();
        for (Map.Entry<Long, ProducerState> producer : longestIdleFirst) {
            int idleMinutes = rank(producer.getKey(), producer.getValue(), now);
            boolean leaves = left > offloadAnyAbove
                    || (left > OFFLOAD_IDLE_ABOVE && idleMinutes > IDLE_TIME.toMinutes())
                    || IdempotencyKey.isProducerId(producer.getKey());
            if (!leaves || offloaded.size() == MAX_AT_ONCE) {
                return offloaded;
            }
            offloaded.add(new IdleProducerItem(producer.getKey(), producer.getValue(), offloadedAt));
            left--;
        }
        return offloaded;
    }

    /**
     * Returns a producer's rank: the producer with the highest rank leaves the head first. Normally the rank is the
     * idle time in minutes.
     *
     * <p>A request with an {@code Idempotency-Key} has its own producer, which never appends a second batch. Such a
     * producer need not stay in the head, so it gets the highest possible rank.
     */
    private static int rank(long producerId, ProducerState state, Instant now) {
        return IdempotencyKey.isProducerId(producerId) ? Integer.MAX_VALUE : state.idleMinutes(now);
    }

    /** Stores the item of a producer. Replaces an older state of the same producer, but never a newer one. */
    private boolean put(PartitionId partition, IdleProducerItem producer) {
        ItemKey key = IdleProducerItem.key(partition, producer.producerId());
        List<ItemCondition> conditions = List.of(ItemFormatVersion.absentCondition());
        while (true) {
            switch (items.put(key, producer.encode(), conditions)) {
                case ConditionalWriteResult.Applied<?> _ -> {
                    return true;
                }
                case ConditionalWriteResult.ConditionFailed(var current) -> {
                    Optional<IdleProducerItem> stored = current.map(item -> IdleProducerItem.decode(key, item));
                    if (stored.isPresent() && !stored.get().state().isOlderThan(producer.state())) {
                        return false;
                    }
                    conditions = stored.map(IdleProducerItem::unchangedConditions)
                            .orElseGet(() -> List.of(ItemFormatVersion.absentCondition()));
                }
            }
        }
    }

    private static ItemUpdate removal(PartitionHead head, List<IdleProducerItem> producers) {
        ItemUpdate.Builder update = ItemUpdate.builder().when(ItemFormatVersion.currentCondition());
        long offloadedBelow = 0;
        for (IdleProducerItem producer : producers) {
            long id = producer.producerId();
            update.when(ItemCondition.equal(
                            PartitionHead.producer(id), ItemValue.of(ProducerStateCodec.pack(producer.state()))))
                    .remove(PartitionHead.producer(id))
                    .remove(PartitionHead.producerOffset(id));
            long newest = producer.state().newestOffset().orElse(head.offsets().high() - 1);
            offloadedBelow = Math.max(offloadedBelow, newest + 1);
        }
        if (head.fencing().offloadedBelow() < offloadedBelow) {
            update.when(ItemCondition.atMost(PartitionHead.OFFLOADED_BELOW, offloadedBelow))
                    .set(PartitionHead.OFFLOADED_BELOW, ItemValue.of(offloadedBelow));
        }
        return update.build();
    }
}
