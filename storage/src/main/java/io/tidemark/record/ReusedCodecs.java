package io.tidemark.record;

import io.tidemark.concurrent.HeapShare;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteBufferInputStream;

/**
 * The buffers and the context that unpack stored batches, one batch after the other. To set them up takes much longer than to
 * unpack a few records, so the process keeps some sets. One reader has a set from {@link #take} to {@link #release}.
 *
 * <p>A set has about 160 KiB of native memory for zstd. No result depends on what an earlier batch has left in it, so
 * neither a damaged batch nor a snapshot of the process does any harm.
 */
final class ReusedCodecs {
    /** The buffers of all codecs together. */
    private static final int SET_BYTES = 280 << 10;

    static final int MAX_IDLE = Math.clamp(HeapShare.IDLE_CODECS.bytes() / SET_BYTES, 1, 16);

    /** The blocks of LZ4 in all usual producers. Larger buffers are not kept. */
    private static final int BLOCK_BYTES = 64 << 10;

    /** A larger batch of zstd seldom fits into one such block, and gains little. */
    private static final int SMALL_BATCH_BYTES = 8 << 10;

    private static final Queue<ReusedCodecs> IDLE = new ArrayBlockingQueue<>(MAX_IDLE);

    private final BufferSupplier buffers = BufferSupplier.create();
    private Optional<SmallZstd> zstd = Optional.empty();

    private ReusedCodecs() {}

    /** Never waits: if all sets are in use, it makes another one. */
    static ReusedCodecs take() {
        ReusedCodecs idle = IDLE.poll();
        return idle == null ? new ReusedCodecs() : idle;
    }

    /**
     * Returns the unpacked records of a batch. Close the stream before {@link #release}.
     *
     * @param blockBytes the size of the blocks, if the producer has chosen it
     */
    InputStream unpack(SerializedBatch batch, CompressionCodec codec, int blockBytes) {
        if (codec == CompressionCodec.ZSTD && batch.buffer().limit() <= SMALL_BATCH_BYTES) {
            if (zstd.isEmpty()) {
                zstd = Optional.of(new SmallZstd(BLOCK_BYTES));
            }
            Optional<ByteBuffer> records = zstd.orElseThrow().unpack(batch.payload());
            if (records.isPresent()) {
                return new ByteBufferInputStream(records.get());
            }
        }
        return batch.kafka().recordInputStream(blockBytes > BLOCK_BYTES ? BufferSupplier.NO_CACHING : buffers);
    }

    /** Call this once. */
    void release() {
        if (!IDLE.offer(this)) {
            zstd.ifPresent(SmallZstd::close);
        }
    }

    static int idleCount() {
        return IDLE.size();
    }
}
