package io.tidemark.pacing;

import java.time.Duration;

/**
 * The two times that a {@link FlushSchedule} is set up with.
 *
 * @param interval the time between two regular flushes; zero if requests do not wait for other clients
 * @param promptWindow a client that sends again within this time after an answer has waited for that answer
 */
public record Timing(Duration interval, Duration promptWindow) {
    public boolean hasInterval() {
        return !interval.isZero();
    }
}
