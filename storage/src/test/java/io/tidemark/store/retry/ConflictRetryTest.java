package io.tidemark.store.retry;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.simulation.ManualClock;
import io.tidemark.store.RuntimeEnvironment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class ConflictRetryTest {
    private final List<Duration> pauses = new ArrayList<>();
    private final RuntimeEnvironment environment =
            new RuntimeEnvironment(new ManualClock(0), new Random(1), pauses::add, Runnable::run);
    private final AtomicInteger attempts = new AtomicInteger();

    @Test
    void firstResultEndsTheAttemptsAndOnlyAConflictIsFollowedByAPause() {
        assertThat(ConflictRetry.run(
                        environment,
                        5,
                        () -> Optional.of(attempts.incrementAndGet()).filter(number -> number >= 3)))
                .contains(3);

        assertThat(pauses).hasSize(2).isSorted().allMatch(pause -> pause.toMillis() >= 5);
    }

    @Test
    void lastConflictGivesUpWithoutAPause() {
        assertThat(ConflictRetry.succeeds(environment, 12, () -> attempts.incrementAndGet() < 0))
                .isFalse();

        assertThat(attempts).hasValue(12);
        assertThat(pauses).hasSize(11).allMatch(pause -> pause.toMillis() <= 500);
    }
}
