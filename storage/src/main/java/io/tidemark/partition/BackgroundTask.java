package io.tidemark.partition;

import io.tidemark.concurrent.CpuBudget;
import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.store.RuntimeEnvironment.Sleeper;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Work of a request that runs beside it. The request must wait for its end before it answers, because Lambda then freezes
 * the process. A thread that needs the result does the work itself if no other has begun it. Thread-safe.
 */
final class BackgroundTask {
    private final Supplier<Boolean> work;
    private final Sleeper sleeper;
    private final AtomicBoolean isClaimed = new AtomicBoolean();
    private final CompletableFuture<Boolean> success = new CompletableFuture<>();

    /** @param work returns whether it has succeeded */
    BackgroundTask(BooleanSupplier work, Sleeper sleeper) {
        this.work = CpuBudget.shared(work::getAsBoolean);
        this.sleeper = sleeper;
    }

    void start(Executor executor) {
        ParallelTaskRunner.submit(executor, this::run);
    }

    private void run() {
        if (!isClaimed.getAndSet(true)) {
            try {
                success.complete(work.get());
            } finally {
                success.complete(false);
            }
        }
    }

    boolean hasEnded() {
        return success.isDone();
    }

    /** Waits for the end of the work, and returns whether it has succeeded. */
    boolean await() {
        run();
        sleeper.await(success);
        return success.join();
    }

    /** Leaves the work out if no thread has begun it, and else waits for its end. */
    void stop() {
        if (!isClaimed.getAndSet(true)) {
            success.complete(false);
        }
        sleeper.await(success);
    }
}
