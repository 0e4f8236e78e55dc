package io.tidemark.server.kafka.network;

import java.time.Duration;

/**
 * Limits for clients. They keep the server from running out of memory.
 *
 * @param maxRequestBytes maximum size of a request. A larger request closes the connection.
 * @param maxReceivedBytes approximate limit for the size of all large requests in memory. When it is reached, further
 *     large requests wait.
 * @param maxConnections above this number of connections, the server closes one of them
 * @param maxStall timeout for a connection that makes no progress in the middle of a request or response. While
 *     memory is low, the timeout is a tenth of this.
 * @param maxIdle timeout for a connection without traffic
 */
public record NetworkLimits(
        int maxRequestBytes, long maxReceivedBytes, int maxConnections, Duration maxStall, Duration maxIdle) {
    public static final NetworkLimits DEFAULT =
            new NetworkLimits(32 << 20, 64L << 20, 2_000, Duration.ofSeconds(30), Duration.ofMinutes(10));
}
