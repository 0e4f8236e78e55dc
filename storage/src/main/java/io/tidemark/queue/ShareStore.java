package io.tidemark.queue;

import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.ShareItem;
import io.tidemark.layout.ShareUpdate;
import io.tidemark.log.PartitionOffsets;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.retry.Backoff;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads share items together with their heads, and applies plans to them. Thread-safe.
 *
 * <p>Every method throws {@link StoreUnavailableException} if the store fails. An update may then still apply. A lease
 * that it creates has no worker, so it expires and costs its records one delivery.
 */
final class ShareStore {
    private static final int PARTITIONS_PER_READ = ItemStore.MAX_KEYS / 2;
    private static final int MAX_ATTEMPTS = 16;

    /** A reply that gets lost takes seconds. So only the first attempts are repeated after that. */
    private static final int MAX_ATTEMPTS_WITHOUT_REPLY = 2;

    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(10), Duration.ofMillis(300));

    private final ItemStore items;
    private final StoreClock clock;
    private final RuntimeEnvironment environment;
    private volatile QueueEvent.Listener listener = (_, _, _) -> {};

    /** The steps of an update. They run again after each conflict, so they must have no other effect. */
    @FunctionalInterface
    interface Steps<T> {
        T addTo(SharePlan plan, boolean hadConflict);
    }

    /** The partition after an update, and what the steps of that update have returned. */
    record Updated<T>(SharedPartition partition, T result) {}

    /** The items of one partition, not decoded yet. So a damaged one fails only the requests that need it. */
    record Stored(OpenQueue queue, int number, Optional<Item> headItem, Optional<Item> shareItem) {
        /** @throws StaleQueueException if there is none */
        PartitionHead head() {
            return PartitionHead.decode(
                    PartitionHead.key(queue.topic().partition(number)),
                    headItem.orElseThrow(() -> new StaleQueueException("partition " + number + " has no head")));
        }

        /** Returns the share item, even if it is that of another queue. */
        Optional<ShareItem> anyShare() {
            return shareItem.map(item -> ShareItem.decode(queue.shareKey(number), item));
        }

        /** Returns empty if the queue has no share item in this partition. */
        Optional<SharedPartition> shared() {
            PartitionHead head = head();
            return anyShare()
                    .filter(share -> share.queueId() == queue.entry().queueId())
                    .map(share -> new SharedPartition(queue, number, head, share));
        }
    }

    ShareStore(ItemStore items, StoreClock clock, RuntimeEnvironment environment) {
        this.items = items;
        this.clock = clock;
        this.environment = environment;
    }

    void setListener(QueueEvent.Listener newListener) {
        listener = newListener;
    }

    List<Stored> read(OpenQueue queue, List<Integer> partitions) {
        return read(queue, partitions, items::getAll);
    }

    /** Reads all partitions at half the price. The items may be old. */
    List<Stored> poll(OpenQueue queue) {
        return read(queue, queue.partitions(), items::getAllEventuallyConsistent);
    }

    private static List<Stored> read(
            OpenQueue queue, List<Integer> partitions, Function<Set<ItemKey>, Map<ItemKey, Item>> getAll) {
        List<Stored> stored = new ArrayList<>();
        for (int from = 0; from < partitions.size(); from += PARTITIONS_PER_READ) {
            List<Integer> some = partitions.subList(from, Math.min(from + PARTITIONS_PER_READ, partitions.size()));
            Function<Integer, ItemKey> headKey =
                    number -> PartitionHead.key(queue.topic().partition(number));
            Map<ItemKey, Item> found = getAll.apply(some.stream()
                    .flatMap(number -> Stream.of(headKey.apply(number), queue.shareKey(number)))
                    .collect(Collectors.toSet()));
            some.forEach(number -> stored.add(new Stored(
                    queue,
                    number,
                    Optional.ofNullable(found.get(headKey.apply(number))),
                    Optional.ofNullable(found.get(queue.shareKey(number))))));
        }
        return stored;
    }

    /** Returns a plan that is only for queries. It is never written. */
    SharePlan plan(OpenQueue queue, ShareItem share, PartitionOffsets offsets) {
        return queue.plan(share, offsets, clock.millis(), environment.random());
    }

    /** Works like {@link #plan(OpenQueue, ShareItem, PartitionOffsets)}. */
    SharePlan plan(SharedPartition partition) {
        return partition.plan(clock.millis(), environment.random());
    }

    /**
     * Plans and writes until an update applies, or until there is nothing to change.
     *
     * @param seen may be old. That costs a failed write, or gives an old answer if the steps change nothing.
     * @throws StaleQueueException if the share item is gone
     */
    <T> Updated<T> update(SharedPartition seen, Steps<T> steps) {
        ItemKey key = seen.queue().shareKey(seen.number());
        SharedPartition partition = seen;
        int lostReplies = 0;
        for (int attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
            SharePlan plan = plan(partition);
            T result = steps.addTo(plan, attempt > 1);
            ShareUpdate update = plan.update();
            if (update.changesNothing()) {
                return new Updated<>(partition, result);
            }
            try {
                switch (items.update(key, update.encode())) {
                    case ConditionalWriteResult.Applied(var item) -> {
                        return applied(plan, partition.with(ShareItem.decode(key, item)), result);
                    }
                    case ConditionalWriteResult.ConditionFailed(var current) -> partition = with(partition, current);
                }
            } catch (StoreUnavailableException e) {
                if (e.effect() == StoreUnavailableException.Effect.NONE) {
                    throw e;
                }
                lostReplies++;
                if (lostReplies == MAX_ATTEMPTS_WITHOUT_REPLY) {
                    throw e;
                }
                partition = with(partition, items.get(key));
                if (update.isShownBy(partition.share())) {
                    return applied(plan, partition, result);
                }
            }
            if (attempt > 1) {
                environment.sleeper().sleep(BACKOFF.pause(attempt - 1, environment.random()));
                partition = with(partition, items.get(key));
            }
        }
        throw new StoreUnavailableException(
                StoreUnavailableException.Effect.NONE,
                StoreUnavailableException.Kind.THROTTLED,
                "too many workers are changing partition " + seen.number() + " of the "
                        + seen.queue().name());
    }

    private <T> Updated<T> applied(SharePlan plan, SharedPartition partition, T result) {
        plan.events()
                .forEach((event, offsets) -> listener.count(partition.queue().name(), event, offsets));
        return new Updated<>(partition, result);
    }

    private static SharedPartition with(SharedPartition partition, Optional<Item> stored) {
        return stored.map(item -> ShareItem.decode(partition.queue().shareKey(partition.number()), item))
                .filter(share -> share.queueId() == partition.share().queueId())
                .map(partition::with)
                .orElseThrow(() -> new StaleQueueException("partition " + partition.number() + " has no share item"));
    }

    /**
     * Replaces the share item with one that begins at {@code next}. Returns false if somebody else has replaced it since
     * it was read. Read the group after the item: only that shows that the item is not of a newer queue.
     *
     * @param isForwardOnly whether the item stays if a worker has got the record at {@code next}
     */
    boolean replace(Stored stored, long next, boolean isForwardOnly) {
        ShareItem item = ShareItem.startingAt(
                next, stored.queue().entry().queueId(), environment.random().nextLong(), clock.millis());
        ItemCondition unchanged =
                stored.anyShare().map(ShareItem::sameEpochCondition).orElseGet(ItemFormatVersion::absentCondition);
        boolean mayHavePassed = isForwardOnly && stored.shared().isPresent();
        List<ItemCondition> conditions =
                mayHavePassed ? List.of(unchanged, ShareItem.notPastCondition(next)) : List.of(unchanged);
        return (mayHavePassed && stored.anyShare().orElseThrow().next() > next)
                || items.put(stored.queue().shareKey(stored.number()), item.encode(), conditions)
                        instanceof ConditionalWriteResult.Applied;
    }

    /** Deletes the share item, unless it is already that of a newer queue. */
    boolean delete(OpenQueue queue, int partition) {
        ItemCondition isOwn = ShareItem.ofQueueCondition(queue.entry().queueId());
        return items.delete(queue.shareKey(partition), List.of(isOwn)) instanceof ConditionalWriteResult.Applied;
    }
}
