package io.tidemark.server.kafka.network;

import io.tidemark.concurrent.MemoryBudget;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * The memory for responses that are being built or sent. Large responses share half of it, so that small ones have
 * room. A response that does not fit into that half waits for its <i>turn</i>, without a thread. Thread-safe.
 *
 * <p>Each type of request has one turn. So a slow list of all transactions does not hold up Metadata.
 */
final class ResponseMemory {
    private final MemoryBudget budget;
    private final long largestBytes;
    private final Set<ApiKeys> taken = EnumSet.noneOf(ApiKeys.class);
    private final Deque<Waiting> waiting = new ArrayDeque<>();

    private record Waiting(ApiKeys type, CompletableFuture<Void> turn) {}

    /** @param largestBytes the limit for the objects of one response */
    ResponseMemory(MemoryBudget budget, long largestBytes) {
        this.budget = budget;
        this.largestBytes = largestBytes;
    }

    MemoryBudget budget() {
        return budget;
    }

    long largestBytes() {
        return largestBytes;
    }

    synchronized boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    /** Takes bytes for a large response, if they fit into the half for those. */
    synchronized boolean tryReserveLarge(long bytes) {
        boolean fits = hasCapacityForLarge(bytes);
        if (fits) {
            budget.add(bytes);
        }
        return fits;
    }

    private boolean hasCapacityForLarge(long bytes) {
        return budget.usedBytes() + bytes <= budget.limitBytes() / 2;
    }

    synchronized boolean tryTakeTurn(ApiKeys type) {
        if (!hasCapacityForLarge(0) || waiting.stream().anyMatch(next -> next.type() == type)) {
            return false;
        }
        return taken.add(type);
    }

    /** Returns a future that completes when the caller has the turn. */
    CompletableFuture<Void> awaitTurn(ApiKeys type) {
        Waiting next = new Waiting(type, new CompletableFuture<>());
        synchronized (this) {
            waiting.add(next);
        }
        giveTurns();
        return next.turn();
    }

    void endTurn(ApiKeys type) {
        synchronized (this) {
            taken.remove(type);
        }
        giveTurns();
    }

    void release(long bytes) {
        budget.release(bytes);
        giveTurns();
    }

    private void giveTurns() {
        List<Waiting> given = new ArrayList<>();
        synchronized (this) {
            for (Iterator<Waiting> queue = waiting.iterator(); queue.hasNext() && hasCapacityForLarge(0); ) {
                Waiting next = queue.next();
                if (taken.add(next.type())) {
                    queue.remove();
                    given.add(next);
                }
            }
        }
        given.forEach(next -> next.turn().complete(null));
    }
}
