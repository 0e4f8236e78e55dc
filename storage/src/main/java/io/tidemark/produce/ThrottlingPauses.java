package io.tidemark.produce;

import io.tidemark.store.Backoff;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/** The pauses of one append while a store throttles it. They grow, and have jitter. Used by one thread. */
final class ThrottlingPauses {
    /** Limit for all pauses together, for requests without a deadline. Kafka clients give up after 30 seconds. */
    static final Duration MAX_TOTAL = Duration.ofSeconds(20);

    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(50), Duration.ofSeconds(1));

    private final RuntimeEnvironment environment;
    private Duration left = MAX_TOTAL;
    private int failures;

    ThrottlingPauses(RuntimeEnvironment environment) {
        this.environment = environment;
    }

    /** Returns whether the store has throttled a call, which so had no effect. */
    static boolean isThrottled(StoreUnavailableException failure) {
        return StoreUnavailableException.isThrottling(failure)
                && failure.effect() == StoreUnavailableException.Effect.NONE;
    }

    /**
     * Pauses before the next try of a throttled call for these batches.
     *
     * @return false, without a pause, if the call has failed for another reason, or if no batch has time left
     */
    boolean pauseAfter(StoreUnavailableException failure, List<PendingBatch> batches) {
        if (!isThrottled(failure)) {
            return false;
        }
        batches.forEach(PendingBatch::throttled);
        Duration longest = batches.stream()
                .map(PendingBatch::deadline)
                .filter(deadline -> !deadline.hasPassed(environment.clock()))
                .map(deadline -> deadline.left(environment.clock(), left))
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
        Duration pause = BACKOFF.pause(++failures, environment.random());
        if (pause.compareTo(longest) >= 0) {
            return false;
        }
        left = left.minus(pause);
        environment.sleeper().sleep(pause);
        return true;
    }
}
