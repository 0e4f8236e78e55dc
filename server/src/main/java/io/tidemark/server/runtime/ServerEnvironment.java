package io.tidemark.server.runtime;

import io.tidemark.concurrent.Scheduler;
import io.tidemark.store.RuntimeEnvironment;
import java.time.Clock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import org.apache.kafka.common.utils.Time;

/**
 * The clocks, timers and threads of a server. It adds what a long-running process needs to the
 * {@link RuntimeEnvironment} of storage. Tests replace it, and so need not wait in real time.
 */
public interface ServerEnvironment {

    /** Returns the environment for storage. It has the same time as this one. */
    RuntimeEnvironment storage();

    /** Returns the wall clock, for timestamps. It can jump, so measure elapsed time with {@link #nanoTime}. */
    default Clock clock() {
        return storage().clock();
    }

    /** Reads a clock that never jumps. Only the difference between two readings has a meaning. */
    long nanoTime();

    /** Returns both clocks in the form that Kafka's classes take. */
    Time kafkaTime();

    /** Waits for about this time. If the thread is interrupted, returns earlier, and the interrupt flag stays set. */
    default void sleep(Duration duration) {
        storage().sleeper().sleep(duration);
    }

    /** Returns how long a time on the log's clock lasts for a client. Only a simulation with real clients changes it. */
    default Duration forClient(Duration duration) {
        return duration;
    }

    /** Completes the future with the value, unless it is complete before the timeout. Returns the same future. */
    <T> CompletableFuture<T> completeOnTimeout(CompletableFuture<T> future, T value, Duration timeout);

    /** Creates a scheduler with its own threads. The caller must stop it. */
    ServerScheduler newScheduler(String threadName, int threads);

    /** Returns a scheduler that runs its tasks in a pool of the caller. */
    Scheduler schedulerOn(Executor pool);

    /** Returns a factory for threads that have this name, and do not keep the process alive. */
    ThreadFactory threads(String name);

    /** Returns where the failures of these schedulers and threads go. */
    BackgroundFailures failures();
}
