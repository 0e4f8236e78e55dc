package io.tidemark.server.runtime;

import io.tidemark.store.Backoff;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Kind;
import java.time.Duration;

/** Repeats the store calls of a server's start. No client repeats them, and the SDK does not repeat conditional writes. */
public final class StartupRetry {
    private static final int MAX_ATTEMPTS = 5;
    private static final Backoff THROTTLED = new Backoff(Duration.ofMillis(250), Duration.ofSeconds(2));

    private StartupRetry() {}

    /**
     * Runs a step, and runs it again after an outage or throttling.
     *
     * @param step must give the same result if an earlier attempt has taken effect
     * @throws StoreUnavailableException if the last attempt fails, or if another one cannot help
     */
    public static void run(ServerEnvironment environment, Runnable step) {
        for (int attempt = 1; ; attempt++) {
            try {
                step.run();
                return;
            } catch (StoreUnavailableException e) {
                if (attempt == MAX_ATTEMPTS || (e.kind() != Kind.OUTAGE && e.kind() != Kind.THROTTLED)) {
                    throw e;
                }
                if (e.kind() == Kind.THROTTLED) {
                    environment.sleep(
                            THROTTLED.pause(attempt, environment.storage().random()));
                }
            }
        }
    }
}
