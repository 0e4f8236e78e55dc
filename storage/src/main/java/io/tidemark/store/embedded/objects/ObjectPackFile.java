package io.tidemark.store.embedded.objects;

import io.tidemark.record.Bytes;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.embedded.files.UninterruptibleFile;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * File that contains many objects, one after the other. Several threads may read, but only one at a time may call the
 * other methods.
 *
 * <p>An object has these fields:
 *
 * <ul>
 *   <li>its state: 1 if it is stored, 2 if it is deleted (1 byte). Only this field can change.
 *   <li>the CRC-32C of the next four fields (4 bytes)
 *   <li>the CRC-32C of the content (4 bytes)
 *   <li>the length of the content (4 bytes)
 *   <li>the length of the key (2 bytes)
 *   <li>the key
 *   <li>the content
 * </ul>
 */
final class ObjectPackFile implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(ObjectPackFile.class);

    private static final byte STORED = 1;
    private static final byte DELETED = 2;
    private static final int STATE_BYTES = 1;
    private static final int CHECKED_FROM = STATE_BYTES + 4;
    private static final int HEADER_BYTES = CHECKED_FROM + 4 + 4 + 2;

    private final Path path;
    private final UninterruptibleFile file;

    /** End of the last object that was synced. After a failed write, the file can be longer. */
    private long end;

    /** Size of all objects that are not deleted. */
    private long usedBytes;

    ObjectPackFile(Path path, UninterruptibleFile file) {
        this.path = path;
        this.file = file;
    }

    /**
     * An object in a file.
     *
     * @param position where the object's header begins in the file, in bytes
     * @param sizeBytes the size of its content
     */
    record PackedObject(ObjectPackFile file, String key, long position, int sizeBytes) {
        private long contentPosition() {
            return position + HEADER_BYTES + key.length();
        }

        private long end() {
            return contentPosition() + sizeBytes;
        }

        /** Returns how many bytes the content has from this position on, but at most {@code maxBytes}. */
        private int bytesFrom(long from, int maxBytes) {
            return (int) Math.max(0, Math.min(maxBytes, sizeBytes - from));
        }

        private long totalBytes() {
            return end() - position;
        }
    }

    /**
     * Returns all objects that are not deleted. Call this method once, before all others.
     *
     * @param isNewest whether this is the newest pack file. A crash may have damaged the end of that file, and this
     *     method truncates the damaged part.
     * @throws IOException if the file cannot be read, or if it is damaged although it is not the newest
     */
    List<PackedObject> readAll(boolean isNewest) throws IOException {
        List<PackedObject> objects = new ArrayList<>();
        Optional<PackedObject> next = readNext(isNewest);
        while (next.isPresent()) {
            PackedObject object = next.get();
            if (read(object.position(), STATE_BYTES)[0] == STORED) {
                objects.add(object);
                usedBytes += object.totalBytes();
            }
            end = object.end();
            next = readNext(isNewest);
        }
        if (isNewest) {
            // The previous process may have crashed before its last fsync. Call fsync now, because readers must see
            // only durable objects.
            file.setLength(end);
            file.sync();
        } else if (end < file.length()) {
            throw new IOException("file " + path + " is damaged at position " + end);
        }
        return objects;
    }

    /**
     * Reads the next object, which starts at file position {@link #end}. Returns empty if it is incomplete or damaged.
     * Verifies the checksum of the content only if {@code checksContent} is true.
     */
    private Optional<PackedObject> readNext(boolean checksContent) throws IOException {
        byte[] bytes = new byte[HEADER_BYTES + ObjectStore.MAX_KEY_LENGTH];
        ByteBuffer header = ByteBuffer.wrap(bytes, 0, file.read(end, bytes));
        if (header.remaining() < HEADER_BYTES) {
            return Optional.empty();
        }
        byte state = header.get();
        int headerCrc = header.getInt();
        int contentCrc = header.getInt();
        int sizeBytes = header.getInt();
        int keyLength = header.getShort();
        boolean isHeader = (state == STORED || state == DELETED) && keyLength >= 0 && keyLength <= header.remaining();
        if (!isHeader || headerCrc != crc(bytes, CHECKED_FROM, HEADER_BYTES + keyLength)) {
            return Optional.empty();
        }
        String key = Bytes.wrap(bytes).slice(HEADER_BYTES, keyLength).utf8();
        PackedObject object = new PackedObject(this, key, end, sizeBytes);
        if (object.end() > file.length()) {
            return Optional.empty();
        }
        if (checksContent && contentCrc != crc(read(object.contentPosition(), sizeBytes), 0, sizeBytes)) {
            return Optional.empty();
        }
        return Optional.of(object);
    }

    long sizeBytes() {
        return end;
    }

    long usedBytes() {
        return usedBytes;
    }

    /**
     * Appends objects to the file, and calls fsync once. A failure can leave data in the file, which
     * {@link #removeUnsynced} or the next call removes.
     *
     * @return the objects, in the same order
     */
    List<PackedObject> add(Map<String, Bytes> contents) throws IOException {
        removeUnsynced();
        List<PackedObject> added = new ArrayList<>();
        long position = end;
        for (Map.Entry<String, Bytes> content : contents.entrySet()) {
            PackedObject object = new PackedObject(
                    this, content.getKey(), position, content.getValue().size());
            write(object, content.getValue());
            added.add(object);
            position = object.end();
        }
        file.sync();
        usedBytes += position - end;
        end = position;
        return added;
    }

    private void write(PackedObject object, Bytes content) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES + object.key().length());
        header.put(STORED).putInt(0).putInt(content.crc32c()).putInt(content.size());
        header.putShort((short) object.key().length());
        header.put(Bytes.utf8(object.key()).asByteBuffer());
        header.putInt(STATE_BYTES, crc(header.array(), CHECKED_FROM, header.capacity()));
        file.write(object.position(), Bytes.wrap(header.array()));
        file.write(object.contentPosition(), content);
    }

    /** Removes the objects that a failed {@link #add} has written, so that they cannot reappear after a crash. */
    void removeUnsynced() throws IOException {
        if (file.length() > end) {
            file.setLength(end);
            file.sync();
        }
    }

    /** Marks objects as deleted, and calls fsync once. Frees no disk space. */
    void delete(List<PackedObject> objects) throws IOException {
        for (PackedObject object : objects) {
            file.write(object.position(), Bytes.wrap(new byte[] {DELETED}));
        }
        file.sync();
        usedBytes -= objects.stream().mapToLong(PackedObject::totalBytes).sum();
    }

    /**
     * Reads a part of an object.
     *
     * @throws IOException if the file cannot be read, or if it was removed
     */
    Bytes read(PackedObject object, long position, int length) throws IOException {
        return Bytes.wrap(read(object.contentPosition() + position, object.bytesFrom(position, length)));
    }

    /**
     * Reads a part of an object into a buffer, and returns the number of bytes.
     *
     * @throws IOException if the file cannot be read, or if it was removed. The position of the buffer is then
     *     unchanged.
     */
    int readInto(PackedObject object, long position, ByteBuffer target) throws IOException {
        int length = object.bytesFrom(position, target.remaining());
        fill(object.contentPosition() + position, target.slice(target.position(), length));
        target.position(target.position() + length);
        return length;
    }

    private byte[] read(long position, int length) throws IOException {
        byte[] bytes = new byte[length];
        fill(position, ByteBuffer.wrap(bytes));
        return bytes;
    }

    private void fill(long position, ByteBuffer target) throws IOException {
        int length = target.remaining();
        if (file.read(position, target) < length) {
            throw new EOFException("file " + path + " ends early");
        }
    }

    /**
     * Marks this file as unused, so that the object store can delete it. Call this only after all its objects were
     * copied to other files.
     */
    void setUnused() {
        usedBytes = 0;
    }

    /**
     * Deletes the file. Empties and fsyncs it first, because the deletion can fail or be lost in a crash. A restart
     * must not load the file's objects again.
     */
    void remove() throws IOException {
        file.setLength(0);
        file.sync();
        try {
            file.close();
            Files.deleteIfExists(path);
        } catch (IOException e) {
            LOG.warn("could not delete the empty file {}; the next start deletes it", path, e);
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }

    private static int crc(byte[] bytes, int from, int to) {
        return Bytes.wrap(bytes).slice(from, to - from).crc32c();
    }
}
