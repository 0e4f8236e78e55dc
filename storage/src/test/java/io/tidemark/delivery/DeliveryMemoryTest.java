package io.tidemark.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.store.ConditionWaiter;
import org.junit.jupiter.api.Test;

final class DeliveryMemoryTest {
    private final DeliveryMemory memory = new DeliveryMemory(100);

    @Test
    void deliveryWaitsUntilAnotherGivesUpMemory() throws InterruptedException {
        DeliveryMemory.Reservation first = memory.reservation();
        DeliveryMemory.Reservation second = memory.reservation();
        first.renew(1_000);
        Thread waiting = new Thread(() -> second.renew(60));
        waiting.start();
        ConditionWaiter.holds("the second delivery waits", () -> waiting.getState() == Thread.State.WAITING);

        first.shrinkTo(10);
        waiting.join();

        assertThat(memory.usedBytes()).isEqualTo(70);
        first.close();
        second.close();
        assertThat(memory.usedBytes()).isZero();
    }
}
