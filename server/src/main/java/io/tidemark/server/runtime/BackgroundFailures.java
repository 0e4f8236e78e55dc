package io.tidemark.server.runtime;

import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.tidemark.store.StoreUnavailableException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs and counts what the tasks of one server throw when no caller waits for them. Thread-safe. */
public final class BackgroundFailures {
    /** A task that keeps failing in the same way is logged once in this time. Some run several times a second. */
    static final Duration QUIET_TIME = Duration.ofMinutes(1);

    private static final Logger LOG = LoggerFactory.getLogger(BackgroundFailures.class);

    private final AtomicLong count = new AtomicLong();
    private final LongSupplier nanoTime;

    public BackgroundFailures(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /**
     * Returns a task that never throws.
     *
     * @param name names the task's scheduler in the log
     * @param isStopped whether the scheduler has stopped. A stop interrupts tasks, so what they throw then is expected.
     */
    public Runnable guard(String name, BooleanSupplier isStopped, Runnable task) {
        return new Runnable() {
            private @Nullable Class<?> logged;
            private long loggedAtNanos;

            @Override
            public void run() {
                try {
                    task.run();
                } catch (RuntimeException | Error e) {
                    if (isStopped.getAsBoolean()) {
                        LOG.debug("a background task was interrupted by shutdown, task={}", name, e);
                    } else if (isNews(e)) {
                        report(name, e);
                    } else {
                        count.incrementAndGet();
                    }
                }
            }

            private synchronized boolean isNews(Throwable failure) {
                long now = nanoTime.getAsLong();
                if (failure.getClass().equals(logged) && now - loggedAtNanos < QUIET_TIME.toNanos()) {
                    return false;
                }
                logged = failure.getClass();
                loggedAtNanos = now;
                return true;
            }
        };
    }

    /** Logs and counts one failure. A store that does not answer is no bug, so it gets no stack trace. */
    public void report(String name, Throwable failure) {
        if (failure instanceof StoreUnavailableException) {
            LOG.warn("a background task cannot use the store, task={} reason={}", name, failure.toString());
        } else {
            LOG.error("a background task failed, task={}", name, failure);
        }
        count.incrementAndGet();
    }

    public long count() {
        return count.get();
    }

    public void addMetricsTo(PrometheusRegistry registry) {
        CounterWithCallback.builder()
                .name("tidemark_background_failures_total")
                .help("Failed runs of background tasks. The log identifies the task")
                .callback(counter -> counter.call((double) count()))
                .register(registry);
    }
}
