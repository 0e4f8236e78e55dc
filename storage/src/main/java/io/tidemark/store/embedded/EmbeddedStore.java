package io.tidemark.store.embedded;

import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.embedded.files.DirectorySync;
import io.tidemark.store.embedded.objects.DiskObjectStore;
import io.tidemark.store.embedded.objects.MemoryObjectStore;
import io.tidemark.store.embedded.objects.StoreMemoryLimiter;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens an item store and an object store that do not need AWS. They keep their data in a local directory or in memory.
 * Thread-safe.
 */
public final class EmbeddedStore implements AutoCloseable {
    private static final String ITEM_FILE = "items.mv";

    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedStore.class);

    private final EmbeddedItemStore items;
    private final ObjectStore objects;
    private final Closeable files;

    /**
     * Wraps two stores that are already open.
     *
     * @param files a handle whose {@code close()} closes the object store's files and unlocks the data directory
     */
    private EmbeddedStore(EmbeddedItemStore items, ObjectStore objects, Closeable files) {
        this.items = items;
        this.objects = objects;
        this.files = files;
    }

    /**
     * Opens the stores in a local directory. Creates the directory if it does not exist. The stores contain all
     * acknowledged writes, even if the previous process has crashed.
     *
     * @throws DataDirectoryException if another process uses the directory, if it is not writable, or if it is damaged
     */
    public static EmbeddedStore open(Path path) {
        DataDirectoryLock lock = DataDirectoryLock.lock(path);
        try {
            DiskObjectStore objects = DiskObjectStore.open(lock.path());
            EmbeddedItemStore items = openItems(lock.path(), objects);
            return new EmbeddedStore(items, objects, () -> {
                try (lock) {
                    objects.close();
                }
            });
        } catch (IOException e) {
            lock.close();
            throw new DataDirectoryException("cannot open data directory " + path + ": " + e, e);
        } catch (RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    /** Opens the item store. If this fails, closes the object store. */
    private static EmbeddedItemStore openItems(Path directory, DiskObjectStore objects) throws IOException {
        try {
            EmbeddedItemStore items = EmbeddedItemStore.open(directory.resolve(ITEM_FILE), objects::sync);
            DirectorySync.syncDirectory(directory);
            return items;
        } catch (IOException | RuntimeException e) {
            objects.close();
            throw e;
        }
    }

    /** Returns whether this directory already contains stored data from an earlier start. */
    public static boolean isIn(Path path) {
        return Files.exists(path.resolve(ITEM_FILE));
    }

    /** Opens in-memory stores. They reject writes once they fill about half of the heap. */
    public static EmbeddedStore inMemory() {
        StoreMemoryLimiter memory = StoreMemoryLimiter.ofThisProcess();
        return new EmbeddedStore(EmbeddedItemStore.inMemory(memory), new MemoryObjectStore(memory), () -> {});
    }

    public ItemStore items() {
        return items;
    }

    public ObjectStore objects() {
        return objects;
    }

    /** Waits until all running writes are stored, and then unlocks the directory for other processes. */
    @Override
    public void close() {
        try (files) {
            items.close();
        } catch (IOException e) {
            LOG.warn("could not close the files of the object store; no acknowledged write is lost", e);
        }
    }
}
