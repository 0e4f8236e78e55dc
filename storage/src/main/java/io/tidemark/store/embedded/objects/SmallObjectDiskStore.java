package io.tidemark.store.embedded.objects;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toCollection;

import io.tidemark.common.Bytes;
import io.tidemark.concurrent.HeapShare;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Effect;
import io.tidemark.store.StoreUnavailableException.Kind;
import io.tidemark.store.StoredObject;
import io.tidemark.store.embedded.files.DamagedFileException;
import io.tidemark.store.embedded.files.DirectorySync;
import io.tidemark.store.embedded.files.FileModes;
import io.tidemark.store.embedded.files.FileOpener;
import io.tidemark.store.embedded.files.Manifest;
import io.tidemark.store.embedded.objects.ObjectPackFile.PackedObject;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores small objects in shared files ({@link ObjectPackFile}). Thread-safe.
 *
 * <p>New objects are appended to the newest file. An in-memory index holds the location of each object. {@link #read}
 * rebuilds the index from the files.
 *
 * <p>A deletion only marks the object as deleted. When a file is more than half unused, its live objects are copied to
 * the newest file. Then the old file is removed. A crash in between leaves duplicates, which the next start
 * deletes.
 *
 * <p>A damaged object fails only its own reads. It is never copied, so its file stays until the object is deleted.
 */
final class SmallObjectDiskStore implements Closeable {
    private static final Pattern FILE_NAME = Pattern.compile("[0-9]{1,18}");

    /** Erasing moves about this much at once. Writes and a stop wait for one such step. */
    private static final int ERASE_STEP_BYTES = 4 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(SmallObjectDiskStore.class);

    private final Path directory;
    private final Manifest manifest;
    private final FileOpener opener;
    private final CapacityLimits limits;
    private final ObjectIndex<PackedObject> index = new ObjectIndex<>();
    private final Set<ObjectPackFile> files = ConcurrentHashMap.newKeySet();

    // The following fields are guarded by the lock of this object.
    private Optional<ObjectPackFile> newest = Optional.empty();
    private final List<PackedObject> oldCopies = new ArrayList<>();
    private long newestNumber;
    private boolean closed;

    /**
     * Limits of the store.
     *
     * @param objects maximum number of objects. Each needs about 200 bytes of memory.
     * @param files maximum number of files. All of them are open.
     * @param fileBytes size at which a file is full. The last write can make the file larger.
     */
    record CapacityLimits(int objects, int files, int fileBytes) {
        static final CapacityLimits DEFAULT =
                new CapacityLimits((int) Math.min(500_000, HeapShare.PACKED_OBJECT_INDEX.bytes() / 200), 500, 64 << 20);
    }

    private SmallObjectDiskStore(Path directory, Manifest manifest, FileOpener opener, CapacityLimits limits) {
        this.directory = directory;
        this.manifest = manifest;
        this.opener = opener;
        this.limits = limits;
    }

    /**
     * Opens the store, and reads its index from the files. Changes no file.
     *
     * @throws DamagedFileException if a file is missing or too short
     */
    static SmallObjectDiskStore read(Path directory, Manifest manifest, FileOpener opener, CapacityLimits limits)
            throws IOException {
        SmallObjectDiskStore store = new SmallObjectDiskStore(directory, manifest, opener, limits);
        try {
            store.readFiles();
            return store;
        } catch (IOException e) {
            store.close();
            throw e;
        }
    }

    private synchronized void readFiles() throws IOException {
        NavigableSet<Long> numbers = fileNumbers();
        for (long number : numbers) {
            newestNumber = number;
            ObjectPackFile file = openFile(number);
            for (PackedObject object : file.readAll(number == numbers.last())) {
                addToIndex(object);
            }
            // Never append behind damage: an older release would take it for the torn end of the newest file.
            newest = Optional.of(file).filter(found -> found.damage().isEmpty());
        }
    }

    /** Returns the numbers of the files that exist, and of those that must exist. */
    private NavigableSet<Long> fileNumbers() throws IOException {
        List<String> names = new ArrayList<>(ObjectPackFile.namesIn(manifest));
        names.addAll(fileNames());
        return names.stream()
                .filter(name -> FILE_NAME.matcher(name).matches())
                .map(Long::valueOf)
                .collect(toCollection(TreeSet::new));
    }

    private List<String> fileNames() throws IOException {
        if (Files.notExists(directory)) {
            return List.of();
        }
        try (Stream<Path> paths = Files.list(directory)) {
            return paths.map(path -> path.getFileName().toString()).toList();
        }
    }

    /** Of two copies of an object, keeps the newer one, unless it is damaged. */
    private void addToIndex(PackedObject object) throws IOException {
        if (contains(object.key()) && !object.file().isIntact(object)) {
            oldCopies.add(object);
        } else {
            index.put(object.key(), object).ifPresent(oldCopies::add);
        }
    }

    /** Removes the torn end of the newest file, and the duplicates that a crash has left. Call it before any write. */
    synchronized void startWriting() throws IOException {
        DirectorySync.createDirectories(directory);
        for (ObjectPackFile file : files) {
            file.damage().forEach(LOG::error);
            file.recover();
        }
        deleteFromFiles(oldCopies);
        oldCopies.clear();
        removeUnusedFiles();
    }

    private ObjectPackFile openFile(long number) throws IOException {
        ObjectPackFile file = new ObjectPackFile(opener.open(directory.resolve(Long.toString(number))), manifest);
        files.add(file);
        return file;
    }

    /** Reads all objects, and describes each damaged place. */
    synchronized List<String> findDamage() {
        try {
            for (PackedObject object : index.values()) {
                object.file().isIntact(object);
            }
        } catch (IOException e) {
            throw unavailable(Effect.NONE, Kind.OUTAGE, "cannot read objects", e);
        }
        return files.stream().flatMap(file -> file.damage().stream()).sorted().toList();
    }

    /** Returns the files with a part so damaged that it is unknown which objects it held. */
    List<Path> filesWithLostObjects() {
        return Stream.concat(
                        files.stream().filter(ObjectPackFile::hasLostObjects).map(ObjectPackFile::path), keptFiles())
                .sorted()
                .toList();
    }

    Stream<Path> keptFiles() {
        try {
            return fileNames().stream()
                    .filter(name -> name.endsWith(ObjectPackFile.DAMAGED_SUFFIX))
                    .map(directory::resolve);
        } catch (IOException e) {
            throw unavailable(Effect.NONE, Kind.OUTAGE, "cannot list objects", e);
        }
    }

    /** Returns whether the store has reached its maximum number of objects or files. */
    boolean isFull() {
        return index.size() >= limits.objects() || files.size() >= limits.files();
    }

    boolean contains(String key) {
        return index.get(key).isPresent();
    }

    /**
     * Stores and fsyncs objects, replacing those with the same keys. If this method fails, the new objects are not
     * visible, but some may appear after crash recovery.
     */
    synchronized void put(Map<String, Bytes> contents) {
        try {
            add(contents, Optional.empty());
        } catch (IOException e) {
            throw unavailable(Effect.NONE, Kind.DISK, "cannot write objects", e);
        }
    }

    /** Appends objects to the newest file. If a key already exists, reads return the new content from now on. */
    private void add(Map<String, Bytes> contents, Optional<ObjectPackFile> movedFrom) throws IOException {
        if (contents.isEmpty()) {
            return;
        }
        if (newest.isEmpty() || newest.get().sizeBytes() >= limits.fileBytes()) {
            startFile();
        }
        if (movedFrom.isPresent()) {
            FileModes.narrow(newest.get().path(), movedFrom.get().path());
        }
        newest.get().add(contents).forEach(object -> index.put(object.key(), object));
    }

    private void startFile() throws IOException {
        if (closed) {
            throw new IOException("the store is closed");
        }
        Path model = newest.map(ObjectPackFile::path).orElse(directory.resolveSibling(DiskObjectStore.ITEM_FILE));
        if (newest.isPresent()) {
            // A failed write may have left incomplete data at the end of the current file. Remove it before starting
            // the next file: at startup, only the newest file may end with incomplete data.
            newest.get().removeUnsynced();
            newest = Optional.empty();
        }
        newestNumber++;
        FileModes.prepare(directory.resolve(Long.toString(newestNumber)), model);
        ObjectPackFile file = openFile(newestNumber);
        file.create();
        FileModes.copy(file.path(), model);
        newest = Optional.of(file);
    }

    /** Deletes the objects with these keys. Ignores keys that do not exist. */
    synchronized void delete(List<String> keys) {
        List<PackedObject> objects = keys.stream()
                .distinct()
                .map(index::get)
                .flatMap(Optional::stream)
                .toList();
        try {
            // A failed write may have left another copy of one of these objects at the end of the newest file. Remove
            // it first. Otherwise crash recovery could find that copy, and bring the deleted object back.
            if (newest.isPresent()) {
                newest.get().removeUnsynced();
            }
            removeUnusedFiles();
            deleteFromFiles(objects);
        } catch (IOException e) {
            throw unavailable(Effect.UNKNOWN, Kind.DISK, "cannot delete objects", e);
        }
        freeSpace();
    }

    private void deleteFromFiles(List<PackedObject> objects) throws IOException {
        Map<ObjectPackFile, List<PackedObject>> byFile = objects.stream().collect(groupingBy(PackedObject::file));
        for (Map.Entry<ObjectPackFile, List<PackedObject>> entry : byFile.entrySet()) {
            entry.getKey().delete(entry.getValue());
            // After a crash, an object can be on disk twice, and the start deletes one copy. The index entry of the
            // other copy must stay. So remove an entry only if it points to the copy that was just deleted.
            for (PackedObject object : entry.getValue()) {
                if (index.get(object.key()).equals(Optional.of(object))) {
                    index.remove(object.key());
                }
            }
        }
    }

    /** Reclaims the disk space of files that are more than half unused. I/O errors are logged, not thrown. */
    private void freeSpace() {
        try {
            // On a full disk, this frees the space for the copies.
            removeUnusedFiles();
            for (ObjectPackFile file : files) {
                if (file.usedBytes() < file.sizeBytes() / 2 && !file.hasDamagedObjects()) {
                    moveObjects(file);
                }
            }
            removeUnusedFiles();
        } catch (IOException e) {
            LOG.warn("could not free the disk space of deleted objects", e);
        }
    }

    /** Copies a file's live objects to the newest file, so that the old file can be removed. */
    private void moveObjects(ObjectPackFile file) throws IOException {
        if (newest.filter(file::equals).isPresent()) {
            startFile();
        }
        Map<String, Bytes> contents = new LinkedHashMap<>();
        if (file.usedBytes() > 0) {
            for (PackedObject object : index.values()) {
                if (object.file().equals(file)) {
                    if (!file.isIntact(object)) {
                        return;
                    }
                    contents.put(object.key(), file.read(object, 0, object.sizeBytes()));
                }
            }
        }
        add(contents, Optional.of(file));
        file.setUnused();
    }

    /** Moves the live objects out of each file that has deleted ones or damage, and removes it. A damaged object keeps its file. */
    void eraseDeleted(BooleanSupplier goesOn, LongConsumer checkFreeSpace) throws IOException {
        for (ObjectPackFile file : retireFilesWithDeletedObjects()) {
            while (true) {
                if (!goesOn.getAsBoolean()) {
                    return;
                }
                // Half a copy would only take more space.
                checkFreeSpace.accept(file.usedBytes());
                // This search needs no lock, so writes get their turn.
                List<PackedObject> live = index.values().stream()
                        .filter(object -> object.file().equals(file))
                        .toList();
                if (!moveSome(file, live)) {
                    break;
                }
            }
        }
    }

    /** Returns these files, which get no more objects. Small copies come first, and make room for larger ones. */
    private synchronized List<ObjectPackFile> retireFilesWithDeletedObjects() throws IOException {
        List<ObjectPackFile> found = files.stream()
                .filter(file ->
                        file.usedBytes() < file.sizeBytes() || !file.damage().isEmpty())
                .filter(file -> !file.hasDamagedObjects())
                .sorted(Comparator.comparingLong(ObjectPackFile::usedBytes))
                .toList();
        if (newest.filter(found::contains).isPresent()) {
            startFile();
        }
        return found;
    }

    /** Returns whether the file needs another call. */
    private synchronized boolean moveSome(ObjectPackFile file, List<PackedObject> live) throws IOException {
        if (live.isEmpty()) {
            file.setUnused();
            removeUnusedFiles();
            return false;
        }
        Map<String, Bytes> contents = new LinkedHashMap<>();
        List<PackedObject> moved = new ArrayList<>();
        long bytes = 0;
        for (PackedObject object : live) {
            if (bytes < ERASE_STEP_BYTES
                    && index.get(object.key()).equals(Optional.of(object))
                    && file.isIntact(object)) {
                contents.put(object.key(), file.read(object, 0, object.sizeBytes()));
                moved.add(object);
                bytes += object.sizeBytes();
            }
        }
        add(contents, Optional.of(file));
        deleteFromFiles(moved);
        return !file.hasDamagedObjects();
    }

    private void removeUnusedFiles() throws IOException {
        for (ObjectPackFile file : List.copyOf(files)) {
            if (file.usedBytes() == 0 && newest.filter(file::equals).isEmpty()) {
                file.remove();
                files.remove(file);
            }
        }
    }

    /** Reads a part of an object. Returns empty if the object does not exist. */
    Optional<Bytes> get(String key, long position, int length) {
        return read(key, object -> object.file().read(object, position, length));
    }

    /** Reads a part of an object into a buffer. Returns false if the object does not exist. */
    boolean readInto(String key, long position, ByteBuffer target) {
        return read(key, object -> object.file().readInto(object, position, target))
                .isPresent();
    }

    private interface PackedObjectRead<T> {
        T from(PackedObject object) throws IOException;
    }

    private <T> Optional<T> read(String key, PackedObjectRead<T> read) {
        Optional<PackedObject> object = index.get(key);
        while (object.isPresent()) {
            try {
                return Optional.of(read.from(object.get()));
            } catch (IOException e) {
                Optional<PackedObject> current = index.get(key);
                if (current.equals(object)) {
                    throw unavailable(Effect.NONE, Kind.OUTAGE, "cannot read object " + key, e);
                }
                // Another thread has moved or deleted the object during the read. Retry at its new location, if any.
                object = current;
            }
        }
        return Optional.empty();
    }

    List<StoredObject> list(String prefix, String after, int limit) {
        return index.list(new ObjectLister(prefix, after, limit), PackedObject::sizeBytes);
    }

    /** Waits until the running write has ended, and then closes all files. Later calls fail. */
    @Override
    public synchronized void close() throws IOException {
        closed = true;
        for (ObjectPackFile file : files) {
            file.close();
        }
    }

    private static StoreUnavailableException unavailable(Effect effect, Kind kind, String message, IOException cause) {
        return new StoreUnavailableException(effect, kind, message + ": " + cause, cause);
    }
}
