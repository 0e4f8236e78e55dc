package io.tidemark.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class CpuBudgetTest {
    private static final Duration LONG = CpuLimit.SHORT.plusMillis(1);

    private final CpuLimit onePlace = CountedCpu.charged(1);

    @Test
    void requestIsRefusedForGoodAboveTheLimit() {
        assertThat(onePlace.call(() -> work(CpuLimit.MAX))).isTrue();

        assertThatThrownBy(() -> onePlace.call(() -> work(CpuLimit.MAX) && work(Duration.ofMillis(1))))
                .isInstanceOfSatisfying(
                        CpuLimitException.class, e -> assertThat(e.isBusy()).isFalse())
                .hasMessage("The request needs more than 10 seconds of CPU time. Ask for less.");
    }

    @Test
    void longRequestWithoutAPlaceIsRefusedForNow() {
        assertThatThrownBy(() -> onePlace.call(() -> work(LONG) && onePlace.call(() -> work(LONG))))
                .isInstanceOfSatisfying(
                        CpuLimitException.class, e -> assertThat(e.isBusy()).isTrue());

        assertThat(onePlace.call(() -> work(LONG))).as("the place is free").isTrue();
    }

    @Test
    void shortRequestNeedsNoPlace() {
        assertThat(onePlace.call(() -> work(LONG) && onePlace.call(() -> work(CpuLimit.SHORT))))
                .isTrue();
    }

    @Test
    void sharedWorkOnAnotherThreadCounts() {
        Duration used = onePlace.call(() -> {
            CompletableFuture.supplyAsync(CpuBudget.shared(() -> work(LONG)), task -> new Thread(task).start())
                    .join();
            return CpuBudget.used();
        });

        assertThat(used).isEqualTo(LONG);
    }

    @Test
    void threadWithoutABudgetHasNoLimit() {
        onePlace.call(() -> work(CpuLimit.MAX));

        assertThat(work(Duration.ofDays(1))).isTrue();
    }

    @Test
    void realClockUsesUpTheBudgetOfABusyThread() {
        CpuLimit noPlace = new CpuLimit(0, Duration.ofMillis(1));

        assertThat(noPlace.call(() -> LongStream.range(0, 100_000_000).anyMatch(step -> CpuBudget.isUsedUp())))
                .isTrue();
    }

    private static boolean work(Duration time) {
        CpuBudget.charge(time);
        CpuBudget.check("Ask for less.");
        return true;
    }
}
