package io.tidemark.maintenance;

import io.tidemark.sweep.OrphanSweepResult;
import io.tidemark.topic.PartitionId;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Collects the results of one maintenance run for its report. Thread-safe. */
final class MaintenanceReportBuilder {
    private final Map<MaintenanceStepName, Integer> done = new EnumMap<>(MaintenanceStepName.class);
    private final MaintenanceFailureLog failures = new MaintenanceFailureLog();
    private Optional<OrphanSweepResult> swept = Optional.empty();
    private Optional<Instant> oldestUnmerged = Optional.empty();
    private final Set<PartitionId> visited = new HashSet<>();
    private final Set<PartitionId> heldForTables = new HashSet<>();
    private final Set<PartitionId> partitionsLeftDue = new HashSet<>();
    private Optional<Instant> oldestDue = Optional.empty();
    private int leftDue;

    synchronized void visited(PartitionId partition) {
        visited.add(partition);
    }

    synchronized void heldForTable(PartitionId partition) {
        heldForTables.add(partition);
    }

    synchronized void leftDue() {
        leftDue++;
    }

    synchronized void leftDue(PartitionId partition) {
        partitionsLeftDue.add(partition);
    }

    synchronized void dueSince(Instant oldest) {
        oldestDue = Optional.of(oldestDue.filter(oldest::isAfter).orElse(oldest));
    }

    synchronized void done(MaintenanceStepName step) {
        done.merge(step, 1, Integer::sum);
    }

    synchronized boolean hasDone(MaintenanceStepName step) {
        return done.containsKey(step);
    }

    MaintenanceFailureLog failures() {
        return failures;
    }

    /** Records a sweep. The report adds up the sweeps of one run. */
    synchronized void swept(OrphanSweepResult result) {
        swept = Optional.of(swept.map(result::after).orElse(result));
    }

    synchronized boolean hasUnfinishedSweep() {
        return swept.filter(result -> !result.finished()).isPresent();
    }

    /**
     * Records since when a partition's batches have waited to be merged into a segment. The report shows the longest
     * wait of all partitions.
     */
    synchronized void unmergedSince(Instant time) {
        if (oldestUnmerged.isEmpty() || time.isBefore(oldestUnmerged.get())) {
            oldestUnmerged = Optional.of(time);
        }
    }

    synchronized MaintenanceReport build(MaintenanceTimeLimits time, Optional<Duration> sinceLastRun) {
        // A long run sees pages that were sealed after its start.
        Optional<Duration> mergeLag = oldestUnmerged
                .map(oldest -> Duration.between(oldest, time.start()))
                .map(lag -> lag.isNegative() ? Duration.ZERO : lag);
        return new MaintenanceReport(
                visited.size(),
                leftDue + partitionsLeftDue.size() + failures.throttled(),
                done,
                failures.skippedSteps(),
                failures.failedSteps(),
                swept,
                new MaintenanceReport.Lags(
                        sinceLastRun, mergeLag, oldestDue.map(oldest -> Duration.between(oldest, time.start()))),
                time.elapsed(),
                heldForTables.size());
    }
}
