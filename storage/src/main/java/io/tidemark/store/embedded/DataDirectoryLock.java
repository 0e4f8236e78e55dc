package io.tidemark.store.embedded;

import io.tidemark.store.embedded.files.DirectorySync;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Locks the directory in which a store keeps its data, so that no other store can use it. The operating system releases
 * the lock when the process ends, even after a crash.
 */
final class DataDirectoryLock implements AutoCloseable {
    private static final String LOCK_FILE = "lock";

    /**
     * The data directories that this process has locked. This set detects a second attempt without opening the lock
     * file again. On Linux and macOS, closing that second file handle would release the first lock.
     */
    private static final Set<Path> OPEN = ConcurrentHashMap.newKeySet();

    private final Path path;
    private final Optional<FileChannel> lockFile;

    private DataDirectoryLock(Path path, Optional<FileChannel> lockFile) {
        this.path = path;
        this.lockFile = lockFile;
    }

    /**
     * Locks a data directory, so that no other store can use it. Creates the directory if it does not exist.
     * A new or empty directory gets the mode 700.
     *
     * @throws DataDirectoryException if another store uses the directory, or if the process cannot write to it
     */
    static DataDirectoryLock lock(Path directory) {
        Path path = create(directory);
        if (!Files.isWritable(path)) {
            throw new DataDirectoryException("data directory " + path + " is not writable");
        }
        keepOthersOutIfNew(path);
        return lock(path, false);
    }

    /** A directory with files keeps the mode that its operator has chosen. */
    private static void keepOthersOutIfNew(Path path) {
        try (Stream<Path> files = Files.list(path)) {
            if (files.findAny().isEmpty()) {
                Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwx------"));
            }
        } catch (IOException | UnsupportedOperationException expected) {
            // The directory is another user's, as a mounted volume can be, or its file system has no modes.
        }
    }

    /**
     * Locks an existing data directory against processes that write. Changes nothing in it.
     *
     * @throws DataDirectoryException if a store writes to the directory
     */
    static DataDirectoryLock lockForReading(Path directory) {
        try {
            return lock(directory.toRealPath(), true);
        } catch (IOException e) {
            throw new DataDirectoryException("cannot open data directory " + directory + ": " + e, e);
        }
    }

    private static DataDirectoryLock lock(Path path, boolean shared) {
        if (!OPEN.add(path)) {
            throw new DataDirectoryException("data directory " + path + " is already open in this process");
        }
        try {
            // Without a lock file, no process uses the directory.
            boolean isUnused = shared && Files.notExists(path.resolve(LOCK_FILE));
            return new DataDirectoryLock(path, isUnused ? Optional.empty() : Optional.of(openLockFile(path, shared)));
        } catch (RuntimeException e) {
            OPEN.remove(path);
            throw e;
        }
    }

    Path path() {
        return path;
    }

    @Override
    public void close() {
        try {
            if (lockFile.isPresent()) {
                lockFile.get().close();
            }
        } catch (IOException e) {
            throw new DataDirectoryException("cannot unlock data directory " + path, e);
        } finally {
            OPEN.remove(path);
        }
    }

    private static Path create(Path directory) {
        try {
            DirectorySync.createDirectories(directory);
            return directory.toRealPath();
        } catch (FileAlreadyExistsException e) {
            throw new DataDirectoryException(e.getFile() + " is a file, not a directory", e);
        } catch (IOException e) {
            throw new DataDirectoryException("cannot create data directory " + directory + ": " + e, e);
        }
    }

    private static FileChannel openLockFile(Path path, boolean shared) {
        try {
            Path file = path.resolve(LOCK_FILE);
            FileChannel channel = shared
                    ? FileChannel.open(file, StandardOpenOption.READ)
                    : FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            if (tryLock(channel, shared)) {
                return channel;
            }
            channel.close();
        } catch (IOException e) {
            throw new DataDirectoryException("cannot lock data directory " + path + ": " + e, e);
        }
        throw new DataDirectoryException("data directory " + path + " is in use by another process: stop it first");
    }

    private static boolean tryLock(FileChannel channel, boolean shared) throws IOException {
        try {
            FileLock lock = channel.tryLock(0, Long.MAX_VALUE, shared);
            return lock != null && lock.isValid();
        } catch (OverlappingFileLockException _) {
            return false;
        }
    }
}
