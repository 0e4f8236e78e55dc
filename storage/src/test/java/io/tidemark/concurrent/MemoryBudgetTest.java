package io.tidemark.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class MemoryBudgetTest {
    private final MemoryBudget budget = new MemoryBudget("test", 100);

    @Test
    void onlyTheLastReservationExceedsTheLimit() {
        assertThat(budget.tryReserve(99)).isTrue();
        assertThat(budget.tryReserve(500)).isTrue();
        assertThat(budget.tryReserve(1)).isFalse();
        assertThat(budget.freeBytes()).isZero();

        budget.release(500);

        assertThat(budget.usedBytes()).isEqualTo(99);
    }

    @Test
    void reservationWithinTheLimitIsRefusedIfOneByteIsMissing() {
        assertThat(budget.tryReserveWithinLimit(101)).isFalse();
        assertThat(budget.tryReserveWithinLimit(100)).isTrue();
        assertThat(budget.usedBytes()).isEqualTo(100);
    }
}
