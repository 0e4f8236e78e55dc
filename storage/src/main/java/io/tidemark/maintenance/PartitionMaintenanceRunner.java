package io.tidemark.maintenance;

import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.PartitionMaintenanceTask;
import io.tidemark.maintenance.DeadlineEnforcingItemStore.RunTooOldException;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.TopicCache;
import io.tidemark.store.ItemStore;
import io.tidemark.topic.Topic;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs each {@link MaintenanceStep} for queued partitions. If a step fails or does not finish, the partition stays in
 * the queue for a retry. One instance per maintenance run. Thread-safe.
 */
final class PartitionMaintenanceRunner {
    /** Maximum number of times that one maintenance run repeats the same step for the same partition. */
    private static final int MAX_ROUNDS = 1_000;

    /**
     * Steps that must wait while the index for time lookups is being rebuilt. They would delete segments or pages that
     * the rebuild still has to read.
     */
    private static final Set<MaintenanceStepName> AFTER_INDEX =
            Set.of(MaintenanceStepName.REMOVE, MaintenanceStepName.MERGE);

    private static final Logger LOG = LoggerFactory.getLogger(PartitionMaintenanceRunner.class);

    private final MaintenanceQueue queue;
    private final PartitionHeadStore heads;
    private final TopicCache topics;
    private final List<MaintenanceStep> steps;
    private final boolean runsAllSteps;
    private final MaintenanceTimeLimits time;

    /** Creates a runner that executes the {@code requested} maintenance steps, or all steps if that set is empty. */
    PartitionMaintenanceRunner(
            ItemStore items,
            TopicCache topics,
            List<MaintenanceStep> steps,
            Set<MaintenanceStepName> requested,
            MaintenanceTimeLimits time) {
        this.queue = new MaintenanceQueue(items);
        this.heads = new PartitionHeadStore(items);
        this.topics = topics;
        this.steps = steps.stream()
                .filter(step -> isRequested(step.name(), requested))
                .toList();
        this.runsAllSteps = requested.isEmpty();
        this.time = time;
    }

    private static boolean isRequested(MaintenanceStepName step, Set<MaintenanceStepName> requested) {
        if (requested.isEmpty() || requested.contains(step)) {
            return true;
        }
        return step == MaintenanceStepName.REBUILD_INDEX && AFTER_INDEX.stream().anyMatch(requested::contains);
    }

    /**
     * Runs the steps for the partition of this queue entry. Reports a failure instead of throwing it, so that
     * maintenance continues with the other partitions.
     */
    void run(PartitionMaintenanceTask entry, MaintenanceReportBuilder report) {
        if (time.isOverForPartitions()) {
            report.leftDue();
            return;
        }
        report.visited();
        try {
            maintain(entry, report);
        } catch (RuntimeException e) {
            report.failures().failed(entry.topic(), entry.partition().partition(), e);
            postponeAfterFailure(entry);
        }
    }

    private void maintain(PartitionMaintenanceTask entry, MaintenanceReportBuilder report) {
        Optional<MaintenanceStepInput> job = read(entry);
        if (job.isEmpty()) {
            // The topic was deleted, so remove the partition from the maintenance queue. A separate cleanup of deleted
            // topics removes its data.
            queue.replace(entry, Optional.empty());
            return;
        }
        StepResult result = runSteps(job.get(), report);
        if (!result.finished()) {
            queue.postpone(entry, time.start());
        } else if (runsAllSteps) {
            // Reschedule or dequeue the partition only after all maintenance steps ran. If an operator selected only
            // some steps, the partition must stay queued for the others.
            queue.replace(entry, result.next());
        }
    }

    private Optional<MaintenanceStepInput> read(PartitionMaintenanceTask entry) {
        Optional<Topic> topic = topics.fresh(entry.topic())
                .filter(found -> found.id().equals(entry.partition().topic()));
        if (topic.isEmpty()) {
            return Optional.empty();
        }
        return heads.read(entry.partition())
                .map(head -> new MaintenanceStepInput(
                        topic.get(), entry.partition(), head, time.start(), time.partitionsEnd()));
    }

    /**
     * Result of one or more maintenance steps for a partition.
     *
     * @param job input for the next step, with the updated partition head
     * @param next when the partition needs maintenance again, if known
     * @param finished false if work is left for the next maintenance run
     */
    private record StepResult(MaintenanceStepInput job, Optional<Instant> next, boolean finished) {
        static StepResult unfinished(MaintenanceStepInput job) {
            return new StepResult(job, Optional.empty(), false);
        }

        StepResult and(StepResult later) {
            Optional<Instant> earliest =
                    Stream.of(next, later.next).flatMap(Optional::stream).min(Instant::compareTo);
            return new StepResult(later.job, earliest, finished && later.finished);
        }
    }

    private StepResult runSteps(MaintenanceStepInput job, MaintenanceReportBuilder report) {
        StepResult all = new StepResult(job, Optional.empty(), true);
        boolean indexIsCurrent = true;
        for (MaintenanceStep step : steps) {
            if (!indexIsCurrent && AFTER_INDEX.contains(step.name())) {
                continue;
            }
            StepResult result = repeat(step, all.job(), report);
            if (step.name() == MaintenanceStepName.REBUILD_INDEX) {
                indexIsCurrent = result.finished();
            }
            all = all.and(result);
        }
        return all;
    }

    /** Repeats {@code step} until it has finished the partition, or until the deadline. */
    private StepResult repeat(MaintenanceStep step, MaintenanceStepInput first, MaintenanceReportBuilder report) {
        MaintenanceStepInput job = first;
        for (int round = 0; round < MAX_ROUNDS && !time.isOverForPartitions(); round++) {
            MaintenanceStepResult outcome = runOnce(step, job, report);
            if (outcome instanceof MaintenanceStepResult.Idle idle) {
                idle.unmergedSince().ifPresent(report::unmergedSince);
                return new StepResult(job, idle.next(), true);
            }
            if (!(outcome instanceof MaintenanceStepResult.Done done)) {
                return StepResult.unfinished(job);
            }
            report.done(step.name());
            job = job.with(done.head());
            if (!done.more()) {
                return new StepResult(job, Optional.empty(), true);
            }
        }
        return StepResult.unfinished(job);
    }

    private MaintenanceStepResult runOnce(
            MaintenanceStep step, MaintenanceStepInput job, MaintenanceReportBuilder report) {
        MaintenanceStepResult outcome;
        try {
            outcome = step.run(job);
        } catch (RunTooOldException e) {
            report.failures().missedDeadline(job, step.name(), e);
            report.leftDue();
            return MaintenanceStepResult.Unfinished.INSTANCE;
        } catch (RuntimeException e) {
            if (!hasMoved(job)) {
                report.failures().failed(job, step.name(), e);
                return MaintenanceStepResult.Unfinished.INSTANCE;
            }
            outcome = new MaintenanceStepResult.Skipped("another run moved the data: " + e.getMessage());
        }
        if (outcome instanceof MaintenanceStepResult.Skipped skipped) {
            report.failures().skipped(job, step.name(), skipped.reason());
        }
        return outcome;
    }

    /**
     * Returns whether data of the partition was deleted or rewritten since {@code job.head()} was read. If so, missing
     * data is expected, and is not reported as a failure.
     */
    private boolean hasMoved(MaintenanceStepInput job) {
        try {
            Optional<PartitionHead> current = heads.read(job.partition());
            return current.isEmpty() || !positions(current.get()).equals(positions(job.head()));
        } catch (RuntimeException e) {
            return false;
        }
    }

    /**
     * Returns the fields of the head that change when data is deleted or rewritten. Comparing them shows whether
     * another process has done that in the meantime. Appends and seals do not change these fields.
     */
    private static List<Long> positions(PartitionHead head) {
        PartitionHead.Offsets offsets = head.offsets();
        return List.of(
                offsets.low(),
                offsets.merged(),
                offsets.cleaned(),
                head.timeIndex().indexVersion());
    }

    private void postponeAfterFailure(PartitionMaintenanceTask entry) {
        try {
            queue.postpone(entry, time.start());
        } catch (RuntimeException e) {
            LOG.warn(
                    "cannot postpone a partition in the maintenance queue, topic={} partition={}",
                    entry.topic(),
                    entry.partition().partition(),
                    e);
        }
    }
}
