package io.tidemark.server.kafka.network;

import io.tidemark.concurrent.HeapShare;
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
 */
public record NetworkLimits(
        int maxRequestBytes, long maxReceivedBytes, int maxConnections, Duration maxStall, Duration maxIdle) {
    /** The limits for the heap of this process. */
    public static final NetworkLimits DEFAULT = new NetworkLimits(
            (int) Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 16),
            HeapShare.KAFKA_LARGE_REQUESTS.bytes(),
            (int) Math.min(2_000, HeapShare.KAFKA_SMALL_REQUESTS.bytes() / RequestMemoryPool.BYTES_PER_CONNECTION),
            Duration.ofSeconds(30),
            Duration.ofMinutes(10));
}
