package io.tidemark.server.kafka.records;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.tidemark.concurrent.MemoryBudget;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Limits the memory for records in Fetch responses that are not sent yet. Responses shrink as the memory fills, so
 * that slow consumers cannot take all of it. Thread-safe.
 */
final class FetchMemoryLimiter {
    /** A response of this size never waits. The number of connections limits them. */
    static final int SMALL_BYTES = 8 << 10;

    private static final int PAGE_BYTES = 8 << 10;

    /** The pool grows by 16 MiB at a time (8 KiB * 2^11). */
    private static final int GROWTH_EXPONENT = 11;

    /** Pool of off-heap buffers, which a socket can send without copying them. All threads share its memory. */
    private static final ByteBufAllocator POOL =
            new PooledByteBufAllocator(true, 0, 1, PAGE_BYTES, GROWTH_EXPONENT, 0, 0, false);

    /** Size of the {@link #SPARE} buffer. Equals Kafka's default {@code max.partition.fetch.bytes}. */
    private static final int SPARE_BYTES = 1 << 20;

    /**
     * One buffer that Fetch responses reuse. It is never returned to {@link #POOL}, so the pool always has a buffer in
     * use. Otherwise the pool would free its memory after each response, and allocating it again is slow.
     */
    private static final Queue<ByteBuffer> SPARE =
            new ConcurrentLinkedQueue<>(List.of(POOL.directBuffer(SPARE_BYTES).nioBuffer(0, SPARE_BYTES)));

    private final MemoryBudget budget;

    FetchMemoryLimiter(MemoryBudget budget) {
        this.budget = budget;
    }

    /** Reserves memory for the records of one Fetch response: what it wants, but at most a quarter of what is free. */
    synchronized Reservation reserve(long wantedBytes) {
        long bytes = Math.max(0, Math.min(wantedBytes, Math.max(SMALL_BYTES, budget.freeBytes() / 4)));
        budget.add(bytes);
        return new Reservation(bytes);
    }

    /**
     * Takes memory for a batch that is larger than its reservation. While half of the memory is free, a batch of any
     * size gets it. Without this rule, many small responses could make a large one wait forever.
     */
    private synchronized boolean tryAdd(long bytes) {
        long free = budget.freeBytes();
        boolean fits = bytes <= Math.max(SMALL_BYTES, free / 8) || free >= budget.limitBytes() / 2;
        if (fits) {
            budget.add(bytes);
        }
        return fits;
    }

    /** Memory that one response has reserved. */
    final class Reservation {
        private final List<Runnable> releaseActions = new ArrayList<>();
        private long reservedBytes;
        private long allocatedBytes;
        private boolean lacksCapacity;

        private Reservation(long bytes) {
            this.reservedBytes = bytes;
        }

        synchronized long sizeBytes() {
            return reservedBytes;
        }

        /** Returns whether {@link #allocateForRead} had no memory for a batch. */
        synchronized boolean lacksCapacity() {
            return lacksCapacity;
        }

        /** Grows or shrinks this reservation to the total size of the pooled buffers that it has allocated. */
        synchronized void fitToBuffers() {
            budget.add(allocatedBytes - reservedBytes);
            reservedBytes = allocatedBytes;
        }

        /**
         * Returns a buffer to read batches into: a pooled one while reserved memory is left, otherwise a heap buffer.
         * Returns an empty buffer if the read is larger than the reservation, and there is no memory for the rest.
         *
         * <p>A fetch can read and discard many large batches. With pooled buffers only, all of them would stay in
         * memory until {@link #release}. The garbage collector can free heap buffers earlier.
         */
        synchronized ByteBuffer allocateForRead(int sizeBytes) {
            if (!growTo(sizeBytes)) {
                return ByteBuffer.allocate(0);
            }
            return allocatedBytes < reservedBytes ? allocate(sizeBytes) : ByteBuffer.allocate(sizeBytes);
        }

        /** Works like {@link #allocateForRead}, but the buffer stays valid after {@link #release}. */
        synchronized ByteBuffer allocateOnHeap(int sizeBytes) {
            return ByteBuffer.allocate(growTo(sizeBytes) ? sizeBytes : 0);
        }

        private boolean growTo(int sizeBytes) {
            if (sizeBytes > reservedBytes) {
                if (!tryAdd(sizeBytes - reservedBytes)) {
                    lacksCapacity = true;
                    return false;
                }
                reservedBytes = sizeBytes;
            }
            return true;
        }

        /** Returns a pooled buffer for records. Do not use the buffer after {@link #release}. */
        synchronized ByteBuffer allocate(int sizeBytes) {
            allocatedBytes += sizeBytes;
            ByteBuffer spare = sizeBytes <= SPARE_BYTES ? SPARE.poll() : null;
            if (spare != null) {
                releaseActions.add(() -> SPARE.add(spare));
                return spare.slice(0, sizeBytes);
            }
            ByteBuf buffer = POOL.directBuffer(sizeBytes);
            releaseActions.add(buffer::release);
            return buffer.nioBuffer(0, sizeBytes);
        }

        synchronized void release() {
            releaseActions.forEach(Runnable::run);
            releaseActions.clear();
            allocatedBytes = 0;
            fitToBuffers();
        }
    }
}
