package io.tidemark.maintenance;

import io.tidemark.store.FullDisk;
import io.tidemark.store.ItemStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.sweep.DeletedTopicPurge;
import io.tidemark.sweep.OrphanObjectSweep;
import io.tidemark.sweep.OrphanSweepResult;
import io.tidemark.sweep.TopicPurgeResult;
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

    private static final Duration ERASE_INTERVAL = Duration.ofDays(1);
    private static final Duration ERASE_RETRY = Duration.ofHours(1);

    private static final int SWEEPS_FOR_SPACE = 2;

    private static final Set<MaintenanceStepName> LEAVE_ORPHANS = Set.of(
            MaintenanceStepName.REMOVE,
            MaintenanceStepName.ERASE,
            MaintenanceStepName.COMPACT,
            MaintenanceStepName.JOIN);

    private static final Logger LOG = LoggerFactory.getLogger(PurgeAndSweepRunner.class);

    private final RuntimeEnvironment environment;
    private final MaintenanceSettings settings;
    private volatile Instant nextCheck = Instant.MIN;

    /** The first run erases, because an earlier process may have stopped before it could. */
    private volatile Instant nextErase = Instant.MIN;

    /**
     * Number of upcoming maintenance runs that must sweep, even if the daily sweep is not due.
     *
     * <p>After a merge or a topic deletion, two extra sweeps free the disk space of the unused objects. The first
     * sweep must skip objects that are only a few seconds old, and the second deletes them. Always 0 if other processes
     * share the stores, because a sweep then keeps new objects for at least an hour.
     */
    private volatile int sweepsLeft;

    /**
     * Whether a sweep, or an erase, could free space. On a full disk they then run at once. They must not run without a
     * cause, because their own writes use up the journal's reserve. An earlier process may have left such work.
     */
    private volatile boolean mayHaveOrphans = true;

    private volatile boolean hasDeletedSinceErase;

    PurgeAndSweepRunner(RuntimeEnvironment environment, MaintenanceSettings settings) {
        this.environment = environment;
        this.settings = settings;
    }

    /** Cleans up deleted topics and orphan objects, on schedule or when an operator requests it. */
    void run(
            MaintenanceRequest request,
            MaintenanceStores stores,
            MaintenanceTimeLimits time,
            PauseWatch pause,
            MaintenanceReportBuilder report) {
        boolean runsAllSteps = request.steps().isEmpty();
        if (runsAllSteps && time.start().isBefore(nextCheck) && !settings.isOnlyProcess()) {
            return;
        }
        if (!time.isOver() && !pause.allowsWork()) {
            return;
        }
        int throttledBefore = report.failures().throttled();
        if (request.includes(MaintenanceStepName.PURGE) && !time.isOver()) {
            purge(stores.items(), time, report);
        }
        mayHaveOrphans |= LEAVE_ORPHANS.stream().anyMatch(report::hasDone);
        if (settings.isOnlyProcess()
                && (report.hasDone(MaintenanceStepName.MERGE)
                        || (mayHaveOrphans && FullDisk.blocks(stores.objects())))) {
            mayHaveOrphans = false;
            sweepsLeft = SWEEPS_FOR_SPACE;
        }
        if (request.includes(MaintenanceStepName.SWEEP) && !time.isOver()) {
            sweep(!runsAllSteps || sweepsLeft > 0, stores, time, report);
            sweepsLeft = Math.max(0, sweepsLeft - 1);
        }
        boolean needsSpace = hasDeletedSinceErase && FullDisk.blocks(stores.objects());
        if (request.includes(MaintenanceStepName.SWEEP) && (!runsAllSteps || needsSpace || isEraseDue(time.start()))) {
            // This also runs if the time is over. Otherwise a backlog would keep deleted records on the disk.
            erase(stores.items(), time, report);
        }
        boolean isUnfinished =
                time.isOver() || report.failures().throttled() > throttledBefore || report.hasUnfinishedSweep();
        if (runsAllSteps && !isUnfinished) {
            nextCheck = time.start().plus(CHECK_INTERVAL);
        }
    }

    /** Deletes the objects that a merge in this run has replaced so far. */
    void freeSpace(MaintenanceStores stores, MaintenanceTimeLimits time, MaintenanceReportBuilder report) {
        sweep(true, stores, time, report);
    }

    private boolean isEraseDue(Instant now) {
        boolean wasClockSetBack = nextErase.isAfter(now.plus(ERASE_INTERVAL));
        return !now.isBefore(nextErase) || wasClockSetBack;
    }

    private void erase(ItemStore items, MaintenanceTimeLimits time, MaintenanceReportBuilder report) {
        try {
            nextErase = time.start().plus(ERASE_RETRY);
            hasDeletedSinceErase = false;
            items.eraseDeleted();
            nextErase = time.start().plus(ERASE_INTERVAL);
        } catch (RuntimeException e) {
            report.failures().failed(Optional.of(MaintenanceStepName.SWEEP), "erasing deleted data", e);
        }
    }

    private void purge(ItemStore items, MaintenanceTimeLimits time, MaintenanceReportBuilder report) {
        try {
            TopicPurgeResult result =
                    new DeletedTopicPurge(items, environment).run(items.now(environment.clock()), time::isOver);
            if (settings.isOnlyProcess() && result.entries() > 0) {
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

    private void sweep(
            boolean now, MaintenanceStores stores, MaintenanceTimeLimits time, MaintenanceReportBuilder report) {
        OrphanObjectSweep sweep = settings.isOnlyProcess()
                ? OrphanObjectSweep.ofOnlyProcess(stores.objects(), stores.items(), environment)
                : new OrphanObjectSweep(stores.objects(), stores.items(), environment, settings.sweepGrace());
        try {
            Optional<OrphanSweepResult> result = sweep.run(stores.items().now(environment.clock()), now, time::isOver);
            if (result.isEmpty()) {
                return;
            }
            LOG.info("swept, {}", result.get());
            hasDeletedSinceErase |= result.get().objectsDeleted() > 0;
            report.swept(result.get());
            if (result.get().finished()) {
                report.done(MaintenanceStepName.SWEEP);
            }
        } catch (RuntimeException e) {
            report.failures().failed(Optional.of(MaintenanceStepName.SWEEP), "sweep", e);
        }
    }
}
