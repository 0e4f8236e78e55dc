package io.tidemark.record;

import io.tidemark.common.Bytes;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * Validates the size fields of Snappy data before decompression.
 *
 * <p>Corrupt data could otherwise crash the process in two ways. First, snappy-java trusts the size fields, and
 * allocates up to 2 GiB. Second, it recurses on each repeated stream header and can overflow the stack. No Kafka client
 * repeats the header, so this class rejects repeats.
 *
 * <p>The data is either one raw block, or in {@code SnappyOutputStream} format: a 16-byte header followed by
 * length-prefixed blocks.
 */
final class SnappySizeValidator {
    private static final byte[] STREAM_MAGIC = {(byte) 0x82, 'S', 'N', 'A', 'P', 'P', 'Y', 0};
    /**
     * Maximum ratio between the decompressed and the compressed size of a block. Snappy needs at least 2 bytes for 64
     * decompressed bytes. So a block with a larger ratio is damaged.
     */
    private static final int MAX_EXPANSION = 32;

    private static final int STREAM_HEADER_SIZE_BYTES = 16;

    private SnappySizeValidator() {}

    /**
     * Checks the size fields of a compressed payload, without decompressing it.
     *
     * @return the size of the largest block, which the decompression keeps in memory
     * @throws LimitedInputStream.LimitException if the decompressed size is above the limit
     * @throws IllegalArgumentException if the length fields do not match the data
     */
    static int check(Bytes payload, int limitBytes) throws LimitedInputStream.LimitException {
        ByteBuffer rest = payload.sharedWritableBuffer();
        try {
            if (!hasStreamHeader(payload)) {
                return inflatedSize(rest, limitBytes);
            }
            rest.position(STREAM_HEADER_SIZE_BYTES);
            long claimed = 0;
            int largest = 0;
            while (rest.remaining() >= Integer.BYTES) {
                int block = inflatedSize(nextChunk(rest), limitBytes);
                largest = Math.max(largest, block);
                claimed += block;
                if (claimed > limitBytes) {
                    throw new LimitedInputStream.LimitException();
                }
            }
            return largest;
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("the snappy payload ends in the middle of a length field", e);
        }
    }

    private static boolean hasStreamHeader(Bytes payload) {
        return payload.size() >= STREAM_HEADER_SIZE_BYTES
                && Arrays.equals(payload.slice(0, STREAM_MAGIC.length).toByteArray(), STREAM_MAGIC);
    }

    private static ByteBuffer nextChunk(ByteBuffer rest) {
        int size = rest.getInt();
        if (size < 0 || size > rest.remaining()) {
            throw new IllegalArgumentException(
                    "a snappy chunk has length " + size + ", but only " + rest.remaining() + " bytes are left");
        }
        ByteBuffer chunk = rest.slice(rest.position(), size);
        rest.position(rest.position() + size);
        return chunk;
    }

    private static int inflatedSize(ByteBuffer block, int limitBytes) throws LimitedInputStream.LimitException {
        long possible = (long) block.remaining() * MAX_EXPANSION;
        int claimed = ByteUtils.readUnsignedVarint(block);
        if (claimed > possible) {
            throw new IllegalArgumentException(
                    "a snappy block claims " + claimed + " bytes, more than it can decompress to");
        }
        if (claimed < 0 || claimed > limitBytes) {
            throw new LimitedInputStream.LimitException();
        }
        return claimed;
    }
}
