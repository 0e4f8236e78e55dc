package io.tidemark.maintenance;

import io.tidemark.sweep.OrphanSweepResult;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Results of one maintenance run.
 *
 * @param partitionsVisited number of partitions processed
 * @param leftDue number of partitions and transactions still waiting because time ran out, and of other
 *     work that waits because the store throttled it
 * @param done number of committed changes per {@link MaintenanceStep}
 * @param skipped maintenance steps that hit a write conflict and will be retried
 * @param failed maintenance steps that failed
 * @param swept result of the sweep; empty if it did not run
 * @param lags how far maintenance is behind schedule
 * @param heldForTables number of the processed partitions in which retention or compaction waits for a table
 */
public record MaintenanceReport(
        int partitionsVisited,
        int leftDue,
        Map<MaintenanceStepName, Integer> done,
        List<Incident> skipped,
        List<Incident> failed,
        Optional<OrphanSweepResult> swept,
        Lags lags,
        Duration elapsed,
        int heldForTables) {

    /**
     * How far maintenance is behind schedule.
     *
     * @param sinceLastRun time since scheduled maintenance last started; empty for the first run and for manual runs.
     *     After a restart it may be up to ten minutes too high, because start times are stored only that often.
     * @param merge longest time that a page has waited to be merged, among the partitions processed
     * @param oldestDue how long the oldest entry of the queue had been due when the run began, or the next pass of
     *     a compaction that it left unfinished, or an erasure that it could not advance; empty if nothing was due
     */
    public record Lags(Optional<Duration> sinceLastRun, Optional<Duration> merge, Optional<Duration> oldestDue) {}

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
