package io.tidemark.api.http;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/**
 * Unpacks gzip, and fails if anything but zeros and white space follows the last member. The JDK's stream ends there
 * without an error, so it loses a later member whose header is cut or damaged. The stream of commons-compress
 * would make the package of the functions too large.
 */
public final class GzipMembers extends GZIPInputStream {
    private static final int BUFFER_BYTES = 1 << 16;
    private static final int TRAILER_BYTES = 8;

    private final Source source;

    /** The position in the source after the last byte that the inflater was given. */
    private long filled;

    /** The stream must count all its remaining bytes as available. */
    public GzipMembers(InputStream packed) throws IOException {
        this(new Source(packed));
    }

    private GzipMembers(Source source) throws IOException {
        super(source, BUFFER_BYTES);
        this.source = source;
    }

    @Override
    protected void fill() throws IOException {
        super.fill();
        filled = source.position;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        int count = super.read(target, offset, length);
        if (count < 0) {
            long membersEnd = filled - inf.getRemaining() + TRAILER_BYTES;
            if (source.hasContentFrom(membersEnd)) {
                throw new ZipException("The last gzip member is followed by data that is not padding.");
            }
        }
        return count;
    }

    /** Counts the bytes that are read, and notes the last one that is not padding. */
    private static final class Source extends FilterInputStream {
        private long position;
        private long contentEnd;

        Source(InputStream packed) {
            super(packed);
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            int count = in.read(target, offset, length);
            int content = count;
            while (content > 0 && isPadding(target[offset + content - 1])) {
                content--;
            }
            if (content > 0) {
                contentEnd = position + content;
            }
            position += Math.max(0, count);
            return count;
        }

        boolean hasContentFrom(long start) throws IOException {
            while (contentEnd <= start && available() > 0) {
                readNBytes(Math.min(available(), BUFFER_BYTES));
            }
            return contentEnd > start;
        }

        private static boolean isPadding(byte value) {
            return value == 0 || value == ' ' || (value >= '\t' && value <= '\r');
        }
    }
}
