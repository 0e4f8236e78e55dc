package io.tidemark.store.retry;

import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Kind;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * Retries a call after an outage or throttling. The call must be idempotent, because a failed attempt may have taken
 * effect.
 */
public record OutageRetry(int attempts, Backoff backoff) {
    /**
     * For the calls that a server makes at startup. No client retries them, and the AWS SDK does not retry conditional
     * writes.
     */
    public static final OutageRetry AT_START =
            new OutageRetry(5, new Backoff(Duration.ofMillis(250), Duration.ofSeconds(2)));

    /**
     * Returns the result of the first successful attempt. Throws after the last attempt, or if a failure is not
     * retriable.
     */
    public <T> T call(RuntimeEnvironment environment, Supplier<T> call) {
        for (int attempt = 1; ; attempt++) {
            try {
                return call.get();
            } catch (StoreUnavailableException e) {
                if (attempt == attempts || (e.kind() != Kind.THROTTLED && e.kind() != Kind.OUTAGE)) {
                    throw e;
                }
                environment.sleeper().sleep(backoff.pause(attempt, environment.random()));
            }
        }
    }

    public void run(RuntimeEnvironment environment, Runnable step) {
        call(environment, () -> {
            step.run();
            return true;
        });
    }
}
