package io.tidemark.store.embedded.objects;

import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Effect;
import io.tidemark.store.StoreUnavailableException.Kind;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits how much memory the in-memory item store and object store use together. Above the limit, they reject writes.
 * Otherwise, the process would end with an OutOfMemoryError. Thread-safe.
 */
public final class StoreMemoryLimiter {
    private final long maxObjectBytes;
    private final long maxItemBytes;
    private final AtomicLong usedBytes = new AtomicLong();

    /**
     * Creates the limit for a heap of this size. Object writes are rejected once the stores use 1/2 of the heap. Item
     * writes are allowed up to 5/8, so that topics can still be deleted.
     */
    StoreMemoryLimiter(long heapBytes) {
        this.maxObjectBytes = heapBytes / 2;
        this.maxItemBytes = maxObjectBytes + heapBytes / 8;
    }

    public static StoreMemoryLimiter ofThisProcess() {
        return new StoreMemoryLimiter(Runtime.getRuntime().maxMemory());
    }

    /**
     * Adds the size change of written items to the used memory.
     *
     * @param bytes how much more memory they need than before; negative if they need less
     * @throws StoreUnavailableException if there is not enough memory left
     */
    public void addItems(long bytes) {
        add(bytes, maxItemBytes);
    }

    /**
     * Adds the size of an object to the used memory.
     *
     * @throws StoreUnavailableException if there is not enough memory left
     */
    void addObject(long bytes) {
        add(bytes, maxObjectBytes);
    }

    void removeObject(long bytes) {
        usedBytes.addAndGet(-bytes);
    }

    private void add(long bytes, long maxBytes) {
        if (usedBytes.addAndGet(bytes) > maxBytes && bytes > 0) {
            usedBytes.addAndGet(-bytes);
            throw new StoreUnavailableException(
                    Effect.NONE,
                    Kind.MEMORY,
                    "the stores have reached their limit of " + maxBytes + " bytes of memory");
        }
    }
}
