package io.tidemark.server.kafka.records;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** Limits the memory for records in Fetch responses that are not sent yet. Thread-safe. */
final class FetchMemoryLimiter {
    private static final int PAGE_BYTES = 8 << 10;

    /** The pool grows in steps of 2^11 Netty memory pages, which is 16 MiB. */
    private static final int GROWTH_EXPONENT = 11;

    /** Buffers outside of the heap, which a socket can send without another copy. All threads share one arena. */
    private static final ByteBufAllocator POOL =
            new PooledByteBufAllocator(true, 0, 1, PAGE_BYTES, GROWTH_EXPONENT, 0, 0, false);

    /**
     * Never released, to keep the pool's memory allocated. An empty pool would free and reallocate its memory for each
     * response.
     */
    @SuppressWarnings("unused")
    private static final ByteBuf PINNED = POOL.directBuffer(1);

    private final AtomicLong freeBytes;

    FetchMemoryLimiter(long totalBytes) {
        this.freeBytes = new AtomicLong(totalBytes);
    }

    /**
     * Reserves memory for the records of one response. Returns empty if no memory is free. A reservation may exceed the
     * free memory, so that small responses cannot starve large ones.
     */
    Optional<Reserved> reserve(long bytes) {
        if (freeBytes.addAndGet(-bytes) + bytes <= 0 && bytes > 0) {
            freeBytes.addAndGet(bytes);
            return Optional.empty();
        }
        return Optional.of(new Reserved(bytes));
    }

    /** Memory that one response has reserved. */
    final class Reserved {
        private final AtomicLong bytes;
        private final List<ByteBuf> buffers = new ArrayList<>();

        private Reserved(long bytes) {
            this.bytes = new AtomicLong(bytes);
        }

        /** Releases the part of the memory that the response does not need. */
        void shrinkTo(long needed) {
            freeBytes.addAndGet(bytes.getAndSet(needed) - needed);
        }

        /** Returns a buffer for records. After {@link #release}, other responses use its memory. */
        synchronized ByteBuffer allocate(int sizeBytes) {
            ByteBuf buffer = POOL.directBuffer(sizeBytes);
            buffers.add(buffer);
            return buffer.nioBuffer(0, sizeBytes);
        }

        synchronized void release() {
            buffers.forEach(ByteBuf::release);
            buffers.clear();
            shrinkTo(0);
        }
    }
}
