package io.tidemark.store.embedded;

import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.embedded.objects.MemoryObjectStore;
import io.tidemark.store.embedded.objects.StoreMemoryLimiter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Opens an item store and an object store that do not need AWS. They keep their data in a local directory or in memory.
 * Thread-safe.
 */
public final class EmbeddedStore implements AutoCloseable {
    private final EmbeddedItemStore items;
    private final ObjectStore objects;
    private final Optional<DataDirectory> directory;

    private EmbeddedStore(EmbeddedItemStore items, ObjectStore objects, Optional<DataDirectory> directory) {
        this.items = items;
        this.objects = objects;
        this.directory = directory;
    }

    /**
     * Opens the stores in a local directory. Creates the directory if it does not exist. The stores contain all
     * acknowledged writes, even if the previous process has crashed. A directory of an older release keeps its format.
     *
     * @throws DataDirectoryException if another process uses the directory, if it is not writable, if it is damaged, if
     *     it needs {@code tidemark migrate}, or if a newer release wrote it. Its data is then unchanged.
     */
    public static EmbeddedStore open(Path path) {
        return of(DataDirectory.open(DataDirectoryLock.lock(path), DataDirectory::startWriting));
    }

    /**
     * Opens the stores like {@link #open}, and gives the files the format of this release, which older releases refuse.
     * Copies the item files of an older format first. Does not convert the items.
     *
     * @param check reads the items before any file changes. If it throws, the directory stays as it is.
     */
    public static EmbeddedStore openAndUpgrade(Path path, Consumer<ItemStore> check) {
        return of(DataDirectory.open(DataDirectoryLock.lock(path), directory -> {
            check.accept(directory.items());
            directory.upgrade();
        }));
    }

    /**
     * Opens the stores in an existing directory of any released format, and changes no byte of it. Writes fail.
     *
     * @throws DataDirectoryException if another process writes to the directory, if it is damaged, or if a newer
     *     release wrote it
     */
    public static EmbeddedStore openReadOnly(Path path) {
        return of(DataDirectory.open(DataDirectoryLock.lockForReading(path), _ -> {}));
    }

    static EmbeddedStore of(DataDirectory directory) {
        return new EmbeddedStore(directory.items(), directory.objects(), Optional.of(directory));
    }

    /** Returns whether this directory already contains stored data from an earlier start. */
    public static boolean isIn(Path path) {
        return ItemFiles.NAMES.stream().map(path::resolve).anyMatch(Files::exists);
    }

    /** Opens in-memory stores. They reject writes once they fill about half of the heap. */
    public static EmbeddedStore inMemory() {
        return inMemory(StoreMemoryLimiter.ofThisProcess());
    }

    /** Opens in-memory stores that reject writes before they need more than this many bytes of the heap. */
    public static EmbeddedStore inMemory(long limitBytes) {
        return inMemory(StoreMemoryLimiter.of(limitBytes));
    }

    private static EmbeddedStore inMemory(StoreMemoryLimiter memory) {
        return new EmbeddedStore(EmbeddedItemStore.inMemory(memory), new MemoryObjectStore(memory), Optional.empty());
    }

    public ItemStore items() {
        return items;
    }

    public ObjectStore objects() {
        return objects;
    }

    /** Returns where {@link #openAndUpgrade} has copied the item files; empty if they needed no upgrade. */
    public Optional<Path> copyOfItemFiles() {
        return directory.flatMap(DataDirectory::copyOfItemFiles);
    }

    /**
     * Reads all files in which objects are packed together, and describes each damaged place. Such damage does not
     * prevent the start: only reads of the damaged objects fail.
     */
    public List<String> findDamage() {
        return directory.map(opened -> opened.objects().findDamage()).orElse(List.of());
    }

    /** Describes the copies of damaged files that are no longer in use. */
    public List<String> keptFiles() {
        return directory.map(opened -> opened.objects().keptFiles()).orElse(List.of());
    }

    /**
     * Ends {@link ItemStore#eraseDeleted} early, now and in later calls. Call it before a stop waits for maintenance. The
     * next process erases the rest.
     */
    public void stopErasing() {
        items.stopErasing();
    }

    /** Waits until all running writes are stored, and then unlocks the directory for other processes. */
    @Override
    public void close() {
        directory.ifPresentOrElse(DataDirectory::close, items::close);
    }
}
