package io.tidemark.maintenance;

import io.tidemark.concurrent.ParallelLoop;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.ObjectId;
import io.tidemark.layout.PartitionHead;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.TailSealer;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.topic.DroppedOffsets;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Adds an offset gap ({@link DroppedOffsets}) to the end of partitions. The tail and the pages cannot have gaps, so all
 * batches must first be merged into segments. Thread-safe.
 */
public record GapWriter(ObjectStore objects, ItemStore items, RuntimeEnvironment environment) {
    /**
     * Merges all current batches of these partitions into segments. Skips a partition whose head is missing or damaged.
     */
    public void mergeAll(Topic topic, List<PartitionId> partitions) {
        PartitionHeadStore heads = new PartitionHeadStore(items);
        MergeLimits limits =
                new MergeLimits(MaintenanceSettings.USUAL.mergeMemoryBytes(), MaintenanceSettings.MAX_PARALLEL);
        // A negative maximum age makes every page due, even if the clock of its writer was ahead.
        MergePagesStep merge =
                new MergePagesStep(items, objects, environment, MaintenanceSettings.MAX.negated(), limits);
        Map<PartitionId, PartitionHead> first = heads.readAll(partitions);
        new ParallelLoop(environment.executor(), limits.parallel())
                .forEach(
                        partitions,
                        partition -> Optional.ofNullable(first.get(partition))
                                .ifPresent(head -> sealAll(heads, partition, head)));
        for (List<MaintenanceStepInput> jobs = jobs(topic, partitions);
                !jobs.isEmpty();
                jobs = jobs(topic, partitions)) {
            merge.run(jobs, Long.MAX_VALUE).byPartition().forEach((partition, result) -> {
                if (!(result instanceof MaintenanceStepResult.Done)) {
                    throw new IllegalStateException(
                            "the batches of " + topic.name() + "-" + partition.partition() + " cannot be merged: "
                                    + (result instanceof MaintenanceStepResult.Failed failed
                                            ? failed.cause().getMessage()
                                            : result));
                }
            });
        }
    }

    /**
     * Seals the whole tail. That can take several seals: if an interrupted seal has left a shorter page behind, the
     * next one reuses that page, and so covers only part of the tail.
     */
    private void sealAll(PartitionHeadStore heads, PartitionId partition, PartitionHead first) {
        TailSealer sealer = new TailSealer(heads, environment.executor());
        PartitionHead head = first;
        while (!head.tail().isEmpty()
                && head.offsets().sealed() < first.offsets().high()) {
            switch (sealer.seal(partition, head)) {
                case ConditionalWriteResult.Applied(var sealed) -> head = sealed;
                case ConditionalWriteResult.ConditionFailed<?> _ -> {
                    return;
                }
            }
        }
    }

    private List<MaintenanceStepInput> jobs(Topic topic, List<PartitionId> partitions) {
        Map<PartitionId, PartitionHead> heads = new PartitionHeadStore(items).readAll(partitions);
        Instant now = items.now(environment.clock());
        return partitions.stream()
                .flatMap(partition -> Optional.ofNullable(heads.get(partition))
                        .filter(MergePlan::hasPages)
                        .map(head ->
                                new MaintenanceStepInput(topic, partition, head, now, now.plus(Duration.ofDays(1))))
                        .stream())
                .toList();
    }

    /**
     * Raises the high watermark of a partition to at least {@code end}, and returns all its gaps.
     *
     * <p>Nothing may be appended between the call of {@link #mergeAll} and the first successful return of this method.
     * An interrupted call can leave an uncommitted empty segment behind, and a merge would commit that segment instead
     * of the new records.
     */
    public DroppedOffsets dropUpTo(PartitionId partition, long end) {
        PartitionHeadStore heads = new PartitionHeadStore(items);
        MergeCommit commit = new MergeCommit(items, partition);
        while (true) {
            PartitionHead head = heads.read(partition).orElseThrow();
            long begin = head.offsets().merged();
            Optional<LogSegment> segment = MergeCommit.findUncommitted(items, partition, begin);
            if (segment.isEmpty() && head.offsets().high() >= end) {
                return head.offsets().dropped();
            }
            if (!head.tail().isEmpty() || MergePlan.hasPages(head)) {
                throw new IllegalStateException("another process is writing to partition " + partition);
            }
            Instant now = items.now(environment.clock());
            LogSegment empty = new LogSegment(
                    begin,
                    Math.max(begin, end - 1),
                    ObjectId.create(now, environment.random()),
                    0,
                    now.toEpochMilli(),
                    List.of());
            segment.or(() -> commit.storeAfterReservation(empty, environment.random()))
                    .ifPresent(stored -> {
                        if (stored.lastOffset() < head.offsets().high()) {
                            commit.commit(stored, head);
                        } else {
                            heads.update(partition, head.dropUpTo(stored.lastOffset() + 1));
                        }
                    });
        }
    }
}
