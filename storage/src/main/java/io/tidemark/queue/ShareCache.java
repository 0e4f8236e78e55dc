package io.tidemark.queue;

import io.tidemark.concurrent.LruCache;
import io.tidemark.layout.ShareItem;
import java.time.Clock;
import java.util.Collection;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The share items that a server has last seen, and the consumers that wait for them to change. Thread-safe.
 *
 * <p>An item may be stale at any age. That costs a failed write, or hides work until the item is read again.
 */
final class ShareCache {
    /** Another process can release the records of a lease at any time. */
    private static final long MAX_AGE_WITH_LEASES_MS = 2_000;

    /** Without leases, only a seek or a worker of another process that fails can make an old offset due. */
    private static final long MAX_AGE_MS = 30_000;

    private static final int MAX_ITEMS = 10_000;

    private final Clock clock;
    private final LruCache<QueuePartition, Seen> items = LruCache.ofVaryingEntries(MAX_ITEMS, Seen::heapBytes);
    private final Map<QueuePartition, IdentityHashMap<CompletableFuture<Boolean>, Boolean>> waiting = new HashMap<>();

    private record Seen(ShareItem item, long atMs) {
        int heapBytes() {
            return (int) (LruCache.SMALL_ENTRY_BYTES * (2 + item.count()) + Long.BYTES * item.span());
        }

        boolean isRecent(long nowMs) {
            return Math.abs(nowMs - atMs) < (item.leases().isEmpty() ? MAX_AGE_MS : MAX_AGE_WITH_LEASES_MS);
        }
    }

    ShareCache(Clock clock) {
        this.clock = clock;
    }

    /** Returns the item of any age. That is enough to plan a write, because the write has conditions. */
    Optional<ShareItem> lastSeen(OpenQueue queue, QueuePartition partition) {
        return find(queue, partition).map(Seen::item);
    }

    /** Returns whether there is an item that need not be read again yet. */
    boolean isRecent(OpenQueue queue, QueuePartition partition) {
        return find(queue, partition)
                .filter(seen -> seen.isRecent(clock.millis()))
                .isPresent();
    }

    private Optional<Seen> find(OpenQueue queue, QueuePartition partition) {
        return items.get(partition)
                .filter(seen -> seen.item().queueId() == queue.entry().queueId());
    }

    ShareItem remember(QueuePartition partition, ShareItem item) {
        items.put(partition, new Seen(item, clock.millis()));
        return item;
    }

    void forget(QueuePartition partition) {
        items.remove(partition);
    }

    void forget(OpenQueue queue) {
        queue.partitions()
                .forEach(number ->
                        forget(new QueuePartition(queue.name(), queue.topic().partition(number))));
    }

    /** Lets {@link #wake} complete the future, until somebody else has completed it. */
    void await(Collection<QueuePartition> partitions, CompletableFuture<Boolean> consumer) {
        List<QueuePartition> awaited = List.copyOf(partitions);
        synchronized (waiting) {
            awaited.forEach(partition -> waiting.computeIfAbsent(partition, _ -> new IdentityHashMap<>(2))
                    .put(consumer, true));
        }
        CompletableFuture<Boolean> _ = consumer.whenComplete((_, _) -> {
            synchronized (waiting) {
                awaited.forEach(partition -> waiting.computeIfPresent(partition, (_, consumers) -> {
                    consumers.remove(consumer);
                    return consumers.isEmpty() ? null : consumers;
                }));
            }
        });
    }

    void wake(QueuePartition partition) {
        List<CompletableFuture<Boolean>> woken;
        synchronized (waiting) {
            woken = List.copyOf(
                    waiting.getOrDefault(partition, new IdentityHashMap<>(0)).keySet());
        }
        woken.forEach(consumer -> consumer.complete(true));
    }
}
