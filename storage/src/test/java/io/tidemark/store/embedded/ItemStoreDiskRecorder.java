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
 * Recorder of the file changes and fsyncs of an embedded item store. Can simulate a failing disk.
 *
 * <p>H2 creates the instances of this class, so the recording is static. Only one recorded store can be open at a time.
 * Several threads may write to that store. For the object store, see {@code ObjectStoreDiskRecorder}.
 */
public final class ItemStoreDiskRecorder extends FilePathWrapper {
    /** The JUnit {@code @ResourceLock} that each test class needs to use this recorder. */
    static final String LOCK = "item store disk recorder";

    private static final int SMALL_JOURNAL_BYTES = 60_000;
    private static final String SCHEME = "recorded";
    private static final String FILE_NAME = "items.mv";
    private static final List<ItemDiskEvent> EVENTS = Collections.synchronizedList(new ArrayList<>());

    static {
        FilePath.register(new ItemStoreDiskRecorder());
    }

    /**
     * The files of the item store. The journal {@code WRITES} holds item changes until they are written to
     * {@code DATABASE}. That write goes through {@code DATABASE_JOURNAL}, so that a crash cannot leave it incomplete.
     */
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
    sealed interface ItemDiskEvent {
        record Changed(StoreFile file, JournaledFileChange change) implements ItemDiskEvent {}

        record ItemFileSynced(StoreFile file) implements ItemDiskEvent {}

        record UpdateAcknowledged(int update) implements ItemDiskEvent {}
    }

    private static volatile Predicate<ItemDiskEvent> fault = event -> false;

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
        EVENTS.add(new ItemDiskEvent.UpdateAcknowledged(update));
    }

    /**
     * Simulates a failing disk: from now on, each write or sync fails if {@code events} returns true for it. A failed
     * write does not change the file.
     */
    static void fail(Predicate<ItemDiskEvent> events) {
        fault = events;
    }

    static List<ItemDiskEvent> events() {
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
                new RecordedItemFile(directory, StoreFile.DATABASE), journal(directory, StoreFile.DATABASE_JOURNAL));
    }

    private static Journal journal(Path directory, StoreFile file) throws IOException {
        return new Journal(new RecordedItemFile(directory, file), SMALL_JOURNAL_BYTES);
    }

    private static final class RecordedItemFile extends UninterruptibleFile {
        private final StoreFile file;

        private RecordedItemFile(Path directory, StoreFile file) throws IOException {
            super(file.in(directory));
            this.file = file;
        }

        @Override
        public synchronized void write(long position, Bytes bytes) throws IOException {
            ItemDiskEvent event = new ItemDiskEvent.Changed(file, new JournaledFileChange.WriteBytes(position, bytes));
            failOn(event);
            super.write(position, bytes);
            EVENTS.add(event);
        }

        @Override
        public synchronized void setLength(long length) throws IOException {
            super.setLength(length);
            EVENTS.add(new ItemDiskEvent.Changed(file, new JournaledFileChange.Truncate(length)));
        }

        @Override
        public void sync() throws IOException {
            ItemDiskEvent event = new ItemDiskEvent.ItemFileSynced(file);
            failOn(event);
            super.sync();
            EVENTS.add(event);
        }

        private static void failOn(ItemDiskEvent event) throws IOException {
            if (fault.test(event)) {
                throw new IOException("no space left on the device");
            }
        }
    }
}
