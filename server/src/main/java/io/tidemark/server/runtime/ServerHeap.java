package io.tidemark.server.runtime;

import io.tidemark.concurrent.HeapShare;
import io.tidemark.concurrent.MemoryBudget;

/**
 * Divides the heap of one kind of server among its pools. Together with the {@linkplain HeapShare parts of the log},
 * they take at most 95 % of it.
 */
public record ServerHeap(long heapBytes, Stores stores, boolean hasTls) {
    /** Where the server keeps its data. */
    public enum Stores {
        DIRECTORY,
        MEMORY,
        AWS
    }

    public static ServerHeap ofThisProcess(Stores stores, boolean hasTls) {
        return new ServerHeap(Runtime.getRuntime().maxMemory(), stores, hasTls);
    }

    /** Returns the limit of a pool. Data in memory and the buffers of TLS make all pools smaller. */
    public long bytes(ServerPool pool) {
        if ((pool == ServerPool.KAFKA_TLS_CONNECTIONS && !hasTls)
                || (pool == ServerPool.RECENT_BATCHES && stores != Stores.AWS)
                || (pool == ServerPool.TIME_STEPS && stores == Stores.AWS)) {
            return 0;
        }
        long withoutData = stores == Stores.MEMORY ? heapBytes * 2 / 5 : heapBytes;
        return pool.bytesOf(hasTls ? withoutData * 3 / 4 : withoutData);
    }

    public MemoryBudget newBudget(ServerPool pool) {
        return new MemoryBudget(pool.label(), bytes(pool));
    }

    /** Returns the limit for the data of a server that keeps it in memory. */
    public long dataBytes() {
        return stores == Stores.MEMORY ? heapBytes * 35 / 100 : 0;
    }

    /** Returns the memory for a merge. It takes turns with the other steps of maintenance, and uses their part. */
    public long mergeBytes() {
        return HeapShare.MAINTENANCE_TABLE.bytesOf(heapBytes);
    }

    /** Returns the limit for records in Fetch responses that are not sent yet. They are outside the heap. */
    public long fetchedRecordsBytes() {
        return heapBytes / 8;
    }

    /** Returns how large the objects of one response on Kafka's port may be. */
    public long largestResponseBytes() {
        return heapBytes / 8;
    }
}
