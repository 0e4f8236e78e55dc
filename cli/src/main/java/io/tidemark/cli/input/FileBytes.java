package io.tidemark.cli.input;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The first bytes of an open file. Every pass gets the same bytes, also if the file grows, is renamed or is deleted. If
 * they are overwritten, a pass throws {@link ChangedException} before it gets a byte that differs.
 */
public final class FileBytes {
    private static final int BLOCK_BYTES = 1 << 16;

    /** So many bytes before new ones are read again, to notice a file that was emptied and has grown since. */
    private static final int OVERLAP_BYTES = 1 << 12;

    private final String name;
    private final FileChannel file;
    private final long size;
    private final List<Integer> blockChecksums = new ArrayList<>();

    /** Thrown if the file no longer has the bytes that were read from it. */
    public static final class ChangedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        ChangedException() {
            super("the file was truncated or overwritten during the load.");
        }
    }

    /** The name has no directory. The caller closes the file. */
    public FileBytes(String name, FileChannel file, long size) {
        this.name = name;
        this.file = file;
        this.size = size;
    }

    String name() {
        return name;
    }

    public long size() {
        return size;
    }

    /** Returns a stream of the bytes. */
    InputStream open() {
        return new Blocks();
    }

    /**
     * Returns a stream that goes on with the bytes that are appended to the file.
     *
     * @param awaitMore is called when the reader has got all bytes. The stream ends only if it throws.
     */
    InputStream follow(Runnable awaitMore) {
        return new GrowingBlocks(awaitMore);
    }

    /** Throws {@link ChangedException} unless the file still has the bytes that passes have read. */
    void requireUnchanged() {
        for (long block = 0; block < blockChecksums.size(); block++) {
            verifiedBlock(block * BLOCK_BYTES);
        }
    }

    /** Returns the bytes at this position; fewer if the file ends. */
    byte[] readAt(long position, int count) {
        ByteBuffer bytes = ByteBuffer.allocate(count);
        int read = 0;
        while (bytes.hasRemaining() && read >= 0) {
            try {
                read = file.read(bytes, position + bytes.position());
            } catch (IOException e) {
                throw new InputException(Archives.describe(e));
            }
        }
        return bytes.hasRemaining() ? Arrays.copyOf(bytes.array(), bytes.position()) : bytes.array();
    }

    private byte[] verifiedBlock(long position) {
        int count = (int) Math.min(BLOCK_BYTES, size - position);
        byte[] block = readAt(position, count);
        CRC32C checksum = new CRC32C();
        checksum.update(block);
        int number = Math.toIntExact(position / BLOCK_BYTES);
        if (number == blockChecksums.size()) {
            blockChecksums.add((int) checksum.getValue());
        }
        if (block.length < count || blockChecksums.get(number) != (int) checksum.getValue()) {
            throw new ChangedException();
        }
        return block;
    }

    private class Blocks extends InputStream {
        private ByteBuffer block = ByteBuffer.allocate(0);
        private long end;

        /** Returns the bytes from this position on; none at the end of the stream. */
        byte[] next(long position) {
            return position < size ? verifiedBlock(position) : new byte[0];
        }

        private boolean fill() {
            if (!block.hasRemaining()) {
                block = ByteBuffer.wrap(next(end));
                end += block.remaining();
            }
            return block.hasRemaining();
        }

        @Override
        public int read() {
            return fill() ? Byte.toUnsignedInt(block.get()) : -1;
        }

        @Override
        public int read(byte[] target, int offset, int length) {
            if (length > 0 && !fill()) {
                return -1;
            }
            int count = Math.min(length, block.remaining());
            block.get(target, offset, count);
            return count;
        }

        /** Java's gzip reader asks this to learn whether another member follows. */
        @Override
        public int available() {
            return (int) Math.min(Integer.MAX_VALUE, block.remaining() + Math.max(0, size - end));
        }
    }

    private final class GrowingBlocks extends Blocks {
        private final Runnable awaitMore;
        private byte[] overlap = new byte[0];

        GrowingBlocks(Runnable awaitMore) {
            this.awaitMore = awaitMore;
        }

        @Override
        byte[] next(long position) {
            byte[] block = position < size ? verifiedBlock(position) : appended(position);
            while (block.length == 0) {
                awaitMore.run();
                block = appended(position);
            }
            int kept = Math.clamp(OVERLAP_BYTES - block.length, 0, overlap.length);
            int added = Math.min(block.length, OVERLAP_BYTES);
            overlap = ByteBuffer.allocate(kept + added)
                    .put(overlap, overlap.length - kept, kept)
                    .put(block, block.length - added, added)
                    .array();
            return block;
        }

        private byte[] appended(long position) {
            byte[] block = readAt(position, BLOCK_BYTES);
            if (!Arrays.equals(overlap, readAt(position - overlap.length, overlap.length))) {
                throw new ChangedException();
            }
            return block;
        }
    }
}
