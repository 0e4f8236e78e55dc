package io.tidemark.maintenance;

import static io.tidemark.maintenance.SharedObjectEnvironment.PAGE;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.layout.TimeIndexEntry;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.TailKeyReader;
import io.tidemark.partition.TailSealer;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.store.ItemQueryResult.ItemWithKey;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicConfigChange;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Tests that maintenance does what an operator asks for, and does it at the next run. */
final class RequestedMaintenanceTest {
    private final SharedObjectEnvironment env = new SharedObjectEnvironment(1, 20);

    @Test
    void loweredRetentionAppliesAtTheNextRun() {
        env.write(PAGE + 1);

        setRetention(Duration.ofSeconds(1));
        env.runDue(StoreInterceptor.NONE);

        assertThat(env.offsets(0).low()).isEqualTo(PAGE + 1);
    }

    @Test
    void recordThatOutlivesAShortRetentionIsDeletedByTheFirstRunAfterItExpires() {
        env.write(1);
        setRetention(Duration.ofSeconds(30));
        env.runDue(StoreInterceptor.NONE);
        assertThat(env.offsets(0).low()).isZero();

        env.passes(Duration.ofSeconds(29));
        env.runDue(StoreInterceptor.NONE);

        assertThat(env.offsets(0).low()).isEqualTo(1);
    }

    @Test
    void recordsWrittenAfterTheRetentionWasLoweredExpireInTimeAndShareQueueEntries() {
        setRetention(Duration.ofMinutes(2));
        env.runDue(StoreInterceptor.NONE);
        env.write(2 * PAGE + 1);
        assertThat(queueEntries()).as("one for each half of the retention").isEqualTo(2);

        for (int run = 0; run < 4; run++) {
            env.passes(Duration.ofSeconds(30));
            env.runDue(StoreInterceptor.NONE);
        }

        assertThat(env.offsets(0).low()).isEqualTo(2 * PAGE + 1);
        env.passes(SealTailStep.MAX_AGE);
        env.runDue(StoreInterceptor.NONE);
        assertThat(queueEntries()).as("of an empty partition").isZero();
    }

    @Test
    void youngTailIsSealedOnlyByARunThatNamesItsTopicAndStillWaitsForItsMerge() {
        MaintenanceRunner runner = env.process().maintenance();
        env.write(2);

        runner.run(SharedObjectEnvironment.DUE);
        runner.run(new MaintenanceRequest(Duration.ofMinutes(1), Set.of(MaintenanceStepName.SEAL), Set.of()));
        assertThat(env.offsets(0).sealed()).isZero();

        runner.run(new MaintenanceRequest(Duration.ofMinutes(1), Set.of(), Set.of(env.topic.name())));
        assertThat(env.offsets(0).sealed()).isEqualTo(2);
        assertThat(env.offsets(0).merged()).isZero();
    }

    @Test
    void appendsDuringARequestedSealGetNoPagesOfTheirOwn() {
        SealTailStep step = new SealTailStep(
                new TailSealer(new PartitionHeadStore(env.items()), Runnable::run),
                new TailKeyReader(env.objects(), Clock.systemUTC(), /* usesBucket= */ true),
                /* isRequested= */ true);
        Supplier<MaintenanceStepResult> afterAnAppend = () -> {
            env.write(1);
            PartitionId partition = env.topic.partition(0);
            return step.run(
                    new MaintenanceStepInput(env.topic, partition, env.head(partition), env.now(), Instant.MAX));
        };

        assertThat(afterAnAppend.get()).isInstanceOf(MaintenanceStepResult.Done.class);
        assertThat(afterAnAppend.get()).isInstanceOf(MaintenanceStepResult.Idle.class);
    }

    private int queueEntries() {
        return new MaintenanceQueue(env.items())
                .due(env.now().plus(Duration.ofDays(365)), new MaintenanceFailureLog())
                .nextPortion()
                .size();
    }

    private void setRetention(Duration time) {
        TopicConfigChange change = TopicConfigChange.set("retention.ms", Long.toString(time.toMillis()));
        SharedObjectEnvironment.value(env.process().topics().alterConfigs(env.topic.name(), List.of(change)));
    }

    @Test
    void requestedRebuildCompletesAnIndexThatLacksEntries() {
        env.write(3 * PAGE);
        List<ItemWithKey> complete = index();
        env.items().delete(complete.get(1).key(), List.of());
        assertThat(run(MaintenanceStepName.MERGE).done())
                .as("without a request")
                .isEmpty();

        MaintenanceReport report = run(MaintenanceStepName.REBUILD_INDEX);

        assertThat(report.done()).containsEntry(MaintenanceStepName.REBUILD_INDEX, 1);
        assertThat(index())
                .extracting(entry ->
                        TimeIndexEntry.decode(entry.key(), entry.item()).offset())
                .containsExactly(0L, (long) PAGE, 2L * PAGE);
        env.assertAudited("rebuilt");
    }

    private List<ItemWithKey> index() {
        long version = env.head(env.topic.partition(0)).timeIndex().indexVersion();
        return env.items()
                .query(TimeIndexEntry.all(env.topic.partition(0), version, 100))
                .entries();
    }

    private MaintenanceReport run(MaintenanceStepName step) {
        return env.maintain(
                StoreInterceptor.NONE,
                new MaintenanceRequest(Duration.ofMinutes(10), Set.of(step), Set.of(env.topic.name())));
    }
}
