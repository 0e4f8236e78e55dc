package io.tidemark.client.split;

import java.util.OptionalLong;

/** Says when the next request may start: how many run at once, how many start in a second, and what follows a failure. */
final class RequestPace {
    /** A read gives up when it has had only failures for this long. It outlasts an outage of a whole minute. */
    static final long OUTAGE_MS = 65_000;

    /** 250 requests a second. Followers share the throttle of the route. */
    private static final long GAP_MS = 4;

    private static final long FIRST_PAUSE_MS = 200;
    private static final long LONGEST_PAUSE_MS = 5_000;

    /** A few requests always fail. Only more than one in so many mean that the read is too wide. */
    private static final int REQUESTS_PER_FAILURE = 50;

    private final int maxWidth;
    private double width;

    /** Up to half of the width before a failure, the width doubles in each round. Above that, it grows by one. */
    private double safeWidth;

    private int running;
    private long nextStartMs;

    /** Requests that were on their way together fail together. They halve the width only once. */
    private int halvings;

    private int halvingsInARow;

    /** A round ends when as many requests have ended as may run at once. */
    private int endsInRound;

    private int failuresInRound;
    private OptionalLong outageSinceMs = OptionalLong.empty();

    RequestPace(int maxWidth, long nowMs) {
        this.maxWidth = maxWidth;
        this.width = maxWidth;
        this.nextStartMs = nowMs;
    }

    int width() {
        return (int) width;
    }

    boolean hasCapacity() {
        return running < width();
    }

    long nextStartMs() {
        return nextStartMs;
    }

    boolean hasWaitedLongEnough(long nowMs) {
        return nowMs - outageSinceMs.orElse(nowMs) >= OUTAGE_MS;
    }

    /** Returns the number for {@link #failed}. */
    int start(long nowMs) {
        running++;
        // A timer that is a little late must not lower the rate.
        nextStartMs = Math.max(nextStartMs, nowMs - GAP_MS / 2) + GAP_MS;
        return halvings;
    }

    /** Notes an answer that is no temporary failure. */
    void answered() {
        end();
        width = Math.min(maxWidth, width + (width < safeWidth ? 1 : 1 / width));
        halvingsInARow = 0;
        outageSinceMs = OptionalLong.empty();
    }

    /** Below a width of {@link #REQUESTS_PER_FAILURE}, each failure halves. That protects the writers of a small account. */
    void failed(int halvingsAtStart, boolean isThrottled, long nowMs) {
        end();
        outageSinceMs = OptionalLong.of(outageSinceMs.orElse(nowMs));
        if (halvingsAtStart != halvings) {
            return;
        }
        if (!isThrottled) {
            failuresInRound++;
        }
        if (isThrottled || failuresInRound * REQUESTS_PER_FAILURE > width()) {
            halvings++;
            beginRound();
            width = Math.max(1, width / 2);
            if (halvingsInARow == 0) {
                safeWidth = width;
            }
            nextStartMs = nowMs + Math.min(LONGEST_PAUSE_MS, FIRST_PAUSE_MS << Math.min(halvingsInARow, 10));
            halvingsInARow++;
        }
    }

    private void end() {
        if (endsInRound >= width()) {
            beginRound();
        }
        endsInRound++;
        running--;
    }

    private void beginRound() {
        endsInRound = 0;
        failuresInRound = 0;
    }
}
