package io.tidemark.layout;

import java.nio.ByteBuffer;

/**
 * Varint encoding, as in Protocol Buffers: 7 bits per byte, lowest bits first, at most 10 bytes. Signed numbers use
 * zigzag encoding.
 */
public final class Varints {
    public static final int MAX_SIZE_BYTES = 10;

    /** The largest size of an {@code int} that is not negative. */
    static final int MAX_INT_SIZE_BYTES = 5;

    private Varints() {}

    public static void putUnsigned(ByteBuffer buffer, long number) {
        long rest = number;
        while ((rest & ~0x7fL) != 0) {
            buffer.put((byte) ((rest & 0x7f) | 0x80));
            rest >>>= 7;
        }
        buffer.put((byte) rest);
    }

    public static void putSigned(ByteBuffer buffer, long number) {
        putUnsigned(buffer, number << 1 ^ number >> 63);
    }

    /**
     * Reads an unsigned number.
     *
     * @throws UnreadableItemException if the number has more than 10 bytes
     * @throws java.nio.BufferUnderflowException if the buffer ends before the number is complete
     */
    public static long getUnsigned(ByteBuffer buffer) {
        long number = 0;
        for (int shift = 0; shift < 7 * MAX_SIZE_BYTES; shift += 7) {
            byte next = buffer.get();
            number |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return number;
            }
        }
        throw new UnreadableItemException("a packed number has more than " + MAX_SIZE_BYTES + " bytes");
    }

    public static long getSigned(ByteBuffer buffer) {
        long zigzag = getUnsigned(buffer);
        return zigzag >>> 1 ^ -(zigzag & 1);
    }

    public static int getUnsignedInt(ByteBuffer buffer) {
        long number = getUnsigned(buffer);
        if (number < 0 || number > Integer.MAX_VALUE) {
            throw new UnreadableItemException("the packed number " + number + " is out of range");
        }
        return (int) number;
    }
}
