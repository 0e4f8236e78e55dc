package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.PartitionHead;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.store.ItemUpdate;
import io.tidemark.sweep.SweepEnvironment;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests retention by time and by size. All test batches have the same size. */
final class RetentionStepTest {
    private static final Duration LIMIT = Duration.ofDays(3);
    private static final int KEPT = 4;
    private static final int BATCH_SIZE_BYTES =
            SweepEnvironment.batch(SweepEnvironment.START.toEpochMilli()).size();

    private final SweepEnvironment env = new SweepEnvironment(23);
    private final Topic topic = env.create(
            "orders",
            1,
            Map.of(
                    "retention.ms",
                    Long.toString(LIMIT.toMillis()),
                    "retention.bytes",
                    Integer.toString(KEPT * BATCH_SIZE_BYTES)));
    private final PartitionId partition = topic.partition(0);

    private void append(int count) {
        for (int i = 0; i < count; i++) {
            env.append(topic, 0, env.now().toEpochMilli());
        }
    }

    private PartitionHead head() {
        return env.head(partition);
    }

    private MaintenanceStepInput job() {
        return new MaintenanceStepInput(topic, partition, head(), env.now(), Instant.MAX);
    }

    private MaintenanceStepResult run() {
        return new RetentionStep(env.items(), env.objects()).run(job());
    }

    /**
     * Adds bytes to the log size stored in the head, so that it exceeds the real size. This simulates DeleteRecords,
     * after which the stored size still includes the deleted records.
     */
    private void increaseSizeInHead(long sizeBytes) {
        ItemUpdate update = ItemUpdate.builder()
                .when(ItemFormatVersion.currentCondition())
                .add(PartitionHead.SIZE, sizeBytes)
                .build();
        env.items().update(PartitionHead.key(partition), update);
    }

    @Test
    void nextRetentionCheckIsDueWhenTheOldestRecordsExpire() {
        append(KEPT);

        assertThat(run()).isEqualTo(MaintenanceStepResult.idleUntil(env.now().plus(LIMIT)));

        append(1);
        assertThat(run()).isInstanceOf(MaintenanceStepResult.Done.class);
        assertThat(head().offsets().low()).isEqualTo(1);
        assertThat(run()).isEqualTo(MaintenanceStepResult.idleUntil(env.now().plus(LIMIT)));
    }

    @Test
    void recordOlderThanRetentionTimeIsDeleted() {
        append(1);
        env.passes(LIMIT);

        assertThat(run()).isEqualTo(MaintenanceStepResult.idleUntil(env.now()));

        env.passes(Duration.ofMillis(1));
        assertThat(run()).isInstanceOf(MaintenanceStepResult.Done.class);
        assertThat(head().offsets().low()).isEqualTo(1);
    }

    @Test
    void wrongStoredLogSizeIsCorrectedWithoutDeletingRecords() {
        append(KEPT);
        increaseSizeInHead(10_000);

        assertThat(run()).isInstanceOf(MaintenanceStepResult.Done.class);

        assertThat(head().sizeBytes()).isEqualTo((long) KEPT * BATCH_SIZE_BYTES);
        assertThat(head().offsets().low()).isZero();
        assertThat(run()).isEqualTo(MaintenanceStepResult.idleUntil(env.now().plus(LIMIT)));
    }

    @Test
    void twoConcurrentRetentionRunsDoNotCorrectTheStoredLogSizeTwice() {
        append(KEPT);
        increaseSizeInHead(10_000);
        MaintenanceStepInput seen = job();
        new RetentionStep(env.items(), env.objects()).run(seen);

        assertThat(new RetentionStep(env.items(), env.objects()).run(seen))
                .isEqualTo(MaintenanceStepResult.idleUntil(env.now().plus(LIMIT)));

        assertThat(head().sizeBytes()).isEqualTo((long) KEPT * BATCH_SIZE_BYTES);
    }

    @Test
    void retentionDoesNotReadTheWholeLogIfNothingCanBeDeleted() {
        append(KEPT * 100);
        while (run() instanceof MaintenanceStepResult.Done) {
            assertThat(head().sizeBytes()).isPositive();
        }
        env.mergeAll();
        append(1);
        FaultInjector faults = new FaultInjector();

        new RetentionStep(env.items(faults), env.objects()).run(job());

        assertThat(faults.calls()).hasSizeLessThanOrEqualTo(4);
    }
}
