package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.PartitionHead;
import io.tidemark.ops.audit.AuditScope;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.sweep.SweepEnvironment;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Runs maintenance a hundred times, while a producer appends to all partitions. Every append must be accepted, and
 * every maintenance run must merge pages in all partitions.
 */
@Exhaustive
final class AppendsDuringMaintenanceTest {
    private static final int TICKS = 100;
    private static final int PARTITIONS = 3;
    private static final int PAGE = 16;
    private static final Duration BETWEEN_TICKS = Duration.ofHours(25);
    private static final Duration BUDGET = Duration.ofMinutes(10);

    /** Number of maintenance runs before the first records are old enough for retention to delete them. */
    private static final int TICKS_WITHOUT_RETENTION = 3;

    private final SweepEnvironment env = new SweepEnvironment(17);
    private final Topic topic = env.create("orders", PARTITIONS, Map.of("retention.ms", "259200000"));
    private final TestProcess writer = env.process();
    private long appended;

    @Test
    void appendsAndMaintenanceDoNotBlockEachOther() {
        int[] merged = new int[PARTITIONS];
        int[] retired = new int[PARTITIONS];
        Map<MaintenanceStepName, Integer> skipped = new EnumMap<>(MaintenanceStepName.class);
        for (int i = 0; i < PAGE; i++) {
            append();
        }
        for (int tick = 0; tick < TICKS; tick++) {
            env.passes(BETWEEN_TICKS);
            List<PartitionHead> before = heads();
            MaintenanceReport report = tick();
            List<PartitionHead> after = heads();

            assertThat(report.failed()).isEmpty();
            assertThat(report.leftDue()).isZero();
            report.skipped().forEach(skip -> skipped.merge(skip.step().orElseThrow(), 1, Integer::sum));
            for (int i = 0; i < PARTITIONS; i++) {
                PartitionHead.Offsets then = before.get(i).offsets();
                PartitionHead.Offsets now = after.get(i).offsets();
                merged[i] += now.merged() > then.merged() ? 1 : 0;
                retired[i] += now.low() > then.low() ? 1 : 0;
            }
        }

        System.out.printf(
                "%d appends to each of %d partitions during %d ticks; skipped: %s%n",
                appended, PARTITIONS, TICKS, skipped);
        assertThat(merged).as("runs that merged").containsOnly(TICKS);
        assertThat(retired).as("runs that moved the log start").containsOnly(TICKS - TICKS_WITHOUT_RETENTION);
        assertThat(skipped.keySet())
                .as("only a seal can be skipped, because an append can seal first")
                .isSubsetOf(MaintenanceStepName.SEAL);
        assertThat(heads()).isNotEmpty().allMatch(head -> head.offsets().high() == appended);
        assertThat(env.audit(AuditScope.quick()).findings()).isEmpty();
    }

    private List<PartitionHead> heads() {
        return IntStream.range(0, PARTITIONS)
                .mapToObj(i -> env.head(topic.partition(i)))
                .toList();
    }

    /** Appends one batch to every partition, and checks that all of them are accepted. */
    private void append() {
        List<PartitionBatch> batches = IntStream.range(0, PARTITIONS)
                .mapToObj(i -> new PartitionBatch(
                        new TopicPartition(topic.name(), i),
                        SweepEnvironment.batch(env.now().toEpochMilli())))
                .toList();
        assertThat(writer.produce(new ProduceRequest(Optional.empty(), batches)))
                .isNotEmpty()
                .allMatch(ResultOrError.Success.class::isInstance);
        appended++;
    }

    private MaintenanceReport tick() {
        return env.maintain(concurrentAppends(), MaintenanceRequest.due(BUDGET));
    }

    /**
     * Returns an injector that appends batches just before maintenance calls a store. For the object store, it appends
     * only before every 16th call. Otherwise the appends would create objects faster than the sweep can check them.
     */
    private FaultInjector concurrentAppends() {
        AtomicInteger objectCalls = new AtomicInteger();
        return new FaultInjector().beforeEach((call, _) -> {
            if (!call.isForObjects() || objectCalls.getAndIncrement() % 16 == 0) {
                append();
            }
        });
    }
}
