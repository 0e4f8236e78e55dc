package io.tidemark.server.kafka.network;

import java.nio.ByteBuffer;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.memory.SimpleMemoryPool;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory for the bytes of requests. Thread-safe.
 *
 * <p>Small requests, such as heartbeats and fetches, have a separate limit. So they are still served while large
 * requests use all their memory.
 */
final class RequestMemoryPool implements MemoryPool {
    /** Maximum size of a small request. */
    private static final int SMALL_BYTES = 8 << 10;

    private final MemoryPool small;
    private final MemoryPool large;

    RequestMemoryPool(NetworkLimits limits) {
        // Each connection can hold memory for one unfinished request. Allow twice that amount, so that unfinished
        // requests can never fill the pool for small requests.
        this.small = new SimpleMemoryPool(2L * SMALL_BYTES * limits.maxConnections(), SMALL_BYTES, false, null);
        this.large = new SimpleMemoryPool(limits.maxReceivedBytes(), limits.maxRequestBytes(), false, null);
    }

    /** Returns a buffer, or null if there is no free memory for a request of this size. */
    @Override
    public @Nullable ByteBuffer tryAllocate(int sizeBytes) {
        return poolFor(sizeBytes).tryAllocate(sizeBytes);
    }

    @Override
    public void release(ByteBuffer buffer) {
        poolFor(buffer.capacity()).release(buffer);
    }

    private MemoryPool poolFor(int sizeBytes) {
        return sizeBytes <= SMALL_BYTES ? small : large;
    }

    @Override
    public long size() {
        return large.size();
    }

    @Override
    public long availableMemory() {
        return large.availableMemory();
    }

    /** Returns whether some requests may have to wait. Kafka's selector resumes them when this becomes false. */
    @Override
    public boolean isOutOfMemory() {
        return small.isOutOfMemory() || large.isOutOfMemory();
    }
}
