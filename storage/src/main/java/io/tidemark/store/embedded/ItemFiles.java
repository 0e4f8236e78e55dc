package io.tidemark.store.embedded;

import io.tidemark.record.Bytes;
import io.tidemark.store.ItemKey;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Effect;
import io.tidemark.store.StoreUnavailableException.Kind;
import io.tidemark.store.embedded.EmbeddedDatabaseSerializers.EncodedItem;
import io.tidemark.store.embedded.files.DamagedFileException;
import io.tidemark.store.embedded.files.DirectorySync;
import io.tidemark.store.embedded.files.FileOpener;
import io.tidemark.store.embedded.files.Manifest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.MVStoreException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files in which the items are durable: the database, and the journal of the writes since its last checkpoint. Not
 * thread-safe.
 *
 * <p>{@link #read} checks the files and replays the journal in memory. No file changes before {@link #startWriting}.
 */
final class ItemFiles {
    static final String DATABASE = "items.mv";
    static final String DATABASE_JOURNAL = "items.mv.journal";
    static final String WRITES = "items.mv.writes";
    static final List<String> NAMES = List.of(DATABASE, DATABASE_JOURNAL, WRITES);

    /** The format of a database that was never written. */
    static final int NO_FORMAT = 0;

    /** The format of the release with stored layout 1. It has no {@link #WRITES}. */
    static final int FIRST_FORMAT = 1;

    /** The format of directories with a {@link Manifest}. A release refuses a format above its own. */
    static final int FORMAT = 4;

    /** The manifest's entry for the number of the last journal entry that was synced. */
    private static final String ACKNOWLEDGED = WRITES;

    /** The manifest's entry for the number of the last journal entry that the database contains. */
    private static final String CHECKPOINTED = "checkpoint";

    /** If less than this percentage of the database file is in use, each checkpoint defragments a part of the file. */
    private static final int COMPACTION_FILL_PERCENT = 60;

    private static final int COMPACTION_BYTES = 2 * 1024 * 1024;

    private static final Logger LOG = LoggerFactory.getLogger(ItemFiles.class);

    private final Path directory;
    private final CrashSafeMvStoreFile database;
    private final MVStore store;
    private final Journal journal;
    private final Manifest manifest;
    private boolean writes;

    private ItemFiles(
            Path directory, CrashSafeMvStoreFile database, MVStore store, Journal journal, Manifest manifest) {
        this.directory = directory;
        this.database = database;
        this.store = store;
        this.journal = journal;
        this.manifest = manifest;
    }

    /**
     * Opens the files of a directory, which may be empty.
     *
     * @param journalBytes a checkpoint begins when the journal has this size
     * @throws DamagedFileException if an acknowledged write may be missing or changed
     * @throws DataDirectoryException if a newer release wrote the files
     */
    static ItemFiles read(Path directory, Manifest manifest, FileOpener opener, int journalBytes) throws IOException {
        Path path = directory.resolve(DATABASE);
        if (Files.notExists(path) && (manifest.get(DATABASE).isPresent() || hasBytes(directory, DATABASE_JOURNAL))) {
            throw new DamagedFileException(path, "is missing");
        }
        Journal journal = new Journal(opener.open(directory.resolve(WRITES)), journalBytes);
        try {
            CrashSafeFile file = CrashSafeFile.open(path, directory.resolve(DATABASE_JOURNAL), manifest, opener);
            return read(directory, file, journal, manifest);
        } catch (IOException | RuntimeException e) {
            journal.close();
            throw e;
        }
    }

    private static ItemFiles read(Path directory, CrashSafeFile file, Journal journal, Manifest manifest)
            throws IOException {
        Path path = directory.resolve(DATABASE);
        try {
            CrashSafeMvStoreFile database = CrashSafeMvStoreFile.open(path, file);
            MVStore store = EmbeddedDatabaseSerializers.open(new MVStore.Builder().adoptFileStore(database));
            ItemFiles files = new ItemFiles(directory, database, store, journal, manifest);
            files.checkFormat();
            if (manifest.get(DATABASE).isEmpty()) {
                DatabaseCheck.run(path, file, store);
            }
            files.replay();
            return files;
        } catch (IOException | DataDirectoryException e) {
            file.close();
            throw e;
        } catch (RuntimeException | AssertionError e) {
            // MVStore trusts its file, so damage can cause any failure.
            file.close();
            throw new DamagedFileException(path, "is damaged (" + e + ")");
        }
    }

    private static boolean hasBytes(Path directory, String name) {
        return directory.resolve(name).toFile().length() > 0;
    }

    private void checkFormat() throws DamagedFileException {
        if (format() > FORMAT) {
            throw new DataDirectoryException("data directory " + directory + " has file format " + format()
                    + "; this release reads format " + FORMAT + ". Run the release that wrote it, or a later one.");
        }
        if (format() == NO_FORMAT && hasBytes(directory, WRITES)) {
            throw lostDatabase(directory);
        }
        if (format() > FIRST_FORMAT && format() < FORMAT && Files.notExists(directory.resolve(WRITES))) {
            throw new DamagedFileException(directory.resolve(WRITES), "is missing");
        }
    }

    /** Returns the error for a database without content, although other files show that the directory was in use. */
    static DamagedFileException lostDatabase(Path directory) {
        Path path = directory.resolve(DATABASE);
        return new DamagedFileException(path, Files.exists(path) ? "has lost its content" : "is missing");
    }

    private void replay() throws IOException {
        MVMap<ItemKey, EncodedItem> items = EmbeddedDatabaseSerializers.items(store);
        journal.readAll(entry -> {
            PendingItemChanges changes = new PendingItemChanges(items);
            changes.decode(entry);
            changes.apply();
        });
        if (manifest.get(ACKNOWLEDGED).isEmpty() || manifest.get(CHECKPOINTED).isEmpty()) {
            journal.checkNoEntryFollows();
        } else {
            long acknowledged = manifest.get(ACKNOWLEDGED).orElseThrow();
            long found = journal.isEmpty() ? manifest.get(CHECKPOINTED).orElseThrow() : journal.lastNumber();
            if (found < acknowledged) {
                throw journal.damaged("lacks the last " + (acknowledged - found) + " acknowledged writes");
            }
        }
        journal.continueAfter(Math.max(
                manifest.get(ACKNOWLEDGED).orElse(0L),
                manifest.get(CHECKPOINTED).orElse(0L)));
    }

    MVStore store() {
        return store;
    }

    int format() {
        return store.getStoreVersion();
    }

    Path path() {
        return directory.resolve(DATABASE);
    }

    /**
     * Completes the recovery after a crash, and allows writes.
     *
     * @param format the format that the files have from now on
     */
    void startWriting(int format) throws IOException {
        database.create();
        journal.create();
        DirectorySync.syncDirectory(directory);
        try {
            // The manifest begins only after the new format is durable, because an older release would not update it.
            if (format != format()) {
                store.setStoreVersion(format);
                checkpoint();
            }
            if (format == FORMAT) {
                manifest.startWriting();
            }
            checkpoint();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        writes = true;
    }

    /**
     * Appends an entry to the journal and syncs it.
     *
     * @throws StoreUnavailableException if the disk is full or broken
     */
    void write(Bytes entry) {
        if (!writes) {
            throw new IllegalStateException("data directory " + directory + " is open only for reading");
        }
        Effect effect = Effect.NONE;
        try {
            if (!journal.hasRoomFor(entry)) {
                checkpoint();
            }
            journal.write(entry);
            effect = Effect.UNKNOWN;
            journal.sync();
        } catch (IOException | UncheckedIOException | MVStoreException e) {
            throw new StoreUnavailableException(
                    effect, Kind.DISK, "cannot write item file " + path() + ": " + e.getMessage(), e);
        }
        manifest.raise(ACKNOWLEDGED, journal.lastNumber());
    }

    /**
     * Writes all changes to the database file, and clears the journal. If this fails, the changes stay in memory and in
     * the journal.
     */
    private void checkpoint() throws IOException {
        store.commit();
        database.flush();
        manifest.raise(ACKNOWLEDGED, journal.lastNumber());
        manifest.set(CHECKPOINTED, journal.lastNumber());
        journal.clear();
        store.compact(COMPACTION_FILL_PERCENT, COMPACTION_BYTES);
    }

    /** Writes a last checkpoint, if writes are allowed, and closes the files. */
    void close() {
        try {
            if (writes) {
                checkpoint();
                journal.freeSpace();
                // Pass 0 to skip MVStore's file compaction on close. That compaction can throw an AssertionError.
                store.close(0);
            }
        } catch (IOException | UncheckedIOException | MVStoreException e) {
            LOG.warn("could not write the item file when closing it; no acknowledged write is lost", e);
        } finally {
            closeImmediately();
        }
    }

    void closeImmediately() {
        store.closeImmediately();
        try {
            journal.close();
        } catch (IOException e) {
            LOG.warn("could not close the journal of the item file", e);
        }
    }
}
