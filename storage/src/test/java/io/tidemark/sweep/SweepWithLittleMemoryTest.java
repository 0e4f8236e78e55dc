package io.tidemark.sweep;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.layout.OrphanSweepCursor;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.topic.Topic;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests the sweep when it has too little memory for the ids of all objects in use. Also tests two sweeps that run at
 * the same time.
 */
final class SweepWithLittleMemoryTest {
    private static final int PARTITIONS = 40;

    private final SweepEnvironment env = new SweepEnvironment(41);

    @Test
    void sweepWithLittleMemoryKeepsAllSegmentsInUse() {
        Topic topic = env.create("orders", PARTITIONS);
        IntStream.range(0, PARTITIONS).forEach(partition -> env.append(topic, partition, partition));
        env.passes(Duration.ofHours(1));
        env.mergeAll();
        assertThat(env.keys("segments/")).hasSize(PARTITIONS);
        env.passes(Duration.ofDays(3));
        OrphanObjectSweep narrow = new OrphanObjectSweep(
                env.objects(), env.items(), env.environment(), OrphanObjectSweep.MIN_GRACE, PARTITIONS / 4);
        narrow.run(env.now(), true, () -> false);
        env.passes(Duration.ofDays(36));

        OrphanSweepResult swept = narrow.run(env.now(), true, () -> false).orElseThrow();

        assertThat(swept.finished()).isTrue();
        assertThat(env.keys("segments/")).hasSize(PARTITIONS);
        IntStream.range(0, PARTITIONS)
                .forEach(partition -> assertThat(env.readAll(topic, partition)).isEqualTo(1));
    }

    @Test
    void sweepStopsIfAnotherSweepCompletesFirst() {
        env.create("orders", 1);
        env.garbage(Duration.ofHours(2));
        FaultInjector faults =
                new FaultInjector().beforeFirst(call -> call.kind() == StoreCall.CallType.LIST_OBJECTS, env::swept);
        OrphanObjectSweep overtaken =
                new OrphanObjectSweep(env.objects(faults), env.items(), env.environment(), OrphanObjectSweep.MIN_GRACE);

        OrphanSweepResult swept = overtaken.run(env.now(), true, () -> false).orElseThrow();

        assertThat(faults.triggered()).isTrue();
        assertThat(swept.finished()).isFalse();
        assertThat(env.items().get(OrphanSweepCursor.key()).map(OrphanSweepCursor::decode))
                .hasValueSatisfying(cursor -> assertThat(cursor.done()).isTrue());
    }
}
