package io.tidemark.server.kafka.network;

import io.tidemark.concurrent.MemoryBudget;
import io.tidemark.server.runtime.ServerPool;
import java.util.List;

/** The memory that requests and responses hold. All of it is free while no client has a request open. */
record NetworkMemory(
        MemoryBudget smallRequests, MemoryBudget largeRequests, MemoryBudget parsedRequests, ResponseMemory responses) {
    static NetworkMemory of(NetworkLimits limits) {
        long smallBytes = RequestMemoryPool.BYTES_PER_CONNECTION - PlaintextChannels.READ_AHEAD_BYTES;
        return new NetworkMemory(
                new MemoryBudget("kafka_small_requests", smallBytes * limits.maxConnections()),
                new MemoryBudget("kafka_large_requests", limits.maxReceivedBytes()),
                limits.heap().newBudget(ServerPool.KAFKA_PARSED_REQUESTS),
                new ResponseMemory(
                        limits.heap().newBudget(ServerPool.KAFKA_RESPONSES),
                        limits.heap().largestResponseBytes()));
    }

    List<MemoryBudget> all() {
        return List.of(smallRequests, largeRequests, parsedRequests, responses.budget());
    }
}
