package io.tidemark.produce.pacing;

import java.time.Duration;
import java.time.Instant;

/**
 * The pauses of one streaming client. Without them, it spends its few requests right after an answer, and its later
 * records miss the next flush. A pause ends shortly before that flush, by the <i>lead</i> that this client needs.
 * Not thread-safe.
 */
final class StreamPauses {
    private static final double SHORTEST_LEAD = 0.1;
    private static final double LEAD_AFTER_MISS = 2;
    private static final double LEAD_AFTER_HIT = 0.99;

    /** Clients count whole milliseconds, so they can send a little early. */
    private static final Duration TOLERANCE = Duration.ofMillis(2);

    /** A request that comes this soon after an answer may have been sent before the client knew of its pause. */
    private static final Duration ROUND_TRIP = Duration.ofMillis(20);

    private final Duration interval;

    /** As a part of the interval. */
    private double lead = SHORTEST_LEAD;

    private State state = State.NOT_PAUSED;
    private Instant start = Instant.EPOCH;
    private Instant end = Instant.EPOCH;
    private Instant flush = Instant.EPOCH;

    private enum State {
        NOT_PAUSED,
        ASKED,
        RESUMED
    }

    StreamPauses(Duration interval) {
        this.interval = interval;
    }

    /** Returns the pause for an answer. It is zero if the flush is too near. */
    Duration begin(Instant now, Instant nextFlush) {
        start = now;
        flush = nextFlush;
        end = nextFlush.minusMillis((long) (lead * (double) interval.toMillis()));
        state = State.ASKED;
        return end.isAfter(now) ? Duration.between(now, end) : Duration.ZERO;
    }

    /** Notes an answer without a pause. */
    void skip() {
        state = State.NOT_PAUSED;
    }

    void requestArrived(Instant now) {
        boolean isInPause = now.plus(TOLERANCE).isBefore(end);
        if (state != State.ASKED || (isInPause && now.isBefore(start.plus(ROUND_TRIP)))) {
            return;
        }
        // librdkafka ignores pauses.
        state = isInPause ? State.NOT_PAUSED : State.RESUMED;
        lead = now.isBefore(flush)
                ? Math.max(lead * LEAD_AFTER_HIT, SHORTEST_LEAD)
                : Math.min(lead * LEAD_AFTER_MISS, 1);
    }

    /** Returns whether the client has kept a pause since its last answer. */
    boolean hasResumed() {
        return state == State.RESUMED;
    }
}
