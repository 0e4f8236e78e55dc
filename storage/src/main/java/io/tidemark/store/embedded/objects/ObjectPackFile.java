package io.tidemark.store.embedded.objects;

import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.embedded.files.DamagedFileException;
import io.tidemark.store.embedded.files.DirectorySync;
import io.tidemark.store.embedded.files.Manifest;
import io.tidemark.store.embedded.files.UninterruptibleFile;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Stream;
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
 *
 * <p>The {@link Manifest} says up to where the file was synced. Bytes that make no sense are damage if they lie before
 * that position, and the torn end of a write if they lie behind it. Only a torn end is removed.
 */
final class ObjectPackFile implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(ObjectPackFile.class);

    /** Ends the name of the copy of a damaged file that is not in use any more. */
    static final String DAMAGED_SUFFIX = ".damaged";

    private static final byte STORED = 1;
    private static final byte DELETED = 2;
    private static final int STATE_BYTES = 1;
    private static final int CHECKED_FROM = STATE_BYTES + 4;
    private static final int HEADER_BYTES = CHECKED_FROM + 4 + 4 + 2;

    private static final int MAX_HEADER_BYTES = HEADER_BYTES + ObjectStore.MAX_KEY_LENGTH;
    private static final int SEARCH_BYTES = 64 * 1024;
    private static final String MANIFEST_PREFIX = "packed/";

    private final Path path;
    private final UninterruptibleFile file;
    private final Manifest manifest;

    /** The live objects that are known to be damaged. */
    private final Set<PackedObject> damaged = ConcurrentHashMap.newKeySet();

    /** The positions of the objects whose state is damaged. They count as stored. */
    private final Set<Long> damagedStates = ConcurrentHashMap.newKeySet();

    /** Where the parts of the file begin in which no object can be recognized. */
    private final List<Long> unreadable = new CopyOnWriteArrayList<>();

    /** End of the last object that was synced. After a failed write, the file can be longer. */
    private long end;

    /** Size of all objects that are not deleted. */
    private long usedBytes;

    ObjectPackFile(UninterruptibleFile file, Manifest manifest) {
        this.path = file.path();
        this.file = file;
        this.manifest = manifest;
    }

    /** Returns the names of the files that must exist. */
    static List<String> namesIn(Manifest manifest) {
        return manifest.names().stream()
                .filter(name -> name.startsWith(MANIFEST_PREFIX))
                .map(name -> name.substring(MANIFEST_PREFIX.length()))
                .toList();
    }

    private String manifestName() {
        return MANIFEST_PREFIX + path.getFileName();
    }

    /** An object in a file. Each object has one instance. */
    static final class PackedObject {
        private final ObjectPackFile file;
        private final String key;

        /** Where the object's header begins in the file, in bytes. */
        private final long position;

        private final int sizeBytes;
        private final int contentCrc;

        /** Whether this process has written the content, or has compared it with its checksum. */
        private volatile boolean isChecked;

        private PackedObject(ObjectPackFile file, String key, long position, int sizeBytes, int contentCrc) {
            this.file = file;
            this.key = key;
            this.position = position;
            this.sizeBytes = sizeBytes;
            this.contentCrc = contentCrc;
        }

        ObjectPackFile file() {
            return file;
        }

        String key() {
            return key;
        }

        /** Returns the size of the content. */
        int sizeBytes() {
            return sizeBytes;
        }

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
     * Returns all objects that are not deleted, damaged ones included. Call this method once, before all others. Does
     * not change the file.
     *
     * @param isNewest whether this is the newest pack file. Only that file can have a torn end.
     * @throws DamagedFileException if the file is missing, or shorter than it was
     */
    List<PackedObject> readAll(boolean isNewest) throws IOException {
        long length = file.length();
        Optional<Long> synced = manifest.get(manifestName());
        if (synced.isPresent() && length < synced.get()) {
            throw new DamagedFileException(
                    path, Files.exists(path) ? "has " + length + " bytes instead of " + synced.get() : "is missing");
        }
        List<PackedObject> objects = new ArrayList<>();
        while (end < length) {
            Optional<PackedObject> next = headerAt(end).filter(object -> object.end() <= length);
            if (isNewest && isTorn(next, synced)) {
                break;
            }
            if (next.isEmpty()) {
                unreadable.add(end);
                long limit =
                        synced.filter(position -> isNewest && position > end).orElse(length);
                end = nextObjectAfter(end, limit).orElse(limit);
                continue;
            }
            addIfStored(next.get(), isNewest, objects);
            end = next.get().end();
        }
        return objects;
    }

    private void addIfStored(PackedObject object, boolean checksContent, List<PackedObject> objects)
            throws IOException {
        byte state = stateOf(object);
        if (state == DELETED) {
            return;
        }
        if (state != STORED) {
            damagedStates.add(object.position);
        }
        if (checksContent) {
            isIntact(object);
        }
        objects.add(object);
        usedBytes += object.totalBytes();
    }

    /**
     * Returns whether a write that a crash has interrupted begins at {@link #end}.
     *
     * @param next the object at that position, if its header is intact and the file is long enough
     * @param synced up to where the file was synced. If that is unknown, only a write that ends early counts as torn.
     */
    private boolean isTorn(Optional<PackedObject> next, Optional<Long> synced) throws IOException {
        if (synced.isPresent()) {
            return end >= synced.get() && (next.isEmpty() || !isComplete(next.get()));
        }
        if (next.isPresent()) {
            return false;
        }
        byte[] header = new byte[HEADER_BYTES];
        boolean endsEarly = file.read(end, header) < HEADER_BYTES
                || Arrays.equals(header, new byte[HEADER_BYTES])
                || headerAt(end).isPresent();
        return endsEarly && nextObjectAfter(end, file.length()).isEmpty();
    }

    private boolean isComplete(PackedObject object) throws IOException {
        byte state = stateOf(object);
        return (state == STORED || state == DELETED) && matchesChecksum(object);
    }

    private byte stateOf(PackedObject object) throws IOException {
        return read(object.position, STATE_BYTES)[0];
    }

    /** Returns the position of the first intact header behind {@code position} and before {@code limit}. Its state may be damaged. */
    private Optional<Long> nextObjectAfter(long position, long limit) throws IOException {
        byte[] bytes = new byte[SEARCH_BYTES + MAX_HEADER_BYTES];
        for (long from = position + 1; from < limit; from += SEARCH_BYTES) {
            int count = file.read(from, bytes);
            for (int i = 0; i < Math.min(SEARCH_BYTES, limit - from); i++) {
                if (parse(Bytes.wrap(bytes).slice(i, count - i), from + i).isPresent()) {
                    return Optional.of(from + i);
                }
            }
        }
        return Optional.empty();
    }

    /** Returns the object whose header begins at this position, if the header is intact. Ignores the state. */
    private Optional<PackedObject> headerAt(long position) throws IOException {
        byte[] bytes = new byte[MAX_HEADER_BYTES];
        return parse(Bytes.wrap(bytes).slice(0, file.read(position, bytes)), position);
    }

    private Optional<PackedObject> parse(Bytes bytes, long position) {
        if (bytes.size() < HEADER_BYTES) {
            return Optional.empty();
        }
        ByteBuffer header = bytes.slice(STATE_BYTES, HEADER_BYTES - STATE_BYTES).asByteBuffer();
        int headerCrc = header.getInt();
        int contentCrc = header.getInt();
        int sizeBytes = header.getInt();
        int keyLength = header.getShort();
        boolean isHeader = sizeBytes >= 0
                && keyLength > 0
                && HEADER_BYTES + keyLength <= Math.min(bytes.size(), MAX_HEADER_BYTES)
                && headerCrc
                        == bytes.slice(CHECKED_FROM, HEADER_BYTES + keyLength - CHECKED_FROM)
                                .crc32c();
        return isHeader
                ? Optional.of(new PackedObject(
                        this, bytes.slice(HEADER_BYTES, keyLength).utf8(), position, sizeBytes, contentCrc))
                : Optional.empty();
    }

    /** Returns whether the content of a live object is what was written. Reads an intact object only once. */
    boolean isIntact(PackedObject object) throws IOException {
        if (!matchesChecksum(object)) {
            damaged.add(object);
            return false;
        }
        return true;
    }

    private boolean matchesChecksum(PackedObject object) throws IOException {
        if (!object.isChecked) {
            object.isChecked =
                    object.contentCrc == crc(read(object.contentPosition(), object.sizeBytes), 0, object.sizeBytes);
        }
        return object.isChecked;
    }

    /** Describes the damage that is known so far. */
    List<String> damage() {
        Stream<String> objects = damaged.stream().map(this::describe);
        Stream<String> states = damagedStates.stream().map(position -> describe(position, "no data is lost"));
        Stream<String> parts = unreadable.stream().map(position -> describe(position, "an object may be lost"));
        return Stream.of(objects, states, parts).flatMap(Function.identity()).toList();
    }

    private String describe(PackedObject object) {
        return describe(object.position, "object " + object.key + " cannot be read");
    }

    private String describe(long position, String result) {
        return "File " + path + " is damaged at position " + position + ": " + result + ". "
                + DamagedFileException.RESTORE_OR_REPAIR;
    }

    boolean hasDamagedObjects() {
        return !damaged.isEmpty();
    }

    boolean hasLostObjects() {
        return !unreadable.isEmpty();
    }

    /** Creates the file, so that it survives a crash. */
    void create() throws IOException {
        file.create();
        DirectorySync.syncDirectory(Objects.requireNonNull(path.getParent()));
        manifest.set(manifestName(), 0);
    }

    /** Removes a torn end, and makes durable what {@link #readAll} has found: readers must see only durable objects. */
    void recover() throws IOException {
        removeUnsynced();
        if (!manifest.get(manifestName()).equals(Optional.of(end))) {
            file.sync();
            manifest.raise(manifestName(), end);
        }
    }

    Path path() {
        return path;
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
                    this,
                    content.getKey(),
                    position,
                    content.getValue().size(),
                    content.getValue().crc32c());
            object.isChecked = true;
            write(object, content.getValue());
            added.add(object);
            position = object.end();
        }
        file.sync();
        usedBytes += position - end;
        end = position;
        manifest.raise(manifestName(), end);
        return added;
    }

    private void write(PackedObject object, Bytes content) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES + object.key().length());
        header.put(STORED).putInt(0).putInt(object.contentCrc).putInt(content.size());
        header.putShort((short) object.key().length());
        header.put(Bytes.utf8(object.key()).asByteBuffer());
        header.putInt(STATE_BYTES, crc(header.array(), CHECKED_FROM, header.capacity()));
        file.write(object.position, Bytes.wrap(header.array()));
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
            file.write(object.position, Bytes.wrap(new byte[] {DELETED}));
        }
        file.sync();
        usedBytes -= objects.stream().mapToLong(PackedObject::totalBytes).sum();
        for (PackedObject object : objects) {
            damaged.remove(object);
            damagedStates.remove(object.position);
        }
    }

    /**
     * Reads a part of an object.
     *
     * @throws IOException if the file cannot be read, or if it was removed
     * @throws CorruptBatchException if the object is damaged
     */
    Bytes read(PackedObject object, long position, int length) throws IOException {
        check(object);
        return Bytes.wrap(read(object.contentPosition() + position, object.bytesFrom(position, length)));
    }

    /**
     * Reads a part of an object into a buffer, and returns the number of bytes.
     *
     * @throws IOException if the file cannot be read, or if it was removed. The position of the buffer is then
     *     unchanged.
     */
    int readInto(PackedObject object, long position, ByteBuffer target) throws IOException {
        check(object);
        int length = object.bytesFrom(position, target.remaining());
        fill(object.contentPosition() + position, target.slice(target.position(), length));
        target.position(target.position() + length);
        return length;
    }

    private void check(PackedObject object) throws IOException {
        if (!isIntact(object)) {
            throw new CorruptBatchException(KafkaError.CORRUPT_MESSAGE, describe(object));
        }
    }

    private byte[] read(long position, int length) throws IOException {
        byte[] bytes = new byte[length];
        fill(position, ByteBuffer.wrap(bytes));
        return bytes;
    }

    private void fill(long position, ByteBuffer target) throws IOException {
        int length = target.remaining();
        if (file.read(position, target) < length) {
            throw new EOFException("file " + path + " is truncated");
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
     * must not load the file's objects again. Keeps a copy of a file with an unreadable part, because that part can
     * hold intact records.
     */
    void remove() throws IOException {
        if (hasLostObjects()) {
            Path copy = Files.copy(path, Path.of(path + DAMAGED_SUFFIX), StandardCopyOption.REPLACE_EXISTING);
            try (UninterruptibleFile kept = new UninterruptibleFile(copy)) {
                kept.sync();
            }
            DirectorySync.syncDirectory(Objects.requireNonNull(path.getParent()));
            unreadable.clear();
        }
        manifest.remove(manifestName());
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
