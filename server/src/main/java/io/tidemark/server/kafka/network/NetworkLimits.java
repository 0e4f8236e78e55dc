package io.tidemark.server.kafka.network;

import io.tidemark.concurrent.HeapShare;
import io.tidemark.server.runtime.ServerHeap;
import io.tidemark.server.runtime.ServerPool;
import java.time.Duration;

/**
 * Limits for clients. They keep the server from running out of memory.
 *
 * @param maxRequestBytes maximum size of a request. The records of a larger Produce request are refused. Any other
 *     larger request closes the connection.
 * @param maxReceivedBytes approximate limit for the size of all large requests in memory. When it is reached, further
 *     large requests wait.
 * @param maxConnections above this number of connections, the server closes one of them
 * @param maxStall timeout for a connection that makes no progress in the middle of a request or response. While
 *     memory is low, the timeout is a tenth of this.
 * @param maxIdle timeout for a connection without traffic
 * @param heap gives the other pools of the port their sizes
 */
public record NetworkLimits(
        int maxRequestBytes,
        long maxReceivedBytes,
        int maxConnections,
        Duration maxStall,
        Duration maxIdle,
        ServerHeap heap) {
    /** The limits for the heap of this process, without TLS. */
    public static final NetworkLimits DEFAULT = of(ServerHeap.ofThisProcess(ServerHeap.Stores.DIRECTORY, false));

    /** The memory of a connection with TLS at worst: three buffers of 16 KiB, the keys, and an unfinished login. */
    static final int BYTES_PER_TLS_CONNECTION = 96 << 10;

    /** Returns the limits for a heap, with no more connections than it has room for. */
    public static NetworkLimits of(ServerHeap heap) {
        long connections =
                Math.min(2_000, heap.bytes(ServerPool.KAFKA_SMALL_REQUESTS) / RequestMemoryPool.BYTES_PER_CONNECTION);
        if (heap.hasTls()) {
            connections =
                    Math.min(connections, heap.bytes(ServerPool.KAFKA_TLS_CONNECTIONS) / BYTES_PER_TLS_CONNECTION);
        }
        return new NetworkLimits(
                HeapShare.LARGEST_PIECE_BYTES,
                heap.bytes(ServerPool.KAFKA_LARGE_REQUESTS),
                (int) connections,
                Duration.ofSeconds(30),
                Duration.ofMinutes(10),
                heap);
    }
}
