package io.tidemark.store.embedded.objects;

import io.tidemark.common.Bytes;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.ObjectWriter;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Effect;
import io.tidemark.store.StoreUnavailableException.Kind;
import io.tidemark.store.StoredObject;
import io.tidemark.store.embedded.files.DamagedFileException;
import io.tidemark.store.embedded.files.FileOpener;
import io.tidemark.store.embedded.files.Manifest;
import io.tidemark.store.embedded.files.UninterruptibleFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Stores objects in a local directory. Small objects are packed together into files ({@link SmallObjectDiskStore}).
 * Large objects, and those that are written in parts, have a file each ({@link FilePerObjectStore}). Thread-safe.
 *
 * <p>New small objects stay in memory until {@link #sync}, so that many of them share one fsync.
 */
public final class DiskObjectStore implements ObjectStore, Closeable {
    /** The database beside the objects. New files get its mode, because maintenance moves its records into them. */
    public static final String ITEM_FILE = "items.mv";

    private static final String PACKED = "packed";
    private static final String FILES = "objects";
    private static final String TEMPORARY_FILES = "side";

    /** Maximum size of an object in the {@link SmallObjectDiskStore}. */
    static final int MAX_PACKED_BYTES = 1 << 20;

    /** Limit for the total size of the unsynced objects in memory. The last added object may exceed the limit. */
    static final int MAX_NEW_BYTES = 16 << 20;

    /** Disk space reserved for the item store, so that users can still delete topics when the disk is almost full. */
    static final long RESERVED_BYTES = 64 << 20;

    /** The part of the reserve that a copy leaves to the writes beside it. */
    private static final long LEFT_BY_COPIES = 8 << 20;

    private static final int LOCKS = 1_024;

    private final Path directory;
    private final LongSupplier freeBytes;
    private final SmallObjectDiskStore packed;
    private final FilePerObjectStore files;

    /** Small objects that are not on disk yet. {@link #sync} and {@link #delete} use this map as their lock. */
    private final ConcurrentNavigableMap<String, Bytes> newObjects = new ConcurrentSkipListMap<>();

    private final AtomicLong newBytes = new AtomicLong();
    private volatile boolean writes;

    /**
     * Locks that prevent two threads from creating a small and a large object with the same key. Such objects go to
     * separate stores, so neither store would notice the conflict. The key's hash code selects the lock.
     */
    private final List<Object> locks = Stream.generate(Object::new).limit(LOCKS).toList();

    private DiskObjectStore(
            Path directory, LongSupplier freeBytes, SmallObjectDiskStore packed, FilePerObjectStore files) {
        this.directory = directory;
        this.freeBytes = freeBytes;
        this.packed = packed;
        this.files = files;
    }

    /**
     * Opens the store in this directory for reading. Changes no file.
     *
     * @throws DamagedFileException if a shared file is missing or too short
     */
    public static DiskObjectStore read(Path directory, Manifest manifest) throws IOException {
        return read(directory, manifest, directory.toFile()::getUsableSpace);
    }

    /** Opens the store on a disk whose free space {@code freeBytes} measures. */
    public static DiskObjectStore read(Path directory, Manifest manifest, LongSupplier freeBytes) throws IOException {
        return read(
                directory, manifest, UninterruptibleFile::new, SmallObjectDiskStore.CapacityLimits.DEFAULT, freeBytes);
    }

    static DiskObjectStore read(
            Path directory,
            Manifest manifest,
            FileOpener opener,
            SmallObjectDiskStore.CapacityLimits limits,
            LongSupplier freeBytes)
            throws IOException {
        FilePerObjectStore files = new FilePerObjectStore(directory.resolve(FILES), directory.resolve(TEMPORARY_FILES));
        SmallObjectDiskStore packed = SmallObjectDiskStore.read(directory.resolve(PACKED), manifest, opener, limits);
        return new DiskObjectStore(directory, freeBytes, packed, files);
    }

    /** Removes what a crash has left unfinished, and allows writes. */
    public void startWriting() throws IOException {
        files.startWriting();
        packed.startWriting();
        writes = true;
    }

    private void checkWritable() {
        if (!writes) {
            throw new IllegalStateException("data directory " + directory + " is open read-only");
        }
    }

    /** Replaces the shared files that still hold bytes of deleted objects, as long as {@code goesOn} is true. */
    public void eraseDeleted(BooleanSupplier goesOn) throws IOException {
        checkWritable();
        packed.eraseDeleted(goesOn, this::checkSpaceToCopy);
    }

    /** Throws unless this much live data fits into a new file. It may use the reserve, because the old file then goes. */
    public void checkSpaceToCopy(long bytes) {
        checkFree(bytes + LEFT_BY_COPIES, "Erasing deleted data requires a copy of the live data, which needs ");
    }

    /** Reads all shared files, and describes each damaged place. */
    public List<String> findDamage() {
        return packed.findDamage();
    }

    public List<String> keptFiles() {
        String text = " may hold lost or erased records. The log does not need this file.";
        return packed.keptFiles().map(path -> "kept      " + path + text).toList();
    }

    @Override
    public Optional<String> describeLoss(String key) {
        String shared = packed.filesWithLostObjects().stream()
                .map(file -> ", or the object was in the damaged part of file " + file)
                .collect(Collectors.joining());
        return Optional.of("Object " + key + " is lost: file " + files.path(key) + " is missing" + shared
                + ". `tidemark audit` lists everything that is missing. " + DamagedFileException.RESTORE_OR_REPAIR);
    }

    @Override
    public boolean putIfAbsent(String key, Bytes content) {
        ObjectStore.checkKey(key);
        checkWritable();
        synchronized (lock(key)) {
            if (content.size() > MAX_PACKED_BYTES || packed.isFull()) {
                return !containsSmall(key) && files.putIfAbsent(key, content);
            }
            if (containsSmall(key) || files.contains(key)) {
                return false;
            }
            if (newBytes.get() >= MAX_NEW_BYTES) {
                sync();
            }
            newBytes.addAndGet(content.size());
            newObjects.put(key, content);
            return true;
        }
    }

    @Override
    public void checkFreeSpace() {
        checkFree(RESERVED_BYTES, "New records need ");
    }

    private void checkFree(long bytes, String whoNeeds) {
        long free = freeBytes.getAsLong();
        if (free < bytes) {
            throw new StoreUnavailableException(
                    Effect.NONE,
                    Kind.DISK,
                    "the disk of " + directory + " has only " + free + " free bytes. " + whoNeeds + bytes);
        }
    }

    private boolean containsSmall(String key) {
        // Check the objects in memory first. Otherwise we could miss an object that sync() is moving to disk.
        return newObjects.containsKey(key) || packed.contains(key);
    }

    /**
     * Writes all new objects to disk and fsyncs them. The item store calls this before it acknowledges a write, because
     * items can refer to new objects. After a failure, the next call retries.
     *
     * @throws StoreUnavailableException if the disk is full or broken
     */
    public void sync() {
        if (newObjects.isEmpty()) {
            return;
        }
        synchronized (newObjects) {
            Map<String, Bytes> contents = new LinkedHashMap<>(newObjects);
            packed.put(contents);
            contents.keySet().forEach(this::removeNew);
        }
    }

    private void removeNew(String key) {
        Optional.ofNullable(newObjects.remove(key)).ifPresent(content -> newBytes.addAndGet(-content.size()));
    }

    @Override
    public ObjectWriter write(String key) {
        checkWritable();
        return new LocalObjectWriter(key, files.write(key));
    }

    private Object lock(String key) {
        return locks.get(Math.floorMod(key.hashCode(), LOCKS));
    }

    @Override
    public Optional<Bytes> get(String key, long position, int length) {
        ObjectStore.checkRange(position, length);
        // The key needs no check here. An invalid key matches no small object, so files.get() runs and rejects it.
        return Optional.ofNullable(newObjects.get(key))
                .map(content -> content.part(position, length))
                .or(() -> packed.get(key, position, length))
                .or(() -> files.get(key, position, length));
    }

    @Override
    public boolean readInto(String key, long position, ByteBuffer target) {
        ObjectStore.checkRange(position, target.remaining());
        Bytes unsynced = newObjects.get(key);
        if (unsynced != null) {
            target.put(unsynced.part(position, target.remaining()).asByteBuffer());
            return true;
        }
        return packed.readInto(key, position, target) || files.readInto(key, position, target);
    }

    @Override
    public boolean isLocal() {
        return true;
    }

    @Override
    public List<StoredObject> list(String prefix, String after, int limit) {
        Set<StoredObject> found = new TreeSet<>(Comparator.comparing(StoredObject::key));
        found.addAll(new ObjectLister(prefix, after, limit).of(newObjects, Bytes::size));
        found.addAll(packed.list(prefix, after, limit));
        found.addAll(files.list(prefix, after, limit));
        return found.stream().limit(limit).toList();
    }

    @Override
    public void delete(List<String> keys) {
        checkWritable();
        synchronized (newObjects) {
            keys.forEach(this::removeNew);
            packed.delete(keys);
        }
        files.delete(keys);
    }

    @Override
    public void close() throws IOException {
        // unsynced objects can be dropped, because no stored item refers to them
        try (files) {
            packed.close();
        }
    }

    /** Writes an object to its own file. */
    private final class LocalObjectWriter implements ObjectWriter {
        private final String key;
        private final ObjectWriter file;
        private long uncheckedBytes;

        private LocalObjectWriter(String key, ObjectWriter file) {
            this.key = key;
            this.file = file;
        }

        @Override
        public void append(Bytes part) {
            uncheckedBytes += part.size();
            if (uncheckedBytes > MAX_PACKED_BYTES) {
                checkFree(
                        part.size() + LEFT_BY_COPIES,
                        "Trim or delete more data: a merge or trim writes a segment, which needs ");
                uncheckedBytes = 0;
            }
            file.append(part);
        }

        @Override
        public boolean commitIfAbsent() {
            synchronized (lock(key)) {
                return !containsSmall(key) && file.commitIfAbsent();
            }
        }

        @Override
        public void close() {
            file.close();
        }
    }
}
