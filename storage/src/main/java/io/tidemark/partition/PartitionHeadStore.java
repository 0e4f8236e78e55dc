package io.tidemark.partition;

import io.tidemark.concurrent.HeapShare;
import io.tidemark.concurrent.LruCache;
import io.tidemark.layout.ErasureLink;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.UnreadableItemException;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ForwardingItemStore;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.PartitionId;
import java.lang.ref.WeakReference;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Reads and updates the heads of partitions. Caches the newest head of each partition that it has seen. Thread-safe.
 *
 * <p>A cached head may be stale. So an update needs a condition for each value of the cached head that it relies on.
 */
public final class PartitionHeadStore {
    private final ItemStore items;
    private final InstantSource clock;
    private final LruCache<PartitionId, Entry> cache;
    private final AtomicLong logicalClock;
    private final AtomicLong highestObjectCutoffMs;
    private final AtomicReference<Listener> listener;

    /** Creates a store for callers that do not ask for the age of a head. */
    public PartitionHeadStore(ItemStore items) {
        this(items, InstantSource.fixed(Instant.EPOCH));
    }

    public PartitionHeadStore(ItemStore items, InstantSource clock) {
        this.items = items;
        this.clock = clock;
        this.cache = new LruCache<>(HeapShare.PARTITION_HEADS.bytes(), Entry::heapBytes);
        this.logicalClock = new AtomicLong();
        this.highestObjectCutoffMs = new AtomicLong();
        this.listener = new AtomicReference<>((_, _, _) -> {});
    }

    /**
     * Creates a store that shares the cache and the listener of {@code shared}, but sends its requests to
     * {@code items}.
     */
    public PartitionHeadStore(ItemStore items, PartitionHeadStore shared) {
        this.items = items;
        this.clock = shared.clock;
        this.cache = shared.cache;
        this.logicalClock = shared.logicalClock;
        this.highestObjectCutoffMs = shared.highestObjectCutoffMs;
        this.listener = shared.listener;
    }

    /**
     * Is notified of each head that was read or updated, after the head is cached. Must be fast, and must not throw.
     */
    @FunctionalInterface
    public interface Listener {
        /** @param head empty if the head is missing or damaged */
        void see(PartitionId partition, Optional<SeenHead> head, Origin origin);
    }

    /** How this process got a head. */
    public enum Origin {
        /** The head was read, or was returned by an update whose condition failed. */
        READ,
        OWN_UPDATE,
        /** An update of a partition that has subscriptions. On AWS, DynamoDB Streams reports such an update. */
        OWN_UPDATE_OF_SUBSCRIBED;

        private static Origin ofUpdate(Item head) {
            Optional<ItemValue> flag = head.attribute(PartitionHead.SUBSCRIBED_FLAG.attribute());
            return flag.equals(Optional.of(PartitionHead.SUBSCRIBED)) ? OWN_UPDATE_OF_SUBSCRIBED : OWN_UPDATE;
        }
    }

    /** A head, and the time on this process's clock when it was requested from the store. */
    public record SeenHead(PartitionHead head, long requestedAtMs) {}

    /** The moment at which a request to the store began. */
    private record Moment(long logicalTime, long timeMs) {}

    /**
     * A decoded head and the item that it came from. A local store returns the same item instance until the item
     * changes, so the head needs to be decoded only once.
     */
    private record Decoded(PartitionHead head, WeakReference<Item> source) {
        Decoded(ItemKey key, Item item) {
            this(PartitionHead.decode(key, item), new WeakReference<>(item));
        }
    }

    private record Entry(Decoded decoded, Moment requested) {
        PartitionHead head() {
            return decoded.head();
        }

        CachedHead cached() {
            return new CachedHead(head(), requested.logicalTime());
        }

        SeenHead seen() {
            return new SeenHead(head(), requested.timeMs());
        }

        /** Returns an estimate of the heap that this entry takes. */
        int heapBytes() {
            return 650
                    + 150 * (head().tail().size() + head().transactions().open().size())
                    + 300 * head().producers().size();
        }
    }

    public void setListener(Listener newListener) {
        listener.set(newListener);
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
        return cache.get(partition).map(Entry::cached);
    }

    /** Returns the cached head, together with the time at which it was requested. */
    public Optional<SeenHead> lastSeen(PartitionId partition) {
        return cache.get(partition).map(Entry::seen);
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
        Moment requested = thisMoment();
        Optional<Decoded> read = items.get(key).map(item -> decode(partition, key, item));
        cache(partition, read, requested, Origin.READ);
        return read.map(decoded -> new CachedHead(decoded.head(), requested.logicalTime()));
    }

    private Decoded decode(PartitionId partition, ItemKey key, Item item) {
        return cache.get(partition)
                .map(Entry::decoded)
                .filter(known -> known.source().refersTo(item))
                .orElseGet(() -> new Decoded(key, item));
    }

    private Moment thisMoment() {
        return new Moment(nextLogicalTime(), clock.millis());
    }

    /**
     * Returns the current heads of several partitions with few requests. Leaves out partitions that have no head, and
     * those whose head is damaged.
     */
    public Map<PartitionId, PartitionHead> readAll(List<PartitionId> partitions) {
        Moment requested = thisMoment();
        return readAll(partitions, items::getAll, (partition, head) -> cache(partition, head, requested, Origin.READ));
    }

    /**
     * Works like {@link #readAll(List)} at half the price, but the heads may be stale. They are not cached, because a
     * cached head must include all writes that had completed before it was requested.
     */
    public Map<PartitionId, PartitionHead> pollAll(List<PartitionId> partitions) {
        return readAll(partitions, items::getAllEventuallyConsistent, (_, _) -> {});
    }

    /**
     * Call this before deleting the heads of a topic. A restore can bring the topic back, and must then know whether it
     * has had erasures without a record.
     */
    public void closeErasureChains(List<PartitionId> partitions, Instant now) {
        ErasureLink.closing(readAll(partitions), now).forEach(link -> link.store(items));
    }

    private Map<PartitionId, PartitionHead> readAll(
            List<PartitionId> partitions,
            Function<Set<ItemKey>, Map<ItemKey, Item>> read,
            BiConsumer<PartitionId, Optional<Decoded>> seen) {
        Map<PartitionId, PartitionHead> heads = new HashMap<>();
        for (int from = 0; from < partitions.size(); from += ItemStore.MAX_KEYS) {
            Map<ItemKey, PartitionId> some = new LinkedHashMap<>();
            partitions
                    .subList(from, Math.min(from + ItemStore.MAX_KEYS, partitions.size()))
                    .forEach(partition -> some.put(PartitionHead.key(partition), partition));
            Map<ItemKey, Item> found = read.apply(some.keySet());
            some.forEach((key, partition) -> {
                Optional<Decoded> head =
                        Optional.ofNullable(found.get(key)).flatMap(item -> decodeIfSound(partition, key, item));
                head.ifPresent(decoded -> heads.put(partition, decoded.head()));
                seen.accept(partition, head);
            });
        }
        return heads;
    }

    private Optional<Decoded> decodeIfSound(PartitionId partition, ItemKey key, Item item) {
        try {
            return Optional.of(decode(partition, key, item));
        } catch (UnreadableItemException _) {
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
        Moment requested = thisMoment();
        ConditionalWriteResult<Item> written = items.update(key, update);
        ConditionalWriteResult<Decoded> outcome = written.map(item -> decode(partition, key, item));
        Optional<Decoded> head = switch (outcome) {
            case ConditionalWriteResult.Applied(var item) -> Optional.of(item);
            case ConditionalWriteResult.ConditionFailed(var current) -> current;
        };
        Origin origin = written instanceof ConditionalWriteResult.Applied<Item> applied
                ? Origin.ofUpdate(applied.item())
                : Origin.READ;
        cache(partition, head, requested, origin);
        return outcome.map(Decoded::head);
    }

    /**
     * Returns the item store for the parts of this process that update heads without this object, such as maintenance.
     * Their updates then reach the cache and the listener too.
     */
    public ItemStore observedItems() {
        return new ForwardingItemStore(items) {
            @Override
            public ConditionalWriteResult<Item> update(ItemKey key, ItemUpdate update) {
                Moment requested = thisMoment();
                ConditionalWriteResult<Item> outcome = super.update(key, update);
                if (outcome instanceof ConditionalWriteResult.Applied<Item> applied) {
                    PartitionHead.partitionOf(key)
                            .ifPresent(partition -> cache(
                                    partition,
                                    decodeIfSound(partition, key, applied.item()),
                                    requested,
                                    Origin.ofUpdate(applied.item())));
                }
                return outcome;
            }
        };
    }

    private void cache(PartitionId partition, Optional<Decoded> head, Moment requested, Origin origin) {
        Optional<Entry> received = head.map(seen -> new Entry(seen, requested));
        if (received.isPresent()) {
            highestObjectCutoffMs.accumulateAndGet(received.get().head().objectCutoffMs(), Math::max);
            cache.merge(partition, received.get(), PartitionHeadStore::newer);
        } else {
            cache.remove(partition);
        }
        listener.get().see(partition, received.map(Entry::seen), origin);
    }

    /**
     * Returns the newer of two heads. Requests and responses can overtake each other, so the head that was requested
     * later can be the older one.
     */
    private static Entry newer(Entry cached, Entry received) {
        boolean isInOrder =
                received.requested().logicalTime() > cached.requested().logicalTime();
        Entry later = isInOrder ? received : cached;
        Entry earlier = isInOrder ? cached : received;
        return isAhead(earlier.head(), later.head()) ? new Entry(earlier.decoded(), later.requested()) : later;
    }

    /** Returns whether {@code head} is provably newer than {@code other}, by comparing offsets that never decrease. */
    private static boolean isAhead(PartitionHead head, PartitionHead other) {
        return head.offsets().high() > other.offsets().high()
                || head.offsets().low() > other.offsets().low()
                || head.offsets().sealed() > other.offsets().sealed()
                || head.lastStableOffset() > other.lastStableOffset();
    }
}
