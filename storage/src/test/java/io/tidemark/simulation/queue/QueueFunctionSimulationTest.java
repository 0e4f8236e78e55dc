package io.tidemark.simulation.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.store.SeededTestRunner;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

@Exhaustive
final class QueueFunctionSimulationTest {
    @Test
    void eachRecordIsAcceptedOrADeadLetterAndTheConcurrencyHolds() throws InterruptedException {
        SeededTestRunner.forEach(
                6, 200, seed -> new QueueSimulation(seed).withFunction().run(List.of()));
    }

    @Test
    void eachDueRecordReachesTheFunctionInThePromisedTimeOnceFaultsEnd() throws InterruptedException {
        SeededTestRunner.forEach(
                6,
                200,
                seed -> new QueueSimulation(seed)
                        .withFunctionAndTroublesThatEnd()
                        .run(List.of()));
    }

    @Test
    @Nightly
    void simulationOfProgressMeetsEachKindOfTrouble() throws InterruptedException {
        Set<String> missing = new TreeSet<>(
                List.of("CRASH", "OUTAGE", "SLOW_STORE", "THROTTLING", "call that hangs", "dead letter", "wait"));
        for (long seed = 1; seed <= 100 && !missing.isEmpty(); seed++) {
            missing.removeAll(new QueueSimulation(seed)
                    .withFunctionAndTroublesThatEnd()
                    .run(List.of())
                    .keySet());
        }

        assertThat(missing).isEmpty();
    }

    @Test
    void simulationMeetsEachKindOfTrouble() throws InterruptedException {
        Set<String> missing = new TreeSet<>(List.of(
                "all threads busy in two runs",
                "crashed run",
                "dead letter",
                "delete",
                "expired lock",
                "failed call",
                "lost start",
                "named record",
                "others handled",
                "throttled function",
                "wait"));
        for (long seed = 1; seed <= 100 && !missing.isEmpty(); seed++) {
            missing.removeAll(
                    new QueueSimulation(seed).withFunction().run(List.of()).keySet());
        }

        assertThat(missing).isEmpty();
    }
}
