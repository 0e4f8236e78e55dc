package io.tidemark.simulation.conditions;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.store.SeededTestRunner;
import io.tidemark.store.SilencedLogger;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Runs random simulations of writes with a condition. To repeat a failed one, see {@link SeededTestRunner}. */
@ResourceLock(SilencedLogger.LOCK)
@Exhaustive
final class ConditionalWriteSimulationTest {
    /** Turns off Tidemark's log messages, because thousands of store calls fail here on purpose. */
    @RegisterExtension
    static final SilencedLogger LOG = SilencedLogger.of("io.tidemark");

    private static final int MAX_SEEDS_TO_SEE_ALL = 200;

    @Test
    void eachAnswerIsTrueDespiteRandomFaults() throws InterruptedException {
        SeededTestRunner.forEach(20, 400, seed -> new ConditionalWriteSimulation(seed).run());
    }

    @Test
    void simulationsReachEachKindOfAnswerAndOfMaintenance() throws InterruptedException {
        Set<String> missing = new TreeSet<>(Set.of(
                "stored",
                "repeated",
                "none",
                "failed",
                "CHANGED",
                "OPEN_TRANSACTION",
                "UNFINISHED",
                "DELETED",
                "merged",
                "compacted"));
        for (long seed = 0; seed < MAX_SEEDS_TO_SEE_ALL && !missing.isEmpty(); seed++) {
            missing.removeAll(new ConditionalWriteSimulation(seed).run());
        }

        assertThat(missing).isEmpty();
    }
}
