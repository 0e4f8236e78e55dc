package io.tidemark.store.embedded;

import io.tidemark.common.Bytes;
import io.tidemark.store.ItemKey;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Effect;
import io.tidemark.store.StoreUnavailableException.Kind;
import io.tidemark.store.embedded.EmbeddedDatabaseSerializers.EncodedItem;
import io.tidemark.store.embedded.files.DamagedFileException;
import io.tidemark.store.embedded.files.DirectorySync;
import io.tidemark.store.embedded.files.FileModes;
import io.tidemark.store.embedded.files.FileOpener;
import io.tidemark.store.embedded.files.Manifest;
import io.tidemark.store.embedded.objects.DiskObjectStore;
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
 *
 * <p>A checkpoint needs free space on the disk. Without it, writes go on into the reserve of the journal, so that users
 * can delete topics.
 */
final class ItemFiles {
    static final String DATABASE = DiskObjectStore.ITEM_FILE;
    static final String DATABASE_JOURNAL = "items.mv.journal";
    static final String WRITES = "items.mv.writes";
    static final String DRAFT = "items.mv.new";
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

    /** The journal's reserve is this fraction of its maximum size. */
    private static final int RESERVE_DIVISOR = 16;

    private static final Logger LOG = LoggerFactory.getLogger(ItemFiles.class);

    private final Path directory;
    private final FileOpener opener;
    private final Journal journal;
    private final Manifest manifest;
    private CrashSafeMvStoreFile database;
    private MVStore store;
    private boolean writes;

    /** Whether a power loss could bring back the database that a draft has replaced. No checkpoint may begin then. */
    private boolean mustSyncDirectory;

    /** Whether writes use the reserve. Each failed checkpoint takes memory, so they try the next one only at its end. */
    private boolean lacksCheckpoint;

    private ItemFiles(
            Path directory,
            CrashSafeMvStoreFile database,
            MVStore store,
            Journal journal,
            Manifest manifest,
            FileOpener opener) {
        this.opener = opener;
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
        Journal journal =
                new Journal(opener.open(directory.resolve(WRITES)), journalBytes, journalBytes / RESERVE_DIVISOR);
        try {
            CrashSafeFile file = CrashSafeFile.open(path, directory.resolve(DATABASE_JOURNAL), manifest, opener);
            return read(directory, file, journal, manifest, opener);
        } catch (IOException | RuntimeException e) {
            journal.close();
            throw e;
        }
    }

    private static ItemFiles read(
            Path directory, CrashSafeFile file, Journal journal, Manifest manifest, FileOpener opener)
            throws IOException {
        Path path = directory.resolve(DATABASE);
        try {
            CrashSafeMvStoreFile database = CrashSafeMvStoreFile.open(path, file);
            MVStore store = EmbeddedDatabaseSerializers.open(new MVStore.Builder().adoptFileStore(database));
            ItemFiles files = new ItemFiles(directory, database, store, journal, manifest, opener);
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
                throw journal.damaged("is missing the last " + (acknowledged - found) + " acknowledged writes");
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
     * Completes the recovery after a crash, and allows writes. If the disk is full, the replayed writes stay in the
     * journal until a later checkpoint.
     *
     * @param format the format that the files have from now on
     */
    void startWriting(int format) throws IOException {
        Files.deleteIfExists(directory.resolve(DRAFT));
        database.create();
        journal.create();
        DirectorySync.syncDirectory(directory);
        boolean changesFormat = format != format();
        try {
            // The manifest begins only after the new format is durable, because an older release would not update it.
            if (changesFormat) {
                store.setStoreVersion(format);
                checkpoint();
            }
            if (format == FORMAT) {
                manifest.startWriting();
            }
            checkpoint();
        } catch (IOException | UncheckedIOException e) {
            if (changesFormat) {
                throw e instanceof UncheckedIOException unchecked ? unchecked.getCause() : (IOException) e;
            }
            LOG.warn("the disk of {} is full or has failed; no data is lost, reason={}", directory, e.getMessage());
            // The process that crashed may not have synced its last entry, which readers now see.
            journal.syncReplayed();
        }
        writes = true;
    }

    /**
     * Appends an entry to the journal and syncs it.
     *
     * @throws StoreUnavailableException if the disk is full or broken
     */
    void write(Bytes entry) {
        checkWritable();
        Effect effect = Effect.NONE;
        try {
            freeSpaceFor(entry);
            journal.write(entry);
            effect = Effect.UNKNOWN;
            journal.sync();
        } catch (IOException | UncheckedIOException | MVStoreException e) {
            throw new StoreUnavailableException(
                    effect, Kind.DISK, "cannot write item file " + path() + ": " + e.getMessage(), e);
        }
        manifest.raise(ACKNOWLEDGED, journal.lastNumber());
    }

    private void checkWritable() {
        if (!writes) {
            throw new IllegalStateException("data directory " + directory + " is open read-only");
        }
    }

    /** Begins an empty database of the same format. */
    DatabaseDraft beginDraft() throws IOException {
        checkWritable();
        Path path = directory.resolve(DRAFT);
        Files.deleteIfExists(path);
        FileModes.prepare(path, path());
        CrashSafeFile file = CrashSafeFile.draft(path, directory.resolve(DATABASE_JOURNAL), manifest, opener);
        return new DatabaseDraft(path, CrashSafeMvStoreFile.open(path(), file), format());
    }

    /**
     * Replaces the database by a draft with the same items, and erases both journals. {@link #store} can change also if
     * this fails. The caller must then close the old one.
     */
    void replaceBy(DatabaseDraft draft) throws IOException {
        // No checkpoint of the old file: after many deletions, it needs twice the space of the draft. The journal of
        // the writes stays until the next one, and gives the same items with either file.
        database.finishFailedFlush();
        database = draft.takeOver(path());
        store = draft.store();
        mustSyncDirectory = true;
        checkpoint();
        journal.erase();
    }

    private void freeSpaceFor(Bytes entry) throws IOException {
        if (journal.hasSpaceFor(entry) || (lacksCheckpoint && journal.hasReserveFor(entry))) {
            return;
        }
        try {
            checkpoint();
        } catch (IOException | UncheckedIOException e) {
            if (!journal.hasReserveFor(entry)) {
                throw e;
            }
            LOG.warn(
                    "cannot write item file {}, so writes use the journal's reserved space, reason={}",
                    path(),
                    e.getMessage());
            lacksCheckpoint = true;
        }
    }

    /**
     * Writes all changes to the database file, and clears the journal. If this fails, the changes stay in memory and in
     * the journal.
     */
    private void checkpoint() throws IOException {
        if (mustSyncDirectory) {
            DirectorySync.syncDirectory(directory);
            mustSyncDirectory = false;
        }
        store.commit();
        database.flush();
        manifest.raise(ACKNOWLEDGED, journal.lastNumber());
        manifest.set(CHECKPOINTED, journal.lastNumber());
        journal.clear();
        lacksCheckpoint = false;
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
