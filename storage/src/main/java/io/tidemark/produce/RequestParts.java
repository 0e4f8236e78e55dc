package io.tidemark.produce;

import io.tidemark.common.ResultOrError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * The {@linkplain RequestValidation parts} of a request that has no thread of its own. Keeps only their results, so that
 * a stored part needs no memory. Used by one thread at a time.
 */
final class RequestParts {
    private final Supplier<RequestValidation> start;
    private final List<CompletableFuture<List<ResultOrError<BatchAppendResult>>>> results = new ArrayList<>();
    private Optional<RequestValidation> validation = Optional.empty();

    /** Frees the memory of the newest part. */
    private CompletableFuture<Void> stored = new CompletableFuture<>();

    /** @param start runs before the first part, and may read from the stores */
    RequestParts(Supplier<RequestValidation> start) {
        this.start = start;
    }

    /** Validates the next part. The caller must queue it, or call {@link #abandon}. */
    QueuedRequest next(Executor threads) {
        validation = Optional.of(validation.orElseGet(start));
        CompletableFuture<Void> thisPart = stored;
        QueuedRequest part = new QueuedRequest(validation.get().nextPart(thisPart), Optional.of(threads));
        results.add(part.results().whenComplete((_, _) -> thisPart.complete(null)));
        return part;
    }

    boolean isComplete() {
        return validation.orElseThrow().isComplete();
    }

    boolean hasSeveral() {
        return results.size() > 1 || !isComplete();
    }

    /** Returns a future that completes when {@link #next} may be called again. */
    CompletableFuture<Void> awaitMemory() {
        stored = new CompletableFuture<>();
        return validation.orElseThrow().awaitMemory(stored);
    }

    void abandon() {
        stored.complete(null);
    }

    /** Returns the results of all parts, in the order of the request. */
    CompletableFuture<List<ResultOrError<BatchAppendResult>>> results() {
        return CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ ->
                        results.stream().flatMap(part -> part.join().stream()).toList());
    }
}
