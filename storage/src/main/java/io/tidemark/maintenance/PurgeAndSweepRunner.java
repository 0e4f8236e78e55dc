package io.tidemark.maintenance;

import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.sweep.DeletedTopicPurge;
import io.tidemark.sweep.OrphanObjectSweep;
import io.tidemark.sweep.OrphanSweepResult;
import io.tidemark.sweep.TopicPurgeResult;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the items of deleted topics ({@link DeletedTopicPurge}) and unused objects ({@link OrphanObjectSweep}).
 * Thread-safe.
 */
final class PurgeAndSweepRunner {
    /**
     * Minimum time between checks for cleanup work. Checking in every maintenance run (each minute) would waste reads.
     */
    private static final Duration CHECK_INTERVAL = Duration.ofMinutes(10);

    private static final int SWEEPS_FOR_SPACE = 2;

    private static final Logger LOG = LoggerFactory.getLogger(PurgeAndSweepRunner.class);

    private final ItemStore items;
    private final Clock clock;
    private final DeletedTopicPurge purge;
    private final OrphanObjectSweep sweep;
    private final boolean isOnlyProcess;
    private volatile Instant nextCheck = Instant.MIN;

    /**
     * Number of upcoming maintenance runs that must sweep, even if the daily sweep is not due.
     *
     * <p>After a merge or a topic deletion, two extra sweeps free the disk space of the unused objects. The first
     * sweep must skip objects that are only a few seconds old, and the second deletes them. Always 0 if other processes
     * share the stores, because a sweep then keeps new objects for at least an hour.
     */
    private volatile int sweepsLeft;

    PurgeAndSweepRunner(
            ObjectStore objects, ItemStore items, RuntimeEnvironment environment, MaintenanceSettings settings) {
        this.items = items;
        this.clock = environment.clock();
        this.purge = new DeletedTopicPurge(items, environment);
        this.isOnlyProcess = settings.isOnlyProcess();
        this.sweep = isOnlyProcess
                ? OrphanObjectSweep.ofOnlyProcess(objects, items, environment)
                : new OrphanObjectSweep(objects, items, environment, settings.sweepGrace());
    }

    /**
     * Cleans up deleted topics and orphan objects, on schedule or when an operator requests it.
     *
     * @param requested the steps that an operator has requested; empty in a scheduled run
     */
    void run(Set<MaintenanceStepName> requested, MaintenanceTimeLimits time, MaintenanceReportBuilder report) {
        boolean runsAllSteps = requested.isEmpty();
        if (runsAllSteps && time.start().isBefore(nextCheck) && !isOnlyProcess) {
            return;
        }
        if ((runsAllSteps || requested.contains(MaintenanceStepName.PURGE)) && !time.isOver()) {
            purge(time, report);
        }
        if (isOnlyProcess && report.hasDone(MaintenanceStepName.MERGE)) {
            sweepsLeft = SWEEPS_FOR_SPACE;
        }
        if ((runsAllSteps || requested.contains(MaintenanceStepName.SWEEP)) && !time.isOver()) {
            sweep(!runsAllSteps || sweepsLeft > 0, time, report);
            sweepsLeft = Math.max(0, sweepsLeft - 1);
        }
        if (runsAllSteps && !time.isOver()) {
            nextCheck = time.start().plus(CHECK_INTERVAL);
        }
    }

    private void purge(MaintenanceTimeLimits time, MaintenanceReportBuilder report) {
        try {
            TopicPurgeResult result = purge.run(items.now(clock), time::isOver);
            if (isOnlyProcess && result.entries() > 0) {
                sweepsLeft = SWEEPS_FOR_SPACE;
            }
            for (int i = 0; i < result.entries(); i++) {
                report.done(MaintenanceStepName.PURGE);
            }
            for (TopicPurgeResult.PurgeFailure failure : result.failures()) {
                report.failures().failed(Optional.of(MaintenanceStepName.PURGE), failure.entry(), failure.cause());
            }
        } catch (RuntimeException e) {
            report.failures().failed(Optional.of(MaintenanceStepName.PURGE), "purge entries", e);
        }
    }

    private void sweep(boolean now, MaintenanceTimeLimits time, MaintenanceReportBuilder report) {
        try {
            Optional<OrphanSweepResult> result = sweep.run(items.now(clock), now, time::isOver);
            if (result.isEmpty()) {
                return;
            }
            LOG.info("swept, {}", result.get());
            report.swept(result.get());
            if (result.get().finished()) {
                report.done(MaintenanceStepName.SWEEP);
            }
        } catch (RuntimeException e) {
            report.failures().failed(Optional.of(MaintenanceStepName.SWEEP), "sweep", e);
        }
    }
}
