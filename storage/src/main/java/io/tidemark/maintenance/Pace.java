package io.tidemark.maintenance;

import java.time.Clock;
import java.time.Duration;
import java.util.Optional;

/**
 * Spreads the use of one kind of capacity units over time. Thread-safe.
 *
 * <p>The initial rate suits a new table. A busy log needs more, and its table has grown. So the rate rises slowly while
 * there is work, and halves when the table throttles. After a break, it is the initial rate again.
 *
 * <p>On a table with fixed capacity, units must also fit into a share of that capacity, which is a pace of its own.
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

    /** The rate stays above the initial rate divided by this number. On demand, it can rise by this factor. */
    private static final int RANGE = 16;

    /** Clients should use three quarters of a fixed capacity at most. */
    private static final double SHARE_OF_CAPACITY = 0.25;

    /**
     * DynamoDB saves up the unused capacity of five minutes, and so does the share. A function that waited for each unit
     * of a small table would cost more than the fixed capacity saves.
     */
    private static final double SAVED_CAPACITY_MS = 300_000;

    private final Clock clock;
    private final double initialPerSecond;
    private final double maxPerSecond;
    private final double burstMs;
    private final Optional<Pace> share;
    private double perSecond;
    private double freeAtMs;
    private long slowedAtMs;

    /** @param capacity the fixed capacity of the table in units a second; 0 if it is on demand */
    Pace(Clock clock, int unitsPerSecond, int capacity) {
        this(clock, unitsPerSecond, unitsPerSecond * RANGE, BURST_MS, shareOf(clock, capacity));
    }

    private Pace(Clock clock, double initialPerSecond, double maxPerSecond, double burstMs, Optional<Pace> share) {
        this.clock = clock;
        this.initialPerSecond = initialPerSecond;
        this.maxPerSecond = maxPerSecond;
        this.burstMs = burstMs;
        this.share = share;
        this.perSecond = initialPerSecond;
    }

    private static Optional<Pace> shareOf(Clock clock, int capacity) {
        return capacity == 0
                ? Optional.empty()
                : Optional.of(
                        new Pace(clock, capacity * SHARE_OF_CAPACITY, capacity, SAVED_CAPACITY_MS, Optional.empty()));
    }

    /** Takes units, and returns how long the caller must wait before it uses them. */
    synchronized Duration take(long units) {
        long nowMs = clock.millis();
        if (nowMs - freeAtMs > Math.max(BREAK_MS, burstMs)) {
            perSecond = initialPerSecond;
        }
        double startMs = Math.min(Math.max(freeAtMs, nowMs - burstMs), nowMs + MAX_WAIT_MS);
        freeAtMs = startMs + units * 1_000 / perSecond;
        // Work that lives on saved capacity needs no higher rate.
        if (startMs >= nowMs - BURST_MS) {
            perSecond = Math.min(perSecond + units * GROWTH_PER_UNIT, maxPerSecond);
        }
        long waitMs = Math.max(0, (long) startMs - nowMs);
        return Duration.ofMillis(
                Math.max(waitMs, share.map(pace -> pace.take(units).toMillis()).orElse(0L)));
    }

    synchronized void slowDown() {
        long nowMs = clock.millis();
        if (Math.abs(nowMs - slowedAtMs) >= SLOW_DOWN_EVERY_MS) {
            slowedAtMs = nowMs;
            perSecond = Math.max(perSecond / 2, initialPerSecond / RANGE);
            // The table has nothing saved up.
            freeAtMs = Math.max(freeAtMs, nowMs - BURST_MS);
        }
        share.ifPresent(Pace::slowDown);
    }
}
