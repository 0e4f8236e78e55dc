package io.tidemark.maintenance;

import io.tidemark.layout.PartitionMaintenanceTask;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The further runs that a scheduled run may start when many partitions are due.
 *
 * @param max the most that one run starts
 * @param starter gets a deadline, lets another process call {@link MaintenanceRunner#help} with it, and does not wait
 *     for that. Throws if the start is refused.
 */
public record MaintenanceHelpers(int max, Consumer<Instant> starter) {
    public static final MaintenanceHelpers NONE = new MaintenanceHelpers(0, _ -> {});

    /** If starts hang, the run has the rest of its time to do the work itself. */
    private static final Duration TIME_FOR_STARTS = Duration.ofSeconds(20);

    private static final Logger LOG = LoggerFactory.getLogger(MaintenanceHelpers.class);

    /** Starts one helper for each full group of these partitions. Returns whether any has started. */
    boolean startFor(List<PartitionMaintenanceTask> due, MaintenanceTimeLimits time) {
        long partitions =
                due.stream().map(PartitionMaintenanceTask::partition).distinct().count();
        long wanted = Math.min(max, partitions / PartitionMaintenanceRunner.GROUP_SIZE);
        Duration end = time.elapsed().plus(TIME_FOR_STARTS);
        int started = 0;
        for (int i = 0; i < wanted && time.elapsed().compareTo(end) < 0 && !time.isOverForPartitions(); i++) {
            try {
                starter.accept(time.partitionsEnd());
                started++;
            } catch (RuntimeException e) {
                LOG.warn("cannot start a helper run; other runs will do its work, reason={}", e.toString());
            }
        }
        if (started > 0) {
            LOG.info("started helpers, helpers={} duePartitions={}", started, partitions);
        }
        return started > 0;
    }
}
