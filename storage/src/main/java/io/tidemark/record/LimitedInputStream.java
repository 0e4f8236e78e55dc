package io.tidemark.record;

import java.io.IOException;
import java.io.InputStream;
import java.util.function.LongConsumer;

/**
 * Reads a decompressed stream, and fails if the stream has more bytes than the limit. Without the limit, a small
 * compressed batch could become so large that it fills the memory.
 */
final class LimitedInputStream extends InputStream {
    private final InputStream in;
    private final long limit;
    private final LongConsumer onProgress;
    private long count;

    /** @param onProgress gets the position after each read */
    LimitedInputStream(InputStream inflated, int limitBytes, LongConsumer onProgress) {
        this.onProgress = onProgress;
        this.in = inflated;
        this.limit = limitBytes;
    }

    /** Returns how many bytes were read so far. */
    long position() {
        return count;
    }

    @Override
    public int read() throws IOException {
        int next = in.read();
        if (next >= 0) {
            count(1);
        }
        return next;
    }

    @Override
    public int read(byte[] target, int from, int length) throws IOException {
        int read = in.read(target, from, length);
        if (read > 0) {
            count(read);
        }
        return read;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }

    private void count(int bytes) throws LimitException {
        count += bytes;
        if (count > limit) {
            throw new LimitException();
        }
        onProgress.accept(count);
    }

    /** Thrown if the decompressed data has more bytes than the limit allows. */
    static final class LimitException extends IOException {
        private static final long serialVersionUID = 1L;
    }
}
