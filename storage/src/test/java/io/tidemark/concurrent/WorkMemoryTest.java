package io.tidemark.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.store.ConditionWaiter;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class WorkMemoryTest {
    private static final int UNIT = WorkMemory.SMALL_BYTES;

    private final WorkMemory memory = new WorkMemory(10L * UNIT);

    @Test
    void workAboveTheLimitWaitsUntilItIsFirstAndSmallerWorkPassesIt() throws InterruptedException {
        Thread large = new Thread(() -> use(11L * UNIT));
        try (WorkMemory.Share first = memory.newShare()) {
            first.growTo(100L * UNIT);
            large.start();
            ConditionWaiter.holds("the large work waits", () -> large.getState() == Thread.State.WAITING);

            assertThat(CompletableFuture.supplyAsync(() -> use(10L * UNIT)).join())
                    .isEqualTo(110L * UNIT);
            assertThat(use(50L * UNIT)).as("a second share of the first thread").isEqualTo(150L * UNIT);
            assertThat(large.isAlive()).isTrue();
        }
        large.join();

        assertThat(memory.budget().usedBytes()).isZero();
    }

    @Test
    void smallWorkIsNotCounted() {
        assertThat(use(UNIT)).isZero();
    }

    private long use(long bytes) {
        return memory.call(bytes, memory.budget()::usedBytes);
    }
}
