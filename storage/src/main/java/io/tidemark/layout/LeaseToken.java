package io.tidemark.layout;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.random.RandomGenerator;

/** The random name of a {@link Lease}. Each delivery gets a new one, so a token that has left an item never comes back. */
public record LeaseToken(long bits) implements Comparable<LeaseToken> {
    public static final int SIZE_BYTES = 6;

    private static final long MASK = (1L << (SIZE_BYTES * Byte.SIZE)) - 1;

    public LeaseToken {
        if ((bits & ~MASK) != 0) {
            throw new IllegalArgumentException("a token has 48 bits, unlike " + bits);
        }
    }

    public static LeaseToken random(RandomGenerator random) {
        return new LeaseToken(random.nextLong() & MASK);
    }

    public static LeaseToken read(ByteBuffer buffer) {
        return new LeaseToken((long) Short.toUnsignedInt(buffer.getShort()) << Integer.SIZE
                | Integer.toUnsignedLong(buffer.getInt()));
    }

    public ByteBuffer write(ByteBuffer buffer) {
        return buffer.putShort((short) (bits >>> Integer.SIZE)).putInt((int) bits);
    }

    /** @throws IllegalArgumentException if the text is not the {@link #key} of a token */
    static LeaseToken ofKey(String key) {
        byte[] bytes = Base64.getUrlDecoder().decode(key);
        if (bytes.length != SIZE_BYTES) {
            throw new IllegalArgumentException("'" + key + "' is not a token");
        }
        return read(ByteBuffer.wrap(bytes));
    }

    /** Returns the key of the lease in the maps of its item. */
    String key() {
        return Base64.getUrlEncoder()
                .encodeToString(write(ByteBuffer.allocate(SIZE_BYTES)).array());
    }

    @Override
    public int compareTo(LeaseToken other) {
        return Long.compare(bits, other.bits);
    }
}
