package io.tidemark.maintenance;

import io.tidemark.sweep.OrphanSweepResult;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/** Collects the results of one maintenance run for its report. Thread-safe. */
final class MaintenanceReportBuilder {
    private final Map<MaintenanceStepName, Integer> done = new EnumMap<>(MaintenanceStepName.class);
    private final MaintenanceFailureLog failures = new MaintenanceFailureLog();
    private Optional<OrphanSweepResult> swept = Optional.empty();
    private Optional<Instant> oldestUnmerged = Optional.empty();
    private int visited;
    private int leftDue;

    synchronized void visited() {
        visited++;
    }

    synchronized void leftDue() {
        leftDue++;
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

    synchronized void swept(OrphanSweepResult result) {
        swept = Optional.of(result);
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
        Optional<Duration> mergeLag = oldestUnmerged.map(oldest -> Duration.between(oldest, time.start()));
        return new MaintenanceReport(
                visited,
                leftDue,
                done,
                failures.skippedSteps(),
                failures.failedSteps(),
                swept,
                new MaintenanceReport.Lags(sinceLastRun, mergeLag),
                time.elapsed());
    }
}
