package io.tidemark.api.stats;

import io.tidemark.concurrent.WorkMemory;
import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;

/**
 * Counts what the rows of one page need: bytes in the response, and heap. The bytes are those of a Lambda function's
 * response, which escapes the JSON once more. Used by one thread.
 */
final class PageSpace implements AutoCloseable {
    /** The two escaped quotes of a string, and the comma after it. */
    static final int STRING_BYTES = 5;

    /**
     * A page of plain records would use this much heap anyway. Anything above it is taken from spare
     * {@link WorkMemory}.
     */
    private static final int FREE_HEAP_BYTES = 2 << 20;

    private static final int HEAP_STEP_BYTES = 512 << 10;

    /** Each byte of the response is also held in the groups' strings and numbers, and in the response buffer. */
    private static final int HEAP_PER_BYTE = 3;

    private final long maxBytes;
    private long bytes;
    private long objectBytes;
    private long spareBytes;

    PageSpace(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Returns whether the response may grow by this many bytes. An empty page accepts any size. */
    boolean hasCapacityFor(long moreBytes) {
        if (bytes == 0) {
            return true;
        }
        if (bytes + moreBytes > maxBytes) {
            return false;
        }
        long missing = objectBytes + HEAP_PER_BYTE * (bytes + moreBytes) - FREE_HEAP_BYTES - spareBytes;
        if (missing <= 0) {
            return true;
        }
        if (!WorkMemory.PROCESS.tryTakeSpare(missing + HEAP_STEP_BYTES)) {
            return false;
        }
        spareBytes += missing + HEAP_STEP_BYTES;
        return true;
    }

    void addBytes(long responseBytes) {
        bytes += responseBytes;
    }

    /** @param heapBytes what new objects need, apart from their characters and digits */
    void addObjects(long heapBytes) {
        objectBytes += heapBytes;
    }

    /** Counts the further digits of a count that has grown. */
    void addGrowth(long before, long after) {
        bytes += digitsOf(after) - digitsOf(before);
    }

    static int digitsOf(long count) {
        int digits = 1;
        for (long rest = count; rest > 9; rest /= 10) {
            digits++;
        }
        return digits;
    }

    /** Returns the bytes of a number as a string. Trailing zeros count too, although they are not written. */
    static int bytesOf(BigDecimal number) {
        int sign = number.signum() < 0 ? 1 : 0;
        int fraction = number.scale() > 0 ? 1 + number.scale() : 0;
        return STRING_BYTES + sign + Math.max(1, number.precision() - number.scale()) + fraction;
    }

    static int bytesOf(@Nullable String text) {
        if (text == null) {
            return STRING_BYTES;
        }
        int sum = STRING_BYTES;
        for (int i = 0; i < text.length(); i++) {
            sum += bytesOf(text.charAt(i));
        }
        return sum;
    }

    private static int bytesOf(char c) {
        if (c < ' ' || Character.isSurrogate(c)) {
            return 7;
        }
        if (c == '"' || c == '\\') {
            return 4;
        }
        return c < 128 ? 1 : 3;
    }

    @Override
    public void close() {
        WorkMemory.PROCESS.releaseSpare(spareBytes);
    }
}
