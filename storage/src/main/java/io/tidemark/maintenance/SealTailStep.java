package io.tidemark.maintenance;

import io.tidemark.layout.BatchReference;
import io.tidemark.layout.PartitionHead;
import io.tidemark.partition.TailKeyReader;
import io.tidemark.partition.TailSealer;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.topic.PartitionId;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Maintenance step that seals the tail of a low-traffic partition. Otherwise its batches would not be merged, because
 * only pages are merged into segments. Thread-safe.
 */
final class SealTailStep implements MaintenanceStep {
    /**
     * The tail is sealed into a page when its oldest batch reaches this age. It is sealed at once if an erasure request
     * needs it.
     */
    static final Duration MAX_AGE = Duration.ofMinutes(10);

    private final TailSealer sealer;

    private final TailKeyReader keys;

    private final boolean isRequested;

    /**
     * The high watermark of each partition when this run first reached it. A seal that an operator has requested stops
     * there. Otherwise continuous appends would keep it running.
     */
    private final Map<PartitionId, Long> requestedEnds = new ConcurrentHashMap<>();

    /** @param isRequested whether an operator has named the topics. Their tails are then sealed at any age. */
    SealTailStep(TailSealer sealer, TailKeyReader keys, boolean isRequested) {
        this.isRequested = isRequested;
        this.keys = keys;
        this.sealer = sealer;
    }

    @Override
    public MaintenanceStepName name() {
        return MaintenanceStepName.SEAL;
    }

    @Override
    public MaintenanceStepResult run(MaintenanceStepInput job) {
        if (job.head().tail().isEmpty()) {
            return MaintenanceStepResult.idle();
        }
        BatchReference oldest = job.head().tail().get(0);
        Instant due = Instant.ofEpochMilli(oldest.timeMs()).plus(MAX_AGE);
        PartitionHead.Offsets offsets = job.head().offsets();
        boolean isForced =
                isRequested && offsets.sealed() < requestedEnds.computeIfAbsent(job.partition(), _ -> offsets.high());
        if (!isForced && offsets.erased() <= offsets.sealed() && due.isAfter(job.now())) {
            return MaintenanceStepResult.idleUntil(due);
        }
        Optional<TailKeyReader> keyReader = job.topic().config().hasKeyIndex() ? Optional.of(keys) : Optional.empty();
        return switch (sealer.seal(job.partition(), job.head(), keyReader)) {
            case ConditionalWriteResult.Applied(var head) -> new MaintenanceStepResult.Done(head, true);
            case ConditionalWriteResult.ConditionFailed<?> _ ->
                new MaintenanceStepResult.Skipped("the tail was sealed or deleted concurrently");
        };
    }
}
