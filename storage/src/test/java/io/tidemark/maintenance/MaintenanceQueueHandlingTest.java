package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.PartitionMaintenanceTask;
import io.tidemark.layout.TopicItem;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemValue;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Effect;
import io.tidemark.sweep.SweepEnvironment;
import io.tidemark.topic.Topic;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.logging.Level;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how a maintenance run handles the entries of its queue. In some tests, entries are damaged, or partitions are
 * slow or fail.
 */
@Isolated("captures the log")
final class MaintenanceQueueHandlingTest {
    private static final int PARTITIONS = 40;
    private static final Duration BUDGET = Duration.ofMinutes(5);

    private final SweepEnvironment env = new SweepEnvironment(37);
    private final Topic topic = env.create("orders", PARTITIONS);

    /** Appends a batch to each partition, and advances the clock until all partitions need maintenance. */
    private void appendEverywhere() {
        env.swept();
        IntStream.range(0, PARTITIONS).forEach(i -> env.append(topic, i, 5));
        env.passes(Duration.ofMinutes(25));
    }

    private MaintenanceReport run(StoreInterceptor faults, RuntimeEnvironment environment, int parallel) {
        MaintenanceSettings settings = new MaintenanceSettings(Duration.ofDays(1), Duration.ofHours(1), parallel);
        return new MaintenanceRunner(env.objects(), env.items(faults), environment, settings)
                .run(MaintenanceRequest.due(BUDGET));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 100, 101, 250})
    void unreadableQueueEntryDoesNotBlockOtherEntries(int count) {
        appendEverywhere();
        String shard = PartitionMaintenanceTask.notBefore(topic.name(), topic.partition(0), env.now())
                .key()
                .partitionKey();
        List<Item> damaged = List.of(
                new Item(Map.of("v", ItemValue.of(9), "topic", ItemValue.of("orders"))),
                new Item(Map.of("v", ItemValue.of(1), "topic", ItemValue.of("no/name"))),
                new Item(Map.of("v", ItemValue.of(1))));
        for (int i = 0; i < count; i++) {
            String sort = "due#" + "0".repeat(15) + (10_000 + i) + (i % 4 == 0 ? "" : "#" + topic.id() + "#0");
            env.items().put(new ItemKey(shard, sort), damaged.get(i % damaged.size()), List.of());
        }

        MaintenanceReport report;
        List<String> errors;
        try (CapturedLogMessages log = new CapturedLogMessages()) {
            report = run(StoreInterceptor.NONE, env.environment(), 1);
            errors = log.lines(Level.SEVERE);
        }

        assertThat(report.done()).containsEntry(MaintenanceStepName.SEAL, PARTITIONS);
        assertThat(report.failed())
                .hasSize(count)
                .allMatch(failed -> failed.reason().startsWith("due entry due#"));
        assertThat(errors).hasSize(count);
    }

    @Test
    void maintenanceContinuesIfOneQueueShardIsUnreadable() {
        appendEverywhere();
        String shard = PartitionMaintenanceTask.notBefore(topic.name(), topic.partition(0), Instant.EPOCH)
                .key()
                .partitionKey();
        long inShard = IntStream.range(0, PARTITIONS)
                .filter(i -> PartitionMaintenanceTask.notBefore(topic.name(), topic.partition(i), Instant.EPOCH)
                        .key()
                        .partitionKey()
                        .equals(shard))
                .count();
        MaintenanceReport report;
        try (CapturedLogMessages log = new CapturedLogMessages()) {
            report = run(
                    new FaultInjector().beforeEach((call, _) -> {
                        if (call.key().startsWith(shard + " due#") && call.kind() == StoreCall.CallType.QUERY) {
                            throw new StoreUnavailableException(Effect.NONE, "down");
                        }
                    }),
                    env.environment(),
                    2);
            assertThat(log.lines(Level.SEVERE)).hasSize(1);
        }

        assertThat(report.failed())
                .singleElement()
                .satisfies(failed -> assertThat(failed.reason())
                        .isEqualTo("shard " + shard.substring(2) + " of the maintenance queue: down"));
        assertThat(report.done()).containsEntry(MaintenanceStepName.SEAL, PARTITIONS - (int) inShard);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 16})
    void parallelMaintenanceProcessesEveryPartition(int parallel) {
        appendEverywhere();
        ExecutorService threads = Executors.newFixedThreadPool(4);
        try {
            RuntimeEnvironment environment = env.environment();
            MaintenanceReport report = run(
                    StoreInterceptor.NONE,
                    new RuntimeEnvironment(environment.clock(), environment.random(), environment.sleeper(), threads),
                    parallel);

            assertThat(report.failed()).isEmpty();
            assertThat(report.skipped()).isEmpty();
            assertThat(report.partitionsVisited()).isEqualTo(PARTITIONS);
            assertThat(report.done()).containsEntry(MaintenanceStepName.SEAL, PARTITIONS);
        } finally {
            threads.shutdown();
        }
    }

    /** Damaged partitions at the front of the maintenance queue must not starve the healthy partitions. */
    @Test
    @Exhaustive
    void failedPartitionsAreHandledLastInNextMaintenanceRun() {
        appendEverywhere();
        env.passes(PartitionMaintenanceTask.STEP);
        Instant longAgo = env.now().minus(Duration.ofDays(1));
        for (String name : List.of("many", "more")) {
            Topic damaged = env.create(name, PARTITIONS);
            for (int i = 0; i < damaged.partitionCount(); i++) {
                env.items()
                        .put(
                                PartitionHead.key(damaged.partition(i)),
                                new Item(Map.of("v", ItemValue.of(9))),
                                List.of());
                PartitionMaintenanceTask entry =
                        PartitionMaintenanceTask.notBefore(damaged.name(), damaged.partition(i), longAgo);
                env.items().put(entry.key(), entry.encode(), List.of());
            }
        }

        try (CapturedLogMessages log = new CapturedLogMessages()) {
            // A run has time for the damaged partitions, and for no other.
            StoreInterceptor slow = new FaultInjector().beforeEach((call, _) -> {
                if (call.key().endsWith(" H") && !call.key().contains(topic.id().toString())) {
                    env.passes(Duration.ofSeconds(3));
                }
            });
            assertThat(run(slow, env.environment(), 1).done()).doesNotContainKey(MaintenanceStepName.SEAL);
            assertThat(log.lines(Level.SEVERE)).isNotEmpty();
            MaintenanceReport report = run(slow, env.environment(), 1);
            assertThat(report.done()).containsEntry(MaintenanceStepName.SEAL, PARTITIONS);
        }
    }

    /**
     * One partition takes 90% of the time budget. The orphan sweep must still run. The remaining partitions wait for
     * the next maintenance run.
     */
    @Test
    void slowPartitionDoesNotPreventOrphanSweep() {
        appendEverywhere();
        String slow = PartitionHead.key(topic.partition(0)).partitionKey();
        PartitionMaintenanceTask own = PartitionMaintenanceTask.notAfter(topic.name(), topic.partition(0), env.now());
        for (int steps = 0; steps < 3; steps++) {
            Instant at = own.at().minus(PartitionMaintenanceTask.STEP.multipliedBy(steps));
            env.items().delete(new PartitionMaintenanceTask(own.topic(), own.partition(), at).key(), List.of());
        }
        PartitionMaintenanceTask oldest = PartitionMaintenanceTask.notBefore(
                topic.name(), topic.partition(0), env.now().minus(Duration.ofDays(1)));
        env.items().put(oldest.key(), oldest.encode(), List.of());
        StoreInterceptor faults = new FaultInjector().beforeEach((call, _) -> {
            if (call.kind() == StoreCall.CallType.GET && call.key().startsWith(slow + " ")) {
                env.passes(BUDGET.multipliedBy(9).dividedBy(10));
            }
        });
        env.passes(Duration.ofDays(1));

        MaintenanceReport first = run(faults, env.environment(), 1);
        MaintenanceReport second = run(faults, env.environment(), 1);

        assertThat(first.leftDue()).isPositive();
        assertThat(first.swept()).isPresent();
        assertThat(second.done()).containsEntry(MaintenanceStepName.SEAL, PARTITIONS - 1);
    }

    @Test
    void unreadableTopicDoesNotStopMaintenanceOfOtherTopics() {
        appendEverywhere();
        Topic damaged = env.create("damaged", 1);
        env.items().put(TopicItem.key(damaged.name()), new Item(Map.of("v", ItemValue.of(9))), List.of());

        MaintenanceReport report;
        try (CapturedLogMessages log = new CapturedLogMessages()) {
            report = new MaintenanceRunner(env.objects(), env.items(), env.environment(), MaintenanceSettings.USUAL)
                    .run(new MaintenanceRequest(BUDGET, Set.of(), Set.of(damaged.name(), topic.name())));
            assertThat(log.lines(Level.SEVERE)).singleElement().asString().contains("topic=damaged");
        }

        assertThat(report.failed())
                .singleElement()
                .satisfies(failed -> assertThat(failed.topic()).isEqualTo("damaged"));
        assertThat(report.done()).containsEntry(MaintenanceStepName.SEAL, PARTITIONS);
    }
}
