package io.tidemark.store.aws;

import io.tidemark.store.RuntimeEnvironment;
import java.time.Duration;

/** Waits in real time, as the AWS SDK does between its own retries. Thread-safe. */
final class ThreadSleeper implements RuntimeEnvironment.Sleeper {
    @Override
    public void sleep(Duration duration) {
        try {
            Thread.sleep(duration.toMillis());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
