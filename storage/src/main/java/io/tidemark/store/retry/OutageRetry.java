package io.tidemark.store.retry;

import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Kind;
import java.time.Duration;
import java.util.function.Supplier;

/** Repeats a call after an outage or throttling. The call must give the same result if an earlier attempt has taken effect. */
public record OutageRetry(int attempts, Backoff backoff) {
    /** For the start of a server. No client repeats these calls, and the SDK does not repeat conditional writes. */
    public static final OutageRetry AT_START =
            new OutageRetry(5, new Backoff(Duration.ofMillis(250), Duration.ofSeconds(2)));

    /** Throws the failure of the last attempt, or one that another attempt cannot cure. */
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
