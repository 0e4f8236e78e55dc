package io.tidemark.maintenance;

import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.SegmentOrPage;
import io.tidemark.partition.LogIterator;
import io.tidemark.partition.LogStartUpdateBuilder;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.TopicConfig;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Maintenance step that enforces {@code retention.ms} and {@code retention.bytes} by moving the log start. Thread-safe.
 *
 * <p>Deletes only whole segments, pages or tail batches, oldest first. As in Kafka, their largest record timestamp
 * decides their age.
 *
 * <p>Source in Kafka: {@code org.apache.kafka.storage.internals.log.UnifiedLog.deleteOldSegments}.
 */
final class RetentionStep implements MaintenanceStep {
    private final ItemStore items;
    private final PartitionHeadStore heads;

    RetentionStep(ItemStore items) {
        this.items = items;
        this.heads = new PartitionHeadStore(items);
    }

    @Override
    public MaintenanceStepName name() {
        return MaintenanceStepName.RETENTION;
    }

    @Override
    public MaintenanceStepResult run(MaintenanceStepInput job) {
        PartitionHead head = job.head();
        TopicConfig config = job.topic().config();
        if (head.offsets().low() == head.offsets().high()) {
            return MaintenanceStepResult.idle();
        }
        Optional<Instant> next = Optional.empty();
        if (config.retentionTime().isPresent()) {
            TimePlan plan = planByTime(job, config.retentionTime().get());
            if (plan.low() > head.offsets().low()) {
                return commit(job, LogStartUpdateBuilder.move(head, plan.low()));
            }
            next = plan.next();
        }
        Optional<Long> limitBytes = config.retentionSizeBytes();
        if (limitBytes.isPresent() && head.sizeBytes() >= limitBytes.get()) {
            return deleteBySize(job, limitBytes.get(), next);
        }
        return new MaintenanceStepResult.Idle(next);
    }

    /**
     * Result of applying {@code retention.ms} to the log.
     *
     * @param low the new log start offset
     * @param next when the oldest remaining data expires
     */
    private record TimePlan(long low, Optional<Instant> next) {}

    private TimePlan planByTime(MaintenanceStepInput job, Duration limit) {
        long low = job.head().offsets().low();
        LogIterator<SegmentOrPage> parts = parts(job);
        while (parts.hasNext()) {
            SegmentOrPage part = parts.next();
            // Compare the age with retention.ms. Adding retention.ms to the timestamp instead could overflow.
            long ageMs = job.now().toEpochMilli() - timeMs(part);
            if (ageMs <= limit.toMillis()) {
                return new TimePlan(low, expiry(part, limit));
            }
            low = part.lastOffset() + 1;
        }
        return new TimePlan(low, Optional.empty());
    }

    /**
     * Returns when a segment, page or tail batch expires under {@code retention.ms}. Returns empty if that time
     * overflows a {@code long}.
     */
    private static Optional<Instant> expiry(SegmentOrPage part, Duration limit) {
        try {
            return Optional.of(Instant.ofEpochMilli(Math.addExact(timeMs(part), limit.toMillis())));
        } catch (ArithmeticException e) {
            return Optional.empty();
        }
    }

    /**
     * Returns the timestamp that decides how old a segment, page or batch is: its largest record timestamp. If no
     * record has a timestamp, returns the time when the newest batch was stored.
     */
    private static long timeMs(SegmentOrPage part) {
        return part.maxTimestampMs() == SegmentOrPage.NO_TIMESTAMP ? part.newestObjectMs() : part.maxTimestampMs();
    }

    private LogIterator<SegmentOrPage> parts(MaintenanceStepInput job) {
        return LogIterator.of(
                items, job.partition(), job.head(), job.head().offsets().low());
    }

    /** Last offset and size of a {@link SegmentOrPage}. Omits the other fields to save memory. */
    private record PartSize(long lastOffset, long sizeBytes) {}

    /**
     * Enforces {@code retention.bytes}: deletes the oldest data as long as at least {@code limitBytes} remain.
     *
     * <p>The log size in the head can be too high, for example after DeleteRecords. So before deleting anything, this
     * method scans the log for the exact size. It also stores the exact size in the head.
     */
    private MaintenanceStepResult deleteBySize(MaintenanceStepInput job, long limitBytes, Optional<Instant> next) {
        PartitionHead head = job.head();
        if (head.sizeBytes() - parts(job).next().sizeBytes() < limitBytes) {
            return new MaintenanceStepResult.Idle(next);
        }
        List<PartSize> parts = new ArrayList<>();
        parts(job).forEachRemaining(part -> parts.add(new PartSize(part.lastOffset(), part.sizeBytes())));
        long remainingBytes = parts.stream().mapToLong(PartSize::sizeBytes).sum();
        long low = head.offsets().low();
        for (PartSize part : parts) {
            if (remainingBytes - part.sizeBytes() < limitBytes) {
                break;
            }
            remainingBytes -= part.sizeBytes();
            low = part.lastOffset() + 1;
        }
        long correction = remainingBytes - head.sizeBytes();
        if (low > head.offsets().low()) {
            return commit(job, LogStartUpdateBuilder.move(head, low).add(PartitionHead.SIZE, correction));
        }
        return correction == 0 ? new MaintenanceStepResult.Idle(next) : correctSize(job, remainingBytes, next);
    }

    /** Corrects the log size in the head. Uses compare-and-set, so that a concurrent size change is not overwritten. */
    private MaintenanceStepResult correctSize(MaintenanceStepInput job, long sizeBytes, Optional<Instant> next) {
        ItemUpdate update = ItemUpdate.builder()
                .when(ItemFormatVersion.currentCondition())
                .when(ItemCondition.equal(
                        PartitionHead.SIZE, ItemValue.of(job.head().sizeBytes())))
                .set(PartitionHead.SIZE, ItemValue.of(sizeBytes))
                .build();
        return heads.update(job.partition(), update) instanceof ConditionalWriteResult.Applied<PartitionHead> applied
                ? new MaintenanceStepResult.Done(applied.item(), true)
                : new MaintenanceStepResult.Idle(next);
    }

    private MaintenanceStepResult commit(MaintenanceStepInput job, ItemUpdate.Builder update) {
        return heads.update(job.partition(), update.build())
                        instanceof ConditionalWriteResult.Applied<PartitionHead> applied
                ? new MaintenanceStepResult.Done(applied.item(), true)
                : new MaintenanceStepResult.Skipped("the log start was moved meanwhile");
    }
}
