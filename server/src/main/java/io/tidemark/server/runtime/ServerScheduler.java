package io.tidemark.server.runtime;

import io.tidemark.concurrent.Scheduler;
import java.time.Duration;

/**
 * A scheduler that can repeat tasks, and that its owner stops. After the stop, it ignores new tasks. What a task throws
 * goes to the {@link BackgroundFailures}, so a task need not catch it. Thread-safe.
 */
public interface ServerScheduler extends Scheduler {

    @Override
    default void execute(Runnable task) {
        schedule(Duration.ZERO, task);
    }

    /** Runs the task again and again, with a pause before each run. It also runs again after it has thrown. */
    default void repeat(Duration pause, Runnable task) {
        repeat(pause, pause, task);
    }

    /** Does the same as {@link #repeat(Duration, Runnable)}, with another delay before the first run. */
    void repeat(Duration firstDelay, Duration pause, Runnable task);

    /** Returns a task for another thread, whose failures are treated like those of this scheduler. */
    Runnable guard(Runnable task);

    /** Drops the tasks that wait for their time. Running tasks go on. */
    void stop();

    /** Drops the tasks that have not started, and interrupts those that run. */
    void stopNow();

    /** Waits until the running tasks of a stopped scheduler have ended. Returns false after the timeout. */
    boolean awaitStop(Duration timeout) throws InterruptedException;
}
