package io.tidemark.maintenance;

import io.tidemark.concurrent.ParallelLoop;
import io.tidemark.layout.PartitionMaintenanceTask;
import io.tidemark.topic.PartitionId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which partitions of a group one run visits, while other runs go through the same queue.
 *
 * <p>Neighbours share objects, so a group should stay with one run. The run that claims its first partition claims the
 * others too. All other runs pass on to the next group.
 *
 * <p>A claim only saves work. A run with selected topics or steps, or one of release 0.8.0, bypasses it. Then the head decides.
 */
final class GroupClaimer {
    /** A claim ends at a random time within this many milliseconds, so that each run has its own queue entry. */
    static final int SPREAD_MS = 60_000;

    private static final int CALLS_AT_ONCE = 8;
    private static final Logger LOG = LoggerFactory.getLogger(GroupClaimer.class);

    private final ParallelLoop loop;
    private final MaintenanceTimeLimits time;
    private final BiConsumer<QueuedPartition, RuntimeException> fail;

    /** A refused claim costs three writes. So after the first one, the run reads an entry before it claims a group. */
    private boolean hasRivals;

    GroupClaimer(Executor executor, MaintenanceTimeLimits time, BiConsumer<QueuedPartition, RuntimeException> fail) {
        this.loop = new ParallelLoop(executor, CALLS_AT_ONCE);
        this.time = time;
        this.fail = fail;
    }

    /**
     * Returns the entries whose partitions no run has claimed. Appends add entries while a run merges, and a second run
     * would repeat that merge. A claim is written before its entry is deleted, so a reader sees at least one of them.
     */
    static List<PartitionMaintenanceTask> unclaimed(
            List<PartitionMaintenanceTask> due,
            MaintenanceQueue queue,
            Executor executor,
            MaintenanceTimeLimits time,
            MaintenanceFailureLog failures) {
        Instant latestEnd = time.start()
                .plus(time.elapsed())
                .plus(MaintenanceRunner.MAX_RUN_TIME)
                .plusMillis(2L * SPREAD_MS);
        Set<PartitionId> claimed = ConcurrentHashMap.newKeySet();
        List<String> shards =
                due.stream().map(entry -> entry.key().partitionKey()).distinct().toList();
        new ParallelLoop(executor, CALLS_AT_ONCE).forEach(shards, shard -> {
            try {
                if (!time.isOverForPartitions()) {
                    claimed.addAll(queue.claimed(shard, time.start(), latestEnd));
                }
            } catch (RuntimeException e) {
                failures.failed(Optional.empty(), "claims of " + shard, e);
            }
        });
        if (!claimed.isEmpty()) {
            LOG.info(
                    "skipping partitions that other runs have claimed for up to 16 minutes, partitions={}",
                    claimed.size());
        }
        return due.stream()
                .filter(entry -> !claimed.contains(entry.partition()))
                .toList();
    }

    /**
     * Returns the partitions for which this run is responsible. When its time is over, it claims no more of them.
     *
     * <p>It stops at the first refusal. So if two runs cut their groups differently, each still gets neighbours.
     */
    List<QueuedPartition> claim(List<QueuedPartition> group, Instant until) {
        Set<QueuedPartition> own = ConcurrentHashMap.newKeySet();
        AtomicBoolean isRefused = new AtomicBoolean();
        BiConsumer<QueuedPartition, Boolean> claim = (queued, readsFirst) -> {
            if (isRefused.get()) {
                return;
            }
            try {
                if (time.isOverForPartitions()) {
                    own.add(queued);
                } else if (readsFirst && !queued.isStillQueued()) {
                    isRefused.set(true);
                } else if (queued.claim(until)) {
                    own.add(queued);
                } else {
                    isRefused.set(true);
                }
            } catch (RuntimeException e) {
                fail.accept(queued, e);
            }
        };
        claim.accept(group.get(0), hasRivals);
        loop.forEach(group.subList(1, group.size()), queued -> claim.accept(queued, false));
        hasRivals |= isRefused.get();
        return group.stream().filter(own::contains).toList();
    }
}
