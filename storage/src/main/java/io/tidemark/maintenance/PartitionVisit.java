package io.tidemark.maintenance;

import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.PartitionMaintenanceTask;
import io.tidemark.maintenance.DeadlineEnforcingItemStore.RunTooOldException;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.SegmentsJoinedException;
import io.tidemark.store.StoreUnavailableException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What the steps of one maintenance run have achieved for one partition. Used by one thread at a time. */
final class PartitionVisit {
    private final QueuedPartition queued;
    private final PartitionHeadStore heads;
    private final MaintenanceReportBuilder report;
    private MaintenanceStepInput job;
    private Optional<Instant> next = Optional.empty();
    private boolean isFinished = true;
    private boolean isIndexCurrent = true;
    private boolean isThrottled;
    private boolean isPassOvertaken;

    PartitionVisit(
            QueuedPartition queued,
            MaintenanceStepInput job,
            PartitionHeadStore heads,
            MaintenanceReportBuilder report) {
        this.queued = queued;
        this.job = job;
        this.heads = heads;
        this.report = report;
    }

    QueuedPartition queued() {
        return queued;
    }

    /** Returns the input for the next step, with the newest head that this run has seen. */
    MaintenanceStepInput job() {
        return job;
    }

    /** Returns whether no step has left work for the next run. */
    boolean isFinished() {
        return isFinished;
    }

    /**
     * Returns whether this step may run now. After throttling, no step runs. Removing and merging wait for a rebuild of
     * the time index, because they delete what it still has to read. A join must not stop the pass of another run.
     * A recount waits until the other steps have finished, because their remaining work would outdate it.
     */
    boolean allows(MaintenanceStepName step) {
        return !isThrottled
                && !(isPassOvertaken && step == MaintenanceStepName.JOIN)
                && (isFinished || step != MaintenanceStepName.RECOUNT_SIZE)
                && (isIndexCurrent || !step.waitsForIndex());
    }

    /** Records and reports the result of a step. Returns whether the step must run again. */
    boolean accept(MaintenanceStepName step, MaintenanceStepResult result) {
        switch (result) {
            case MaintenanceStepResult.Done done -> {
                report.done(step);
                job = job.with(done.head());
                return done.more();
            }
            case MaintenanceStepResult.Held _ -> {
                report.heldForTable(queued.id());
                // A table cannot write to the queue. So the partition gets the earliest entry after this run.
                return accept(step, MaintenanceStepResult.idleUntil(job.now().plusMillis(1)));
            }
            case MaintenanceStepResult.Idle idle -> {
                idle.unmergedSince().ifPresent(report::unmergedSince);
                next = Stream.of(next, idle.next()).flatMap(Optional::stream).min(Instant::compareTo);
                return false;
            }
            case MaintenanceStepResult.Skipped skipped -> {
                report.failures().skipped(job, step, skipped.reason());
                isPassOvertaken |= step == MaintenanceStepName.COMPACT || step == MaintenanceStepName.ERASE;
            }
            case MaintenanceStepResult.Failed failed -> report(step, failed.cause());
            case MaintenanceStepResult.Unfinished _ -> {}
        }
        leaveUnfinished(step);
        return false;
    }

    void leaveUnfinished(MaintenanceStepName step) {
        isFinished = false;
        isIndexCurrent &= step != MaintenanceStepName.REBUILD_INDEX;
    }

    private void report(MaintenanceStepName step, RuntimeException failure) {
        isThrottled = StoreUnavailableException.isThrottling(failure);
        if (failure instanceof RunTooOldException tooOld) {
            report.failures().missedDeadline(job, step, tooOld);
            report.leftDue();
        } else if (failure instanceof SegmentsJoinedException || (!isThrottled && hasMoved())) {
            report.failures().skipped(job, step, "another run moved the data: " + failure.getMessage());
        } else {
            report.failures().failed(job, step, failure);
        }
    }

    /**
     * Returns whether data of the partition was deleted or rewritten since {@code job.head()} was read. If so, missing
     * data is expected, and is not reported as a failure.
     */
    private boolean hasMoved() {
        try {
            Optional<PartitionHead> current = heads.read(job.partition());
            return current.isEmpty() || !positions(current.get()).equals(positions(job.head()));
        } catch (RuntimeException _) {
            return false;
        }
    }

    /** Returns the fields of the head that change when data is deleted or rewritten, but not by appends and seals. */
    private static List<Long> positions(PartitionHead head) {
        PartitionHead.Offsets offsets = head.offsets();
        return List.of(
                offsets.low(),
                offsets.merged(),
                offsets.cleaned(),
                head.timeIndex().indexVersion());
    }

    /**
     * Returns the queue entry for the next visit, if one is needed. Its time is rounded up, unless the rounding could
     * take longer than the topic's whole retention.
     */
    Optional<PartitionMaintenanceTask> nextEntry() {
        boolean hasShortRetention =
                PartitionMaintenanceTask.shortRetention(job.topic().config()).isPresent();
        return next.map(time -> hasShortRetention
                ? PartitionMaintenanceTask.exactly(queued.topic(), queued.id(), time)
                : PartitionMaintenanceTask.notBefore(queued.topic(), queued.id(), time));
    }
}
