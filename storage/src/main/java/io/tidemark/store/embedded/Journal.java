package io.tidemark.store.embedded;

import io.tidemark.common.Bytes;
import io.tidemark.store.embedded.files.DamagedFileException;
import io.tidemark.store.embedded.files.UninterruptibleFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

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
 *
 * <p>The file can keep a <i>reserve</i> of zeros behind its last entry. Entries there need no new space on the disk.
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
    private static final int NUMBER_START = 12;
    private static final byte[] CLEARED = new byte[HEADER_BYTES];

    private static final Logger LOG = LoggerFactory.getLogger(Journal.class);

    private final UninterruptibleFile file;
    private final int maxBytes;
    private final int reserveBytes;
    private long position;
    private long sequence;
    private long writtenBytes;
    private long fileBytes;

    /**
     * True if {@link #clear} failed and must be retried before the next write. The failed call may have erased the
     * first entry. Crash recovery stops at an erased entry, so it would not find the entries written after it.
     */
    private boolean mustClear;

    /** True while the file may have bytes behind the entries that {@link #readAll} has found. */
    private boolean mustTrim;

    Journal(UninterruptibleFile file, int maxBytes) {
        this(file, maxBytes, 0);
    }

    /** @param reserveBytes the size of the reserve, which is a part of {@code maxBytes} */
    Journal(UninterruptibleFile file, int maxBytes, int reserveBytes) {
        this.file = file;
        this.maxBytes = maxBytes;
        this.reserveBytes = reserveBytes;
    }

    /** Callback that receives the content of each journal entry from {@link #readAll}. */
    interface EntryReader {
        void read(ByteBuffer content) throws IOException;
    }

    /**
     * Reads all entries in order. Must be called once, before any other method. Later writes go after these entries.
     * Does not change the file.
     */
    void readAll(EntryReader reader) throws IOException {
        Optional<ByteBuffer> entry = readNext();
        while (entry.isPresent()) {
            reader.read(entry.get());
            entry = readNext();
        }
        mustTrim = file.length() > position;
    }

    /**
     * Checks that {@link #readAll} has not stopped at damage in the middle. A crash can tear only the last entry. So if
     * an intact, newer entry follows, the entries before it were complete once.
     */
    void checkNoEntryFollows() throws IOException {
        byte[] bytes = new byte[Math.toIntExact(file.length() - position)];
        file.read(position, bytes);
        ByteBuffer rest = ByteBuffer.wrap(bytes);
        if (bytes.length < HEADER_BYTES
                || (isEmpty() && Arrays.equals(bytes, 0, HEADER_BYTES, CLEARED, 0, HEADER_BYTES))) {
            return;
        }
        long last = isEmpty() ? rest.getLong(NUMBER_START) : sequence;
        for (int at = HEADER_BYTES; at <= bytes.length - HEADER_BYTES; at++) {
            if (rest.getInt(at) != MAGIC) {
                continue;
            }
            long number = rest.getLong(at + NUMBER_START);
            if ((number > last && entryAt(position + at).isPresent()) || isIntactWithNumber(rest, at, number - 1)) {
                throw damaged("is damaged at position " + position + ", and later writes follow");
            }
        }
    }

    /** Returns whether the first {@code size} bytes are an entry in which only the sequence number is damaged. */
    private static boolean isIntactWithNumber(ByteBuffer bytes, int size, long number) {
        if (bytes.getInt(CRC_START) != size - HEADER_BYTES || bytes.getLong(NUMBER_START) == number) {
            return false;
        }
        byte[] header = new byte[HEADER_BYTES];
        bytes.get(0, header);
        ByteBuffer.wrap(header).putLong(NUMBER_START, number);
        return bytes.getInt(4) == crc(header, bytes.slice(HEADER_BYTES, size - HEADER_BYTES));
    }

    DamagedFileException damaged(String problem) {
        return new DamagedFileException(file.path(), Files.exists(file.path()) ? problem : "is missing");
    }

    /** Returns the sequence number of the last entry that was read or synced. */
    long lastNumber() {
        return sequence;
    }

    /** Gives the entries after the next {@link #clear} higher sequence numbers than {@code number}. */
    void continueAfter(long number) {
        sequence = Math.max(sequence, number);
    }

    void create() throws IOException {
        file.create();
    }

    boolean isEmpty() {
        return position == 0;
    }

    /**
     * Returns whether an entry with this content fits into this write-ahead log, and leaves the reserve free. If it does
     * not fit, the caller should call {@link #clear} before writing it.
     */
    boolean hasSpaceFor(Bytes content) {
        return isEmpty() || position + HEADER_BYTES + content.size() <= maxBytes - reserveBytes;
    }

    /** Returns whether an entry with this content fits if it may use the reserve. */
    boolean hasReserveFor(Bytes content) {
        return position + HEADER_BYTES + content.size() <= maxBytes;
    }

    /**
     * Writes an entry to this write-ahead log, without an fsync. The entry counts as added only after {@link #sync} has
     * succeeded. Until then, another write replaces it.
     */
    void write(Bytes content) throws IOException {
        if (mustClear) {
            clear();
        }
        trim();
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
        header.putInt(MAGIC).putInt(0).putInt(content.size()).putLong(sequence + 1);
        header.putInt(4, crc(header.array(), content.asByteBuffer()));
        writtenBytes = HEADER_BYTES + (long) content.size();
        file.write(position, Bytes.concat(List.of(Bytes.wrap(header.array()), content)));
        growBehind(position + writtenBytes);
    }

    /** Fills up the reserve. A full disk does not fail the entry that ends here, because that is complete. */
    private void growBehind(long end) {
        if (end + reserveBytes <= fileBytes) {
            return;
        }
        long wanted = end + reserveBytes + (end + reserveBytes + GROWTH_BYTES <= maxBytes ? GROWTH_BYTES : 0);
        try {
            writeZeros(file.length(), Math.min(wanted, maxBytes));
            fileBytes = file.length();
        } catch (IOException e) {
            LOG.debug("file {} cannot grow, reason={}", file.path(), e.toString());
        }
    }

    private void writeZeros(long from, long to) throws IOException {
        if (from < to) {
            file.write(from, Bytes.wrap(new byte[Math.toIntExact(to - from)]));
        }
    }

    void sync() throws IOException {
        file.sync();
        position += writtenBytes;
        sequence++;
    }

    /** Makes the entries durable that {@link #readAll} has found. */
    void syncReplayed() throws IOException {
        file.sync();
    }

    /** Removes all entries. */
    void clear() throws IOException {
        mustClear = true;
        // Mark the journal as empty on disk before new entries overwrite the old ones. Otherwise a crash could leave
        // only the first few old entries intact. Recovery would replay them, and overwrite newer data with old values.
        file.write(0, Bytes.wrap(CLEARED));
        file.sync();
        position = 0;
        mustClear = false;
    }

    /** Removes all bytes behind the entries. Gives their disk space back, except for the reserve. */
    void freeSpace() throws IOException {
        fileBytes = Math.min(file.length(), position + reserveBytes);
        file.setLength(fileBytes);
        writeZeros(position, fileBytes);
    }

    /** Removes all entries, and leaves none of their bytes in the file. */
    void erase() throws IOException {
        clear();
        freeSpace();
        file.sync();
    }

    /** Removes what an earlier process has left behind the entries, because its sequence numbers may be any. */
    private void trim() throws IOException {
        if (mustTrim) {
            freeSpace();
            file.sync();
            mustTrim = false;
        }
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
        Optional<Entry> entry = entryAt(position).filter(found -> isEmpty() || found.number() == sequence + 1);
        if (entry.isPresent()) {
            position += HEADER_BYTES + entry.get().content().remaining();
            sequence = entry.get().number();
        }
        return entry.map(Entry::content);
    }

    private record Entry(long number, ByteBuffer content) {}

    /** Returns the entry that begins at this position of the file, if it is intact. */
    private Optional<Entry> entryAt(long start) throws IOException {
        byte[] header = new byte[HEADER_BYTES];
        if (file.read(start, header) < HEADER_BYTES) {
            return Optional.empty();
        }
        ByteBuffer fields = ByteBuffer.wrap(header);
        int magic = fields.getInt();
        int crc = fields.getInt();
        int length = fields.getInt();
        long number = fields.getLong();
        if (magic != MAGIC || length < 0 || length > file.length() - start - HEADER_BYTES) {
            return Optional.empty();
        }
        byte[] content = new byte[length];
        file.read(start + HEADER_BYTES, content);
        return crc == crc(header, ByteBuffer.wrap(content))
                ? Optional.of(new Entry(number, ByteBuffer.wrap(content)))
                : Optional.empty();
    }

    private static int crc(byte[] header, ByteBuffer content) {
        CRC32C crc = new CRC32C();
        crc.update(header, CRC_START, HEADER_BYTES - CRC_START);
        crc.update(content);
        return (int) crc.getValue();
    }
}
