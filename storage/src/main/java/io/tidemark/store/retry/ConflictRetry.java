package io.tidemark.store.retry;

import io.tidemark.store.RuntimeEnvironment;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Repeats a read, a change and a conditional write while other writers come first. */
public final class ConflictRetry {
    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(10), Duration.ofMillis(500));

    private ConflictRetry() {}

    /**
     * Returns the first result of the attempts; empty if each one has met a conflict. Pauses between two attempts, so that
     * writers that have met do not meet again.
     *
     * @param attempt returns empty if its condition has failed. It must read the item itself, because what was seen before a
     *     pause is too old.
     */
    public static <T> Optional<T> run(RuntimeEnvironment environment, int maxAttempts, Supplier<Optional<T>> attempt) {
        Optional<T> result = attempt.get();
        for (int conflicts = 1; result.isEmpty() && conflicts < maxAttempts; conflicts++) {
            environment.sleeper().sleep(BACKOFF.pause(conflicts, environment.random()));
            result = attempt.get();
        }
        return result;
    }

    /** Works like {@link #run}, for an attempt that only returns whether it is done. */
    public static boolean succeeds(RuntimeEnvironment environment, int maxAttempts, BooleanSupplier attempt) {
        return run(
                        environment,
                        maxAttempts,
                        () -> Optional.of(attempt.getAsBoolean()).filter(isDone -> isDone))
                .isPresent();
    }
}
