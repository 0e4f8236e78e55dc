package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.layout.MaintenanceQueueEntry;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.PartitionMaintenanceTask;
import io.tidemark.log.DeleteRecordsRequest;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.sweep.SweepEnvironment;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Checks that a partition stays in the maintenance queue while it needs maintenance, now or later. Scheduled
 * maintenance handles only queued partitions.
 */
final class PartitionWithWorkStaysQueuedTest {
    private static final Duration BUDGET = Duration.ofMinutes(5);
    private static final Duration LAG = Duration.ofDays(3);

    private final SweepEnvironment env = new SweepEnvironment(41);

    /**
     * Runs the daily sweep now, so that it is not due during the test. The sweep adds missing partitions to the
     * maintenance queue. That would hide a bug that drops a partition from the queue.
     */
    @BeforeEach
    void sweep() {
        env.swept();
    }

    @Test
    void recordsTooYoungToCompactAreCompactedByALaterScheduledRun() {
        CompactedTopicEnvironment compacted = new CompactedTopicEnvironment(
                42, "min.compaction.lag.ms", Long.toString(LAG.toMillis()), "min.cleanable.dirty.ratio", "0");
        compacted.append("k=a@100", "k=b@101");
        compacted.merge();
        long young = compacted.now().toEpochMilli();
        compacted.append("j=a@" + young, "j=b@" + young);
        compacted.merge();
        compacted.swept();
        deleteDueEntries(compacted, compacted.partition);
        PartitionMaintenanceTask only =
                PartitionMaintenanceTask.notAfter(compacted.topic.name(), compacted.partition, compacted.now());
        compacted.items().put(only.key(), only.encode(), List.of());

        compacted.runDue(StoreInterceptor.NONE);
        assertThat(compacted.offsets().cleaned()).isEqualTo(2);
        Instant over = Instant.ofEpochMilli(young).plus(LAG);
        assertThat(due(compacted, compacted.partition))
                .containsExactly(PartitionMaintenanceTask.notBefore(compacted.topic.name(), compacted.partition, over)
                        .at());

        compacted.passes(LAG);
        compacted.runDue(StoreInterceptor.NONE);
        assertThat(compacted.offsets().cleaned()).isEqualTo(4);
    }

    @Test
    void deleteRecordsAddsPartitionToMaintenanceQueue() {
        Topic topic = merged();

        deleteBefore(topic, 20);
        env.passes(PartitionMaintenanceTask.STEP.multipliedBy(2));
        MaintenanceReport report = run(new FaultInjector());

        assertThat(report.done()).containsEntry(MaintenanceStepName.REMOVE, 1);
        assertThat(segments(topic)).isEqualTo(1);
        assertThat(due(env, topic.partition(0))).isEmpty();
    }

    @Test
    void dailySweepRequeuesPartitionThatStillStoresDeletedRecords() {
        Topic topic = merged();
        deleteBefore(topic, 20);
        deleteDueEntries(env, topic.partition(0));

        env.passes(Duration.ofDays(2));
        run(new FaultInjector());
        env.passes(PartitionMaintenanceTask.STEP);
        run(new FaultInjector());

        assertThat(segments(topic)).isEqualTo(1);
        assertThat(due(env, topic.partition(0))).isEmpty();
    }

    @Test
    void dailySweepSchedulesRebuildOfMissingTimeIndex() {
        Topic topic = merged();
        env.items()
                .update(
                        PartitionHead.key(topic.partition(0)),
                        ItemUpdate.builder()
                                .set(PartitionHead.INDEX, ItemValue.of(0))
                                .build());

        env.passes(Duration.ofDays(2));
        run(new FaultInjector());
        env.passes(PartitionMaintenanceTask.STEP);
        MaintenanceReport report = run(new FaultInjector());

        assertThat(report.done()).containsEntry(MaintenanceStepName.REBUILD_INDEX, 1);
        assertThat(env.head(topic.partition(0)).timeIndex().indexVersion()).isEqualTo(1);
    }

    /**
     * An append to a non-empty tail does not add the partition to the maintenance queue. Here such an append happens
     * while maintenance seals the tail. So maintenance itself must keep the partition queued for the new batch.
     */
    @Test
    void partitionStaysQueuedIfAppendRacesWithSeal() {
        Topic topic = env.create("orders", 1);
        env.append(topic, 0, 1);
        env.passes(Duration.ofDays(2));
        env.swept();
        FaultInjector faults = new FaultInjector();
        boolean[] appended = {false};
        faults.beforeEach((_, _) -> {
            if (!appended[0] && !env.head(topic.partition(0)).tail().isEmpty() && hasPage(topic)) {
                appended[0] = true;
                env.append(topic, 0, 2);
            }
        });

        run(faults);

        assertThat(appended).containsExactly(true);
        assertThat(env.head(topic.partition(0)).tail()).hasSize(1);
        assertThat(due(env, topic.partition(0))).isNotEmpty();
    }

    /**
     * Creates a topic with two segments (offsets 0 to 19 and 20 to 39). Its partition is not in the maintenance queue,
     * so a test can check what adds it.
     */
    private Topic merged() {
        Topic topic = env.create("orders", 1);
        for (int segment = 0; segment < 2; segment++) {
            IntStream.range(0, 20).forEach(_ -> env.append(topic, 0, 5));
            env.mergeAll();
        }
        deleteDueEntries(env, topic.partition(0));
        env.swept();
        return topic;
    }

    private static void deleteDueEntries(SweepEnvironment env, PartitionId partition) {
        entries(env, partition).forEach(entry -> env.items().delete(entry.key(), List.of()));
    }

    private void deleteBefore(Topic topic, long offset) {
        DeleteRecordsRequest.PartitionDeletion entry =
                new DeleteRecordsRequest.PartitionDeletion(0, Optional.of(offset));
        assertThat(SweepEnvironment.value(env.process()
                        .deleteRecords(new DeleteRecordsRequest(topic.name(), List.of(entry)))
                        .get(0)))
                .isEqualTo(offset);
    }

    private MaintenanceReport run(FaultInjector stores) {
        MaintenanceReport report = env.maintain(stores, MaintenanceRequest.due(BUDGET));
        assertThat(report.failed()).isEmpty();
        return report;
    }

    private boolean hasPage(Topic topic) {
        return count(topic, "B#") > 0;
    }

    private long segments(Topic topic) {
        return count(topic, "S#");
    }

    private long count(Topic topic, String prefix) {
        return env.itemsOf(topic.partition(0)).stream()
                .filter(entry -> entry.key().sortKey().startsWith(prefix))
                .count();
    }

    private static List<Instant> due(SweepEnvironment env, PartitionId partition) {
        return entries(env, partition).map(PartitionMaintenanceTask::at).toList();
    }

    private static Stream<PartitionMaintenanceTask> entries(SweepEnvironment env, PartitionId partition) {
        return IntStream.range(0, PartitionMaintenanceTask.SHARDS)
                .mapToObj(shard -> PartitionMaintenanceTask.due(shard, Instant.ofEpochMilli(Long.MAX_VALUE), 100))
                .map(range -> env.items().query(range))
                .map(ItemQueryResult::entries)
                .flatMap(List::stream)
                .map(entry -> MaintenanceQueueEntry.decode(entry.key(), entry.item()))
                .filter(PartitionMaintenanceTask.class::isInstance)
                .map(PartitionMaintenanceTask.class::cast)
                .filter(entry -> entry.partition().equals(partition));
    }
}
