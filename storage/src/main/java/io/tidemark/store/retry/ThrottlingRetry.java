package io.tidemark.store.retry;

import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Effect;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * Waits out the throttling of one operation, with pauses that grow. The caller's {@link Rule} says for how long. Any
 * other failure is not repeated. Used by one thread.
 */
public final class ThrottlingRetry {
    /** The pauses between these attempts add up to between 0.4 and 0.8 seconds. */
    static final int BRIEF_ATTEMPTS = 6;

    /**
     * No brief attempt begins later than this after the first. The AWS SDK may have repeated a slow one already, and the
     * deadline of a request leaves only a few seconds for its last write.
     */
    static final Duration BRIEF_TIME = Duration.ofSeconds(1);

    private static final Backoff BRIEF_BACKOFF = new Backoff(Duration.ofMillis(25), Duration.ofMillis(400));

    private static final OutageRetry PATIENT =
            new OutageRetry(10, new Backoff(Duration.ofMillis(100), Duration.ofSeconds(10)));

    private final RuntimeEnvironment environment;
    private final Backoff backoff;
    private int failures;

    /** Decides whether a throttled call gets another attempt. */
    @FunctionalInterface
    public interface Rule {
        /**
         * Returns true to pause and go on. Unless the call is idempotent, a rule must check {@link #wasRefused}.
         *
         * @param failures how often the operation was throttled, this time included
         */
        boolean mayRepeat(StoreUnavailableException failure, int failures, Duration pause);
    }

    public ThrottlingRetry(RuntimeEnvironment environment, Backoff backoff) {
        this.environment = environment;
        this.backoff = backoff;
    }

    /** Returns whether the store has throttled a call and not applied it. Then even a conditional write can be repeated. */
    public static boolean wasRefused(StoreUnavailableException failure) {
        return StoreUnavailableException.isThrottling(failure) && failure.effect() == Effect.NONE;
    }

    /** Makes one store call for a client that waits. Repeats it for up to a second while it {@link #wasRefused}. */
    static <T> T briefly(RuntimeEnvironment environment, Supplier<T> call) {
        long endMs = environment.clock().millis() + BRIEF_TIME.toMillis();
        return new ThrottlingRetry(environment, BRIEF_BACKOFF)
                .call(
                        call,
                        (failure, failures, pause) -> wasRefused(failure)
                                && failures < BRIEF_ATTEMPTS
                                && environment.clock().millis() + pause.toMillis() <= endMs);
    }

    /** For long commands: repeats a call also after an outage, when it may have taken effect. */
    public static <T> T patiently(RuntimeEnvironment environment, Supplier<T> call) {
        return PATIENT.call(environment, call);
    }

    /** Makes the call until it is not throttled, or the rule gives up. Then throws the last failure. */
    public <T> T call(Supplier<T> call, Rule rule) {
        while (true) {
            try {
                return call.get();
            } catch (StoreUnavailableException e) {
                if (!pauseAfter(e, rule)) {
                    throw e;
                }
            }
        }
    }

    /** Like {@link #call}, for a call without a result. */
    public void run(Runnable call, Rule rule) {
        call(
                () -> {
                    call.run();
                    return true;
                },
                rule);
    }

    /** Pauses for a caller with a loop of its own. Returns false, without a pause, if there is no further attempt. */
    public boolean pauseAfter(StoreUnavailableException failure, Rule rule) {
        if (!StoreUnavailableException.isThrottling(failure)) {
            return false;
        }
        Duration pause = backoff.pause(++failures, environment.random());
        if (!rule.mayRepeat(failure, failures, pause)) {
            return false;
        }
        environment.sleeper().sleep(pause);
        return true;
    }
}
