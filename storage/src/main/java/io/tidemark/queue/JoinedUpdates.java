package io.tidemark.queue;

import io.tidemark.concurrent.ConcurrentWriteBatcher;
import io.tidemark.layout.LeaseToken;
import io.tidemark.layout.ShareItem;
import io.tidemark.layout.ShareUpdate;
import io.tidemark.log.PartitionOffsets;
import io.tidemark.store.RuntimeEnvironment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Changes share items for the share consumers of a server. Requests that arrive during an update of their item share
 * the next one, so they never conflict with each other. Thread-safe.
 *
 * <p>It plans twice. A trial on the cached item shows which offsets the requests would claim. These are read, so that
 * the real claims can end where batches end, and fit into the responses.
 */
final class JoinedUpdates {
    /** The lease that is taken, its two parts, and the claim. */
    private static final int LEASES_OF_DEMAND = 4;

    /** Offsets that were not sent get a lease of their own. */
    private static final int LEASES_OF_CORRECTION = 2;

    private final QueueFinder queues;
    private final ShareStore shares;
    private final ShareCache cache;
    private final BatchReader reader;
    private final RuntimeEnvironment environment;
    private final Map<QueuePartition, Line> lines = new ConcurrentHashMap<>();

    /**
     * What one request wants.
     *
     * @param acknowledgements all of them apply, or none
     * @param isWholeAnswer whether the request wants records of no other partition
     */
    record Change(
            OpenQueue queue,
            List<Acknowledgement> acknowledgements,
            List<Correction> corrections,
            Optional<BatchDemand> demand,
            Duration lockTime,
            boolean isWholeAnswer) {
        static Change correcting(OpenQueue queue, List<Correction> corrections) {
            return new Change(queue, List.of(), corrections, Optional.empty(), Duration.ZERO, false);
        }

        int leases() {
            return (int) acknowledgements.stream()
                            .map(Acknowledgement::lock)
                            .distinct()
                            .count()
                    + LEASES_OF_CORRECTION
                            * (int) corrections.stream()
                                    .map(Correction::token)
                                    .distinct()
                                    .count()
                    + (demand.isPresent() ? LEASES_OF_DEMAND : 0);
        }
    }

    /** @param ahead has the batches of the request's claim, unless another process has claimed first */
    record Changed(SharedPartition partition, boolean isAcknowledged, List<LeaseToken> acquired, ReadWindow ahead) {}

    private record Planned(boolean isAcknowledged, List<LeaseToken> acquired) {}

    /** The requests for one item. It exists only while there are some. */
    private record Line(ConcurrentWriteBatcher<Change, Changed> batcher, int requests) {}

    JoinedUpdates(
            QueueFinder queues,
            ShareStore shares,
            ShareCache cache,
            BatchReader reader,
            RuntimeEnvironment environment) {
        this.queues = queues;
        this.shares = shares;
        this.cache = cache;
        this.reader = reader;
        this.environment = environment;
    }

    /** Throws like {@link ShareStore#update}. */
    Changed apply(QueuePartition partition, Change change) {
        Line line = lines.compute(
                partition, (_, old) -> old == null ? newLine(partition) : new Line(old.batcher(), old.requests() + 1));
        try {
            return line.batcher().run(change);
        } finally {
            lines.computeIfPresent(
                    partition, (_, old) -> old.requests() == 1 ? null : new Line(old.batcher(), old.requests() - 1));
        }
    }

    private Line newLine(QueuePartition partition) {
        return new Line(
                new ConcurrentWriteBatcher<>(
                        new ConcurrentWriteBatcher.CommitLimits<>(1, Change::leases, ShareUpdate.MAX_LEASES),
                        environment.sleeper()::await,
                        changes -> commit(partition, changes)),
                1);
    }

    private List<Supplier<Changed>> commit(QueuePartition partition, List<Change> changes) {
        OpenQueue queue = changes.getLast().queue();
        PartitionOffsets offsets = reader.offsets(partition);
        // A cached item could call a lock lost or finished that is held. Only an update that applies proves it right.
        ShareItem seen = cache.lastSeen(queue, partition)
                .filter(cached -> holdsAll(shares.plan(queue, cached, offsets), changes))
                .orElseGet(() -> cache.remember(
                        partition, queues.partition(queue, partition.number()).share()));
        ReadWindow ahead = readAhead(queue, partition, shares.plan(queue, seen, offsets), changes);

        ShareStore.Updated<List<Planned>> updated;
        try {
            updated = shares.update(
                    new SharedPartition(queue, partition.number(), reader.head(partition), seen),
                    (plan, hadConflict) -> plan(plan, changes, Optional.of(ahead), hadConflict));
        } catch (RuntimeException e) {
            cache.forget(partition);
            throw e;
        }
        ShareItem after = updated.partition().share();
        if (!after.equals(seen)) {
            cache.remember(partition, after);
            if (shares.plan(queue, after, offsets).acquirable() > 0) {
                cache.wake(partition);
            }
        }
        return updated.result().stream()
                .<Supplier<Changed>>map(
                        each -> () -> new Changed(updated.partition(), each.isAcknowledged(), each.acquired(), ahead))
                .toList();
    }

    private static boolean holdsAll(SharePlan plan, List<Change> changes) {
        return changes.stream()
                .allMatch(change -> change.corrections().stream().allMatch(each -> plan.hasLease(each.token()))
                        && change.acknowledgements().stream()
                                .allMatch(each -> plan.resultOf(each) == Acknowledgement.Result.APPLIED));
    }

    private ReadWindow readAhead(OpenQueue queue, QueuePartition partition, SharePlan trial, List<Change> changes) {
        List<BatchDemand> demands =
                changes.stream().flatMap(change -> change.demand().stream()).toList();
        if (demands.isEmpty()) {
            return ReadWindow.NONE;
        }
        plan(trial, changes, Optional.empty(), false);
        ShareUpdate update = trial.update();
        int claimed =
                update.claims().stream().mapToInt(ShareUpdate.Claim::offsets).sum();
        return claimed == 0
                ? ReadWindow.NONE
                : reader.read(
                        queue,
                        partition.number(),
                        new OffsetRange(update.start(), update.start() + claimed),
                        demands.stream().mapToInt(BatchDemand::maxBytes).sum(),
                        demands.get(0).buffers());
    }

    /** @param ahead empty in the trial */
    private static List<Planned> plan(
            SharePlan plan, List<Change> changes, Optional<ReadWindow> ahead, boolean hadConflict) {
        // All acknowledgements come first. They make room for the claims, and free records for all requests.
        List<Boolean> acknowledged =
                changes.stream().map(change -> settle(plan, change)).toList();
        List<Planned> planned = new ArrayList<>();
        boolean hasRead = true;
        for (Change change : changes) {
            List<LeaseToken> acquired = List.of();
            if (change.demand().isPresent()) {
                if (hasRead) {
                    plan.jumpOver(ahead.map(ReadWindow::emptyStart).orElse(OffsetRange.NONE));
                }
                if (hadConflict) {
                    acquired = plan.acquire(
                            change.demand().get().maxRecords(), change.lockTime(), true, change.isWholeAnswer());
                } else {
                    acquired = acquireInOrder(plan, change, ahead, hasRead);
                }
                hasRead = false;
            }
            planned.add(new Planned(acknowledged.get(planned.size()), acquired));
        }
        return planned;
    }

    private static boolean settle(SharePlan plan, Change change) {
        change.corrections().forEach(plan::correct);
        if (change.acknowledgements().stream()
                .anyMatch(each -> plan.resultOf(each) == Acknowledgement.Result.LOCK_LOST)) {
            return false;
        }
        change.acknowledgements().forEach(each -> plan.acknowledge(each, change.lockTime()));
        return true;
    }

    private static List<LeaseToken> acquireInOrder(
            SharePlan plan, Change change, Optional<ReadWindow> ahead, boolean hasRead) {
        BatchDemand demand = change.demand().orElseThrow();
        return plan.acquireInOrder(
                demand.maxRecords(),
                change.lockTime(),
                (from, wanted) -> ahead.map(window -> window.claimSize(from, wanted, demand, hasRead))
                        .orElse(wanted),
                change.isWholeAnswer());
    }
}
