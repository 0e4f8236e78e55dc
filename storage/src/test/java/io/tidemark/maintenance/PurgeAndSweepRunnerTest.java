package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.admin.NewTopic;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.PendingTopicPurge;
import io.tidemark.layout.TopicItem;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.metered.MeteredItemStore;
import io.tidemark.store.metered.StoreUsage;
import io.tidemark.store.metered.StoreUsageCounter;
import io.tidemark.sweep.SweepEnvironment;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class PurgeAndSweepRunnerTest {
    private static final Duration BUDGET = Duration.ofMinutes(5);

    private final SweepEnvironment env = new SweepEnvironment(71);
    private final MaintenanceRunner maintenance =
            new MaintenanceRunner(env.objects(), env.items(), env.environment(), MaintenanceSettings.USUAL);

    @Test
    void scheduledMaintenanceRemovesDeletedTopicsAndOrphanObjects() {
        Topic topic = env.create("orders", 1);
        env.append(topic, 0, 5);
        env.process().topics().delete(topic.name());
        env.passes(Duration.ofDays(1));
        String garbage = env.smallGarbage(Duration.ofHours(2));

        MaintenanceReport report = maintenance.run(MaintenanceRequest.due(BUDGET));

        assertThat(report.failed()).isEmpty();
        assertThat(report.done())
                .containsEntry(MaintenanceStepName.PURGE, 1)
                .containsEntry(MaintenanceStepName.SWEEP, 1);
        assertThat(report.swept())
                .hasValueSatisfying(swept -> assertThat(swept.objectsDeleted()).isEqualTo(2));
        assertThat(env.exists(garbage)).isFalse();
        env.passes(Duration.ofHours(2));
        MaintenanceReport next = maintenance.run(MaintenanceRequest.due(BUDGET));
        assertThat(next.swept()).as("once a day").isEmpty();
        assertThat(next.done()).containsEntry(MaintenanceStepName.PURGE, 1);
        assertThat(env.items().query(PendingTopicPurge.range(1)).entries()).isEmpty();
    }

    @Test
    void orphanSweepCanBeStartedManually() {
        maintenance.run(MaintenanceRequest.due(BUDGET));
        Topic topic = env.create("orders", 1);
        env.append(topic, 0, 5);
        String garbage = env.smallGarbage(Duration.ofHours(2));

        assertThat(maintenance.run(MaintenanceRequest.due(BUDGET)).swept()).isEmpty();
        assertThat(maintenance
                        .run(new MaintenanceRequest(BUDGET, Set.of(MaintenanceStepName.SWEEP), Set.of()))
                        .swept())
                .isPresent();

        assertThat(env.exists(garbage)).isFalse();
        assertThat(env.head(topic.partition(0)).tail()).hasSize(1);
        env.passes(Duration.ofHours(1));
        assertThat(maintenance.run(MaintenanceRequest.due(BUDGET)).done())
                .as("the partition is still due")
                .containsEntry(MaintenanceStepName.SEAL, 1);
    }

    @Test
    void deletedTopicIsCleanedUpEvenIfOrphanCleanupFails() {
        // The sweep would pass over a topic that has no item at all.
        Topic topic = env.create("orders", 2);
        Topic deleted = env.create("others", 1);
        env.process().topics().delete(deleted.name());
        env.items().delete(PartitionHead.key(topic.partition(0)), List.of());

        MaintenanceReport report = maintenance.run(MaintenanceRequest.due(BUDGET));

        assertThat(report.failed()).singleElement().satisfies(incident -> {
            assertThat(incident.step()).contains(MaintenanceStepName.SWEEP);
            assertThat(incident.topic()).isEmpty();
            assertThat(incident.reason()).contains("no head");
        });
        assertThat(report.done()).containsEntry(MaintenanceStepName.PURGE, 1);
    }

    @Test
    void maintenanceReadsOnlyItsQueueIfNoWorkIsDue() {
        StoreUsageCounter meter = new StoreUsageCounter();
        MaintenanceRunner metered = new MaintenanceRunner(
                env.objects(), new MeteredItemStore(env.items(), meter), env.environment(), MaintenanceSettings.USUAL);
        metered.run(MaintenanceRequest.due(BUDGET));
        StoreUsage before = meter.reading();

        metered.run(MaintenanceRequest.due(BUDGET));

        StoreUsage tick = meter.reading().minus(before);
        assertThat(tick.itemReads().queries()).isEqualTo(16);
        assertThat(tick.itemReads().gets()).isZero();
        assertThat(tick.itemWrites().requests()).isZero();
    }

    /**
     * A new topic gets a record after the sweep has listed the objects in use. The sweep must not delete the record's
     * object. The parameters say by how many hours the sweep's clock and the writer's clock are wrong.
     */
    @ParameterizedTest
    @CsvSource({"24, 0", "-24, 0", "0, 24", "0, -24", "24, -24"})
    void orphanSweepKeepsRecordsOfNewTopicDespiteClockSkew(int sweepHours, int writerHours) {
        TestProcess writer = env.process(StoreInterceptor.NONE, withClockAhead(writerHours));
        FaultInjector sweep = new FaultInjector().beforeFirst(call -> call.kind() == CallType.LIST_OBJECTS, () -> {
            Topic topic = SweepEnvironment.value(writer.topics().create(new NewTopic("new", Optional.of(1), Map.of())));
            SweepEnvironment.value(SweepEnvironment.produce(writer, topic, 0, 5));
        });

        MaintenanceReport report = new MaintenanceRunner(
                        env.objects(sweep), env.items(sweep), withClockAhead(sweepHours), MaintenanceSettings.USUAL)
                .run(new MaintenanceRequest(BUDGET, Set.of(MaintenanceStepName.SWEEP), Set.of()));

        assertThat(report.swept()).isPresent();
        assertThat(sweep.triggered()).isTrue();
        Topic topic = SweepEnvironment.value(env.process().topics().describe(new TopicName("new")));
        assertThat(env.readAll(topic, 0)).isEqualTo(1);
    }

    /**
     * A merge writes a segment after the sweep has listed the objects in use. The sweep must not delete that segment,
     * even if the clock of the merge is wrong by {@code hours}.
     */
    @ParameterizedTest
    @ValueSource(ints = {0, -48, 48})
    void orphanSweepKeepsNewSegmentDespiteClockSkew(int hours) {
        Topic topic = env.create("orders", 1);
        int records = 40;
        for (int i = 0; i < records; i++) {
            env.append(topic, 0, 5 + i);
        }
        env.passes(Duration.ofDays(4));
        Set<MaintenanceStepName> steps = Set.of(MaintenanceStepName.SEAL, MaintenanceStepName.MERGE);
        FaultInjector sweep = new FaultInjector()
                .beforeFirst(
                        call -> call.kind() == CallType.LIST_OBJECTS,
                        () -> new MaintenanceRunner(
                                        env.objects(), env.items(), withClockAhead(hours), MaintenanceSettings.USUAL)
                                .run(new MaintenanceRequest(BUDGET, steps, Set.of(topic.name()))));

        env.maintain(sweep, new MaintenanceRequest(BUDGET, Set.of(MaintenanceStepName.SWEEP), Set.of()));

        assertThat(env.keys("segments/")).hasSize(1);
        assertThat(env.readAll(topic, 0)).isEqualTo(records);
    }

    @Test
    void purgeDoesNotDeleteAHalfCreatedTopicEvenIfItsClockIsAhead() {
        TopicName name = new TopicName("new");
        MaintenanceRunner ahead =
                new MaintenanceRunner(env.objects(), env.items(), withClockAhead(24), MaintenanceSettings.USUAL);
        FaultInjector creation = new FaultInjector()
                .beforeFirst(
                        call -> call.kind() == CallType.PUT && call.isFor(TopicItem.key(name)),
                        () -> ahead.run(new MaintenanceRequest(BUDGET, Set.of(MaintenanceStepName.PURGE), Set.of())));

        Topic topic = SweepEnvironment.value(
                env.process(creation).topics().create(new NewTopic("new", Optional.of(1), Map.of())));

        assertThat(creation.triggered()).isTrue();
        assertThat(env.append(topic, 0, 5)).isZero();
    }

    private RuntimeEnvironment withClockAhead(int hours) {
        RuntimeEnvironment usual = env.environment();
        Clock clock = Clock.offset(usual.clock(), Duration.ofHours(hours));
        return new RuntimeEnvironment(clock, usual.random(), usual.sleeper(), usual.executor());
    }
}
