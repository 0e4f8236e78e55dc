package io.tidemark.server.kafka.records;

import io.tidemark.log.PartitionOffsets;
import io.tidemark.log.PartitionOffsetsAndSize;
import io.tidemark.record.ResultOrError;
import io.tidemark.topic.TopicPartition;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Wakes Fetch requests that wait for new records. One poll of a partition serves all fetches that wait for it.
 * Thread-safe.
 *
 * <p>Appends of this process wake the fetches at once, through {@link #changed}. To see the appends of other processes,
 * {@link #checkDuePartitions} polls the offsets of many partitions together. The longer a partition is idle, the less
 * often it is polled.
 */
final class NewRecordsWatcher {
    /** How often {@link #checkDuePartitions} must be called. */
    static final Duration CHECK_INTERVAL = Duration.ofMillis(250);

    private static final long FIRST_SILENCE_MS = 10_000;
    private static final long LONG_SILENCE_MS = 60_000;

    /** How long the cached offsets of a partition are kept after its last fetch, unless a fetch is still waiting. */
    private static final long MAX_UNUSED_MS = 5_000;

    private final Function<List<TopicPartition>, List<ResultOrError<PartitionOffsetsAndSize>>> reader;
    private final Clock clock;
    private final Map<TopicPartition, WatchedPartition> partitions = new HashMap<>();

    /** The state of a watched partition. Guarded by the lock of the {@link NewRecordsWatcher}. */
    private static final class WatchedPartition {
        final Set<Runnable> waiting = new HashSet<>();
        /** The offsets from the last read; empty if the partition has changed since that read. */
        Optional<PartitionOffsets> offsets = Optional.empty();

        long changeCount;
        long lastReadMs;
        long lastChangeMs;
        long lastUseMs;

        WatchedPartition(long nowMs) {
            this.lastChangeMs = nowMs;
        }

        long intervalMs(long nowMs) {
            long silenceMs = nowMs - lastChangeMs;
            if (silenceMs < FIRST_SILENCE_MS) {
                return CHECK_INTERVAL.toMillis();
            }
            return silenceMs < LONG_SILENCE_MS ? 1_000 : 2_000;
        }

        /**
         * Returns whether to poll this partition's offsets now. Polls are aligned with the clock: for example, at every
         * full second. So all partitions with the same interval are polled together.
         */
        boolean isDue(long nowMs) {
            long intervalMs = intervalMs(nowMs);
            return !waiting.isEmpty() && nowMs / intervalMs != lastReadMs / intervalMs;
        }
    }

    /**
     * A partition that must be checked for new records.
     *
     * @param changeCount how often the partition has changed so far. A change during the check makes its result stale.
     */
    private record DuePartition(TopicPartition partition, long changeCount) {}

    /**
     * Creates a watcher that polls partitions for new records.
     *
     * @param reader reads the offsets of several partitions at once
     */
    NewRecordsWatcher(
            Function<List<TopicPartition>, List<ResultOrError<PartitionOffsetsAndSize>>> reader, Clock clock) {
        this.reader = reader;
        this.clock = clock;
    }

    /**
     * Starts to watch the partitions, and returns how many times they have changed in total. Call this method before
     * reading records. Otherwise {@link #nextChange} can miss an append that happens during the read.
     */
    synchronized long startWatching(Collection<TopicPartition> asked) {
        long nowMs = clock.millis();
        long changes = 0;
        for (TopicPartition partition : asked) {
            WatchedPartition watched = partitions.computeIfAbsent(partition, key -> new WatchedPartition(nowMs));
            watched.lastUseMs = nowMs;
            changes += watched.changeCount;
        }
        return changes;
    }

    /** Returns the cached offsets of a partition; empty if they are missing or stale. */
    synchronized Optional<PartitionOffsets> recentOffsets(TopicPartition partition) {
        long nowMs = clock.millis();
        return Optional.ofNullable(partitions.get(partition))
                .filter(watched ->
                        nowMs - watched.lastReadMs <= watched.intervalMs(nowMs) + 2 * CHECK_INTERVAL.toMillis())
                .flatMap(watched -> watched.offsets);
    }

    /**
     * Lets a fetch wait for new records. The future completes with true when one of the fetch's partitions changes.
     *
     * @param seen the partitions, with the offsets that the fetch saw when it read them
     * @param changes the result of {@link #startWatching} from before that read. If a partition has changed since then,
     *     the future completes at once, because the fetch may have missed an append.
     */
    CompletableFuture<Boolean> nextChange(Map<TopicPartition, PartitionOffsets> seen, long changes) {
        CompletableFuture<Boolean> change = new CompletableFuture<>();
        Runnable wake = () -> change.complete(true);
        if (!register(wake, seen, changes)) {
            return CompletableFuture.completedFuture(true);
        }
        CompletableFuture<Boolean> unused = change.whenComplete((done, failure) -> forget(wake, seen.keySet()));
        return change;
    }

    private synchronized boolean register(Runnable wake, Map<TopicPartition, PartitionOffsets> seen, long changes) {
        if (startWatching(seen.keySet()) != changes) {
            return false;
        }
        long nowMs = clock.millis();
        seen.forEach((partition, offsets) -> {
            WatchedPartition watched =
                    Optional.ofNullable(partitions.get(partition)).orElseThrow();
            if (watched.offsets.isEmpty()) {
                watched.offsets = Optional.of(offsets);
                watched.lastReadMs = nowMs;
            }
            watched.waiting.add(wake);
        });
        return true;
    }

    private synchronized void forget(Runnable wake, Collection<TopicPartition> asked) {
        asked.forEach(partition ->
                Optional.ofNullable(partitions.get(partition)).ifPresent(watched -> watched.waiting.remove(wake)));
    }

    /** Wakes the fetches that wait for this partition. Called after each append of this process. */
    void changed(TopicPartition partition) {
        List<Runnable> woken;
        synchronized (this) {
            WatchedPartition watched = partitions.get(partition);
            if (watched == null) {
                return;
            }
            woken = change(watched, Optional.empty());
        }
        woken.forEach(Runnable::run);
    }

    /** Marks a partition as changed, and returns the waiting fetches. Wake them only after releasing the lock. */
    private List<Runnable> change(WatchedPartition watched, Optional<PartitionOffsets> offsets) {
        watched.offsets = offsets;
        watched.changeCount++;
        watched.lastChangeMs = clock.millis();
        List<Runnable> waiting = List.copyOf(watched.waiting);
        watched.waiting.clear();
        return waiting;
    }

    /** Reads the offsets of each partition whose poll interval has passed. Wakes its fetches if the offsets changed. */
    void checkDuePartitions() {
        read(due(false));
    }

    /**
     * Reads the offsets of all watched partitions. Called after a transaction has ended, because the last stable offset
     * of its partitions has changed.
     */
    void checkAllPartitions() {
        read(due(true));
    }

    private synchronized List<DuePartition> due(boolean all) {
        long nowMs = clock.millis();
        partitions.values().removeIf(watched -> watched.waiting.isEmpty() && nowMs - watched.lastUseMs > MAX_UNUSED_MS);
        List<DuePartition> due = new ArrayList<>();
        partitions.forEach((partition, watched) -> {
            if (all || watched.isDue(nowMs)) {
                watched.lastReadMs = nowMs;
                due.add(new DuePartition(partition, watched.changeCount));
            }
        });
        return due;
    }

    private void read(List<DuePartition> due) {
        if (due.isEmpty()) {
            return;
        }
        List<ResultOrError<PartitionOffsetsAndSize>> answers =
                reader.apply(due.stream().map(DuePartition::partition).toList());
        for (int i = 0; i < due.size(); i++) {
            Optional<PartitionOffsets> offsets =
                    answers.get(i) instanceof ResultOrError.Success<PartitionOffsetsAndSize> success
                            ? Optional.of(success.value().offsets())
                            : Optional.empty();
            update(due.get(i), offsets).forEach(Runnable::run);
        }
    }

    /**
     * Caches the polled offsets of a partition if they have changed, and returns the fetches to wake.
     *
     * @param offsets empty if the poll failed. The fetches are then woken too, so that they report the error.
     */
    private synchronized List<Runnable> update(DuePartition read, Optional<PartitionOffsets> offsets) {
        return Optional.ofNullable(partitions.get(read.partition()))
                // Ignore the polled offsets if the partition changed during the poll: they may be stale.
                .filter(watched -> watched.changeCount == read.changeCount())
                .filter(watched -> offsets.isEmpty() || !watched.offsets.equals(offsets))
                .map(watched -> change(watched, offsets))
                .orElse(List.of());
    }
}
