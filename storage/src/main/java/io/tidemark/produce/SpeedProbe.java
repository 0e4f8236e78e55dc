package io.tidemark.produce;

import java.time.Duration;
import java.time.Instant;

/**
 * Measures whether the commit interval slows one client. Now and then, it <i>releases</i> the client: its requests are
 * flushed several times in an interval. The client stays released while it sends clearly more than its <i>base</i>,
 * which is what it sent in an interval while it was held.
 *
 * <p>Time is counted in <i>ticks</i>, the multiples of the interval on the wall clock. So all servers release a client
 * at once, and released clients share their flushes. A wrong clock changes only when a request is flushed. Does no I/O.
 * Not thread-safe.
 */
final class SpeedProbe {
    /** A client is measured for this many ticks before a probe. */
    private static final int MEASURED_TICKS = 4;

    /** A client whose batches grow slowly is held this long. Before, it sends less than it would in the long run. */
    private static final int TICKS_OF_SLOW_GROWTH = 12;

    /** Probes begin at multiples of this. */
    private static final int SHORT_GAP_TICKS = 8;

    /** After a probe without gain, they begin only at multiples of this, until the base is halved or doubled. */
    static final int LONG_GAP_TICKS = 256;

    /** This many doubtful probes are repeated after the short gap. */
    private static final int MAX_RETRIES = 2;

    /** A probe that shows no gain at all ends after this many ticks. A longer one is doubtful. */
    private static final int CLEAR_PROBE_TICKS = 3;

    /** A release of this length was no chance. Its end does not delay the next probe. */
    private static final int LONG_RELEASE_TICKS = 32;

    /** A released client is measured again before each multiple of this. Otherwise a wrong release could last. */
    static final int CYCLE_TICKS = 128;

    /** The <i>peak</i> is the largest number of unanswered records. It is remembered for one or two such periods. */
    private static final int PEAK_TICKS = 16;

    /** A client that sends in bursts has a low mean. So its base is at least this share of its peak. */
    private static final double PEAK_SHARE = 0.75;

    /** With at most this base, chance decides much, and a probe costs little. */
    private static final int SMALL_BASE = 2;

    /** A released client must send this many times its base in a tick. It saves what it sends more as credit. */
    private static final double MIN_GAIN = 1.5;

    /** With this gain and the full credit, the requests of a client do not wait at all. */
    private static final double CLEAR_GAIN = 2;

    private static final double MAX_CREDIT = 8;
    private static final double FIRST_CREDIT_RECORDS = 2;

    private static final int FIRST_FLUSHES = 3;
    private static final int FIRST_FLUSHES_OF_SMALL_BASE = 12;

    /** A client needs more flushes than it has round trips. Otherwise its gain could not grow. */
    private static final int FLUSHES_PER_GAIN = 4;

    private final long intervalMs;
    private long tick;
    private long recordsInTick;
    private long unansweredRecords;

    // What is measured before a probe.
    private boolean growsSlowly;
    private long activeTicks;
    private long measuredRecords;
    private long peak;
    private long earlierPeak;

    // The current release, or the last one.
    private boolean isReleased;
    private long ticksSinceChange;
    private boolean hasSentInRelease;
    private boolean isDoubtful;
    private double base;
    private double gain;
    private double credit;

    // The probes without gain since the last long release.
    private double lowestFailedBase = Double.MAX_VALUE;
    private double highestFailedBase;
    private int retriesLeft = MAX_RETRIES;

    SpeedProbe(Duration interval) {
        this.intervalMs = Math.max(1, interval.toMillis());
    }

    /** @param waits false if the records are flushed at once anyway, or if the client wants no answer */
    void sent(Instant now, long records, boolean waits) {
        advance(now);
        recordsInTick += records;
        unansweredRecords += records;
        if (waits) {
            measuredRecords += records;
            peak = Math.max(peak, unansweredRecords);
        }
    }

    void answered(Instant now, long records) {
        advance(now);
        unansweredRecords -= records;
    }

    /** @param growsSlowly whether the client's batches need many intervals to reach the size that its traffic needs */
    void setGrowsSlowly(boolean growsSlowly) {
        this.growsSlowly = growsSlowly;
    }

    boolean isReleased() {
        return isReleased;
    }

    /** Returns the number of the tick in which the client was last seen. */
    long tick() {
        return tick;
    }

    /** Returns how many flushes the client needs in an interval. It is 1 unless the client is released. */
    int flushesPerInterval() {
        if (!isReleased) {
            return 1;
        }
        if (credit >= MAX_CREDIT && gain >= CLEAR_GAIN) {
            return Integer.MAX_VALUE;
        }
        // Doubling keeps the earlier times, so clients with different gains still share flushes.
        int flushes = base <= SMALL_BASE ? FIRST_FLUSHES_OF_SMALL_BASE : FIRST_FLUSHES;
        while (flushes < FLUSHES_PER_GAIN * gain && flushes < intervalMs) {
            flushes *= 2;
        }
        return flushes;
    }

    private void advance(Instant now) {
        long current = Math.floorDiv(now.toEpochMilli(), intervalMs);
        // After two cycles without requests, more ticks change nothing.
        tick = Math.min(Math.max(tick, current - 2 * CYCLE_TICKS), current);
        while (tick < current) {
            tick++;
            endTick();
        }
    }

    private void endTick() {
        ticksSinceChange++;
        activeTicks = peak + earlierPeak > 0 ? activeTicks + 1 : 0;
        if (isReleased) {
            judge();
        } else if (tick % SHORT_GAP_TICKS == 0 && isMeasured()) {
            probeIfDue();
        }
        recordsInTick = 0;
        if (tick % MEASURED_TICKS == 0) {
            measuredRecords = 0;
        }
        if (tick % PEAK_TICKS == 0) {
            earlierPeak = peak;
            peak = 0;
        }
    }

    private boolean isMeasured() {
        return growsSlowly
                ? Math.min(activeTicks, ticksSinceChange) >= TICKS_OF_SLOW_GROWTH
                : activeTicks >= MEASURED_TICKS;
    }

    private void probeIfDue() {
        double mean = (double) measuredRecords / MEASURED_TICKS;
        base = Math.max(1, Math.max(mean, PEAK_SHARE * (double) Math.max(peak, earlierPeak)));
        boolean hasFailedBefore = base <= 2 * highestFailedBase && 2 * base >= lowestFailedBase;
        // A single caller may have spent all these ticks waiting for other servers.
        boolean isSilent = measuredRecords == 0 && base > SMALL_BASE;
        if (isSilent || (hasFailedBefore && tick % LONG_GAP_TICKS != 0)) {
            return;
        }
        // A probe needs all servers of the client. Another one may have seen the client too late to take part.
        isDoubtful = base <= SMALL_BASE || activeTicks == MEASURED_TICKS;
        isReleased = true;
        ticksSinceChange = 0;
        hasSentInRelease = false;
        credit = Math.max(credit, FIRST_CREDIT_RECORDS / base);
    }

    private void judge() {
        if (!hasSentInRelease && ticksSinceChange < CLEAR_PROBE_TICKS) {
            // The first tick with records proves nothing. The client may still have waited for a regular flush, and
            // then
            // it sends what it has collected meanwhile.
            hasSentInRelease = recordsInTick > 0;
            return;
        }
        boolean isPause = recordsInTick == 0 && credit >= MAX_CREDIT / 2;
        if (!isPause) {
            gain = (double) recordsInTick / base;
            credit = Math.min(credit + gain - MIN_GAIN, MAX_CREDIT);
        }
        if (credit <= 0 || (tick + MEASURED_TICKS) % CYCLE_TICKS == 0) {
            hold();
        }
    }

    private void hold() {
        if (credit > 0 || ticksSinceChange >= LONG_RELEASE_TICKS) {
            lowestFailedBase = Double.MAX_VALUE;
            highestFailedBase = 0;
            retriesLeft = MAX_RETRIES;
        } else if (retriesLeft > 0 && (isDoubtful || ticksSinceChange > CLEAR_PROBE_TICKS)) {
            retriesLeft--;
        } else {
            lowestFailedBase = Math.min(lowestFailedBase, base);
            highestFailedBase = Math.max(highestFailedBase, base);
        }
        gain = credit > 0 ? gain : 0;
        isReleased = false;
        ticksSinceChange = 0;
    }
}
