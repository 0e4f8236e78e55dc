package io.tidemark.store.retry;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * The pauses between the attempts of a throttled call. They double from {@code first} up to {@code longest}. A random
 * part of up to one half is left out, so that callers that were refused together do not come back together.
 */
public record Backoff(Duration first, Duration longest) {
    private static final int MAX_DOUBLINGS = 20;

    /** Returns the pause after this number of failed attempts, which is 1 or more. */
    public Duration pause(int failures, RandomGenerator random) {
        long fullMs = Math.min(longest.toMillis(), first.toMillis() << Math.min(failures - 1, MAX_DOUBLINGS));
        return Duration.ofMillis(fullMs - random.nextLong(fullMs / 2 + 1));
    }
}
