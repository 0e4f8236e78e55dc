package io.tidemark.client.split;

import io.tidemark.client.split.SplitScheduler.Call;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * Runs the requests of a {@link SplitScheduler} on threads. One thread takes the pages, and any thread may close it.
 *
 * <p>No thread waits for the caller. So a read that is left without {@link #close} ends by itself.
 */
public final class ParallelRead<R extends PlacedRecord> implements AutoCloseable {
    /** The caller gets a page at least this often, so that it can show the progress and save its place. */
    private static final long PAGE_WAIT_MS = 250;

    private final SplitApi<R> api;
    private final ExecutorService threads = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "tidemark-split");
        thread.setDaemon(true);
        return thread;
    });

    // guarded by this
    private final SplitScheduler<R> scheduler;
    private boolean hasTimer;
    private Optional<Error> crash = Optional.empty();

    /** @param wanted how many records the caller still wants */
    public ParallelRead(SplitApi<R> api, SplitRead read, long wanted) {
        this.api = api;
        this.scheduler = new SplitScheduler<>(read, wanted, nowMs());
    }

    /**
     * Returns the next page, with at most this many records. An interrupt stays set, and does not end the wait.
     *
     * @throws ChainNeeded instead of the first page, if the splits would be slower
     * @throws RuntimeException what {@link SplitApi#send} has thrown, in its turn
     */
    public synchronized MergedPage<R> next(long wanted) {
        long endMs = nowMs() + PAGE_WAIT_MS;
        boolean wasInterrupted = false;
        while (!scheduler.advance(wanted) && nowMs() < endMs) {
            crash.ifPresent(error -> {
                throw error;
            });
            startRequests();
            try {
                wait(Math.max(1, endMs - nowMs()));
            } catch (InterruptedException e) {
                wasInterrupted = true;
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
        MergedPage<R> page = scheduler.takePage();
        if (page.isLast() || page.records().size() == wanted) {
            return page;
        }
        startRequests();
        return page;
    }

    public synchronized SplitScheduler.Progress progress() {
        return scheduler.progress();
    }

    public boolean isClosed() {
        return threads.isShutdown();
    }

    /** Starts no further request. */
    @Override
    public synchronized void close() {
        threads.shutdown();
    }

    private synchronized void startRequests() {
        while (!isClosed()) {
            long nowMs = nowMs();
            Optional<Call<R>> call = scheduler.start(nowMs);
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

    private void send(Call<R> call) {
        try {
            SplitApi.Answer<R> answer = api.send(call.request);
            report(() -> scheduler.answered(call, answer));
        } catch (RuntimeException e) {
            report(() -> scheduler.failed(call, e, api.troubleOf(e), nowMs()));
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
