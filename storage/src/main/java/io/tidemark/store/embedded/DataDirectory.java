package io.tidemark.store.embedded;

import io.tidemark.store.embedded.files.DamagedFileException;
import io.tidemark.store.embedded.files.DirectorySync;
import io.tidemark.store.embedded.files.Manifest;
import io.tidemark.store.embedded.files.UninterruptibleFile;
import io.tidemark.store.embedded.objects.DiskObjectStore;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The open files of a data directory. It opens in two phases: the first reads and checks all files, and only the second
 * may change them. So a directory that is refused stays as it is.
 */
final class DataDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(DataDirectory.class);

    private final Path path;
    private final Manifest manifest;
    private final DiskObjectStore objects;
    private final ItemFiles itemFiles;
    private final EmbeddedItemStore items;

    /** All that must be closed, in that order. */
    private final Deque<Closeable> opened;

    private Optional<Path> copyOfItemFiles = Optional.empty();

    /** The second phase of opening a directory. */
    interface Start {
        void run(DataDirectory directory) throws IOException;
    }

    private DataDirectory(Path path, Deque<Closeable> opened) throws IOException {
        this.path = path;
        this.opened = opened;
        this.manifest = Manifest.read(path, UninterruptibleFile::new);
        opened.push(manifest);
        this.objects = DiskObjectStore.read(path, manifest);
        opened.push(objects);
        this.itemFiles = ItemFiles.read(path, manifest, UninterruptibleFile::new, Journal.MAX_BYTES);
        this.items = EmbeddedItemStore.beside(objects, itemFiles);
        opened.push(items::close);
        if (itemFiles.format() == ItemFiles.NO_FORMAT
                && !objects.list("", "", 1).isEmpty()) {
            throw ItemFiles.lostDatabase(path);
        }
    }

    /** Opens a locked directory. Releases the lock if that fails. */
    static DataDirectory open(DataDirectoryLock lock, Start start) {
        return open(lock.path(), lock::close, start);
    }

    static DataDirectory open(Path path, Closeable lock, Start start) {
        Deque<Closeable> opened = new ArrayDeque<>();
        opened.push(lock);
        try {
            if (Files.exists(path.resolve(DirectoryRestore.COMMITTED))) {
                throw new DataDirectoryException(
                        "a restore of data directory " + path + " was interrupted: run `tidemark restore` again");
            }
            DataDirectory directory = new DataDirectory(path, opened);
            start.run(directory);
            return directory;
        } catch (DamagedFileException e) {
            close(opened);
            throw new DataDirectoryException(e);
        } catch (IOException e) {
            close(opened);
            throw new DataDirectoryException("cannot open data directory " + path + ": " + e, e);
        } catch (RuntimeException e) {
            close(opened);
            throw e;
        }
    }

    /** Allows writes. The directory keeps its format, so the release that wrote it can still open it. */
    void startWriting() throws IOException {
        if (itemFiles.format() == ItemFiles.FIRST_FORMAT) {
            throw new DataDirectoryException("data directory " + path
                    + " has layout 1, and was not changed. To convert it, run `tidemark migrate --data " + path + "`.");
        }
        DirectoryRestore.deleteDraft(path);
        startWriting(itemFiles.format() == ItemFiles.NO_FORMAT ? ItemFiles.FORMAT : itemFiles.format());
    }

    /** Allows writes, and gives the directory the format of this release. */
    void upgrade() throws IOException {
        DirectoryRestore.deleteDraft(path);
        if (itemFiles.format() != ItemFiles.NO_FORMAT && itemFiles.format() < ItemFiles.FORMAT) {
            copyOfItemFiles = Optional.of(ItemFileCopy.create(path));
        }
        startWriting(ItemFiles.FORMAT);
    }

    private void startWriting(int format) throws IOException {
        if (itemFiles.format() == ItemFiles.FORMAT
                && manifest.get(ItemFiles.DATABASE).isEmpty()) {
            LOG.warn(
                    "file {} is missing or empty, so some kinds of data loss cannot be detected at"
                            + " this startup; recreating the file",
                    path.resolve(Manifest.FILE_NAME));
        }
        itemFiles.startWriting(format);
        objects.startWriting();
        DirectorySync.syncDirectory(path);
    }

    EmbeddedItemStore items() {
        return items;
    }

    DiskObjectStore objects() {
        return objects;
    }

    Optional<Path> copyOfItemFiles() {
        return copyOfItemFiles;
    }

    synchronized void close() {
        close(opened);
    }

    private static void close(Deque<Closeable> opened) {
        while (!opened.isEmpty()) {
            try {
                opened.pop().close();
            } catch (IOException e) {
                LOG.warn("could not close a file of the data directory; no acknowledged write is lost", e);
            }
        }
    }
}
