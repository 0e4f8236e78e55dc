package io.tidemark.produce.pacing;

import java.time.Duration;
import java.time.Instant;

/**
 * Measures whether the commit interval slows one client. Now and then, it <i>releases</i> the client: its requests are
 * flushed several times in an interval. The client stays released while it sends clearly more than its <i>base</i>,
 * which is what it sent in an interval while it was held.
 *
 * <p>Time is counted in <i>ticks</i>, the multiples of the interval on the wall clock. Eight ticks are a <i>round</i>.
 * All servers probe in the first half of a round, and measure in the second half. A caller that uses several servers
 * gains only if all release it. A wrong clock changes only when a request is flushed. Does no I/O. Not thread-safe.
 */
public final class SpeedProbe {
    private static final int MEASURED_TICKS = 4;
    private static final int ROUND_TICKS = 2 * MEASURED_TICKS;

    /** A client whose batches grow slowly is held this long. Before, it sends less than it would in the long run. */
    private static final int TICKS_OF_SLOW_GROWTH = 12;

    /** A client that gives no reason for a probe is probed at multiples of this. */
    public static final int LONG_GAP_TICKS = 256;

    /** A client that stalls in each tick is taken for a timer after so many probes without gain. */
    private static final int MAX_STALL_PROBES = 4;

    private static final int MAX_REPEATS = 2;

    /** A probe waits so many ticks for the client's first records. */
    private static final int MAX_SILENT_TICKS = 3;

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

    /** A client with a lower gain is measured again in every second round. */
    private static final double CERTAIN_GAIN = 3;

    private static final double MAX_CREDIT = 8;
    private static final double FIRST_CREDIT_RECORDS = 2;

    private static final int FIRST_FLUSHES = 3;
    private static final int FIRST_FLUSHES_OF_SMALL_BASE = 12;

    /** A client needs more flushes than it has round trips. Otherwise its gain could not grow. */
    private static final int FLUSHES_PER_GAIN = 4;

    private final long intervalMs;
    private long tick;
    private long recordsInTick;
    private long recordsInLastTick;
    private long recordsInHalfRound;
    private long unansweredRecords;

    // What is measured before a probe.
    private Measurement measured = new Measurement();
    private Measurement lastRound = new Measurement();
    private Measurement firstHalf = new Measurement();
    private boolean growsSlowly;
    private long activeTicks;
    private long peak;
    private long earlierPeak;

    // The current release, or the last one.
    private boolean isReleased;
    private long ticksSinceChange;
    private boolean mayHaveCollected;
    private double base;
    private double gain;
    private double credit;

    // The probes without gain since the last long release.
    private double lowestFailedBase = Double.MAX_VALUE;
    private double highestFailedBase;
    private int stallProbes;
    private int repeatsLeft;
    private boolean isRepeatDue;

    // Whether the current series of probes had a tick with gain, and a probe that ended with credit.
    private boolean hasGained;
    private boolean hasPassed;

    /** What a client has sent in half a round. */
    private static final class Measurement {
        private long records;
        private long peak;
        private int busyTicks;
        private boolean isLikeAStream;

        boolean isBusy() {
            return busyTicks >= MEASURED_TICKS - 1;
        }

        /**
         * Returns whether the client <i>stalls</i>: it sends soon after each flush, and then nothing. A client that waits
         * for its answers does so, but a timer can look the same. A few callers do not reach each server in each tick.
         */
        boolean stalls() {
            return !isLikeAStream && records > 0 && (isBusy() || peak <= SMALL_BASE);
        }
    }

    SpeedProbe(Duration interval) {
        this.intervalMs = Math.max(1, interval.toMillis());
    }

    /**
     * @param waits false if the records are flushed at once anyway, or if the client wants no answer
     * @param isLikeAStream whether a client that waits for its answers would hardly have sent at this moment
     */
    void sent(Instant now, long records, boolean waits, boolean isLikeAStream) {
        advance(now);
        if (recordsInTick == 0) {
            measured.busyTicks++;
        }
        recordsInTick += records;
        recordsInHalfRound += records;
        unansweredRecords += records;
        if (waits) {
            measured.records += records;
            measured.peak = Math.max(measured.peak, unansweredRecords);
            measured.isLikeAStream |= isLikeAStream;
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

    /** Returns the mean time between the client's records, if it is a stream. */
    long nanosBetweenRecords() {
        return intervalMs * 1_000_000 / Math.max(1, Math.max(recordsInLastTick, unansweredRecords));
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
        } else if (tick % ROUND_TICKS == 0 && isMeasured()) {
            beginRound();
        }
        recordsInLastTick = recordsInTick;
        recordsInTick = 0;
        if (tick % MEASURED_TICKS == 0) {
            firstHalf = measured;
            measured = new Measurement();
            recordsInHalfRound = 0;
        }
        if (tick % PEAK_TICKS == 0) {
            earlierPeak = peak;
            peak = 0;
        }
    }

    private boolean isMeasured() {
        if (growsSlowly) {
            return Math.min(activeTicks, ticksSinceChange) >= TICKS_OF_SLOW_GROWTH;
        }
        // A stream needs some ticks to reach its rate, and a short connection is not worth a probe.
        return activeTicks >= (measured.stalls() ? MEASURED_TICKS : ROUND_TICKS);
    }

    private void beginRound() {
        // A single caller may have spent all these ticks waiting for other servers.
        boolean isSilent = measured.records == 0;
        boolean stalls = measured.stalls() || (isSilent && lastRound.stalls());
        boolean isSteady = measured.isBusy() && firstHalf.isBusy();
        if (measured.stalls() && (isSteady || !lastRound.isLikeAStream)) {
            // The older peaks are no bursts. They belong to a habit that the client has given up.
            peak = isSteady ? measured.peak : Math.max(measured.peak, firstHalf.peak);
            earlierPeak = 0;
        }
        lastRound = measured;
        if (!stalls) {
            stallProbes = 0;
        }
        double mean = (double) measured.records / MEASURED_TICKS;
        base = Math.max(1, Math.max(mean, PEAK_SHARE * (double) Math.max(peak, earlierPeak)));
        if (isSilent && base > SMALL_BASE) {
            return;
        }
        if (stalls && stallProbes < MAX_STALL_PROBES) {
            release(MAX_REPEATS);
            if (measured.isBusy()) {
                // This is hardly chance. So neither one bad tick nor one bad probe must end the release.
                stallProbes++;
                credit = Math.max(credit, 1);
                isRepeatDue = true;
            }
            isRepeatDue |= highestFailedBase == 0;
        } else if (isRepeatDue) {
            release(repeatsLeft - 1);
        } else if (highestFailedBase == 0) {
            release(MAX_REPEATS);
            // Another server may have seen the new client too late to take part.
            isRepeatDue = base <= 2 * SMALL_BASE || activeTicks == ROUND_TICKS;
        } else if (base > 2 * highestFailedBase || 2 * base < lowestFailedBase || tick % LONG_GAP_TICKS == 0) {
            release(0);
        }
    }

    /** @param repeats how often the probe is repeated if it fails after some gain */
    private void release(int repeats) {
        repeatsLeft = repeats;
        hasGained &= isRepeatDue;
        isRepeatDue = false;
        isReleased = true;
        ticksSinceChange = 0;
        mayHaveCollected = base > SMALL_BASE;
        credit = Math.max(credit, FIRST_CREDIT_RECORDS / base);
    }

    private void judge() {
        if (mayHaveCollected && ticksSinceChange < MAX_SILENT_TICKS) {
            // The first tick with records proves nothing. The client may only send what it has collected before.
            mayHaveCollected = recordsInTick == 0;
            return;
        }
        boolean isResting = recordsInTick == 0 && credit >= MAX_CREDIT / 2;
        if (!isResting) {
            gain = (double) recordsInTick / base;
            credit = Math.min(credit + gain - MIN_GAIN, MAX_CREDIT);
            hasGained |= gain > MIN_GAIN;
        }
        if (credit <= 0) {
            holdWithoutGain();
        } else if ((tick + MEASURED_TICKS) % CYCLE_TICKS == 0) {
            forgetFailures();
            holdUntilNextRound();
        } else if (isGainInDoubt()) {
            credit = Math.min(credit, MAX_CREDIT / base);
            holdUntilNextRound();
        }
    }

    /** A small gain can come from a wrong base, or from a probe on only one of the client's servers. */
    private boolean isGainInDoubt() {
        boolean isTimeToMeasure =
                (tick + MEASURED_TICKS) % (2 * ROUND_TICKS) == 0 || (ticksSinceChange == MEASURED_TICKS && !hasPassed);
        return isTimeToMeasure && (double) recordsInHalfRound < CERTAIN_GAIN * base * MEASURED_TICKS;
    }

    private void holdUntilNextRound() {
        hasPassed = true;
        isRepeatDue = true;
        repeatsLeft++;
        hold();
    }

    private void holdWithoutGain() {
        lowestFailedBase = Math.min(lowestFailedBase, base);
        highestFailedBase = Math.max(highestFailedBase, base);
        if (ticksSinceChange >= LONG_RELEASE_TICKS) {
            forgetFailures();
        }
        isRepeatDue |= hasGained && repeatsLeft > 0;
        hasPassed &= isRepeatDue;
        hold();
    }

    private void forgetFailures() {
        lowestFailedBase = Double.MAX_VALUE;
        highestFailedBase = 0;
        stallProbes = 0;
        repeatsLeft = MAX_REPEATS;
    }

    private void hold() {
        if (credit <= 0) {
            gain = 0;
        }
        isReleased = false;
        ticksSinceChange = 0;
    }
}
