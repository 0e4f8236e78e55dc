package io.tidemark.client.split;

import io.tidemark.client.page.Page;
import io.tidemark.client.split.SplitScheduler.Call;
import io.tidemark.client.split.SplitScheduler.Request;
import io.tidemark.client.split.SplitScheduler.Trouble;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Runs the requests of a {@link SplitScheduler} on threads. One thread takes the pages, and any thread may close it.
 *
 * <p>No thread waits for the caller. So a read that is left without {@link #close} ends by itself.
 */
final class ParallelRead {
    /** The caller gets a page at least this often, so that it can show the progress and save its position. */
    private static final long PAGE_WAIT_MS = 250;

    private final Function<Request, Page> route;
    private final Function<RuntimeException, Trouble> troubleOf;
    private final ExecutorService threads = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "tidemark-split");
        thread.setDaemon(true);
        return thread;
    });

    // guarded by this
    private final SplitScheduler scheduler;
    private boolean hasTimer;
    private Optional<Error> crash = Optional.empty();

    ParallelRead(Function<Request, Page> route, Function<RuntimeException, Trouble> troubleOf, SplitRead read) {
        this.route = route;
        this.troubleOf = troubleOf;
        this.scheduler = new SplitScheduler(read, Long.MAX_VALUE, nowMs());
    }

    /**
     * Returns the next page, with at most this many records. An interrupt stays set, and does not end the wait.
     *
     * @throws ChainNeeded instead of the first page, if the splits would be slower
     * @throws RuntimeException what a request has thrown, in its turn
     */
    synchronized Page next(long wanted) {
        long endMs = nowMs() + PAGE_WAIT_MS;
        boolean wasInterrupted = false;
        while (!scheduler.advance(wanted) && nowMs() < endMs) {
            crash.ifPresent(error -> {
                throw error;
            });
            startRequests();
            try {
                wait(Math.max(1, endMs - nowMs()));
            } catch (InterruptedException _) {
                wasInterrupted = true;
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
        Page page = scheduler.takePage();
        if (page.isLast() || page.records().size() == wanted) {
            return page;
        }
        startRequests();
        return page;
    }

    synchronized SplitScheduler.Progress progress() {
        return scheduler.progress();
    }

    /** Starts no further request. */
    synchronized void close() {
        threads.shutdown();
    }

    private synchronized void startRequests() {
        while (!threads.isShutdown()) {
            long nowMs = nowMs();
            Optional<Call> call = scheduler.start(nowMs);
            call.ifPresent(started -> threads.execute(() -> send(started)));
            if (call.isEmpty()) {
                setTimer(scheduler.nextStartMs() - nowMs);
                return;
            }
        }
    }

    private void setTimer(long waitMs) {
        if (waitMs > 0 && !hasTimer) {
            hasTimer = true;
            CompletableFuture.delayedExecutor(waitMs, TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(() -> report(() -> hasTimer = false));
        }
    }

    private void send(Call call) {
        try {
            Page answer = route.apply(call.request);
            report(() -> scheduler.answered(call, answer, nowMs()));
        } catch (RuntimeException e) {
            report(() -> scheduler.failed(call, e, troubleOf.apply(e), nowMs()));
        } catch (Error e) {
            // Else the merge would wait for this request for ever.
            report(() -> crash = Optional.of(e));
        }
    }

    private synchronized void report(Runnable change) {
        change.run();
        startRequests();
        notifyAll();
    }

    private static long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
}
