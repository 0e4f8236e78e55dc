package io.tidemark.server;

import io.tidemark.api.ProductionRuntimeEnvironment;
import io.tidemark.concurrent.DaemonThreadFactory;
import io.tidemark.concurrent.Scheduler;
import io.tidemark.server.runtime.BackgroundFailures;
import io.tidemark.server.runtime.ServerEnvironment;
import io.tidemark.server.runtime.ServerScheduler;
import io.tidemark.store.RuntimeEnvironment;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.utils.Time;

/** The environment of a real server: the system's clocks, and real threads. */
public record SystemEnvironment(RuntimeEnvironment storage, BackgroundFailures failures) implements ServerEnvironment {

    public SystemEnvironment(RuntimeEnvironment storage) {
        this(storage, new BackgroundFailures(System::nanoTime));
    }

    public static SystemEnvironment create() {
        return new SystemEnvironment(ProductionRuntimeEnvironment.create());
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public Time kafkaTime() {
        return Time.SYSTEM;
    }

    @Override
    public <T> CompletableFuture<T> completeOnTimeout(CompletableFuture<T> future, T value, Duration timeout) {
        return future.completeOnTimeout(value, timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public ServerScheduler newScheduler(String threadName, int threads) {
        return new PoolScheduler(threadName, threads, failures);
    }

    @Override
    public Scheduler schedulerOn(Executor pool) {
        return Scheduler.on(pool);
    }

    @Override
    public ThreadFactory threads(String name) {
        return task -> {
            Thread thread = new DaemonThreadFactory(name).newThread(task);
            thread.setUncaughtExceptionHandler((_, failure) -> failures.report(name, failure));
            return thread;
        };
    }

    private static final class PoolScheduler implements ServerScheduler {
        private final String name;
        private final BackgroundFailures failures;
        private final ScheduledThreadPoolExecutor pool;

        PoolScheduler(String name, int threads, BackgroundFailures failures) {
            this.name = name;
            this.failures = failures;
            this.pool = new ScheduledThreadPoolExecutor(
                    threads, new DaemonThreadFactory(name), new ThreadPoolExecutor.DiscardPolicy());
            pool.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        }

        @Override
        public void schedule(Duration delay, Runnable task) {
            var _ = pool.schedule(guard(task), nanos(delay), TimeUnit.NANOSECONDS);
        }

        @Override
        public void repeat(Duration firstDelay, Duration pause, Runnable task) {
            var _ = pool.scheduleWithFixedDelay(guard(task), nanos(firstDelay), nanos(pause), TimeUnit.NANOSECONDS);
        }

        @Override
        public Runnable guard(Runnable task) {
            return failures.guard(name, pool::isShutdown, task);
        }

        @Override
        public void stop() {
            pool.shutdown();
        }

        @Override
        public void stopNow() {
            pool.shutdownNow();
        }

        @Override
        public boolean awaitStop(Duration timeout) throws InterruptedException {
            return pool.awaitTermination(nanos(timeout), TimeUnit.NANOSECONDS);
        }

        /** Unlike {@link Duration#toNanos}, does not throw if a user asks for an interval of centuries. */
        private static long nanos(Duration duration) {
            return TimeUnit.NANOSECONDS.convert(duration);
        }
    }
}
