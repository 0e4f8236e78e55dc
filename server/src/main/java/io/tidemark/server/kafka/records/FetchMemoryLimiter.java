package io.tidemark.server.kafka.records;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.tidemark.concurrent.MemoryBudget;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Limits the memory for records in Fetch responses that are not sent yet. Thread-safe. */
final class FetchMemoryLimiter {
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

    /**
     * Reserves memory for the records of one Fetch response, or returns empty if no memory is free.
     *
     * <p>As long as one byte is free, a reservation of any size succeeds, even if it exceeds the limit. Without this
     * rule, many small responses could make a large one wait forever.
     */
    Optional<Reservation> reserve(long bytes) {
        if (bytes > 0 && !budget.tryReserve(bytes)) {
            return Optional.empty();
        }
        return Optional.of(new Reservation(bytes));
    }

    /** Memory that one response has reserved. */
    final class Reservation {
        private final List<Runnable> releaseActions = new ArrayList<>();
        private long reservedBytes;
        private long allocatedBytes;

        private Reservation(long bytes) {
            this.reservedBytes = bytes;
        }

        /** Grows or shrinks this reservation to the total size of the pooled buffers that it has allocated. */
        synchronized void fitToBuffers() {
            budget.add(allocatedBytes - reservedBytes);
            reservedBytes = allocatedBytes;
        }

        /**
         * Returns a buffer to read batches into: a pooled one while reserved memory is left, otherwise a heap buffer.
         *
         * <p>A fetch can read and discard many large batches. With pooled buffers only, all of them would stay in
         * memory until {@link #release}. The garbage collector can free heap buffers earlier.
         */
        synchronized ByteBuffer allocateForRead(int sizeBytes) {
            return allocatedBytes < reservedBytes ? allocate(sizeBytes) : ByteBuffer.allocate(sizeBytes);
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
