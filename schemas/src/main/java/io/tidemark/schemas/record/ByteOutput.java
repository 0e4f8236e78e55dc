package io.tidemark.schemas.record;

import io.tidemark.common.Bytes;
import io.tidemark.concurrent.WorkMemory;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * Collects the bytes of one key or value, up to {@link RecordLimits#MAX_BYTES}. Takes its memory before it grows, and
 * holds it until it is closed. Used by one thread.
 */
final class ByteOutput extends OutputStream {
    /** The buffer, the result, and the answer or batch that the result is copied into. */
    private static final int COPIES = 4;

    private final WorkMemory.Share memory = WorkMemory.PROCESS.newShare();
    private byte[] bytes;
    private int size;

    ByteOutput(int expectedBytes) {
        memory.growTo((long) expectedBytes * COPIES);
        this.bytes = new byte[expectedBytes];
    }

    int size() {
        return size;
    }

    @Override
    public void write(int value) {
        ensureCapacity(1);
        bytes[size++] = (byte) value;
    }

    @Override
    public void write(byte[] source) {
        write(source, 0, source.length);
    }

    @Override
    public void write(byte[] source, int from, int length) {
        ensureCapacity(length);
        System.arraycopy(source, from, bytes, size, length);
        size += length;
    }

    void writeVarint(long value) {
        long rest = value;
        for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
            write((int) rest | 0x80);
        }
        write((int) rest);
    }

    void writeZigZag(long value) {
        writeVarint((value << 1) ^ (value >> (Long.SIZE - 1)));
    }

    void writeLittleEndian(long value, int length) {
        for (int i = 0; i < length; i++) {
            write((int) (value >>> (Byte.SIZE * i)));
        }
    }

    void writeFloat(float value) {
        writeLittleEndian(Float.floatToIntBits(value), Float.BYTES);
    }

    void writeDouble(double value) {
        writeLittleEndian(Double.doubleToLongBits(value), Double.BYTES);
    }

    /** Puts the number of the bytes from this position on in front of them, as a varint. */
    void insertLength(int from) {
        int length = size - from;
        writeVarint(length);
        byte[] varint = Arrays.copyOfRange(bytes, from + length, size);
        System.arraycopy(bytes, from, bytes, from + varint.length, length);
        System.arraycopy(varint, 0, bytes, from, varint.length);
    }

    boolean isZeroFrom(int position) {
        return IntStream.range(position, size).allMatch(i -> bytes[i] == 0);
    }

    /** Forgets the bytes from this position on. */
    void truncate(int position) {
        size = position;
    }

    Bytes toBytes() {
        return Bytes.wrap(Arrays.copyOf(bytes, size));
    }

    private void ensureCapacity(int length) {
        if (length <= bytes.length - size) {
            return;
        }
        if (length > RecordLimits.MAX_BYTES - size) {
            throw MisfitException.costly("the result has more than " + (RecordLimits.MAX_BYTES >> 20) + " MiB");
        }
        int capacity = Math.min(RecordLimits.MAX_BYTES, Math.max(size + length, 2 * bytes.length));
        memory.growTo((long) capacity * COPIES);
        bytes = Arrays.copyOf(bytes, capacity);
    }

    @Override
    public void close() {
        memory.close();
    }
}
