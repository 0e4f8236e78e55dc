package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.simulation.ManualClock;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class PaceTest {
    private final ManualClock clock = new ManualClock(Duration.ofDays(1).toMillis());
    private final Pace pace = new Pace(clock, 400);

    /** Uses units as fast as the pace allows, and returns how many that were. */
    private int unitsIn(Duration time) {
        long endMs = clock.millis() + time.toMillis();
        int units = 0;
        for (; clock.millis() < endMs; units++) {
            clock.advance(pace.take(1));
        }
        return units;
    }

    @Test
    void rateRisesDuringLongWorkAndIsResetByABreak() {
        assertThat(unitsIn(Duration.ofSeconds(10))).isBetween(4_000, 4_200);
        unitsIn(Duration.ofSeconds(200));
        assertThat(unitsIn(Duration.ofSeconds(10))).isBetween(8_000, 8_400);

        clock.advance(Duration.ofMinutes(1));

        assertThat(unitsIn(Duration.ofSeconds(10))).isBetween(4_000, 4_200);
    }

    @Test
    void refusalsAtTheSameTimeHalveTheRateOnce() {
        unitsIn(Duration.ofSeconds(1));

        pace.slowDown();
        pace.slowDown();

        assertThat(unitsIn(Duration.ofSeconds(10))).isBetween(2_000, 2_100);
    }

    @Test
    void clockThatIsSetBackCausesOnlyAShortWait() {
        unitsIn(Duration.ofSeconds(1));

        clock.advance(Duration.ofHours(-1));

        assertThat(pace.take(1)).isEqualTo(Duration.ofSeconds(5));
    }
}
