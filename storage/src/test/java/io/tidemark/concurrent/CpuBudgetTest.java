package io.tidemark.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class CpuBudgetTest {
    private static final Duration LONG = CpuLimit.SHORT.plusMillis(1);

    private final CpuLimit onePermit = CountedCpu.charged(1);

    @Test
    void requestIsRefusedForGoodAboveTheLimit() {
        assertThat(onePermit.call(() -> work(CpuLimit.MAX))).isTrue();

        assertThatThrownBy(() -> onePermit.call(() -> work(CpuLimit.MAX) && work(Duration.ofMillis(1))))
                .isInstanceOfSatisfying(
                        CpuLimitException.class, e -> assertThat(e.isBusy()).isFalse())
                .hasMessage("The request needs more than 10 seconds of CPU time. Ask for less.");
    }

    @Test
    void longRequestWithoutAPermitIsRefusedForNow() {
        assertThatThrownBy(() -> onePermit.call(() -> work(LONG) && onePermit.call(() -> work(LONG))))
                .isInstanceOfSatisfying(
                        CpuLimitException.class, e -> assertThat(e.isBusy()).isTrue());

        assertThat(onePermit.call(() -> work(LONG))).as("the place is free").isTrue();
    }

    @Test
    void shortRequestNeedsNoPermit() {
        assertThat(onePermit.call(() -> work(LONG) && onePermit.call(() -> work(CpuLimit.SHORT))))
                .isTrue();
    }

    @Test
    void sharedWorkOnAnotherThreadCounts() {
        Duration used = onePermit.call(() -> {
            CompletableFuture.supplyAsync(CpuBudget.shared(() -> work(LONG)), task -> new Thread(task).start())
                    .join();
            return CpuBudget.used();
        });

        assertThat(used).isEqualTo(LONG);
    }

    @Test
    void threadWithoutABudgetHasNoLimit() {
        onePermit.call(() -> work(CpuLimit.MAX));

        assertThat(work(Duration.ofDays(1))).isTrue();
    }

    @Test
    void realClockUsesUpTheBudgetOfABusyThread() {
        CpuLimit noPermit = new CpuLimit(0, Duration.ofMillis(1));

        assertThat(noPermit.call(() -> LongStream.range(0, 100_000_000).anyMatch(_ -> CpuBudget.isUsedUp())))
                .isTrue();
    }

    private static boolean work(Duration time) {
        CpuBudget.charge(time);
        CpuBudget.check("Ask for less.");
        return true;
    }
}
