package io.tidemark.produce;

import io.tidemark.common.ResultOrError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;

/** The batches of one request on their way through the {@link FlushQueue}. Several flushes can share them. Thread-safe. */
final class QueuedRequest {
    private final List<ResultOrError<PendingBatch>> validated;
    private final Optional<Executor> threads;
    private final List<PendingBatch> batches = new ArrayList<>();
    private final CompletableFuture<List<ResultOrError<BatchAppendResult>>> results = new CompletableFuture<>();

    private int waiting;
    private int unfinished;
    private Optional<Throwable> failure = Optional.empty();

    /**
     * @param validated each batch of the request, or the reason why it is invalid
     * @param threads can run a flush for the request; empty if its own thread waits for it, and runs the flush
     */
    QueuedRequest(List<ResultOrError<PendingBatch>> validated, Optional<Executor> threads) {
        this.threads = threads;
        this.validated = validated;
        validated.forEach(batch -> batch.map(batches::add));
        this.waiting = batches.size();
        this.unfinished = batches.size();
        if (batches.isEmpty()) {
            complete(Optional.empty());
        }
    }

    Optional<Executor> threads() {
        return threads;
    }

    /** Returns whether a Kafka client sent the request. Only those requests have no thread that waits for them. */
    boolean isFromKafkaClient() {
        return threads.isPresent();
    }

    /** Returns the valid batches. */
    List<PendingBatch> batches() {
        return batches;
    }

    /** Returns whether the server itself writes the request, as it does with the offsets of groups. */
    boolean isInternal() {
        return !batches.isEmpty() && batches.get(0).name().topic().isInternal();
    }

    /** Returns the results in the order of the request. Completes when no flush works on the request any more. */
    CompletableFuture<List<ResultOrError<BatchAppendResult>>> results() {
        return results;
    }

    /** Returns the completed {@link #results}, or throws what a flush has thrown. */
    List<ResultOrError<BatchAppendResult>> resultsOrThrow() {
        try {
            return results.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    /** Returns whether a batch still waits for its flush. */
    synchronized boolean isWaiting() {
        return waiting > 0;
    }

    synchronized void batchTaken() {
        waiting--;
    }

    /** @param thrown what the flush has thrown before the batch had a result, if anything */
    void batchFinished(Optional<Throwable> thrown) {
        Optional<Throwable> first;
        synchronized (this) {
            failure = failure.or(() -> thrown);
            unfinished--;
            if (unfinished > 0) {
                return;
            }
            first = failure;
        }
        complete(first);
    }

    private void complete(Optional<Throwable> thrown) {
        if (thrown.isPresent()) {
            results.completeExceptionally(thrown.get());
            return;
        }
        results.complete(validated.stream()
                .map(valid -> valid.then(batch -> batch.answer().orElseThrow()))
                .toList());
    }
}
