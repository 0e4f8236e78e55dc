package io.tidemark.store.embedded.files;

import io.tidemark.common.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file that says what the other files of a data directory must contain, such as a checksum or a length. It is a map
 * from names to numbers. Thread-safe.
 *
 * <p>A file alone cannot tell whether its end was never written or was lost later. The first is normal after a crash,
 * the second is damage. The manifest decides. It holds no data: without it, a directory opens with weaker checks.
 *
 * <p>Each entry has a slot of 64 bytes, which lies inside one disk sector and so changes atomically: the number (8
 * bytes), the name (52 bytes, filled with zeros), and the CRC-32C of both. A free slot contains only zeros.
 *
 * <p>Changes stay in memory until {@link #startWriting}. That is never called for a directory that an older release may
 * still open, because that release would not update the entries.
 */
public final class Manifest implements Closeable {
    public static final String FILE_NAME = "manifest";

    private static final int SLOT_BYTES = 64;
    private static final int CRC_POSITION = SLOT_BYTES - Integer.BYTES;
    private static final int MAX_SLOTS = 1 << 16;
    private static final Bytes FREE = Bytes.wrap(new byte[SLOT_BYTES]);

    private static final Logger LOG = LoggerFactory.getLogger(Manifest.class);

    private final UninterruptibleFile file;
    private final Map<String, Entry> entries = new TreeMap<>();
    private final BitSet usedSlots = new BitSet();
    private boolean writes;

    private record Entry(int slot, long value) {}

    private Manifest(UninterruptibleFile file) {
        this.file = file;
    }

    /**
     * Reads the manifest of a directory. A missing file gives a manifest without entries.
     *
     * @throws DamagedFileException if the file is damaged
     */
    public static Manifest read(Path directory, FileOpener opener) throws IOException {
        Manifest manifest = new Manifest(opener.open(directory.resolve(FILE_NAME)));
        try {
            manifest.readSlots();
            return manifest;
        } catch (IOException e) {
            manifest.close();
            throw e;
        }
    }

    private void readSlots() throws IOException {
        long length = file.length();
        if (length % SLOT_BYTES != 0 || length > (long) MAX_SLOTS * SLOT_BYTES) {
            throw damaged("has the wrong length");
        }
        for (int slot = 0; slot < length / SLOT_BYTES; slot++) {
            byte[] bytes = new byte[SLOT_BYTES];
            file.read((long) slot * SLOT_BYTES, bytes);
            Bytes content = Bytes.wrap(bytes);
            if (content.equals(FREE)) {
                continue;
            }
            String name =
                    content.slice(Long.BYTES, CRC_POSITION - Long.BYTES).utf8().replace("\0", "");
            long value = content.asByteBuffer().getLong();
            if (!content.equals(encode(name, value))) {
                throw damaged("is damaged at position " + slot * SLOT_BYTES);
            }
            entries.put(name, new Entry(slot, value));
            usedSlots.set(slot);
        }
    }

    private DamagedFileException damaged(String problem) {
        return new DamagedFileException(
                file.path(),
                problem,
                "It holds no data, and is only used to verify the other files. Delete it and start again.");
    }

    /** Writes all entries to the file and syncs it. From now on, each change goes to the file. */
    public synchronized void startWriting() throws IOException {
        writes = true;
        for (Map.Entry<String, Entry> entry : entries.entrySet()) {
            write(
                    entry.getValue().slot(),
                    encode(entry.getKey(), entry.getValue().value()));
        }
        file.sync();
    }

    public synchronized Optional<Long> get(String name) {
        return Optional.ofNullable(entries.get(name)).map(Entry::value);
    }

    public synchronized List<String> names() {
        return List.copyOf(entries.keySet());
    }

    /** Stores an entry, and syncs the file. */
    public void set(String name, long value) throws IOException {
        put(name, value);
        sync();
    }

    /**
     * Stores a number that only rises, without a sync. It survives the end of the process. After a power loss or a
     * failed write, the file has an earlier number, which makes a check weaker but never wrong.
     */
    public void raise(String name, long value) {
        try {
            put(name, value);
        } catch (IOException e) {
            LOG.warn("could not write {}; no data is lost", file.path(), e);
        }
    }

    /** Removes an entry, and syncs the file. */
    public synchronized void remove(String name) throws IOException {
        Entry entry = entries.get(name);
        if (entry != null) {
            write(entry.slot(), FREE);
            sync();
            entries.remove(name);
            usedSlots.clear(entry.slot());
        }
    }

    /** Makes all entries durable. */
    public synchronized void sync() throws IOException {
        if (writes) {
            file.sync();
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }

    private synchronized void put(String name, long value) throws IOException {
        Entry known = entries.get(name);
        int slot = known != null ? known.slot() : usedSlots.nextClearBit(0);
        entries.put(name, new Entry(slot, value));
        usedSlots.set(slot);
        write(slot, encode(name, value));
    }

    private void write(int slot, Bytes content) throws IOException {
        if (writes) {
            file.write((long) slot * SLOT_BYTES, content);
        }
    }

    private static Bytes encode(String name, long value) {
        ByteBuffer slot = ByteBuffer.allocate(SLOT_BYTES).putLong(value);
        slot.put(Bytes.utf8(name).part(0, CRC_POSITION - Long.BYTES).asByteBuffer());
        slot.putInt(
                CRC_POSITION, Bytes.wrap(slot.array()).slice(0, CRC_POSITION).crc32c());
        return Bytes.wrap(slot.array());
    }
}
