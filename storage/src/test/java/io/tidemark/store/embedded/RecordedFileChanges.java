package io.tidemark.store.embedded;

import io.tidemark.record.Bytes;
import io.tidemark.store.embedded.files.UninterruptibleFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.h2.store.fs.FilePath;
import org.h2.store.fs.FilePathWrapper;

/**
 * Opens an embedded item store, and records all its file changes and fsyncs. Can simulate a failing disk. Only one such
 * store can be open at a time.
 */
public final class RecordedFileChanges extends FilePathWrapper {
    private static final int SMALL_JOURNAL_BYTES = 60_000;
    private static final String SCHEME = "recorded";
    private static final String FILE_NAME = "items.mv";
    private static final List<Event> EVENTS = Collections.synchronizedList(new ArrayList<>());

    static {
        FilePath.register(new RecordedFileChanges());
    }

    /** The store's files: the database, the journal that makes it crash-safe, and the write-ahead log of items. */
    enum StoreFile {
        DATABASE(""),
        DATABASE_JOURNAL(CrashSafeFileSystem.JOURNAL_SUFFIX),
        WRITES(EmbeddedItemStore.JOURNAL_SUFFIX);

        private final String suffix;

        StoreFile(String suffix) {
            this.suffix = suffix;
        }

        Path in(Path directory) {
            return directory.resolve(FILE_NAME + suffix);
        }
    }

    /** A file change, an fsync, or the store's acknowledgement of an update. */
    sealed interface Event {
        record Changed(StoreFile file, JournaledFileChange change) implements Event {}

        record Synced(StoreFile file) implements Event {}

        record Acknowledged(int update) implements Event {}
    }

    private static volatile Predicate<Event> fault = event -> false;

    static EmbeddedItemStore openStore(Path directory) throws IOException {
        return openStore(directory, () -> {});
    }

    static EmbeddedItemStore openStore(Path directory, Runnable syncObjects) throws IOException {
        EVENTS.clear();
        fault = event -> false;
        String name = SCHEME + ":" + StoreFile.DATABASE.in(directory).toAbsolutePath();
        return EmbeddedItemStore.open(name, journal(directory, StoreFile.WRITES), syncObjects);
    }

    static void acknowledge(int update) {
        EVENTS.add(new Event.Acknowledged(update));
    }

    /**
     * Simulates a failing disk: from now on, each write or sync fails if {@code events} returns true for it. A failed
     * write does not change the file.
     */
    static void fail(Predicate<Event> events) {
        fault = events;
    }

    static List<Event> events() {
        return List.copyOf(EVENTS);
    }

    @Override
    public String getScheme() {
        return SCHEME;
    }

    @Override
    public FileChannel open(String mode) throws IOException {
        Path directory =
                Optional.ofNullable(Path.of(unwrap().toString()).getParent()).orElseThrow();
        return new CrashSafeFile(
                new RecordedFile(directory, StoreFile.DATABASE), journal(directory, StoreFile.DATABASE_JOURNAL));
    }

    private static Journal journal(Path directory, StoreFile file) throws IOException {
        return new Journal(new RecordedFile(directory, file), SMALL_JOURNAL_BYTES);
    }

    private static final class RecordedFile extends UninterruptibleFile {
        private final StoreFile file;

        private RecordedFile(Path directory, StoreFile file) throws IOException {
            super(file.in(directory));
            this.file = file;
        }

        @Override
        public synchronized void write(long position, Bytes bytes) throws IOException {
            Event event = new Event.Changed(file, new JournaledFileChange.WriteBytes(position, bytes));
            failOn(event);
            super.write(position, bytes);
            EVENTS.add(event);
        }

        @Override
        public synchronized void setLength(long length) throws IOException {
            super.setLength(length);
            EVENTS.add(new Event.Changed(file, new JournaledFileChange.Truncate(length)));
        }

        @Override
        public void sync() throws IOException {
            Event event = new Event.Synced(file);
            failOn(event);
            super.sync();
            EVENTS.add(event);
        }

        private static void failOn(Event event) throws IOException {
            if (fault.test(event)) {
                throw new IOException("no space left on the device");
            }
        }
    }
}
