package io.tidemark.store.embedded.objects;

import io.tidemark.common.Bytes;
import io.tidemark.concurrent.LruCache;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.ObjectWriter;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Effect;
import io.tidemark.store.StoreUnavailableException.Kind;
import io.tidemark.store.StoredObject;
import io.tidemark.store.embedded.files.DirectorySync;
import io.tidemark.store.embedded.files.FileModes;
import io.tidemark.store.embedded.files.UninterruptibleFile;
import java.io.Closeable;
import java.io.FileNotFoundException;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.Stream;

/**
 * Stores each object as a file in a local directory. The object's key is the path of the file. Thread-safe. No other
 * store may use the same directories.
 *
 * <p>The store creates an object in three steps:
 *
 * <ol>
 *   <li>Write the content to a temporary file, and sync it.
 *   <li>Link the file to its final name. This fails if a file with this name exists.
 *   <li>Sync the directory, so that the new name survives a crash.
 * </ol>
 */
final class FilePerObjectStore implements ObjectStore, Closeable {
    private static final int MAX_DURABLE_DIRECTORIES = 10_000;

    private final Path root;
    private final Path temporary;
    private final Path model;
    private final AtomicLong temporaryFiles = new AtomicLong();
    private final IdleFiles idleFiles = new IdleFiles();

    /** Directories that are known to be durable. Creating an object in one needs no fsync of its parent directories. */
    private final LruCache<Path, Boolean> durableDirectories = new LruCache<>(MAX_DURABLE_DIRECTORIES);

    /** Makes sure that no thread deletes an empty directory while another thread creates a file in it. */
    private final ReadWriteLock directoryLock = new ReentrantReadWriteLock();

    /** @param temporary directory for temporary files. It must be in the same file system as {@code root}. */
    FilePerObjectStore(Path root, Path temporary) {
        this.root = root;
        this.model = root.resolveSibling(DiskObjectStore.ITEM_FILE);
        this.temporary = temporary;
    }

    /** Creates the directories. Deletes temporary files that a crashed process has left. */
    void startWriting() throws IOException {
        DirectorySync.createDirectories(root);
        DirectorySync.createDirectories(temporary);
        try (Stream<Path> leftovers = Files.list(temporary)) {
            for (Path leftover : leftovers.toList()) {
                Files.delete(leftover);
            }
        }
    }

    @Override
    public boolean putIfAbsent(String key, Bytes content) {
        try (ObjectWriter writer = write(key)) {
            writer.append(content);
            return writer.commitIfAbsent();
        }
    }

    @Override
    public ObjectWriter write(String key) {
        Path target = path(key);
        try {
            return new FileObjectWriter(target, temporary.resolve(Long.toString(temporaryFiles.incrementAndGet())));
        } catch (IOException e) {
            throw unavailable(Effect.NONE, Kind.DISK, "cannot write object " + key, e);
        }
    }

    boolean contains(String key) {
        return Files.isRegularFile(path(key));
    }

    @Override
    public Optional<Bytes> get(String key, long position, int length) {
        ObjectStore.checkRange(position, length);
        return read(key, file -> {
            int available = (int) Math.max(0, Math.min(length, file.length() - position));
            byte[] bytes = new byte[available];
            return Bytes.wrap(bytes).slice(0, file.read(position, bytes));
        });
    }

    @Override
    public boolean readInto(String key, long position, ByteBuffer target) {
        ObjectStore.checkRange(position, target.remaining());
        return read(key, file -> file.read(position, target)).isPresent();
    }

    private interface FileRead<T> {
        T from(UninterruptibleFile file) throws IOException;
    }

    private <T> Optional<T> read(String key, FileRead<T> read) {
        try {
            long deletionsBefore = idleFiles.deletions();
            Optional<UninterruptibleFile> idle = idleFiles.take(key);
            UninterruptibleFile file = idle.isPresent() ? idle.get() : UninterruptibleFile.forReading(path(key));
            try {
                return Optional.of(read.from(file));
            } finally {
                idleFiles.putBack(key, file, deletionsBefore);
            }
        } catch (FileNotFoundException | NoSuchFileException e) {
            Path path = path(key);
            // Java also throws this exception if the process has too many open files, so check whether the file exists
            if (Files.notExists(path) || Files.isDirectory(path)) {
                return Optional.empty();
            }
            throw unavailable(Effect.NONE, Kind.OUTAGE, "cannot read object " + key, e);
        } catch (IOException e) {
            throw unavailable(Effect.NONE, Kind.OUTAGE, "cannot read object " + key, e);
        }
    }

    @Override
    public List<StoredObject> list(String prefix, String after, int limit) {
        ObjectStore.checkLimit(limit);
        try {
            return new ObjectLister(prefix, after, limit).of(root);
        } catch (IOException e) {
            throw unavailable(Effect.NONE, Kind.OUTAGE, "cannot list objects", e);
        }
    }

    @Override
    public void delete(List<String> keys) {
        Set<Path> changed = new HashSet<>();
        try {
            for (String key : keys) {
                Path path = path(key);
                if (Files.isRegularFile(path) && Files.deleteIfExists(path)) {
                    idleFiles.deleted(key);
                    changed.add(removeEmptyDirectories(parent(path)));
                }
            }
            syncAll(changed);
        } catch (IOException e) {
            throw unavailable(Effect.UNKNOWN, Kind.DISK, "cannot delete objects", e);
        }
    }

    @Override
    public void close() throws IOException {
        idleFiles.close();
    }

    Path path(String key) {
        return root.resolve(ObjectStore.checkKey(key));
    }

    /**
     * Gives a finished file its final name, so that readers see the object. Returns false if the name exists.
     *
     * <p>Calls fsync even if the name exists, because another thread may have just created it. Otherwise a crash could
     * lose an object that the caller believes is stored.
     */
    private boolean publish(Path file, Path target) throws IOException {
        directoryLock.readLock().lock();
        try {
            createDirectories(parent(target));
            boolean created = link(file, target);
            DirectorySync.syncDirectory(parent(target));
            return created;
        } finally {
            directoryLock.readLock().unlock();
        }
    }

    /**
     * Creates a directory so that it survives a crash. An existing directory needs the fsync too: another thread may
     * have just created it.
     */
    private void createDirectories(Path directory) throws IOException {
        if (directory.equals(root) || durableDirectories.get(directory).isPresent()) {
            return;
        }
        createDirectories(parent(directory));
        Files.createDirectories(directory);
        DirectorySync.syncDirectory(parent(directory));
        durableDirectories.put(directory, true);
    }

    private static boolean link(Path file, Path target) throws IOException {
        try {
            Files.createLink(target, file);
            return true;
        } catch (FileAlreadyExistsException _) {
            return false;
        }
    }

    /**
     * Deletes the directory if it is empty. Then does the same with its parent, and so on. Returns the first directory
     * that is not empty.
     */
    private Path removeEmptyDirectories(Path directory) throws IOException {
        directoryLock.writeLock().lock();
        try {
            Path current = directory;
            while (!current.equals(root)) {
                Files.deleteIfExists(current);
                durableDirectories.remove(current);
                current = parent(current);
            }
            return current;
        } catch (DirectoryNotEmptyException e) {
            return Path.of(e.getFile());
        } finally {
            directoryLock.writeLock().unlock();
        }
    }

    /**
     * Returns the parent directory of a path. The parent is never null, because the path is below the root directory of
     * the store.
     */
    private static Path parent(Path path) {
        return Objects.requireNonNull(path.getParent());
    }

    /**
     * Syncs directories in which files were deleted. Skips directories that another thread has deleted meanwhile,
     * because that thread syncs their parents.
     */
    private void syncAll(Set<Path> directories) throws IOException {
        directoryLock.readLock().lock();
        try {
            for (Path directory : directories) {
                if (Files.isDirectory(directory)) {
                    DirectorySync.syncDirectory(directory);
                }
            }
        } finally {
            directoryLock.readLock().unlock();
        }
    }

    private static StoreUnavailableException unavailable(Effect effect, Kind kind, String message, IOException cause) {
        return new StoreUnavailableException(effect, kind, message + ": " + cause, cause);
    }

    /**
     * Writes an object to a temporary file. Readers do not see the object until {@link #commitIfAbsent} gives the file
     * its final name.
     */
    private final class FileObjectWriter implements ObjectWriter {
        private final Path target;
        private final Path file;
        private final FileOutputStream output;
        private boolean committed;

        private FileObjectWriter(Path target, Path file) throws IOException {
            this.target = target;
            this.file = file;
            FileModes.prepare(file, model);
            this.output = new FileOutputStream(file.toFile());
        }

        @Override
        public void append(Bytes part) {
            checkNotCommitted();
            try {
                output.write(part.toByteArray());
            } catch (IOException e) {
                throw unavailable(Effect.NONE, Kind.DISK, "cannot write object " + target, e);
            }
        }

        @Override
        public boolean commitIfAbsent() {
            checkNotCommitted();
            committed = true;
            try {
                FileModes.copy(file, model);
                output.getFD().sync();
            } catch (IOException e) {
                throw unavailable(Effect.NONE, Kind.DISK, "cannot sync object " + target, e);
            }
            try {
                return publish(file, target);
            } catch (IOException e) {
                throw unavailable(Effect.UNKNOWN, Kind.DISK, "cannot publish object " + target, e);
            }
        }

        /** Deletes the temporary file. If this fails, the store deletes the file when it is opened the next time. */
        @Override
        public void close() {
            try (output) {
                Files.deleteIfExists(file);
            } catch (IOException e) {
                throw unavailable(Effect.NONE, Kind.DISK, "cannot delete temporary file " + file, e);
            }
        }

        private void checkNotCommitted() {
            if (committed) {
                throw new IllegalStateException("object " + target + " is already committed");
            }
        }
    }
}
