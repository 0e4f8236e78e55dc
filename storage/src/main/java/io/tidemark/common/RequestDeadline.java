package io.tidemark.common;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.function.BooleanSupplier;

/**
 * The latest time at which a request may start its commit, such as the head update of an append. Set the deadline well
 * before the request's timeout, so that the commit has time to finish.
 *
 * @param isWanted returns false once the client has stopped waiting. The deadline then expires at once.
 */
public record RequestDeadline(Instant latestCommitStart, BooleanSupplier isWanted) {
    /** No deadline: commits may start at any time. */
    public static final RequestDeadline NONE = new RequestDeadline(Instant.MAX);

    public RequestDeadline(Instant latestCommitStart) {
        this(latestCommitStart, () -> true);
    }

    /**
     * Returns a deadline without a fixed time. It expires when the client stops waiting for the response.
     *
     * @param isWanted returns whether the client is still waiting
     */
    public static RequestDeadline whileWanted(BooleanSupplier isWanted) {
        return new RequestDeadline(Instant.MAX, isWanted);
    }

    public boolean hasPassed(Clock clock) {
        return !isWanted.getAsBoolean() || clock.instant().isAfter(latestCommitStart);
    }

    /**
     * Returns the time until {@code latestCommitStart}, or zero if that time has passed. Ignores {@code isWanted}.
     *
     * @param atMost upper limit for the result
     */
    public Duration left(Clock clock, Duration atMost) {
        Instant now = clock.instant();
        if (!now.isBefore(latestCommitStart)) {
            return Duration.ZERO;
        }
        return now.plus(atMost).isAfter(latestCommitStart) ? Duration.between(now, latestCommitStart) : atMost;
    }
}
