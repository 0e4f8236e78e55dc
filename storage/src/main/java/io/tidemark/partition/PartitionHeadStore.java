package io.tidemark.partition;

import io.tidemark.concurrent.LruCache;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.UnreadableItemException;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.topic.PartitionId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/**
 * Reads and updates the heads of partitions. Caches the newest head of each partition that it has seen. Thread-safe.
 *
 * <p>A cached head may be stale. So an update needs a condition for each value of the cached head that it relies on.
 */
public final class PartitionHeadStore {
    private static final int MAX_CACHED = 1_000;

    private final ItemStore items;
    private final LruCache<PartitionId, CachedHead> cache = new LruCache<>(MAX_CACHED);
    private final AtomicLong logicalClock = new AtomicLong();
    private final AtomicLong highestObjectCutoffMs = new AtomicLong();

    public PartitionHeadStore(ItemStore items) {
        this.items = items;
    }

    /**
     * A partition head in the cache.
     *
     * @param requestedAt when this process requested the head from the store, as a value of
     *     {@link PartitionHeadStore#nextLogicalTime}
     */
    public record CachedHead(PartitionHead head, long requestedAt) {
        /**
         * Returns whether this head was requested from the store after the given moment. If so, it includes all writes
         * that had completed by that moment.
         *
         * @param moment the number that {@link PartitionHeadStore#nextLogicalTime} returned at that moment
         */
        public boolean isNewerThan(long moment) {
            return requestedAt > moment;
        }
    }

    /** Returns the store that contains the heads. */
    public ItemStore items() {
        return items;
    }

    /**
     * Returns a number that marks the current moment in this process. Each call returns a higher number.
     *
     * <p>Use it to check that a cached head is fresh enough. For example, take a number when a batch arrives.
     * {@link CachedHead#isNewerThan} then tells whether a head was requested from the store after that arrival.
     */
    public long nextLogicalTime() {
        return logicalClock.incrementAndGet();
    }

    /**
     * Returns the latest cutoff time of the sweep that this process has seen in any head.
     *
     * <p>The sweep deletes unused objects that were created before its cutoff time. It first stores that time in each
     * head, so that the partition rejects appends of such objects.
     */
    public long highestObjectCutoffMs() {
        return highestObjectCutoffMs.get();
    }

    public Optional<CachedHead> cached(PartitionId partition) {
        return cache.get(partition);
    }

    /** Returns the cached head. Reads the head if none is cached. Returns empty if the partition has no head. */
    public Optional<CachedHead> cachedOrRead(PartitionId partition) {
        Optional<CachedHead> cached = cached(partition);
        return cached.isPresent() ? cached : readAndCache(partition);
    }

    /** Returns the current head. Returns empty if the topic was deleted, or if its creation has not finished. */
    public Optional<PartitionHead> read(PartitionId partition) {
        return readAndCache(partition).map(CachedHead::head);
    }

    private Optional<CachedHead> readAndCache(PartitionId partition) {
        ItemKey key = PartitionHead.key(partition);
        long logicalTime = nextLogicalTime();
        Optional<CachedHead> read =
                items.get(key).map(item -> new CachedHead(PartitionHead.decode(key, item), logicalTime));
        cache(partition, read);
        return read;
    }

    /**
     * Returns the current heads of several partitions with few requests. Leaves out partitions that have no head, and
     * those whose head is damaged.
     */
    public Map<PartitionId, PartitionHead> readAll(List<PartitionId> partitions) {
        Map<PartitionId, PartitionHead> heads = new HashMap<>();
        for (int from = 0; from < partitions.size(); from += ItemStore.MAX_KEYS) {
            List<PartitionId> some = partitions.subList(from, Math.min(from + ItemStore.MAX_KEYS, partitions.size()));
            long logicalTime = nextLogicalTime();
            Map<ItemKey, Item> found =
                    items.getAll(some.stream().map(PartitionHead::key).collect(Collectors.toUnmodifiableSet()));
            for (PartitionId partition : some) {
                ItemKey key = PartitionHead.key(partition);
                Optional<PartitionHead> head =
                        Optional.ofNullable(found.get(key)).flatMap(item -> decode(key, item));
                cache(partition, head.map(seen -> new CachedHead(seen, logicalTime)));
                head.ifPresent(seen -> heads.put(partition, seen));
            }
        }
        return heads;
    }

    private static Optional<PartitionHead> decode(ItemKey key, Item item) {
        try {
            return Optional.of(PartitionHead.decode(key, item));
        } catch (UnreadableItemException e) {
            // skip the damaged head, so that the other partitions do not fail; read() still throws for this partition
            return Optional.empty();
        }
    }

    /**
     * Updates a head if the conditions of the update are true.
     *
     * @param update must require that the head exists, with
     *     {@link io.tidemark.layout.ItemFormatVersion#currentCondition}. Otherwise, the update could create a head for
     *     a deleted partition.
     */
    public ConditionalWriteResult<PartitionHead> update(PartitionId partition, ItemUpdate update) {
        ItemKey key = PartitionHead.key(partition);
        long logicalTime = nextLogicalTime();
        ConditionalWriteResult<PartitionHead> outcome =
                items.update(key, update).map(item -> PartitionHead.decode(key, item));
        Optional<PartitionHead> head = outcome instanceof ConditionalWriteResult.Applied<PartitionHead> applied
                ? Optional.of(applied.item())
                : ((ConditionalWriteResult.ConditionFailed<PartitionHead>) outcome).current();
        cache(partition, head.map(seen -> new CachedHead(seen, logicalTime)));
        return outcome;
    }

    private void cache(PartitionId partition, Optional<CachedHead> seen) {
        if (seen.isEmpty()) {
            cache.remove(partition);
            return;
        }
        highestObjectCutoffMs.accumulateAndGet(seen.get().head().objectCutoffMs(), Math::max);
        cache.merge(partition, seen.get(), PartitionHeadStore::newer);
    }

    /**
     * Returns the newer of two heads. Replies of the store can arrive in the wrong order, so the received head can be
     * older than the cached head.
     */
    private static CachedHead newer(CachedHead cached, CachedHead received) {
        long cachedHigh = cached.head().offsets().high();
        long receivedHigh = received.head().offsets().high();
        if (cachedHigh == receivedHigh) {
            return received.requestedAt() > cached.requestedAt() ? received : cached;
        }
        // The high watermark never decreases. So the head with the higher one is newer.
        PartitionHead newer = receivedHigh > cachedHigh ? received.head() : cached.head();
        return new CachedHead(newer, Math.max(cached.requestedAt(), received.requestedAt()));
    }
}
