package io.tidemark.record;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import com.github.luben.zstd.ZstdDecompressCtx;
import com.github.luben.zstd.ZstdException;
import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.concurrent.WorkMemory;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Compresses and decompresses the zstd frames of segments. Thread-safe.
 *
 * <p>Each operation is a single call of zstd. Unlike a stream, such a call allocates no window, so no header of a frame
 * decides how much memory is used.
 */
public final class FrameCodec {
    /** The largest header that a frame can have. */
    public static final int MAX_HEADER_BYTES = 18;

    /** Level 3 saves about 5 percent at best, and takes up to twice the CPU time. */
    private static final int LEVEL = 1;

    /** A context has up to 1 MiB of native memory for compression, and 160 KiB for decompression. */
    private static final int MAX_IDLE_CONTEXTS = 8;

    private static final ContextPool<ZstdCompressCtx> COMPRESSORS = new ContextPool<>(
            MAX_IDLE_CONTEXTS, () -> new ZstdCompressCtx().setLevel(LEVEL).setChecksum(true), ZstdCompressCtx::close);
    private static final ContextPool<ZstdDecompressCtx> DECOMPRESSORS =
            new ContextPool<>(MAX_IDLE_CONTEXTS, ZstdDecompressCtx::new, ZstdDecompressCtx::close);

    private FrameCodec() {}

    /**
     * Returns one frame. It has a checksum, and its header has the plain size. A large frame waits for
     * {@link WorkMemory}, which covers zstd's buffer and the copy of the result.
     */
    public static Bytes compress(Bytes plain) {
        return WorkMemory.PROCESS.call(2L * maxStoredBytes(plain.size()), () -> compressNow(plain));
    }

    private static Bytes compressNow(Bytes plain) {
        ByteBuffer source = plain.sharedWritableBuffer();
        byte[] frame = new byte[maxStoredBytes(plain.size())];
        int size = COMPRESSORS.call(zstd ->
                zstd.compressByteArray(frame, 0, frame.length, source.array(), source.arrayOffset(), source.limit()));
        return Bytes.wrap(Arrays.copyOf(frame, size));
    }

    /** Returns how large a frame with this many plain bytes can be. */
    public static int maxStoredBytes(int plainBytes) {
        return Math.toIntExact(Zstd.compressBound(plainBytes));
    }

    /**
     * Decompresses consecutive frames into the remaining space of a buffer, and advances its position.
     *
     * @throws CorruptBatchException if a frame is damaged or incomplete, or if the frames do not fill exactly that
     *     space
     */
    public static void decompress(Bytes frames, ByteBuffer target) {
        int expected = target.remaining();
        int size;
        try {
            size = DECOMPRESSORS.call(zstd -> decompress(zstd, frames.sharedWritableBuffer(), target));
        } catch (ZstdException e) {
            throw damaged(e);
        }
        if (size != expected) {
            throw damaged("its zstd frames have " + size + " bytes instead of " + expected);
        }
        target.position(target.limit());
    }

    private static int decompress(ZstdDecompressCtx zstd, ByteBuffer source, ByteBuffer target) {
        if (target.isDirect()) {
            return zstd.decompressByteArrayToDirectByteBuffer(
                    target,
                    target.position(),
                    target.remaining(),
                    source.array(),
                    source.arrayOffset(),
                    source.limit());
        }
        return zstd.decompressByteArray(
                target.array(),
                target.arrayOffset() + target.position(),
                target.remaining(),
                source.array(),
                source.arrayOffset(),
                source.limit());
    }

    /**
     * Returns the plain size that the header of the first frame claims.
     *
     * @throws CorruptBatchException unless the header is valid, and claims 1 to {@code maxBytes} bytes
     */
    public static int plainBytesOfFirst(Bytes frames, int maxBytes) {
        ByteBuffer source = nonEmpty(frames);
        long size = Zstd.getFrameContentSize(source.array(), source.arrayOffset(), source.limit());
        if (size < 1 || size > maxBytes) {
            throw damaged("a zstd frame has no header with a size of 1 to " + maxBytes + " bytes");
        }
        return (int) size;
    }

    /**
     * Returns the stored size of the first frame.
     *
     * @throws CorruptBatchException if the bytes do not begin with a whole frame
     */
    public static int storedBytesOfFirst(Bytes frames) {
        ByteBuffer source = nonEmpty(frames);
        try {
            return Math.toIntExact(Zstd.findFrameCompressedSize(source.array(), source.arrayOffset(), source.limit()));
        } catch (ZstdException e) {
            throw damaged(e);
        }
    }

    private static ByteBuffer nonEmpty(Bytes frames) {
        if (frames.isEmpty()) {
            throw damaged("a zstd frame is missing");
        }
        return frames.sharedWritableBuffer();
    }

    private static CorruptBatchException damaged(ZstdException cause) {
        return new CorruptBatchException(
                KafkaError.CORRUPT_MESSAGE, "a zstd frame cannot be decompressed (" + cause.getMessage() + ")", cause);
    }

    private static CorruptBatchException damaged(String reason) {
        return new CorruptBatchException(KafkaError.CORRUPT_MESSAGE, reason);
    }
}
