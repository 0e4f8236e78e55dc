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

    /** Item writes are allowed above the limit for objects, so that topics can still be deleted. */
    private StoreMemoryLimiter(long maxObjectBytes, long maxItemBytes) {
        this.maxObjectBytes = maxObjectBytes;
        this.maxItemBytes = maxItemBytes;
    }

    /** Creates a limit of 1/2 of the heap for objects, and of 5/8 for items. */
    public static StoreMemoryLimiter ofThisProcess() {
        long heapBytes = Runtime.getRuntime().maxMemory();
        return new StoreMemoryLimiter(heapBytes / 2, heapBytes / 2 + heapBytes / 8);
    }

    /** Creates a limit whose last sixteenth is only for items. */
    public static StoreMemoryLimiter of(long limitBytes) {
        return new StoreMemoryLimiter(limitBytes - limitBytes / 16, limitBytes);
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
        long totalBytes = usedBytes.addAndGet(bytes);
        if (totalBytes > maxBytes && bytes > 0) {
            usedBytes.addAndGet(-bytes);
            throw new StoreUnavailableException(
                    Effect.NONE,
                    Kind.MEMORY,
                    "the stores have reached their limit of " + maxBytes + " bytes of memory");
        }
    }
}
