package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.simulation.ManualClock;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class PaceTest {
    private final ManualClock clock = new ManualClock(Duration.ofDays(1).toMillis());
    private Pace pace = new Pace(clock, 400, 0);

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
    void fixedCapacityGivesAQuarterAndWhatThatHasSavedInFiveMinutes() {
        pace = new Pace(clock, 400, 80);

        assertThat(unitsIn(Duration.ofSeconds(10)))
                .as("no faster than on demand")
                .isBetween(4_000, 4_200);
        assertThat(unitsIn(Duration.ofSeconds(10)))
                .as("the rest of 20 units for 320 seconds")
                .isBetween(2_200, 2_400);
        assertThat(unitsIn(Duration.ofSeconds(10))).isBetween(200, 215);

        clock.advance(Duration.ofMinutes(1));

        assertThat(unitsIn(Duration.ofSeconds(10)))
                .as("a short break saves little")
                .isBetween(1_400, 1_550);
    }

    @Test
    void backlogRaisesTheRateUpToTheFixedCapacityUntilALongBreak() {
        pace = new Pace(clock, 400, 80);
        unitsIn(Duration.ofMinutes(15));
        assertThat(unitsIn(Duration.ofSeconds(10))).isBetween(795, 805);

        clock.advance(Duration.ofMinutes(6));

        assertThat(unitsIn(Duration.ofSeconds(30))).isBetween(6_600, 6_700);
    }

    @Test
    void refusalEndsTheUseOfSavedCapacity() {
        pace = new Pace(clock, 400, 80);
        unitsIn(Duration.ofSeconds(1));

        pace.slowDown();

        assertThat(unitsIn(Duration.ofSeconds(10))).isBetween(100, 110);
    }

    @Test
    void clockThatIsSetBackCausesOnlyAShortWait() {
        unitsIn(Duration.ofSeconds(1));

        clock.advance(Duration.ofHours(-1));

        assertThat(pace.take(1)).isEqualTo(Duration.ofSeconds(5));
    }
}
