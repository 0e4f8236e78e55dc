package io.tidemark.cli.input;

import com.github.luben.zstd.ZstdDecompressCtx;
import com.github.luben.zstd.ZstdException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/** Unpacks zstd. The stream of the library does not notice that a file is cut off soon after the end of a frame. */
final class ZstdFrames extends InputStream {
    private static final int BUFFER_BYTES = 1 << 17;

    private final InputStream file;
    private final ZstdDecompressCtx zstd = new ZstdDecompressCtx();
    private final byte[] block = new byte[BUFFER_BYTES];
    private final ByteBuffer packed = ByteBuffer.allocateDirect(BUFFER_BYTES).flip();
    private final ByteBuffer unpacked = ByteBuffer.allocateDirect(BUFFER_BYTES).flip();
    private boolean isInFrame;

    ZstdFrames(InputStream file) {
        this.file = file;
    }

    @Override
    public int read() throws IOException {
        return fill() ? Byte.toUnsignedInt(unpacked.get()) : -1;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        if (length > 0 && !fill()) {
            return -1;
        }
        int count = Math.min(length, unpacked.remaining());
        unpacked.get(target, offset, count);
        return count;
    }

    /** Returns false at the end of the file. */
    private boolean fill() throws IOException {
        while (!unpacked.hasRemaining()) {
            boolean hasEnded = false;
            if (!packed.hasRemaining()) {
                hasEnded = !readBlock();
            }
            if (hasEnded && !isInFrame) {
                return false;
            }
            try {
                isInFrame = !zstd.decompressDirectByteBufferStream(unpacked.clear(), packed);
            } catch (ZstdException e) {
                throw new InputException("the zstd file is damaged, or was compressed with --long (" + e.getMessage()
                        + "). Download or copy it again, or decompress it with zstd -d.");
            }
            unpacked.flip();
            if (!unpacked.hasRemaining() && hasEnded && isInFrame) {
                throw new InputException("the zstd file is incomplete. Download or copy it again.");
            }
        }
        return true;
    }

    private boolean readBlock() throws IOException {
        int count = file.read(block);
        packed.clear().put(block, 0, Math.max(0, count)).flip();
        return count >= 0;
    }

    @Override
    public void close() throws IOException {
        zstd.close();
        file.close();
    }
}
