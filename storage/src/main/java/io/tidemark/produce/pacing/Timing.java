package io.tidemark.produce.pacing;

import java.time.Duration;
import java.util.OptionalInt;

/**
 * What a {@link FlushSchedule} is set up with.
 *
 * @param interval the time between two regular flushes; zero if requests do not wait for other clients
 * @param promptWindow a client that sends again within this time after an answer has waited for that answer
 * @param maxEarlyFlushes the <i>cap</i>: how many flushes the schedule may plan between two regular ones
 */
public record Timing(Duration interval, Duration promptWindow, OptionalInt maxEarlyFlushes) {
    public boolean hasInterval() {
        return !interval.isZero();
    }

    public boolean hasCap() {
        return hasInterval() && maxEarlyFlushes.isPresent();
    }

    /** Returns how many early flushes an interval may have. */
    int earlyFlushesAllowed() {
        return maxEarlyFlushes.orElse(Integer.MAX_VALUE);
    }
}
