package io.tidemark.log;

import io.tidemark.layout.LogSegment;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;

/**
 * Allocates the buffers of one fetch, and counts them. A read can be much larger than its answer, because it loads
 * whole blocks and always one batch. Thread-safe.
 */
final class FetchBuffers {
    /** A read can begin with a block and end with a run, and most of both may be dropped. */
    private static final int SLACK_BYTES = 3 * LogSegment.BLOCK_SIZE_BYTES;

    private final IntFunction<ByteBuffer> buffers;
    private final AtomicLong allocatedBytes = new AtomicLong();
    private final Set<FetchRequest> refused = ConcurrentHashMap.newKeySet();

    FetchBuffers(IntFunction<ByteBuffer> buffers) {
        this.buffers = buffers;
    }

    ByteBuffer allocate(int sizeBytes) {
        ByteBuffer buffer = buffers.apply(sizeBytes);
        allocatedBytes.addAndGet(buffer.capacity());
        return buffer;
    }

    /** Returns buffers for a read that need not load a batch far above its limit. */
    IntFunction<ByteBuffer> forFittingBatches(FetchRequest request) {
        return sizeBytes -> {
            if (sizeBytes <= Math.max(0, request.maxSizeBytes()) * 2L + SLACK_BYTES) {
                return allocate(sizeBytes);
            }
            refused.add(request);
            return ByteBuffer.allocate(0);
        };
    }

    /** Returns whether this read has left out a large batch. */
    boolean wasRefused(FetchRequest request) {
        return refused.contains(request);
    }

    long allocatedBytes() {
        return allocatedBytes.get();
    }
}
