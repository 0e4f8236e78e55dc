package io.tidemark.sweep;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceRunner;
import io.tidemark.maintenance.MaintenanceSettings;
import io.tidemark.produce.ProduceRecordsRequest;
import io.tidemark.record.NewRecord;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.topic.Topic;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests that the space of deleted topics is freed quickly if only one process uses the stores. */
final class SingleProcessSweepTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final SweepEnvironment env = new SweepEnvironment(43);
    private final MaintenanceRunner maintenance =
            new MaintenanceRunner(env.objects(), env.items(), env.environment(), MaintenanceSettings.ONLY_PROCESS);

    @Test
    void objectsOfDeletedTopicAreGoneAfterTwoMaintenanceRuns() {
        Topic topic = DeletedTopicPurgeTest.filled(env, "orders");
        run();
        assertThat(env.keys("")).isNotEmpty();
        env.process().topics().delete(topic.name());

        run();
        env.passes(MINUTE);
        run();

        assertThat(env.keys("")).isEmpty();
    }

    @Test
    void cleanupOfDeletedTopicKeepsRecordsOfOtherTopics() {
        Topic topic = DeletedTopicPurgeTest.filled(env, "orders");
        Topic other = DeletedTopicPurgeTest.filled(env, "others");
        env.process().topics().delete(topic.name());

        run();
        env.passes(MINUTE);
        run();

        assertThat(env.readAll(other, 0)).isEqualTo(40);
        assertThat(env.audit().findings()).isEmpty();
    }

    @Test
    void batchIsUploadedAgainIfTheSweepDeletesItBeforeCommit() {
        Topic topic = env.create("orders", 1);
        Topic other = env.create("others", 1);
        FaultInjector slow = new FaultInjector().beforeFirst(StoreCall::isHeadUpdate, () -> {
            env.process().topics().delete(other.name());
            env.passes(MINUTE);
            run();
            assertThat(env.keys("")).isEmpty();
        });
        NewRecord tea = new NewRecord(1, Optional.empty(), Optional.of(Bytes.utf8("tea")), List.of());

        env.process(slow)
                .produceRecords(new ProduceRecordsRequest(
                        topic.name(),
                        List.of(new ProduceRecordsRequest.RecordWithPartition(Optional.of(0), tea)),
                        Optional.empty(),
                        Optional.empty()))
                .forEach(SweepEnvironment::value);

        assertThat(env.readAll(topic, 0)).isEqualTo(1);
    }

    @Test
    void batchObjectsAreDeletedSoonAfterBeingCopiedIntoASegment() {
        MaintenanceRunner eager = new MaintenanceRunner(
                env.objects(),
                env.items(),
                env.environment(),
                new MaintenanceSettings(MINUTE, OrphanObjectSweep.MIN_GRACE, 1, true));
        run(eager);
        Topic topic = env.create("orders", 1);
        for (int i = 0; i < 16; i++) {
            env.append(topic, 0, i);
        }
        assertThat(env.keys("data/")).hasSize(16);

        for (int i = 0; i < 15; i++) {
            env.passes(MINUTE);
            run(eager);
        }

        assertThat(env.keys("data/")).isEmpty();
        assertThat(env.readAll(topic, 0)).isEqualTo(16);
    }

    private void run() {
        run(maintenance);
    }

    private static void run(MaintenanceRunner maintenance) {
        assertThat(maintenance.run(MaintenanceRequest.due(MINUTE)).failed()).isEmpty();
    }
}
