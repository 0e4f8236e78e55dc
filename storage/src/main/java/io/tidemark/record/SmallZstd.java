package io.tidemark.record;

import com.github.luben.zstd.ZstdDecompressCtx;
import com.github.luben.zstd.ZstdException;
import io.tidemark.common.Bytes;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Unpacks small batches of zstd, each in one call. Unlike a stream, such a call needs no window, so the native memory of the
 * context never grows. Used by one thread at a time.
 *
 * <p>It is only for stored batches. Kafka's stream must judge a new batch, because it refuses frames that this call takes.
 */
final class SmallZstd {
    private final byte[] unpacked;
    private final ZstdDecompressCtx context;

    SmallZstd(int maxBytes) {
        this.unpacked = new byte[maxBytes];
        this.context = new ZstdDecompressCtx();
    }

    /** The result is valid until the next call. It is empty if the data is too large or damaged; Kafka's stream then decides. */
    Optional<ByteBuffer> unpack(Bytes payload) {
        byte[] packed = payload.toByteArray();
        try {
            int size = context.decompressByteArray(unpacked, 0, unpacked.length, packed, 0, packed.length);
            return Optional.of(ByteBuffer.wrap(unpacked, 0, size));
        } catch (ZstdException _) {
            return Optional.empty();
        }
    }

    /** Frees the native memory. */
    void close() {
        context.close();
    }
}
