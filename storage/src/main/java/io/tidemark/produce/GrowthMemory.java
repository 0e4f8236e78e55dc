package io.tidemark.produce;

import io.tidemark.concurrent.MemoryBudget;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The memory for what batches grow by in their topic's codec. Requests get it in the order of asking. Thread-safe. */
final class GrowthMemory {
    private final MemoryBudget budget;
    private final Deque<Waiting> waiting = new ArrayDeque<>();

    private record Waiting(long bytes, CompletableFuture<Void> reserved) {}

    GrowthMemory(long limitBytes) {
        this.budget = new MemoryBudget("grown_batches", limitBytes);
    }

    MemoryBudget budget() {
        return budget;
    }

    /** Fails while others wait, because {@link #release} gives them all that is free. */
    synchronized boolean tryReserve(long bytes) {
        return budget.tryReserve(bytes);
    }

    /** Returns a future that completes when the caller has the bytes. */
    synchronized CompletableFuture<Void> reserve(long bytes) {
        if (budget.tryReserve(bytes)) {
            return CompletableFuture.completedFuture(null);
        }
        Waiting next = new Waiting(bytes, new CompletableFuture<>());
        waiting.add(next);
        return next.reserved();
    }

    void release(long bytes) {
        List<Waiting> served = new ArrayList<>();
        synchronized (this) {
            budget.release(bytes);
            while (!waiting.isEmpty() && budget.tryReserve(waiting.getFirst().bytes())) {
                served.add(waiting.removeFirst());
            }
        }
        served.forEach(next -> next.reserved().complete(null));
    }
}
