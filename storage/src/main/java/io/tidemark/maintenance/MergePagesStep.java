package io.tidemark.maintenance;

import io.tidemark.concurrent.ParallelLoop;
import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.ObjectId;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.Span;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.topic.PartitionId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Maintenance step that copies the batches of many {@link BatchReferencePage}s into one {@link LogSegment}. Readers
 * then need fewer requests. Thread-safe.
 *
 * <p>Neighbouring partitions are merged together, because their batches share objects. Each partition still commits
 * alone: its head stores the offset at which the segments end, and this step advances that offset.
 */
final class MergePagesStep {
    private static final int DELETES_AT_ONCE = 8;
    private static final MaintenanceStepResult OVERTAKEN =
            new MaintenanceStepResult.Skipped("another run merged the same pages");

    private final ItemStore items;
    private final ObjectStore objects;
    private final RuntimeEnvironment environment;
    private final Duration maxAge;
    private final MergeLimits limits;
    private final ParallelLoop loop;
    private final ParallelLoop deleting;

    /** @param maxAge pages of this age are merged even if they are too small to fill a segment */
    MergePagesStep(
            ItemStore items, ObjectStore objects, RuntimeEnvironment environment, Duration maxAge, MergeLimits limits) {
        this.items = items;
        this.objects = objects;
        this.environment = environment;
        this.maxAge = maxAge;
        this.limits = limits;
        this.loop = new ParallelLoop(environment.executor(), limits.parallel());
        this.deleting =
                objects.isLocal() ? ParallelLoop.ONE : new ParallelLoop(environment.executor(), DELETES_AT_ONCE);
    }

    /** The result for each partition, and the number of bytes that were copied for all of them. */
    record Results(Map<PartitionId, MaintenanceStepResult> byPartition, long copiedBytes) {}

    /**
     * Writes at most one segment for each partition. A failure becomes the result of its partition.
     *
     * @param jobs partitions in the order in which their batches lie in an object
     * @param enoughBytes after copying this much, the step ends its segments early
     */
    Results run(List<MaintenanceStepInput> jobs, long enoughBytes) {
        Round round = new Round(enoughBytes);
        List<MergePlan> group = new ArrayList<>();
        long groupBytes = 0;
        for (MaintenanceStepInput job : jobs) {
            Optional<MergePlan> plan = round.plan(job);
            if (plan.isEmpty()) {
                continue;
            }
            long needBytes = MergeLimits.needBytes(plan.get(), objects.isLocal());
            if (groupBytes + needBytes > limits.groupBytes()) {
                round.merge(group);
                group.clear();
                groupBytes = 0;
            }
            group.add(plan.get());
            groupBytes += needBytes;
        }
        round.merge(group);
        return new Results(round.results, round.copiedBytes);
    }

    /** One call of {@link #run}. */
    private final class Round {
        private final long enoughBytes;
        private final Map<PartitionId, MaintenanceStepResult> results = new ConcurrentHashMap<>();
        private long copiedBytes;

        Round(long enoughBytes) {
            this.enoughBytes = enoughBytes;
        }

        /** Returns the pages that the partition could merge. If there are none, records why. */
        Optional<MergePlan> plan(MaintenanceStepInput job) {
            if (!MergePlan.hasPages(job.head())) {
                end(job, MaintenanceStepResult.idle());
                return Optional.empty();
            }
            try {
                Optional<MergePlan> plan = MergePlan.read(items, job, limits.segmentBytes());
                if (plan.isEmpty()) {
                    end(job, new MaintenanceStepResult.Skipped("another run has merged or deleted the pages"));
                }
                return plan;
            } catch (RuntimeException e) {
                end(job, new MaintenanceStepResult.Failed(e));
                return Optional.empty();
            }
        }

        /**
         * Merges the partitions of a group that are due. If any is due, the others are merged too if they have enough
         * batches, because their objects are being read anyway.
         */
        void merge(List<MergePlan> group) {
            boolean isAnyDue = group.stream().anyMatch(plan -> plan.isDue(maxAge));
            List<SegmentDraft> drafts = new ArrayList<>();
            for (MergePlan plan : group) {
                if (plan.isDue(maxAge) || (isAnyDue && plan.references() >= MergePlan.REFERENCES_TO_JOIN)) {
                    attempt(plan, () -> begin(plan).ifPresent(drafts::add));
                } else {
                    end(plan.job(), plan.waiting(maxAge));
                }
            }
            if (!drafts.isEmpty()) {
                write(drafts);
            }
        }

        /**
         * Returns a new draft, or records the partition's result. An earlier merge may have stored its segment, and
         * stopped before it updated the head. That segment is committed instead of a new one.
         */
        private Optional<SegmentDraft> begin(MergePlan plan) {
            MaintenanceStepInput job = plan.job();
            if (isOver(job)) {
                end(job, MaintenanceStepResult.Unfinished.INSTANCE);
                return Optional.empty();
            }
            Optional<LogSegment> uncommitted = MergeCommit.findUncommitted(
                    items, job.partition(), job.head().offsets().merged());
            if (uncommitted.isPresent()) {
                end(job, commit(plan, uncommitted.get(), Optional.empty()));
                return Optional.empty();
            }
            Instant now = items.now(environment.clock());
            return Optional.of(new SegmentDraft(plan, objects, ObjectId.create(now, environment.random())));
        }

        private void write(List<SegmentDraft> drafts) {
            MaintenanceStepInput first = drafts.get(0).plan().job();
            try {
                copiedBytes += new BatchCopier(objects, loop)
                        .copy(
                                drafts,
                                Math.min(limits.windowBytes(), enoughBytes),
                                bytes -> bytes >= enoughBytes || isOver(first));
                loop.forEach(drafts, draft -> attempt(draft.plan(), () -> complete(draft)));
            } finally {
                drafts.forEach(SegmentDraft::close);
            }
        }

        private void complete(SegmentDraft draft) {
            MergePlan plan = draft.plan();
            end(
                    plan.job(),
                    draft.complete()
                            .map(written -> new MergeCommit(items, plan.job().partition())
                                    .storeAfterReservation(written, environment.random())
                                    .map(segment -> commit(plan, segment, draft.spansOf(segment)))
                                    .orElse(OVERTAKEN))
                            .orElse(MaintenanceStepResult.Unfinished.INSTANCE));
        }

        private void attempt(MergePlan plan, Runnable work) {
            try {
                work.run();
            } catch (RuntimeException e) {
                end(plan.job(), new MaintenanceStepResult.Failed(e));
            }
        }

        private void end(MaintenanceStepInput job, MaintenanceStepResult result) {
            results.put(job.partition(), result);
        }
    }

    private boolean isOver(MaintenanceStepInput job) {
        return !environment.clock().instant().isBefore(job.end());
    }

    private MaintenanceStepResult commit(MergePlan plan, LogSegment segment, Optional<List<Span>> spans) {
        MaintenanceStepInput job = plan.job();
        Optional<PartitionHead> head = new MergeCommit(items, job.partition()).commit(segment, job.head());
        if (head.isEmpty()) {
            return OVERTAKEN;
        }
        List<BatchReferencePage> merged = plan.pages().stream()
                .filter(page -> page.lastOffset() <= segment.lastOffset())
                .toList();
        TimeIndexEntryMerger entries =
                new TimeIndexEntryMerger(items, job.partition(), head.get(), segment, merged.size(), deleting);
        // Batch locations are not stored for a compacted topic, because each compaction would invalidate them.
        if (spans.isPresent() && !job.topic().config().isCompacted()) {
            entries.mergeWithLocations(spans.get());
        } else {
            entries.mergeIntoOne();
        }
        // after a crash in this loop, DeleteObsoletePagesAndSegmentsStep deletes the remaining merged pages
        deleting.forEach(
                merged, page -> items.delete(BatchReferencePage.key(job.partition(), page.baseOffset()), List.of()));
        if (plan.pages().get(0).baseOffset() < segment.firstOffset()) {
            // The merge has omitted deleted batches. So no trim of this segment will follow, which would normally
            // remove the items of their aborted transactions.
            new DeleteObsoletePagesAndSegmentsStep(items)
                    .removeAbortedTransactions(job.partition(), head.get().offsets());
            // If the largest timestamp was in those batches, no item is left that shows its deletion. Later pages would
            // then get no index entries, so the time index must be rebuilt now.
            long largestMs = head.get().timeIndex().maxTimestampMs();
            if (plan.pages().get(0).maxTimestampMs() >= largestMs && segment.maxTimestampMs() < largestMs) {
                MaintenanceStepResult rebuilt = new RebuildTimeIndexStep(
                                items, environment.clock(), /* isRequested= */ true)
                        .run(job.with(head.get()));
                if (rebuilt instanceof MaintenanceStepResult.Done) {
                    return rebuilt;
                }
            }
        }
        return new MaintenanceStepResult.Done(head.get(), true);
    }
}
