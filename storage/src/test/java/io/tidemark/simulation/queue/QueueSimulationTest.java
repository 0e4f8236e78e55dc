package io.tidemark.simulation.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.store.SeededTestRunner;
import org.junit.jupiter.api.Test;

final class QueueSimulationTest {
    @Test
    void noRecordIsLostAndNoLockSettlesAnotherDelivery() throws InterruptedException {
        SeededTestRunner.forEach(16, 300, seed -> new QueueSimulation(seed).run());
    }

    @Test
    void sameSeedGivesTheSameRun() throws InterruptedException {
        assertThat(new QueueSimulation(3).run()).isEqualTo(new QueueSimulation(3).run());
    }
}
