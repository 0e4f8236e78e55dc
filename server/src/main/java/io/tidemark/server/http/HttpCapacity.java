package io.tidemark.server.http;

import io.tidemark.concurrent.HeapShare;
import io.tidemark.concurrent.MemoryBudget;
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

    /** Returns the limits for a heap of this size. */
    static HttpCapacity ofHeap(long heapBytes, Duration tick) {
        return new HttpCapacity(
                new MemoryBudget("http_connections", HeapShare.HTTP_CONNECTIONS.bytesOf(heapBytes)),
                new MemoryQueue("http_requests", HeapShare.HTTP_REQUESTS.bytesOf(heapBytes)),
                new MemoryQueue("http_waiting_uploads", HeapShare.HTTP_WAITING_UPLOADS.bytesOf(heapBytes)),
                new MemoryQueue("http_uploads", HeapShare.HTTP_UPLOADS.bytesOf(heapBytes)),
                new MemoryQueue("http_replies", HeapShare.HTTP_REPLIES.bytesOf(heapBytes)),
                (int) Math.max(2, Math.min(64, heapBytes / HEAP_BYTES_FOR_A_THREAD)),
                tick);
    }

    List<MemoryBudget> budgets() {
        return List.of(connections, requests.budget(), waitingUploads.budget(), uploads.budget(), replies.budget());
    }

    long usedBytes() {
        return budgets().stream().mapToLong(MemoryBudget::usedBytes).sum();
    }
}
