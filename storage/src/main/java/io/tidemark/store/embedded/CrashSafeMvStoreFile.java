package io.tidemark.store.embedded;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import org.h2.mvstore.MVStoreException;
import org.h2.mvstore.SingleFileStore;

/**
 * The file of an H2 MVStore database. It uses a {@link CrashSafeFile}, so a crash cannot leave half-written changes.
 *
 * <p>MVStore's writes go only to a buffer in memory. Only {@link #flush} writes them to disk, atomically. So if the
 * disk is full or broken, {@code flush} throws, and MVStore itself sees no write error.
 */
final class CrashSafeMvStoreFile extends SingleFileStore {
    private final CrashSafeFile file;

    private CrashSafeMvStoreFile(CrashSafeFile file) {
        super(Map.of());
        this.file = file;
    }

    /**
     * Opens the database file.
     *
     * @throws MVStoreException if the file cannot be opened
     */
    static CrashSafeMvStoreFile open(Path path, CrashSafeFile file) {
        CrashSafeMvStoreFile store = new CrashSafeMvStoreFile(file);
        CrashSafeFileSystem.withName(path, file, name -> store.open(name, false, null));
        return store;
    }

    /** See {@link CrashSafeFile#takeOver}. */
    void takeOver(Path path) throws IOException {
        file.takeOver(path);
    }

    /** Makes sure that the file is intact without its journal. It can still lack the changes since the last flush. */
    void finishFailedFlush() {
        if (file.needsJournal()) {
            flush();
        }
    }

    /** Creates the file if it does not exist. */
    void create() throws IOException {
        file.create();
    }

    /**
     * Does nothing. MVStore calls this method between two writes, so that the first write reaches the disk first. The
     * order does not matter here, because {@link #flush} writes all changes atomically.
     */
    @Override
    public void sync() {}

    /**
     * Writes all changes since the last flush to the disk, so that they survive a crash.
     *
     * @throws UncheckedIOException if the disk is full or broken. The changes stay in memory, and the next flush tries
     *     to write them again.
     */
    void flush() {
        try {
            super.sync();
        } catch (MVStoreException e) {
            IOException cause = e.getCause() instanceof IOException disk ? disk : new IOException(e);
            throw new UncheckedIOException(
                    "cannot write item file " + getFileName() + ": " + cause.getMessage(), cause);
        }
    }

    @Override
    protected void writeCleanShutdown() {
        super.writeCleanShutdown();
        flush();
    }
}
