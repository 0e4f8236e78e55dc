package io.tidemark.maintenance;

import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.SegmentOrPage;
import io.tidemark.layout.SizeCount;
import io.tidemark.layout.SwapItem;
import io.tidemark.partition.LogIterator;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;

/**
 * Maintenance step that makes the sizes in a partition's head exact again after records were deleted, merged or
 * rewritten. Thread-safe.
 *
 * <p>It adds up the sizes in the items of all segments and pages, which costs about 14 read units per GiB. To bound
 * that cost, a partition waits a minute for each GiB between two recounts, up to a day.
 */
final class RecountSizeStep implements MaintenanceStep {
    private static final long BYTES_PER_MINUTE = 1L << 30;
    private static final Duration MAX_INTERVAL = Duration.ofDays(1);

    private final ItemStore items;
    private final PartitionHeadStore heads;
    private final Clock clock;

    RecountSizeStep(ItemStore items, Clock clock) {
        this.items = items;
        this.heads = new PartitionHeadStore(items);
        this.clock = clock;
    }

    @Override
    public MaintenanceStepName name() {
        return MaintenanceStepName.RECOUNT_SIZE;
    }

    @Override
    public MaintenanceStepResult run(MaintenanceStepInput job) {
        PartitionHead head = job.head();
        // This is read before the segments. A swap during the recount then makes the result outdated at once.
        SwapItem swaps = SwapItem.readIfMerged(items, job.partition(), head);
        if (head.sizeCount().isCurrent(head.offsets(), swaps)) {
            return MaintenanceStepResult.idle();
        }
        Duration interval = intervalOf(head);
        if (interval.isPositive()) {
            Instant last = Instant.ofEpochMilli(head.sizeCount().attemptMs());
            // A time far in the future comes from a wrong clock, and must not delay the recount.
            if (Duration.between(last, job.now()).abs().compareTo(interval) < 0) {
                return MaintenanceStepResult.idleUntil(last.plus(interval));
            }
            storeAttempt(job);
        }
        // The earlier steps can take minutes, and a recount fails if clients have moved the log start since its head.
        return heads.read(job.partition())
                .map(newest -> recount(job.with(newest), swaps))
                .orElseGet(MaintenanceStepResult::idle);
    }

    private static Duration intervalOf(PartitionHead head) {
        return Duration.ofMinutes(Math.clamp(head.sizeBytes() / BYTES_PER_MINUTE, 0, MAX_INTERVAL.toMinutes()));
    }

    /** Comes before the reads, so that the interval also holds after a recount that fails or runs out of time. */
    private void storeAttempt(MaintenanceStepInput job) {
        heads.update(
                job.partition(),
                ItemUpdate.builder()
                        .when(ItemFormatVersion.currentCondition())
                        .set(SizeCount.ATTEMPT, ItemValue.of(job.now().toEpochMilli()))
                        .build());
    }

    private MaintenanceStepResult recount(MaintenanceStepInput job, SwapItem swaps) {
        PartitionHead head = job.head();
        LogIterator<SegmentOrPage> parts =
                LogIterator.of(items, job.partition(), head, head.offsets().low());
        long sizeBytes = 0;
        long storedBytes = 0;
        while (parts.hasNext()) {
            if (!clock.instant().isBefore(job.end())) {
                return MaintenanceStepResult.Unfinished.INSTANCE;
            }
            SegmentOrPage part = parts.next();
            sizeBytes += part.sizeBytes();
            storedBytes += part.storedBytes();
        }
        ItemUpdate update = correction(head, sizeBytes, storedBytes)
                .set(SizeCount.FINGERPRINT, ItemValue.of(SizeCount.fingerprintOf(head.offsets(), swaps)))
                .build();
        return switch (heads.update(job.partition(), update)) {
            case ConditionalWriteResult.Applied(var counted) -> new MaintenanceStepResult.Done(counted, false);
            case ConditionalWriteResult.ConditionFailed<?> _ ->
                new MaintenanceStepResult.Skipped("the log or its size was changed concurrently");
        };
    }

    /**
     * Adds the difference to the size, so that concurrent appends stay in it. The conditions keep the difference from
     * being added twice: by a repeated write, by another recount, or by the correction for {@code retention.bytes},
     * which moves the log start or lowers the size.
     */
    private static ItemUpdate.Builder correction(PartitionHead head, long sizeBytes, long storedBytes) {
        PartitionHead.Offsets offsets = head.offsets();
        ItemUpdate.Builder update = ItemUpdate.builder()
                .when(ItemFormatVersion.currentCondition())
                .when(head.sizeCount().unchangedCondition())
                .when(ItemCondition.equal(PartitionHead.LOW, ItemValue.of(offsets.low())))
                .when(ItemCondition.equal(PartitionHead.MERGED, ItemValue.of(offsets.merged())))
                .when(ItemCondition.atLeast(PartitionHead.SIZE, head.sizeBytes()))
                .add(PartitionHead.SIZE, sizeBytes - head.sizeBytes());
        if (sizeBytes - storedBytes != head.savedBytes()) {
            update.set(PartitionHead.SAVED, ItemValue.of(sizeBytes - storedBytes));
        }
        return update;
    }
}
