package io.tidemark.store;

import java.time.Clock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.random.RandomGenerator;

/**
 * The clock, the random numbers and the threads that Tidemark uses. Tests and simulations replace them.
 *
 * @param clock gives the current time, for timestamps and time limits. This clock may be wrong, so never use it to
 *     decide which of two concurrent writes wins.
 * @param random creates ids and random delays. Two processes must never get the same numbers, even if both were
 *     restored from the same snapshot (Lambda SnapStart). A {@code SecureRandom} ensures this.
 * @param sleeper used for retry backoff, and to wait for other threads
 * @param executor runs the parallel store calls of a request. It must be able to run all of them at the same time.
 */
public record RuntimeEnvironment(Clock clock, RandomGenerator random, Sleeper sleeper, Executor executor) {

    /** Runs a task on another thread. If no thread can be started, the calling thread runs the task. */
    public void runInBackground(Runnable task) {
        try {
            executor.execute(task);
        } catch (RejectedExecutionException | OutOfMemoryError _) {
            task.run();
        }
    }

    /** Makes the calling thread wait. Tests and simulations use an implementation that does not really wait. */
    @FunctionalInterface
    public interface Sleeper {

        /**
         * Waits for about this time. If the thread is interrupted, returns earlier, and the interrupt flag stays set.
         */
        void sleep(Duration duration);

        /**
         * Waits until the future is complete, even if the thread is interrupted. Does not throw if the future fails.
         */
        default void await(CompletableFuture<?> future) {
            future.handle((_, _) -> true).join();
        }
    }
}
