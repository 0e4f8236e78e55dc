package io.tidemark.common;

import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.zip.CRC32C;

/**
 * An immutable sequence of bytes. Two instances are equal if they have the same content. Thread-safe.
 *
 * <p>{@link #slice} does not copy the bytes. So a small slice of a large array keeps the whole array in memory.
 */
public final class Bytes implements Comparable<Bytes> {
    public static final Bytes EMPTY = new Bytes(new byte[0], 0, 0);

    private final byte[] array;
    private final int from;
    private final int size;

    private Bytes(byte[] array, int from, int size) {
        this.array = array;
        this.from = from;
        this.size = size;
    }

    /** Returns a copy of the array as immutable bytes. */
    public static Bytes copyOf(byte[] bytes) {
        return new Bytes(bytes.clone(), 0, bytes.length);
    }

    /** Wraps the array without copying it. The caller must not change the array afterwards. */
    public static Bytes wrap(byte[] bytes) {
        return new Bytes(bytes, 0, bytes.length);
    }

    /** Returns a copy of the buffer's remaining bytes. The position of the buffer does not change. */
    public static Bytes copyOf(ByteBuffer buffer) {
        byte[] copy = new byte[buffer.remaining()];
        buffer.duplicate().get(copy);
        return wrap(copy);
    }

    /**
     * Returns the buffer's remaining bytes. Copies them only if the buffer has no array, so the caller must not change
     * the buffer's content afterwards.
     */
    public static Bytes shareOrCopy(ByteBuffer buffer) {
        return buffer.hasArray()
                ? new Bytes(buffer.array(), buffer.arrayOffset() + buffer.position(), buffer.remaining())
                : copyOf(buffer);
    }

    public static Bytes utf8(String text) {
        return wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    public static Bytes concat(List<Bytes> parts) {
        int total = 0;
        for (Bytes part : parts) {
            total = Math.addExact(total, part.size);
        }
        ByteBuffer joined = ByteBuffer.allocate(total);
        parts.forEach(part -> joined.put(part.array, part.from, part.size));
        return wrap(joined.array());
    }

    public int size() {
        return size;
    }

    public boolean isEmpty() {
        return size == 0;
    }

    public byte at(int index) {
        return array[from + Objects.checkIndex(index, size)];
    }

    public Bytes slice(int position, int length) {
        Objects.checkFromIndexSize(position, length, size);
        return new Bytes(array, from + position, length);
    }

    /** Returns at most {@code length} bytes, starting at {@code position}. The result is empty past the end. */
    public Bytes part(long position, int length) {
        int from = (int) Math.min(position, size());
        return slice(from, Math.min(length, size() - from));
    }

    public boolean isAscii() {
        return TwoWaySearch.isAscii(array, from, from + size);
    }

    /** Returns whether {@code part} occurs somewhere in these bytes. */
    public boolean contains(Bytes part) {
        return indexOf(part) >= 0;
    }

    /** Returns where {@code part} first occurs in these bytes, or -1. The time is linear in their size. */
    public int indexOf(Bytes part) {
        return part.size > size ? -1 : new TwoWaySearch(part).indexIn(this);
    }

    /** Returns a read-only buffer with these bytes. Its position is 0, and its byte order is big-endian. */
    public ByteBuffer asByteBuffer() {
        return ByteBuffer.wrap(array, from, size).slice().asReadOnlyBuffer();
    }

    /**
     * Returns a writable buffer that shares the bytes of this object. Some of Kafka's record classes need such a
     * buffer. Callers must not write to it, because this would change the immutable object.
     */
    public ByteBuffer sharedWritableBuffer() {
        return ByteBuffer.wrap(array, from, size).slice();
    }

    /** Returns the array that has these bytes from {@link #start} on. Callers must not write to it. */
    byte[] sharedArray() {
        return array;
    }

    int start() {
        return from;
    }

    /** Writes the bytes without copying them first. */
    public void writeTo(DataOutput output) throws IOException {
        output.write(array, from, size);
    }

    public int crc32c() {
        CRC32C crc = new CRC32C();
        crc.update(array, from, size);
        return (int) crc.getValue();
    }

    public byte[] toByteArray() {
        // Arrays.copyOfRange may clone, which the quick compiler does with a slow call of native code.
        byte[] copy = new byte[size];
        System.arraycopy(array, from, copy, 0, size);
        return copy;
    }

    public String utf8() {
        return new String(array, from, size, StandardCharsets.UTF_8);
    }

    /** Compares lexicographically, treating the bytes as unsigned. */
    @Override
    public int compareTo(Bytes other) {
        return Arrays.compareUnsigned(array, from, from + size, other.array, other.from, other.from + other.size);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Bytes that
                && Arrays.equals(array, from, from + size, that.array, that.from, that.from + that.size);
    }

    @Override
    public int hashCode() {
        int hash = 1;
        for (int i = from; i < from + size; i++) {
            hash = 31 * hash + array[i];
        }
        return hash;
    }

    /** Returns the size and at most the first 20 bytes, so that logs stay short. */
    @Override
    public String toString() {
        String shown = HexFormat.of().formatHex(array, from, from + Math.min(size, 20));
        return "Bytes[" + size + ": " + shown + (size > 20 ? "…]" : "]");
    }
}
