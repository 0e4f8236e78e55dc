package io.tidemark.maintenance;

import io.tidemark.sweep.OrphanSweepResult;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Results of one maintenance run.
 *
 * @param partitionsVisited number of partitions that were handled
 * @param leftDue number of partitions and transactions that this run had no time for
 * @param done number of committed changes per {@link MaintenanceStep}
 * @param skipped steps that lost a race with a concurrent write; the next maintenance run retries them
 * @param failed steps that failed
 * @param swept result of the deletion of unused objects; empty if it did not run
 * @param lags how late maintenance is
 */
public record MaintenanceReport(
        int partitionsVisited,
        int leftDue,
        Map<MaintenanceStepName, Integer> done,
        List<Incident> skipped,
        List<Incident> failed,
        Optional<OrphanSweepResult> swept,
        Lags lags,
        Duration elapsed) {

    /**
     * How late maintenance is.
     *
     * @param sinceLastRun time since the previous scheduled maintenance run started. After a restart, the value can be
     *     up to ten minutes too high, because not every run stores its start time. Empty if there was no earlier run,
     *     or if an operator requested this run.
     * @param merge longest time that a page of a visited partition has waited to be merged into a segment
     */
    public record Lags(Optional<Duration> sinceLastRun, Optional<Duration> merge) {}

    /**
     * A maintenance step that was skipped or has failed.
     *
     * @param topic name of the topic; empty if the step does not belong to a topic
     * @param partition number of the partition; -1 if the step does not belong to a single partition
     * @param step the step; empty if the failure happened before the first step
     */
    public record Incident(String topic, int partition, Optional<MaintenanceStepName> step, String reason) {}

    public MaintenanceReport {
        done = Map.copyOf(done);
        skipped = List.copyOf(skipped);
        failed = List.copyOf(failed);
    }
}
