package io.tidemark.maintenance;

import java.time.Clock;
import java.time.Duration;

/**
 * Spreads the use of one kind of capacity units over time. Thread-safe.
 *
 * <p>The initial rate suits a new table. A busy log needs more, and its table has grown. So the rate rises slowly while
 * there is work, and halves when the table throttles. After a break, it is the initial rate again.
 */
final class Pace {
    /** The units of this time can be used at once. So a little work never waits. */
    private static final double BURST_MS = 250;

    /** Limits a wait, also if the clock is set back. */
    private static final double MAX_WAIT_MS = 5_000;

    private static final double BREAK_MS = 30_000;

    /** Requests that are refused within this time count as one sign of overload. */
    private static final long SLOW_DOWN_EVERY_MS = 1_000;

    /** With this value, steady work doubles the rate in three and a half minutes. */
    private static final double GROWTH_PER_UNIT = 1.0 / 300;

    /** The rate stays between the initial rate divided by this number, and multiplied by it. */
    private static final int RANGE = 16;

    private final Clock clock;
    private final double initialPerSecond;
    private double perSecond;
    private double freeAtMs;
    private long slowedAtMs;

    Pace(Clock clock, int unitsPerSecond) {
        this.clock = clock;
        this.initialPerSecond = unitsPerSecond;
        this.perSecond = unitsPerSecond;
    }

    /** Takes units, and returns how long the caller must wait before it uses them. */
    synchronized Duration take(long units) {
        long nowMs = clock.millis();
        if (nowMs - freeAtMs > BREAK_MS) {
            perSecond = initialPerSecond;
        }
        double startMs = Math.min(Math.max(freeAtMs, nowMs - BURST_MS), nowMs + MAX_WAIT_MS);
        freeAtMs = startMs + units * 1_000 / perSecond;
        perSecond = Math.min(perSecond + units * GROWTH_PER_UNIT, initialPerSecond * RANGE);
        return Duration.ofMillis(Math.max(0, (long) startMs - nowMs));
    }

    synchronized void slowDown() {
        long nowMs = clock.millis();
        if (Math.abs(nowMs - slowedAtMs) >= SLOW_DOWN_EVERY_MS) {
            slowedAtMs = nowMs;
            perSecond = Math.max(perSecond / 2, initialPerSecond / RANGE);
        }
    }
}
