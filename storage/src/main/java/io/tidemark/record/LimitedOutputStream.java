package io.tidemark.record;

import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;

/** Collects the bytes of a new batch up to a limit. It only counts further bytes, so that an error can name the size. */
final class LimitedOutputStream extends ByteBufferOutputStream {
    private final int limitBytes;
    private long sizeBytes;

    LimitedOutputStream(int expectedBytes, int limitBytes) {
        super(Math.min(expectedBytes, limitBytes));
        this.limitBytes = limitBytes;
    }

    /** Returns how many bytes were written, also above the limit. */
    long sizeBytes() {
        return sizeBytes;
    }

    @Override
    public void write(int value) {
        if (fits(1)) {
            super.write(value);
        }
    }

    @Override
    public void write(byte[] bytes, int from, int length) {
        if (fits(length)) {
            super.write(bytes, from, length);
        }
    }

    private boolean fits(int bytes) {
        sizeBytes += bytes;
        return sizeBytes <= limitBytes;
    }
}
