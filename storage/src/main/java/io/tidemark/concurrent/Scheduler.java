package io.tidemark.concurrent;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Runs tasks on other threads, at once or after a delay. A task may block. Thread-safe. */
public interface Scheduler extends Executor {

    /** Runs the task after the delay. No thread waits for it meanwhile. */
    void schedule(Duration delay, Runnable task);

    /**
     * Returns a scheduler that uses these threads. They must not run a task on the calling thread. It uses real time,
     * unless the threads are already a scheduler with its own time.
     */
    static Scheduler on(Executor threads) {
        if (threads instanceof Scheduler scheduler) {
            return scheduler;
        }
        return new Scheduler() {
            @Override
            public void execute(Runnable task) {
                threads.execute(task);
            }

            @Override
            public void schedule(Duration delay, Runnable task) {
                CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, threads)
                        .execute(task);
            }
        };
    }
}
