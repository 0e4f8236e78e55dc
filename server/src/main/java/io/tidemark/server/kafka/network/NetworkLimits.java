package io.tidemark.server.kafka.network;

import java.time.Duration;

/**
 * Limits for clients. They keep the server from running out of memory.
 *
 * @param maxRequestBytes a connection that announces a larger request is closed
 * @param maxReceivedBytes approximate limit for the size of all requests in memory. When it is reached, the server
 *     reads no more requests for now.
 * @param maxConnections above this number of connections, the server closes the least recently used one
 * @param maxStall a connection that sends or reads nothing for this time in the middle of a request or an answer is
 *     closed
 * @param maxIdle a connection without traffic for this time is closed. Clients open a new one when they need it.
 */
public record NetworkLimits(
        int maxRequestBytes, long maxReceivedBytes, int maxConnections, Duration maxStall, Duration maxIdle) {
    public static final NetworkLimits DEFAULT =
            new NetworkLimits(32 << 20, 64L << 20, 2_000, Duration.ofSeconds(30), Duration.ofMinutes(10));
}
