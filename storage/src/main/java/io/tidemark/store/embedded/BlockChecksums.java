package io.tidemark.store.embedded;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Arrays;
import java.util.BitSet;
import java.util.zip.CRC32C;

/**
 * Computes the checksum of a whole file, and reads only the blocks that have changed since the last time. MVStore's own
 * checksums cover neither keys nor the structure of its tree. Not thread-safe.
 */
final class BlockChecksums {
    /** MVStore writes only whole blocks of this size. */
    static final int BLOCK_BYTES = 4_096;

    private final BitSet known = new BitSet();
    private int[] checksums = new int[0];

    /** Notes that the bytes from {@code from} up to {@code to} have changed. */
    void changed(long from, long to) {
        known.clear((int) (from / BLOCK_BYTES), blocks(to));
    }

    /** Returns the CRC-32C of the checksums of all blocks. */
    long of(FileChannel file) throws IOException {
        int count = blocks(file.size());
        checksums = Arrays.copyOf(checksums, count);
        ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
        for (int i = known.nextClearBit(0); i < count; i = known.nextClearBit(i)) {
            file.read(block.clear(), (long) i * BLOCK_BYTES);
            checksums[i] = (int) crc(block.flip());
            known.set(i);
        }
        ByteBuffer all = ByteBuffer.allocate(count * Integer.BYTES);
        all.asIntBuffer().put(checksums);
        return crc(all);
    }

    private static int blocks(long bytes) {
        return Math.toIntExact(Math.ceilDiv(bytes, BLOCK_BYTES));
    }

    private static long crc(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return crc.getValue();
    }
}
