package io.tidemark.benchmarks.bill;

import io.tidemark.concurrent.Scheduler;
import io.tidemark.server.SystemEnvironment;
import io.tidemark.server.runtime.BackgroundFailures;
import io.tidemark.server.runtime.ServerEnvironment;
import io.tidemark.server.runtime.ServerScheduler;
import io.tidemark.store.RuntimeEnvironment;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import org.apache.kafka.common.utils.Time;

/** A server's environment whose flush timers and pauses run in slow motion, like the clock of its log. All else is real. */
final class SlowServerEnvironment implements ServerEnvironment {
    private final ServerEnvironment real = SystemEnvironment.create();
    private final SlowMotion time;

    SlowServerEnvironment(SlowMotion time) {
        this.time = time;
    }

    @Override
    public Scheduler schedulerOn(Executor pool) {
        Scheduler scheduler = real.schedulerOn(pool);
        return new Scheduler() {
            @Override
            public void execute(Runnable task) {
                scheduler.execute(task);
            }

            @Override
            public void schedule(Duration delay, Runnable task) {
                scheduler.schedule(time.real(delay), task);
            }
        };
    }

    @Override
    public Duration forClient(Duration duration) {
        return time.real(duration);
    }

    @Override
    public RuntimeEnvironment storage() {
        return real.storage();
    }

    @Override
    public long nanoTime() {
        return real.nanoTime();
    }

    @Override
    public Time kafkaTime() {
        return real.kafkaTime();
    }

    @Override
    public <T> CompletableFuture<T> completeOnTimeout(CompletableFuture<T> future, T value, Duration timeout) {
        return real.completeOnTimeout(future, value, timeout);
    }

    @Override
    public ServerScheduler newScheduler(String threadName, int threads) {
        return real.newScheduler(threadName, threads);
    }

    @Override
    public ThreadFactory threads(String name) {
        return real.threads(name);
    }

    @Override
    public BackgroundFailures failures() {
        return real.failures();
    }
}
