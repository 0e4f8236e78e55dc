package io.tidemark.log;

import io.tidemark.layout.PartitionHead;
import io.tidemark.partition.PartitionErrorConverter;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.PartitionHeadStore.Origin;
import io.tidemark.partition.PartitionHeadStore.SeenHead;
import io.tidemark.partition.TopicAndPartitionFinder;
import io.tidemark.partition.TopicAndPartitionFinder.ResolvedPartition;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicPartition;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The one place where the readers of a server wait for new records. Thread-safe.
 *
 * <p>The watcher learns of each head that this process reads or updates. So an append, a marker or a deletion of
 * records by this process wakes the readers at once, and costs no request. To see what other processes do,
 * {@link #poll} reads the heads that this process has not seen for some time. One poll serves all readers.
 */
public final class NewRecordsWatcher {
    /** How often {@link #poll} must be called. Also the time between the polls of a partition that others write. */
    public static final Duration POLL_TICK = Duration.ofMillis(250);

    /** A waiting fetch reads batches through a cached head up to this age. */
    static final Duration MAX_HEAD_AGE = Duration.ofMillis(500);

    private static final long TICK_MS = POLL_TICK.toMillis();
    private static final long SHORT_SILENCE_MS = 10_000;
    private static final long LONG_SILENCE_MS = 60_000;

    /** A partition is still polled for this time after its last use, because a consumer pauses between fetches. */
    private static final long PAUSE_MS = 2 * TICK_MS;

    private static final long MAX_POLL_DELAY_MS = 10_000;

    /** A partition is forgotten after this time without a reader. */
    private static final long MAX_UNUSED_MS = 5_000;

    private static final Logger LOG = LoggerFactory.getLogger(NewRecordsWatcher.class);

    private final TopicAndPartitionFinder partitions;
    private final PartitionHeadStore heads;
    private final Clock clock;
    private final Map<PartitionId, WatchedPartition> watched = new HashMap<>();
    private volatile Consumer<PartitionId> subscribers = _ -> {};

    /** A partition with readers. Guarded by the lock of the watcher. */
    private static final class WatchedPartition {
        /** The waiting readers, with the offsets that each of them has seen. */
        final IdentityHashMap<CompletableFuture<Boolean>, PartitionOffsets> waiting = new IdentityHashMap<>(2);

        /** The highest offsets that this process has seen. Empty if the head is missing or could not be read. */
        Optional<PartitionOffsets> offsets = Optional.empty();

        /** Whether the partition had a reader at the last tick. */
        boolean isPolled;

        long seenMs;
        long usedMs;
        long foreignChangeMs;
        long earlierForeignChangeMs;

        /** Returns the time between polls. It is short only while another process is changing the partition. */
        long intervalMs(long nowMs) {
            long silenceMs = Math.abs(nowMs - foreignChangeMs);
            if (silenceMs < SHORT_SILENCE_MS) {
                return TICK_MS;
            }
            return silenceMs < LONG_SILENCE_MS ? 1_000 : 2_000;
        }

        /** The age is absolute, so that nothing looks fresh for long after the clock was set back. */
        long ageMs(long nowMs) {
            return Math.abs(nowMs - seenMs);
        }

        boolean isDue(long nowMs) {
            return isPolled && ageMs(nowMs) >= intervalMs(nowMs) - TICK_MS / 2;
        }

        void see(SeenHead head, boolean isOwnUpdate) {
            PartitionOffsets seen = PartitionOffsets.of(head.head());
            if (isOwnUpdate && offsets.equals(Optional.of(seen))) {
                // A read has overtaken the reply to this update, and took the change for that of another process.
                foreignChangeMs = earlierForeignChangeMs;
            } else if (!isOwnUpdate && offsets.filter(seen::isAheadOf).isPresent()) {
                earlierForeignChangeMs = foreignChangeMs;
                foreignChangeMs = head.requestedAtMs();
            }
            if (offsets.filter(known -> known.isAheadOf(seen)).isEmpty()) {
                offsets = Optional.of(seen);
            }
            seenMs = head.requestedAtMs();
        }

        /** Removes and returns the readers that have something new to read, or an error to report. */
        List<CompletableFuture<Boolean>> takeWoken() {
            List<CompletableFuture<Boolean>> woken = new ArrayList<>();
            waiting.forEach((reader, seen) -> {
                if (offsets.isEmpty() || offsets.get().isAheadOf(seen)) {
                    woken.add(reader);
                }
            });
            woken.forEach(waiting::remove);
            return woken;
        }
    }

    /** Creates a watcher. The caller must pass each head that {@code heads} sees to {@link #see}. */
    public NewRecordsWatcher(TopicAndPartitionFinder partitions, PartitionHeadStore heads, Clock clock) {
        this.partitions = partitions;
        this.heads = heads;
        this.clock = clock;
    }

    /**
     * Returns a future that completes with true when the offsets of a partition are ahead of those that the reader has
     * seen, or when the partition cannot be read. A change between the reader's fetch and this call is not missed.
     *
     * <p>To stop waiting, complete the future, for example with {@code completeOnTimeout}. Continue on an executor: the
     * thread that completes the future is in the middle of an append.
     */
    public CompletableFuture<Boolean> nextChange(Map<TopicPartition, PartitionOffsets> seen) {
        Map<PartitionId, PartitionOffsets> found = new HashMap<>();
        seen.forEach((partition, offsets) -> find(partition).ifPresent(id -> found.put(id, offsets)));
        CompletableFuture<Boolean> change = new CompletableFuture<>();
        if (found.size() < seen.size() || !register(change, found)) {
            return CompletableFuture.completedFuture(true);
        }
        CompletableFuture<Boolean> _ = change.whenComplete((_, _) -> forget(change, found.keySet()));
        return change;
    }

    private synchronized boolean register(CompletableFuture<Boolean> reader, Map<PartitionId, PartitionOffsets> seen) {
        for (Map.Entry<PartitionId, PartitionOffsets> each : seen.entrySet()) {
            if (use(each.getKey())
                    .offsets
                    .filter(known -> known.isAheadOf(each.getValue()))
                    .isPresent()) {
                return false;
            }
        }
        seen.forEach((partition, offsets) -> use(partition).waiting.put(reader, offsets));
        return true;
    }

    private synchronized void forget(CompletableFuture<Boolean> reader, Set<PartitionId> asked) {
        asked.forEach(id -> Optional.ofNullable(watched.get(id)).ifPresent(each -> each.waiting.remove(reader)));
    }

    /** Returns the offsets of a partition without a request. They are at most 2.5 seconds old, unless polls are late. */
    public Optional<PartitionOffsets> recentOffsets(TopicPartition partition) {
        return find(partition).flatMap(this::recentOffsets);
    }

    private synchronized Optional<PartitionOffsets> recentOffsets(PartitionId id) {
        WatchedPartition partition = use(id);
        long nowMs = partition.usedMs;
        // If each reader made up for a late poll with its own reads, a busy server would get even busier.
        long maxAgeMs = partition.isPolled ? MAX_POLL_DELAY_MS : partition.intervalMs(nowMs) + PAUSE_MS;
        return partition.ageMs(nowMs) <= maxAgeMs ? partition.offsets : Optional.empty();
    }

    /**
     * Returns the cached head if a waiting fetch may use it: the head is young, nothing newer is known, and its pages or
     * its tail have a record for the fetch. Every other answer needs the current head. For example, the offset of a
     * consumer that comes from another server can be above the cached high watermark.
     */
    public synchronized Optional<PartitionHead> recentHead(PartitionId id, FetchRequest request) {
        WatchedPartition partition = use(id);
        return heads.lastSeen(id)
                .filter(seen -> Math.abs(partition.usedMs - seen.requestedAtMs()) <= MAX_HEAD_AGE.toMillis())
                .map(SeenHead::head)
                .filter(head -> partition
                        .offsets
                        .filter(known -> !known.isAheadOf(PartitionOffsets.of(head)))
                        .isPresent())
                .filter(head -> hasUnmergedRecord(head, request));
    }

    private static boolean hasUnmergedRecord(PartitionHead head, FetchRequest request) {
        return request.offset() >= Math.max(head.offsets().low(), head.offsets().merged())
                && request.offset() < PartitionOffsets.of(head).end(request.isolation());
    }

    /** Returns the state of a partition that a reader uses now. A new state starts from the cached head. */
    private WatchedPartition use(PartitionId id) {
        WatchedPartition partition = watched.computeIfAbsent(id, _ -> {
            WatchedPartition added = new WatchedPartition();
            heads.lastSeen(id).ifPresent(head -> added.see(head, false));
            return added;
        });
        partition.usedMs = clock.millis();
        return partition;
    }

    private Optional<PartitionId> find(TopicPartition partition) {
        return PartitionErrorConverter.guard(partition, () -> partitions.find(partition))
                .toOptional()
                .map(ResolvedPartition::id);
    }

    /**
     * Takes note of a head, and wakes the readers that it concerns.
     *
     * @param head empty if the head is missing or cannot be read
     */
    public void see(PartitionId id, Optional<SeenHead> head, Origin origin) {
        update(id, head, origin != Origin.READ).forEach(reader -> reader.complete(true));
        if (origin == Origin.OWN_UPDATE_OF_SUBSCRIBED) {
            subscribers.accept(id);
        }
    }

    /**
     * Sets the listener for each change that this process makes to a partition with subscriptions. Only a server that
     * is alone with its stores delivers records, so there are no polls for it. It must be fast, and must not throw.
     */
    public void onSubscribedChange(Consumer<PartitionId> listener) {
        subscribers = listener;
    }

    private synchronized List<CompletableFuture<Boolean>> update(
            PartitionId id, Optional<SeenHead> head, boolean isOwnUpdate) {
        WatchedPartition partition = watched.get(id);
        if (partition == null) {
            return List.of();
        }
        if (head.isPresent()) {
            partition.see(head.get(), isOwnUpdate);
        } else {
            partition.offsets = Optional.empty();
            partition.seenMs = clock.millis();
        }
        return partition.takeWoken();
    }

    /**
     * Looks for changes by other processes, in the partitions that are due. Call this every {@link #POLL_TICK}.
     *
     * <p>A poll costs half the price of a read, and may return an old head. So it only wakes readers, and its heads
     * are not cached.
     */
    public void poll() {
        long nowMs = clock.millis();
        List<PartitionId> due = due(nowMs);
        Map<PartitionId, PartitionHead> polled = pollOrNothing(due);
        for (PartitionId id : due) {
            see(id, Optional.ofNullable(polled.get(id)).map(head -> new SeenHead(head, nowMs)), Origin.READ);
        }
    }

    private Map<PartitionId, PartitionHead> pollOrNothing(List<PartitionId> due) {
        try {
            return heads.pollAll(due);
        } catch (StoreUnavailableException e) {
            LOG.debug("cannot poll for new records; each waiting reader will check for itself", e);
            return Map.of();
        }
    }

    private synchronized List<PartitionId> due(long nowMs) {
        watched.values().removeIf(each -> each.waiting.isEmpty() && Math.abs(nowMs - each.usedMs) > MAX_UNUSED_MS);
        watched.values().forEach(each -> each.isPolled = !each.waiting.isEmpty() || nowMs - each.usedMs <= PAUSE_MS);
        return watched.entrySet().stream()
                .filter(each -> each.getValue().isDue(nowMs))
                .map(Map.Entry::getKey)
                .toList();
    }
}
