package io.tidemark.server.runtime;

import io.tidemark.concurrent.DaemonThreadFactory;
import io.tidemark.concurrent.Scheduler;
import io.tidemark.simulation.ManualClock;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.simulation.VirtualTime;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Time;

/**
 * A server's environment in {@link VirtualTime}. Time passes only when the test calls {@link #advance}, or when code
 * sleeps on the test's thread. Scheduled tasks then run one at a time, always in the same order. A task that sleeps
 * lets the others run, and a task that throws fails the test, unless a store has failed it.
 *
 * <p>Several servers and their {@link #storage} can share one instance. It does not suit code that waits for sockets.
 */
public final class VirtualEnvironment implements ServerEnvironment {
    /** The monotonic clock overflows in the first seconds of a test. Code that compares readings directly then fails. */
    private static final long FIRST_NANOS =
            Long.MAX_VALUE - Duration.ofSeconds(7).toNanos();

    private final ManualClock clock;
    private final VirtualTime time;
    private final RuntimeEnvironment storage;
    private final BackgroundFailures failures;

    public VirtualEnvironment() {
        this(new ManualClock(TestEnvironment.START.toEpochMilli()));
    }

    private VirtualEnvironment(ManualClock clock) {
        this(clock, new VirtualTime(clock::advance));
    }

    /** Joins a simulation that has its own time. That time must move the clock. */
    public VirtualEnvironment(ManualClock clock, VirtualTime time) {
        this.clock = clock;
        this.time = time;
        this.storage = new RuntimeEnvironment(clock, new Random(1), time, Runnable::run);
        this.failures = new BackgroundFailures(this::nanoTime);
    }

    /** Lets the time pass, and runs the tasks that become due. */
    public void advance(Duration duration) {
        time.advance(duration);
    }

    /** Returns the time that has passed since the start. */
    public Duration elapsed() {
        return time.elapsed();
    }

    @Override
    public RuntimeEnvironment storage() {
        return storage;
    }

    /** Returns the wall clock. If a test moves it directly, it jumps: no time passes, and no task runs. */
    @Override
    public ManualClock clock() {
        return clock;
    }

    @Override
    public long nanoTime() {
        return FIRST_NANOS + time.elapsed().toNanos();
    }

    @Override
    public Time kafkaTime() {
        return new Time() {
            @Override
            public long milliseconds() {
                return clock.millis();
            }

            @Override
            public long nanoseconds() {
                return nanoTime();
            }

            @Override
            public void sleep(long ms) {
                time.sleep(Duration.ofMillis(ms));
            }

            @Override
            public void waitObject(Object monitor, Supplier<Boolean> condition, long deadlineMs) {
                throw new AssertionError("a wait on a monitor would stop all tasks in simulated time");
            }
        };
    }

    @Override
    public <T> CompletableFuture<T> completeOnTimeout(CompletableFuture<T> future, T value, Duration timeout) {
        time.schedule(timeout, () -> future.complete(value));
        return future;
    }

    @Override
    public ServerScheduler newScheduler(String threadName, int threads) {
        return new VirtualScheduler(threadName, threads);
    }

    /** Returns a scheduler that does not use the pool, because the pool's threads would run in real time. */
    @Override
    public Scheduler schedulerOn(Executor pool) {
        return time;
    }

    /** Returns real threads. They must not sleep or schedule tasks in this environment. */
    @Override
    public ThreadFactory threads(String name) {
        return new DaemonThreadFactory(name);
    }

    @Override
    public BackgroundFailures failures() {
        return failures;
    }

    /** As in a real pool, a task that is due waits while all threads are busy. No task is ever interrupted. */
    private final class VirtualScheduler implements ServerScheduler {
        private static final Duration STOP_POLL = Duration.ofMillis(10);

        private final String name;
        private final int threads;
        private final Queue<Runnable> due = new ArrayDeque<>();
        private int busyThreads;
        private boolean isStopped;

        VirtualScheduler(String name, int threads) {
            this.name = name;
            this.threads = threads;
        }

        @Override
        public void schedule(Duration delay, Runnable task) {
            time.schedule(delay, () -> {
                if (!isStopped) {
                    due.add(guard(task));
                    runDueTasks();
                }
            });
        }

        private void runDueTasks() {
            while (busyThreads < threads && !due.isEmpty()) {
                busyThreads++;
                try {
                    due.remove().run();
                } finally {
                    busyThreads--;
                }
            }
        }

        @Override
        public void repeat(Duration firstDelay, Duration pause, Runnable task) {
            schedule(firstDelay, () -> {
                guard(task).run();
                repeat(pause, task);
            });
        }

        @Override
        public Runnable guard(Runnable task) {
            return () -> {
                try {
                    task.run();
                } catch (StoreUnavailableException e) {
                    failures.report(name, e);
                }
            };
        }

        @Override
        public void stop() {
            isStopped = true;
        }

        @Override
        public void stopNow() {
            stop();
            due.clear();
        }

        @Override
        public boolean awaitStop(Duration timeout) {
            Duration end = elapsed().plus(timeout);
            while (busyThreads > 0 && elapsed().compareTo(end) < 0) {
                time.sleep(STOP_POLL);
            }
            return busyThreads == 0;
        }
    }
}
