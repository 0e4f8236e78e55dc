package io.tidemark.maintenance;

import io.tidemark.concurrent.ParallelLoop;
import io.tidemark.layout.PartitionMaintenanceTask;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.TopicCache;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link MaintenanceSteps} for queued partitions, in groups of neighbouring partitions. If a step fails or
 * does not finish, the partition stays in the queue for a retry, and the other partitions continue. One instance per
 * maintenance run.
 */
final class PartitionMaintenanceRunner {
    /** Number of partitions that the merge gets at once. */
    static final int GROUP_SIZE = 32;

    /** Maximum number of times that one maintenance run repeats the same step for the same partition. */
    private static final int MAX_ROUNDS = 1_000;

    /**
     * The minimum that a group merges between two sweeps. Without it, many groups would each get a small share, and
     * write tiny segments.
     */
    private static final long MIN_BYTES_PER_GROUP = 1 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(PartitionMaintenanceRunner.class);

    private final PartitionHeadStore heads;
    private final TopicCache topics;
    private final MaintenanceSteps steps;
    private final ParallelLoop loop;
    private final Rules rules;
    private final GroupClaimer claimer;
    private final MaintenanceTimeLimits time;
    private final PauseWatch pause;
    private final MaintenanceReportBuilder report;

    /**
     * The partitions that this run has started but not finished. They stay due, but are not retried before the next
     * run.
     */
    private final Set<PartitionId> tried = ConcurrentHashMap.newKeySet();

    /**
     * How a run treats the queue and the disk.
     *
     * @param runsAllSteps false if an operator has selected steps. A partition then stays queued for the others.
     * @param claimUntil present if the run must claim a partition before it visits it
     * @param bytesBetweenSweeps the merge pauses after about this many bytes, so that a sweep can free their objects
     */
    record Rules(boolean runsAllSteps, Optional<Instant> claimUntil, long bytesBetweenSweeps) {}

    PartitionMaintenanceRunner(
            PartitionHeadStore heads,
            TopicCache topics,
            MaintenanceSteps steps,
            ParallelLoop loop,
            Rules rules,
            MaintenanceTimeLimits time,
            PauseWatch pause,
            MaintenanceReportBuilder report) {
        this.heads = heads;
        this.topics = topics;
        this.steps = steps;
        this.loop = loop;
        this.rules = rules;
        this.claimer = new GroupClaimer(loop.executor(), time, this::fail);
        this.time = time;
        this.pause = pause;
        this.report = report;
    }

    /**
     * Handles the partitions in their order, until the time is over.
     *
     * @param sweep frees the objects of merged pages; is called only while no merge or compaction is running
     */
    void run(List<QueuedPartition> partitions, Runnable sweep) {
        List<QueuedPartition> waiting = partitions.stream()
                .filter(queued -> !tried.contains(queued.id()))
                .toList();
        while (!waiting.isEmpty()) {
            // A batch object can be freed only when all groups have merged their batches from it. So each group merges
            // only its oldest pages before the sweep.
            List<List<QueuedPartition>> groups = QueuedPartition.groupsOf(waiting, GROUP_SIZE);
            long bytesPerGroup = Math.max(MIN_BYTES_PER_GROUP, rules.bytesBetweenSweeps() / groups.size());
            List<QueuedPartition> paused = new ArrayList<>();
            for (List<QueuedPartition> group : groups) {
                List<QueuedPartition> own = rules.claimUntil()
                        .map(until -> claimer.claim(group, until))
                        .orElse(group);
                paused.addAll(runGroup(own, bytesPerGroup));
            }
            if (!paused.isEmpty()) {
                sweep.run();
            }
            waiting = paused;
        }
    }

    /** Returns the partitions whose merge has paused for a sweep. */
    private List<QueuedPartition> runGroup(List<QueuedPartition> group, long bytesUntilPause) {
        Map<PartitionId, PartitionVisit> begun = new ConcurrentHashMap<>();
        loop.forEach(group, queued -> begin(queued).ifPresent(visit -> begun.put(queued.id(), visit)));
        List<PartitionVisit> visits = new ArrayList<>();
        group.forEach(queued -> Optional.ofNullable(begun.get(queued.id())).ifPresent(visits::add));
        List<PartitionVisit> paused = steps.merge()
                .map(merge -> merge(merge, visits, bytesUntilPause))
                .orElse(List.of());
        visits.removeAll(paused);
        loop.forEach(visits, this::finish);
        return paused.stream().map(PartitionVisit::queued).toList();
    }

    /** Reads the partition, and runs the steps before the merge. Returns empty if no further step can run. */
    private Optional<PartitionVisit> begin(QueuedPartition queued) {
        try {
            if (time.isOverForPartitions() || pause.isPaused()) {
                report.leftDue(queued.id());
                queued.release();
                return Optional.empty();
            }
            report.visited(queued.id());
            tried.add(queued.id());
            Optional<PartitionVisit> visit = read(queued).map(job -> new PartitionVisit(queued, job, heads, report));
            // Without a head, the topic was deleted. The purge removes its data.
            visit.ifPresentOrElse(found -> run(steps.beforeMerge(), found), () -> reschedule(queued, Optional.empty()));
            return visit;
        } catch (RuntimeException e) {
            fail(queued, e);
            return Optional.empty();
        }
    }

    private Optional<MaintenanceStepInput> read(QueuedPartition queued) {
        Optional<Topic> topic = topics.fresh(queued.topic())
                .filter(found -> found.id().equals(queued.id().topic()));
        if (topic.isEmpty()) {
            return Optional.empty();
        }
        return heads.read(queued.id())
                .map(head ->
                        new MaintenanceStepInput(topic.get(), queued.id(), head, time.start(), time.partitionsEnd()));
    }

    private void run(List<MaintenanceStep> inOrder, PartitionVisit visit) {
        for (MaintenanceStep step : inOrder) {
            if (visit.allows(step.name())) {
                repeat(step, visit);
            }
        }
    }

    /** Repeats {@code step} until it has finished the partition, or until the deadline. */
    private void repeat(MaintenanceStep step, PartitionVisit visit) {
        boolean hadTime = !time.isOverForPartitions();
        for (int round = 0; round < MAX_ROUNDS && !time.isOverForPartitions(); round++) {
            MaintenanceStepResult result = runOnce(step, visit.job());
            if (result instanceof MaintenanceStepResult.Unfinished) {
                break;
            }
            if (!visit.accept(step.name(), result)) {
                return;
            }
        }
        leaveDue(visit, step.name());
        if (hadTime) {
            step.behindSince(visit.job()).ifPresent(report::dueSince);
        }
    }

    private void leaveDue(PartitionVisit visit, MaintenanceStepName step) {
        // If an earlier step was left unfinished, the partition is already in the report.
        if (visit.isFinished()) {
            report.leftDue(visit.queued().id());
        }
        visit.leaveUnfinished(step);
    }

    private static MaintenanceStepResult runOnce(MaintenanceStep step, MaintenanceStepInput job) {
        try {
            return step.run(job);
        } catch (RuntimeException e) {
            return new MaintenanceStepResult.Failed(e);
        }
    }

    /**
     * Repeats the merge until nothing is due, or until the deadline. Returns the partitions that must continue after a
     * sweep.
     */
    private List<PartitionVisit> merge(MergePagesStep merge, List<PartitionVisit> visits, long bytesUntilPause) {
        Map<PartitionId, PartitionVisit> active = new LinkedHashMap<>();
        visits.stream()
                .filter(visit -> visit.allows(MaintenanceStepName.MERGE))
                .forEach(visit -> active.put(visit.queued().id(), visit));
        long copiedBytes = 0;
        int round = 0;
        for (; round < MAX_ROUNDS && !active.isEmpty() && !time.isOverForPartitions(); round++) {
            if (copiedBytes >= bytesUntilPause) {
                return List.copyOf(active.values());
            }
            MergePagesStep.Results results =
                    merge.run(active.values().stream().map(PartitionVisit::job).toList(), bytesUntilPause);

            copiedBytes += results.copiedBytes();
            active.entrySet().removeIf(entry -> {
                MaintenanceStepResult result =
                        Objects.requireNonNull(results.byPartition().get(entry.getKey()));
                if (result instanceof MaintenanceStepResult.Unfinished) {
                    return false;
                }
                boolean mustRepeat = entry.getValue().accept(MaintenanceStepName.MERGE, result);
                return !mustRepeat;
            });
        }
        if (round > 0) {
            active.values().forEach(visit -> leaveDue(visit, MaintenanceStepName.MERGE));
        }
        return List.of();
    }

    /** Runs the steps after the merge, and updates the queue. */
    private void finish(PartitionVisit visit) {
        QueuedPartition queued = visit.queued();
        try {
            // Check the time and the pause again, because the group's merge can take minutes, and the next steps remove
            // records.
            boolean isOver = time.isOverForPartitions() || pause.isPaused();
            if (visit.isFinished() && isOver) {
                // Other partitions have used up the time. This one keeps its position in the queue, so that it comes
                // before them in the next run.
                report.leftDue(queued.id());
                queued.release();
                return;
            }
            run(steps.afterMerge(), visit);
            if (!visit.isFinished()) {
                queued.postpone(time.start());
            } else if (rules.runsAllSteps()) {
                reschedule(queued, visit.nextEntry());
            }
        } catch (RuntimeException e) {
            fail(queued, e);
        }
    }

    private void reschedule(QueuedPartition queued, Optional<PartitionMaintenanceTask> next) {
        queued.replace(next);
        // A later portion of the queue may have an entry for this partition that is newer than this visit. Such an
        // entry needs a visit of its own.
        tried.remove(queued.id());
    }

    private void fail(QueuedPartition queued, RuntimeException failure) {
        report.failures().failed(queued.topic(), queued.id().partition(), failure);
        try {
            queued.postpone(time.start());
        } catch (RuntimeException e) {
            LOG.warn(
                    "cannot postpone a partition in the maintenance queue, topic={} partition={}",
                    queued.topic(),
                    queued.id().partition(),
                    e);
        }
    }
}
