package io.tidemark.partition;

import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.ParkedProducerItem;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.ProducerStateCodec;
import io.tidemark.producer.IdempotencyKey;
import io.tidemark.producer.ProducerState;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.Item;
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
 * Evicts ("parks") idle producers from the {@link PartitionHead}, each into its own {@link ParkedProducerItem}.
 * Otherwise the head would grow with every client restart, and appends would cost more. Thread-safe.
 *
 * <p>When an evicted producer appends again, its state is read from its item. A concurrent eviction can make that read
 * stale; {@link PartitionHead.Guards#parked} is used to detect this race.
 */
public final class ParkedProducerStore {
    /** Idle producers are moved out of the head when it holds more than this many producers. */
    public static final int PARK_IDLE_ABOVE = 8;

    /** Maximum number of producers in the head. Above it, even active producers are evicted (LRU). */
    static final int PARK_ANY_ABOVE = 64;

    /** A producer is idle if it has not appended for more than this time. */
    public static final Duration IDLE_TIME = Duration.ofMinutes(2);

    /** Maximum number of producers evicted per head update. DynamoDB limits the size of an update expression. */
    static final int MAX_AT_ONCE = 25;

    private static final ConditionalWriteResult<PartitionHead> NOTHING =
            new ConditionalWriteResult.ConditionFailed<>(Optional.empty());

    private final int parkAnyAbove;
    private final PartitionHeadStore heads;
    private final ItemStore items;
    private final Executor executor;

    public ParkedProducerStore(PartitionHeadStore heads, Executor executor) {
        this(heads, executor, PARK_ANY_ABOVE);
    }

    /** @param parkAnyAbove maximum number of producers in the head; used instead of {@link #PARK_ANY_ABOVE} */
    public ParkedProducerStore(PartitionHeadStore heads, Executor executor, int parkAnyAbove) {
        this.parkAnyAbove = parkAnyAbove;
        this.heads = heads;
        this.items = heads.items();
        this.executor = executor;
    }

    /**
     * Repeats {@link #parkSome} until no producer is left to evict, or until a head update has a conflict.
     *
     * @return the head after the last update
     */
    public PartitionHead parkAll(PartitionId partition, PartitionHead head, Instant now) {
        PartitionHead current = head;
        while (parkSome(partition, current, now).orElse(NOTHING)
                instanceof ConditionalWriteResult.Applied<PartitionHead> applied) {
            current = applied.item();
        }
        return current;
    }

    /**
     * Evicts at most {@link #MAX_AT_ONCE} producers from the head, in one update.
     *
     * @return the result of the update; empty if there is no producer to evict
     */
    public Optional<ConditionalWriteResult<PartitionHead>> parkSome(
            PartitionId partition, PartitionHead head, Instant now) {
        List<ParkedProducerItem> idle = idle(head, now);
        if (idle.isEmpty()) {
            return Optional.empty();
        }
        ParallelCalls.map(executor, idle, producer -> put(partition, producer));
        return Optional.of(heads.update(partition, removal(head, idle)));
    }

    /** Returns the state of a producer that was evicted from the partition head, or empty if none is stored. */
    public Optional<ProducerState> read(PartitionId partition, long producerId) {
        ItemKey key = ParkedProducerItem.key(partition, producerId);
        return items.get(key).map(item -> ParkedProducerItem.decode(key, item).state());
    }

    /** Returns whether the head holds so many producers that idle ones must be evicted, now or later. */
    public static boolean mayBecomeIdle(PartitionHead head) {
        return head.producers().size()
                > PARK_IDLE_ABOVE + head.transactions().open().size();
    }

    /** Returns the producers to evict next. A producer with an open transaction is never evicted. */
    private List<ParkedProducerItem> idle(PartitionHead head, Instant now) {
        List<Map.Entry<Long, ProducerState>> longestIdleFirst = head.producers().entrySet().stream()
                .filter(producer ->
                        head.transactions().openOf(producer.getKey()).isEmpty())
                .sorted(Comparator.comparingInt((Map.Entry<Long, ProducerState> producer) ->
                                -rank(producer.getKey(), producer.getValue(), now))
                        .thenComparing(Map.Entry::getKey))
                .toList();
        Instant parkedAt = now.truncatedTo(ChronoUnit.MILLIS);
        int left = head.producers().size();
        List<ParkedProducerItem> parked = new ArrayList<>();
        for (Map.Entry<Long, ProducerState> producer : longestIdleFirst) {
            int idleMinutes = rank(producer.getKey(), producer.getValue(), now);
            boolean leaves = left > parkAnyAbove
                    || (left > PARK_IDLE_ABOVE && idleMinutes > IDLE_TIME.toMinutes())
                    || IdempotencyKey.isProducerId(producer.getKey());
            if (!leaves || parked.size() == MAX_AT_ONCE) {
                return parked;
            }
            parked.add(new ParkedProducerItem(producer.getKey(), producer.getValue(), parkedAt));
            left--;
        }
        return parked;
    }

    /**
     * Returns the eviction priority: the producer's idle time in minutes. A producer created for an idempotency key
     * appends only once, so it gets the highest priority.
     */
    private static int rank(long producerId, ProducerState state, Instant now) {
        return IdempotencyKey.isProducerId(producerId) ? Integer.MAX_VALUE : state.idleMinutes(now);
    }

    /** Stores the item of a producer. Replaces an older state of the same producer, but never a newer one. */
    private boolean put(PartitionId partition, ParkedProducerItem producer) {
        ItemKey key = ParkedProducerItem.key(partition, producer.producerId());
        List<ItemCondition> conditions = List.of(ItemFormatVersion.absentCondition());
        while (true) {
            ConditionalWriteResult<Item> outcome = items.put(key, producer.encode(), conditions);
            if (outcome instanceof ConditionalWriteResult.Applied) {
                return true;
            }
            Optional<ParkedProducerItem> stored = ((ConditionalWriteResult.ConditionFailed<Item>) outcome)
                    .current()
                    .map(item -> ParkedProducerItem.decode(key, item));
            if (stored.isPresent() && !stored.get().state().isOlderThan(producer.state())) {
                return false;
            }
            conditions = stored.map(ParkedProducerItem::unchangedConditions)
                    .orElseGet(() -> List.of(ItemFormatVersion.absentCondition()));
        }
    }

    private static ItemUpdate removal(PartitionHead head, List<ParkedProducerItem> producers) {
        ItemUpdate.Builder update = ItemUpdate.builder().when(ItemFormatVersion.currentCondition());
        long parked = 0;
        for (ParkedProducerItem producer : producers) {
            long id = producer.producerId();
            update.when(ItemCondition.equal(
                            PartitionHead.producer(id), ItemValue.of(ProducerStateCodec.pack(producer.state()))))
                    .remove(PartitionHead.producer(id))
                    .remove(PartitionHead.producerOffset(id));
            long newest = producer.state().newestOffset().orElse(head.offsets().high() - 1);
            parked = Math.max(parked, newest + 1);
        }
        if (head.guards().parked() < parked) {
            update.when(ItemCondition.atMost(PartitionHead.PARKED, parked))
                    .set(PartitionHead.PARKED, ItemValue.of(parked));
        }
        return update.build();
    }
}
