package io.tidemark.server.kafka.network;

import io.tidemark.concurrent.MemoryBudget;
import java.nio.ByteBuffer;
import org.apache.kafka.common.memory.MemoryPool;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory for the bytes of requests. Thread-safe.
 *
 * <p>Small requests, such as heartbeats and fetches, have a separate limit. So they are still served while large
 * requests use all their memory.
 */
final class RequestMemoryPool implements MemoryPool {
    /** Maximum size of a small request. */
    static final int SMALL_BYTES = 8 << 10;

    /**
     * The memory for small requests, for each allowed connection. A connection can hold memory for one unfinished
     * request. This is more than that amount, so that unfinished requests can never use it up.
     */
    static final int BYTES_PER_CONNECTION = SMALL_BYTES * 3 / 2;

    private final MemoryBudget small;
    private final MemoryBudget large;

    RequestMemoryPool(MemoryBudget small, MemoryBudget large) {
        this.small = small;
        this.large = large;
    }

    /** Returns a buffer, or null if there is no free memory for a request of this size. */
    @Override
    public @Nullable ByteBuffer tryAllocate(int sizeBytes) {
        MemoryBudget budget = budgetFor(sizeBytes);
        if (budget.freeBytes() == 0) {
            return null;
        }
        // Only the network thread allocates. It counts the buffer last, because the allocation can fail.
        ByteBuffer buffer = ByteBuffer.allocate(sizeBytes);
        budget.add(sizeBytes);
        return buffer;
    }

    @Override
    public void release(ByteBuffer buffer) {
        budgetFor(buffer.capacity()).release(buffer.capacity());
    }

    private MemoryBudget budgetFor(int sizeBytes) {
        return sizeBytes <= SMALL_BYTES ? small : large;
    }

    @Override
    public long size() {
        return large.limitBytes();
    }

    @Override
    public long availableMemory() {
        return large.freeBytes();
    }

    /** Returns whether some requests may have to wait. Kafka's selector resumes them when this becomes false. */
    @Override
    public boolean isOutOfMemory() {
        return small.freeBytes() == 0 || large.freeBytes() == 0;
    }
}
