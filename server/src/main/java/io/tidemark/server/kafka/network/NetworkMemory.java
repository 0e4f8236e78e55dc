package io.tidemark.server.kafka.network;

import io.tidemark.concurrent.HeapShare;
import io.tidemark.concurrent.MemoryBudget;
import java.util.List;

/** The memory that requests and responses hold. All of it is free while no client has a request open. */
record NetworkMemory(
        MemoryBudget smallRequests, MemoryBudget largeRequests, MemoryBudget parsedRequests, MemoryBudget responses) {
    static NetworkMemory of(NetworkLimits limits) {
        return new NetworkMemory(
                new MemoryBudget(
                        "kafka_small_requests",
                        (long) RequestMemoryPool.BYTES_PER_CONNECTION * limits.maxConnections()),
                new MemoryBudget("kafka_large_requests", limits.maxReceivedBytes()),
                new MemoryBudget("kafka_parsed_requests", HeapShare.KAFKA_PARSED_REQUESTS.bytes()),
                new MemoryBudget("kafka_responses", HeapShare.KAFKA_RESPONSES.bytes()));
    }

    List<MemoryBudget> all() {
        return List.of(smallRequests, largeRequests, parsedRequests, responses);
    }
}
