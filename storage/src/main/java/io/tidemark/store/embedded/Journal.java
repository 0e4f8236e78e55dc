package io.tidemark.store.embedded;

import io.tidemark.record.Bytes;
import io.tidemark.store.embedded.files.UninterruptibleFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * Write-ahead log of the embedded store. Not thread-safe.
 *
 * <p>The store writes each change to the journal first. This needs only one fsync. After a crash, the store replays all
 * entries. When the changes are safe in another file, the store clears the journal.
 *
 * <p>An entry has these fields:
 *
 * <ul>
 *   <li>a magic number (4 bytes)
 *   <li>the CRC-32C of all following fields (4 bytes)
 *   <li>the length of the content (4 bytes)
 *   <li>a sequence number (8 bytes), which increases by one with each entry
 *   <li>the content
 * </ul>
 *
 * <p>A cleared journal is overwritten from its beginning. So old entries can follow the new ones. Replay stops at the
 * first entry with an unexpected sequence number.
 */
final class Journal implements Closeable {
    /** Maximum size of this write-ahead log. As an exception, an empty log accepts one entry of any size. */
    static final int MAX_BYTES = 16 * 1024 * 1024;

    /**
     * The file grows in steps of this size, so that most writes do not change its length. An fsync takes twice as long
     * if the length has changed.
     */
    private static final int GROWTH_BYTES = 64 * 1024;

    private static final int MAGIC = 0x74_64_6A_31;
    private static final int HEADER_BYTES = 4 + 4 + 4 + 8;
    private static final int CRC_START = 8;

    private final UninterruptibleFile file;
    private final int maxBytes;
    private long position;
    private long sequence;
    private long writtenBytes;
    private long fileBytes;

    /**
     * True if {@link #clear} failed and must be retried before the next write. The failed call may have erased the
     * first entry. Crash recovery stops at an erased entry, so it would not find the entries written after it.
     */
    private boolean mustClear;

    Journal(UninterruptibleFile file, int maxBytes) {
        this.file = file;
        this.maxBytes = maxBytes;
    }

    /** Callback that receives the content of each journal entry from {@link #readAll}. */
    interface EntryReader {
        void read(ByteBuffer content) throws IOException;
    }

    /**
     * Reads all entries in order. Must be called once, before any other method. Later writes go after these entries.
     */
    void readAll(EntryReader reader) throws IOException {
        Optional<ByteBuffer> entry = readNext();
        while (entry.isPresent()) {
            reader.read(entry.get());
            entry = readNext();
        }
        file.setLength(position);
    }

    boolean isEmpty() {
        return position == 0;
    }

    /**
     * Returns whether an entry with this content fits into this write-ahead log. If it does not fit, the caller must
     * call {@link #clear} before writing it.
     */
    boolean hasRoomFor(Bytes content) {
        return isEmpty() || position + HEADER_BYTES + content.size() <= maxBytes;
    }

    /**
     * Writes an entry to this write-ahead log, without an fsync. The entry counts as added only after {@link #sync} has
     * succeeded. Until then, another write replaces it.
     */
    void write(Bytes content) throws IOException {
        if (mustClear) {
            clear();
        }
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
        header.putInt(MAGIC).putInt(0).putInt(content.size()).putLong(sequence + 1);
        header.putInt(4, crc(header.array(), content.asByteBuffer()));
        writtenBytes = HEADER_BYTES + (long) content.size();
        long end = position + writtenBytes;
        boolean grows = end > fileBytes && end + GROWTH_BYTES <= maxBytes;
        Bytes zeros = Bytes.wrap(new byte[grows ? GROWTH_BYTES : 0]);
        file.write(position, Bytes.concat(List.of(Bytes.wrap(header.array()), content, zeros)));
        fileBytes = Math.max(fileBytes, end + zeros.size());
    }

    void sync() throws IOException {
        file.sync();
        position += writtenBytes;
        sequence++;
    }

    /** Removes all entries. */
    void clear() throws IOException {
        mustClear = true;
        // Mark the journal as empty on disk before new entries overwrite the old ones. Otherwise a crash could leave
        // only the first few old entries intact. Recovery would replay them, and overwrite newer data with old values.
        file.write(0, Bytes.wrap(new byte[HEADER_BYTES]));
        file.sync();
        position = 0;
        mustClear = false;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }

    /**
     * Returns the content of the next entry, or empty at the end of this write-ahead log. The log ends at an entry that
     * is incomplete, damaged, or left over from before the last {@link #clear}.
     */
    private Optional<ByteBuffer> readNext() throws IOException {
        byte[] header = new byte[HEADER_BYTES];
        if (file.read(position, header) < HEADER_BYTES) {
            return Optional.empty();
        }
        ByteBuffer fields = ByteBuffer.wrap(header);
        int magic = fields.getInt();
        int crc = fields.getInt();
        int length = fields.getInt();
        long number = fields.getLong();
        if (magic != MAGIC || length < 0 || length > file.length() - position - HEADER_BYTES) {
            return Optional.empty();
        }
        byte[] content = new byte[length];
        file.read(position + HEADER_BYTES, content);
        if (crc != crc(header, ByteBuffer.wrap(content)) || (!isEmpty() && number != sequence + 1)) {
            return Optional.empty();
        }
        position += HEADER_BYTES + length;
        sequence = number;
        return Optional.of(ByteBuffer.wrap(content));
    }

    private static int crc(byte[] header, ByteBuffer content) {
        CRC32C crc = new CRC32C();
        crc.update(header, CRC_START, HEADER_BYTES - CRC_START);
        crc.update(content);
        return (int) crc.getValue();
    }
}
