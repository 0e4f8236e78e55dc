package io.tidemark.layout;

import io.tidemark.common.Bytes;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The id of a stored object. It is a ULID: 48 bits of time in epoch milliseconds, and 80 random bits. The sweep, which
 * deletes unused objects, derives an object's age from this time.
 *
 * <p>The first bit of the id is 1 if the object is small, and so is stored in DynamoDB ({@link SmallObjectItem}).
 *
 * @param bytes 16 bytes, big-endian
 */
public record ObjectId(Bytes bytes) {
    public static final int SIZE_BYTES = 16;

    static final int TIME_SIZE_BYTES = 6;

    /** Number of key prefixes for batch objects. There are many, because S3 limits the request rate per prefix. */
    public static final int PREFIX_COUNT = 256;

    /** The prefix of the keys of all batch objects. */
    public static final String KEY_PREFIX = "data/";

    private static final int RANDOM_BYTES = 10;
    private static final byte SMALL = (byte) 0x80;
    private static final char FIRST_SMALL_DIGIT = '4';
    private static final long TIME_MASK = (1L << 47) - 1;

    private static final String DIGITS = "0123456789abcdefghjkmnpqrstvwxyz";
    private static final int ULID_CHARS = 26;

    public ObjectId {
        if (bytes.size() != SIZE_BYTES) {
            throw new IllegalArgumentException("an object id has 16 bytes, not " + bytes.size());
        }
    }

    public static ObjectId create(Instant now, RandomGenerator random) {
        byte[] tail = new byte[RANDOM_BYTES];
        random.nextBytes(tail);
        return new ObjectId(Bytes.copyOf(ByteBuffer.allocate(SIZE_BYTES)
                .putLong(now.toEpochMilli() << 16)
                .position(SIZE_BYTES - RANDOM_BYTES)
                .put(tail)
                .flip()));
    }

    /**
     * Returns this id, marked as {@link #isSmall small} if an object of this size belongs in DynamoDB instead of S3.
     * All references to the object must use the returned id.
     */
    public ObjectId forSize(int sizeBytes) {
        if (sizeBytes > SmallObjectItem.MAX_SIZE_BYTES) {
            return this;
        }
        byte[] marked = bytes.toByteArray();
        marked[0] |= SMALL;
        return new ObjectId(Bytes.wrap(marked));
    }

    /** Returns whether the object is small, and therefore stored in the table instead of the bucket. */
    public boolean isSmall() {
        return (bytes.at(0) & SMALL) != 0;
    }

    /** Parses the object id from a batch object's key. Returns empty for any other key. */
    public static Optional<ObjectId> ofKey(String key) {
        return parse(key.substring(key.lastIndexOf('/') + 1))
                .filter(id -> id.objectKey().equals(key));
    }

    /** Parses the object id from a small object's key. Returns empty for any other key. */
    static Optional<ObjectId> ofSmallKey(String key) {
        // The first character of the id shows whether the object is small (stored in DynamoDB). Check it first, because
        // parsing the whole key is slow.
        boolean isSmall = key.length() >= ULID_CHARS && key.charAt(key.length() - ULID_CHARS) >= FIRST_SMALL_DIGIT;
        return isSmall ? ofKey(key) : Optional.empty();
    }

    /** Parses the text that {@link #ulid} returns. Returns empty for any other text. */
    public static Optional<ObjectId> parse(String ulid) {
        if (ulid.length() != ULID_CHARS) {
            return Optional.empty();
        }
        long high = 0;
        long low = 0;
        for (int i = 0; i < ULID_CHARS; i++) {
            int digit = DIGITS.indexOf(ulid.charAt(i));
            if (digit < 0) {
                return Optional.empty();
            }
            high = high << 5 | low >>> 59;
            low = low << 5 | digit;
        }
        ByteBuffer bytes = ByteBuffer.allocate(SIZE_BYTES).putLong(high).putLong(low);
        // 26 digits hold 130 bits, but an id has only 128, so the loop drops the first 2 bits. Encode the id again and
        // compare, to reject a text in which these bits were not 0.
        return Optional.of(new ObjectId(Bytes.copyOf(bytes.flip())))
                .filter(id -> id.ulid().equals(ulid));
    }

    /** Returns when the id was created, in epoch milliseconds. */
    public long timeMs() {
        return bytes.asByteBuffer().getLong() >>> 16 & TIME_MASK;
    }

    /**
     * Returns the key of the batch object with this id. The key has one of 256 random prefixes, because S3 limits the
     * number of requests for each prefix.
     */
    public String objectKey() {
        return keyPrefix(prefixNumber()) + "/" + ulid();
    }

    /** Returns the last byte of this id (0 to 255), which determines the prefix of the object's key. */
    public int prefixNumber() {
        return Byte.toUnsignedInt(bytes.at(SIZE_BYTES - 1));
    }

    /** Returns one of the 256 key prefixes over which objects are spread. Prefix 10 is {@code data/0a}. */
    public static String keyPrefix(int prefixNumber) {
        return KEY_PREFIX + HexFormat.of().toHexDigits((byte) prefixNumber);
    }

    /** Returns the id as 26 characters in Crockford's base 32. These texts sort in the same order as the ids. */
    public String ulid() {
        ByteBuffer buffer = bytes.asByteBuffer();
        long high = buffer.getLong();
        long low = buffer.getLong();
        char[] text = new char[ULID_CHARS];
        for (int i = text.length - 1; i >= 0; i--) {
            text[i] = DIGITS.charAt((int) (low & 31));
            low = low >>> 5 | high << 59;
            high >>>= 5;
        }
        return new String(text);
    }

    @Override
    public String toString() {
        return ulid();
    }
}
