package io.tidemark.server.kafka.group;

import io.tidemark.concurrent.CpuLimit;
import io.tidemark.concurrent.CpuLimitException;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.CoordinatorLoadInProgressException;
import org.apache.kafka.common.errors.InvalidRegularExpression;

/**
 * Matches costly patterns of consumers one after the other, while their requests hold no thread. Thread-safe.
 *
 * <p>Such requests wait, and are not refused, because a member without heartbeats loses its partitions. Kafka's
 * coordinator matches each pattern again, without a limit. It gets them no faster than this one thread passes them.
 */
final class PatternThread {
    static final int MAX_WAITING = 256;

    /** A usual pattern needs this for some thousand topics. */
    private static final Duration FIRST_TRY = Duration.ofMillis(10);

    private final CpuLimit firstTry;
    private final CpuLimit secondTry;
    private final Executor thread;
    private final Executor workers;

    PatternThread(ThreadFactory threads, Executor workers) {
        this(threads, workers, new CpuLimit(0, FIRST_TRY), CpuLimit.UNSHARED);
    }

    PatternThread(ThreadFactory threads, Executor workers, CpuLimit firstTry, CpuLimit secondTry) {
        this.firstTry = firstTry;
        this.secondTry = secondTry;
        this.thread = new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS, new ArrayBlockingQueue<>(MAX_WAITING), threads);
        this.workers = workers;
    }

    /** Runs the work at once. If it is not short, runs it again on this thread, and completes on a worker. */
    <T> CompletableFuture<T> call(Supplier<T> work) {
        try {
            return CompletableFuture.completedFuture(firstTry.call(work));
        } catch (CpuLimitException notShort) {
            return enqueue(work).thenApplyAsync(result -> result, workers);
        }
    }

    private <T> CompletableFuture<T> enqueue(Supplier<T> work) {
        try {
            return CompletableFuture.supplyAsync(() -> tryAgain(work), thread);
        } catch (RejectedExecutionException full) {
            throw new CoordinatorLoadInProgressException(
                    CpuLimitException.busy().getMessage());
        }
    }

    private <T> T tryAgain(Supplier<T> work) {
        try {
            return secondTry.call(work);
        } catch (CpuLimitException e) {
            throw new InvalidRegularExpression(e.getMessage());
        }
    }
}
