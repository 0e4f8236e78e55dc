package io.tidemark.record;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.function.BooleanSupplier;

/**
 * The latest time at which a request may start a commit, which is the store write that makes a change visible. A
 * request always waits for the commits that it has started. So the process must run for some time after the deadline,
 * until these commits have finished.
 *
 * @param isWanted returns whether the client still waits for the answer. If not, the deadline counts as passed.
 */
public record CommitDeadline(Instant lastBegin, BooleanSupplier isWanted) {
    /** No deadline: commits may start at any time. */
    public static final CommitDeadline NONE = new CommitDeadline(Instant.MAX);

    public CommitDeadline(Instant lastBegin) {
        this(lastBegin, () -> true);
    }

    /** Returns a deadline that passes when the client no longer waits for the answer. */
    public static CommitDeadline whileWanted(BooleanSupplier isWanted) {
        return new CommitDeadline(Instant.MAX, isWanted);
    }

    public boolean hasPassed(Clock clock) {
        return !isWanted.getAsBoolean() || clock.instant().isAfter(lastBegin);
    }

    /** Returns the time until the deadline, but at most {@code atMost}. Returns zero if the deadline has passed. */
    public Duration left(Clock clock, Duration atMost) {
        Instant now = clock.instant();
        if (!now.isBefore(lastBegin)) {
            return Duration.ZERO;
        }
        return now.plus(atMost).isAfter(lastBegin) ? Duration.between(now, lastBegin) : atMost;
    }
}
