package io.tidemark.maintenance;

import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.PartitionHead;
import io.tidemark.partition.BatchLoader;
import io.tidemark.partition.LogStartUpdateBuilder;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.RetentionPlanner;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.store.ObjectStore;
import io.tidemark.table.TableHold;
import io.tidemark.topic.TopicConfig;
import java.util.Optional;

/**
 * Maintenance step that enforces {@code retention.ms} and {@code retention.bytes} by moving the log start. Thread-safe.
 *
 * <p>It keeps records that have not been copied to the topic's Iceberg table yet; see {@link TableHold}.
 */
final class RetentionStep implements MaintenanceStep {
    private final ItemStore items;
    private final PartitionHeadStore heads;
    private final BatchLoader loader;

    RetentionStep(ItemStore items, ObjectStore objects) {
        this.loader = new BatchLoader(objects);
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
        TableHold hold = new TableHold(items, job.topic(), job.partition(), job.now());
        RetentionPlanner planner = new RetentionPlanner(items, job.partition(), head, config, hold);
        RetentionPlanner.TimePlan byTime = new JoinedSegmentExpiry(loader, job, hold).refine(planner.byTime(job.now()));
        if (byTime.low() > head.offsets().low()) {
            return commit(job, LogStartUpdateBuilder.move(head, byTime.low()));
        }
        Optional<RetentionPlanner.SizePlan> bySize =
                planner.bySize(head.offsets().low());
        boolean isHeld = byTime.isHeld()
                || bySize.filter(RetentionPlanner.SizePlan::isHeld).isPresent();
        MaintenanceStepResult unchanged =
                isHeld ? new MaintenanceStepResult.Held() : new MaintenanceStepResult.Idle(byTime.next());
        return bySize.flatMap(plan -> apply(job, plan)).orElse(unchanged);
    }

    /**
     * Applies size-based retention, and stores the exact size of the log in the head. Otherwise each visit would read
     * the whole log again until the next {@linkplain RecountSizeStep recount}. Returns empty if nothing has changed.
     */
    private Optional<MaintenanceStepResult> apply(MaintenanceStepInput job, RetentionPlanner.SizePlan plan) {
        PartitionHead head = job.head();
        long correction = plan.remainingBytes() - head.sizeBytes();
        if (plan.low() > head.offsets().low()) {
            // A recount in between would have made the same correction.
            ItemUpdate.Builder update = LogStartUpdateBuilder.move(head, plan.low())
                    .when(head.sizeCount().unchangedCondition())
                    .add(PartitionHead.SIZE, correction);
            correctSavedBytes(update, head, plan);
            return Optional.of(commit(job, update));
        }
        return correction == 0 ? Optional.empty() : correctSize(job, plan);
    }

    private static void correctSavedBytes(
            ItemUpdate.Builder update, PartitionHead head, RetentionPlanner.SizePlan plan) {
        if (plan.savedBytes() != head.savedBytes()) {
            update.set(PartitionHead.SAVED, ItemValue.of(plan.savedBytes()));
        }
    }

    /** Corrects the log size in the head. Uses compare-and-set, so that a concurrent size change is not overwritten. */
    private Optional<MaintenanceStepResult> correctSize(MaintenanceStepInput job, RetentionPlanner.SizePlan plan) {
        ItemUpdate.Builder update = ItemUpdate.builder()
                .when(ItemFormatVersion.currentCondition())
                .when(ItemCondition.equal(
                        PartitionHead.SIZE, ItemValue.of(job.head().sizeBytes())))
                .set(PartitionHead.SIZE, ItemValue.of(plan.remainingBytes()));
        correctSavedBytes(update, job.head(), plan);
        return switch (heads.update(job.partition(), update.build())) {
            case ConditionalWriteResult.Applied(var head) -> Optional.of(new MaintenanceStepResult.Done(head, true));
            case ConditionalWriteResult.ConditionFailed<?> _ -> Optional.empty();
        };
    }

    private MaintenanceStepResult commit(MaintenanceStepInput job, ItemUpdate.Builder update) {
        return switch (heads.update(job.partition(), update.build())) {
            case ConditionalWriteResult.Applied(var head) -> new MaintenanceStepResult.Done(head, true);
            case ConditionalWriteResult.ConditionFailed<?> _ ->
                new MaintenanceStepResult.Skipped("the log start offset or the size was changed concurrently");
        };
    }
}
