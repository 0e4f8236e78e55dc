package io.tidemark.produce;

import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.retry.Backoff;
import io.tidemark.store.retry.ThrottlingRetry;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/**
 * Repeats the throttled calls of one append until its deadline, and tells its batches, so that the commit interval
 * stretches. Used by one thread.
 */
final class ThrottlingPauses {
    /** Limit for all pauses together, for requests without a deadline. Kafka clients give up after 30 seconds. */
    static final Duration MAX_TOTAL = Duration.ofSeconds(20);

    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(50), Duration.ofSeconds(1));

    private final RuntimeEnvironment environment;
    private final ThrottlingRetry retry;
    private Duration left = MAX_TOTAL;

    ThrottlingPauses(RuntimeEnvironment environment) {
        this.environment = environment;
        this.retry = new ThrottlingRetry(environment, BACKOFF);
    }

    /** Makes a call for these batches. Throws if it fails for another reason, or if no batch has time left. */
    <T> T call(List<PendingBatch> batches, Supplier<T> call) {
        return retry.call(call, ruleFor(batches));
    }

    /** Like {@link #call}, for a call without a result. */
    void run(List<PendingBatch> batches, Runnable call) {
        retry.run(call, ruleFor(batches));
    }

    /** Pauses before the next try of a call for these batches. Returns false where {@link #call} would throw. */
    boolean pauseAfter(StoreUnavailableException failure, List<PendingBatch> batches) {
        return retry.pauseAfter(failure, ruleFor(batches));
    }

    private ThrottlingRetry.Rule ruleFor(List<PendingBatch> batches) {
        return (failure, _, pause) -> {
            if (!ThrottlingRetry.wasRefused(failure)) {
                return false;
            }
            batches.forEach(PendingBatch::throttled);
            boolean hasTime = batches.stream()
                    .map(PendingBatch::deadline)
                    .filter(deadline -> !deadline.hasPassed(environment.clock()))
                    .anyMatch(deadline -> pause.compareTo(deadline.left(environment.clock(), left)) < 0);
            if (hasTime) {
                left = left.minus(pause);
            }
            return hasTime;
        };
    }
}
