package io.tidemark.concurrent;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Gives each request of one pool of threads its {@link CpuBudget}. Only some of them may be <i>long</i> at the same
 * time, so that the other threads stay free for short requests. Thread-safe.
 */
public final class CpuLimit {
    /** The most CPU time for one request. */
    public static final Duration MAX = Duration.ofSeconds(10);

    /** A request that has used more is long. */
    public static final Duration SHORT = Duration.ofMillis(250);

    /** For a caller whose threads no other request needs, such as a Lambda function. */
    public static final CpuLimit UNSHARED = new CpuLimit(Integer.MAX_VALUE);

    private final Semaphore permits;
    private final Duration shortTime;
    private final LongSupplier cpuNanos;

    /** @param longRequests must be less than the threads of the pool */
    public CpuLimit(int longRequests) {
        this(longRequests, SHORT);
    }

    public CpuLimit(int longRequests, Duration shortTime) {
        this(longRequests, shortTime, ThreadCpuClock::nanos);
    }

    /** @param cpuNanos returns the CPU time of the calling thread */
    public CpuLimit(int longRequests, Duration shortTime, LongSupplier cpuNanos) {
        this.permits = new Semaphore(longRequests);
        this.shortTime = shortTime;
        this.cpuNanos = cpuNanos;
    }

    /** Returns an executor that gives each task a new budget. So no step of an asynchronous request runs without one. */
    public Executor on(Executor threads) {
        return task -> threads.execute(() -> call(() -> {
            task.run();
            return task;
        }));
    }

    /** Runs a request with a new budget. */
    public <T> T call(Supplier<T> request) {
        CpuBudget budget = new CpuBudget(permits, shortTime, cpuNanos);
        try {
            return budget.count(request);
        } finally {
            budget.leavePermit();
        }
    }
}
