package io.tidemark.server.http;

import io.tidemark.concurrent.MemoryBudget;
import io.tidemark.server.runtime.ServerHeap;
import io.tidemark.server.runtime.ServerPool;
import java.time.Duration;
import java.util.List;

/**
 * What the HTTP port may use at a time, and how long it waits for others.
 *
 * @param connections for the connections, and for what they have received before a request starts
 * @param requests for the heads of all open requests, for small bodies, and for their replies
 * @param waitingUploads for the first part of large bodies that wait for {@code uploads}
 * @param uploads for large bodies, from the time they are received until they are handled
 * @param replies for the replies to large requests, from the time they are made until they are sent
 * @param largeThreads how many large requests are handled at a time. Each needs several times its size.
 * @param tick the unit of the times for which the server waits for a client or for memory
 */
record HttpCapacity(
        MemoryBudget connections,
        MemoryQueue requests,
        MemoryQueue waitingUploads,
        MemoryQueue uploads,
        MemoryQueue replies,
        int largeThreads,
        Duration tick) {
    private static final long HEAP_BYTES_FOR_A_THREAD = 88L << 20;

    static HttpCapacity of(ServerHeap heap, Duration tick) {
        return new HttpCapacity(
                heap.newBudget(ServerPool.HTTP_CONNECTIONS),
                new MemoryQueue(heap.newBudget(ServerPool.HTTP_REQUESTS)),
                new MemoryQueue(heap.newBudget(ServerPool.HTTP_WAITING_UPLOADS)),
                new MemoryQueue(heap.newBudget(ServerPool.HTTP_UPLOADS)),
                new MemoryQueue(heap.newBudget(ServerPool.HTTP_REPLIES)),
                Math.clamp(heap.heapBytes() / HEAP_BYTES_FOR_A_THREAD, 2, 64),
                tick);
    }

    List<MemoryBudget> budgets() {
        return List.of(connections, requests.budget(), waitingUploads.budget(), uploads.budget(), replies.budget());
    }

    long usedBytes() {
        return budgets().stream().mapToLong(MemoryBudget::usedBytes).sum();
    }
}
