package io.tidemark.store.embedded;

import io.tidemark.common.Bytes;
import io.tidemark.store.embedded.files.FileOpener;
import io.tidemark.store.embedded.files.Manifest;
import io.tidemark.store.embedded.files.UninterruptibleFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Recorder of the file changes and fsyncs of an embedded item store. Can simulate a failing disk.
 *
 * <p>The recording is static, so only one recorded store can be open at a time.
 * Several threads may write to that store. For the object store, see {@code ObjectStoreDiskRecorder}.
 */
final class ItemStoreDiskRecorder {
    /** The JUnit {@code @ResourceLock} that each test class needs to use this recorder. */
    static final String LOCK = "item store disk recorder";

    private static final int SMALL_JOURNAL_BYTES = 60_000;
    private static final List<ItemDiskEvent> EVENTS = Collections.synchronizedList(new ArrayList<>());

    private ItemStoreDiskRecorder() {}

    /**
     * The files of the item store. The journal {@code WRITES} holds item changes until they are written to
     * {@code DATABASE}. That write goes through {@code DATABASE_JOURNAL}, so that a crash cannot leave it incomplete.
     */
    enum StoreFile {
        DATABASE(ItemFiles.DATABASE),
        DATABASE_JOURNAL(ItemFiles.DATABASE_JOURNAL),
        WRITES(ItemFiles.WRITES),
        MANIFEST(Manifest.FILE_NAME);

        private final String name;

        StoreFile(String name) {
            this.name = name;
        }

        Path in(Path directory) {
            return directory.resolve(name);
        }
    }

    /** A file change, an fsync, or the store's acknowledgement of an update. */
    sealed interface ItemDiskEvent {
        record Changed(StoreFile file, JournaledFileChange change) implements ItemDiskEvent {}

        record ItemFileSynced(StoreFile file) implements ItemDiskEvent {}

        record UpdateAcknowledged(int update) implements ItemDiskEvent {}
    }

    private static volatile Predicate<ItemDiskEvent> fault = _ -> false;

    static EmbeddedItemStore openStore(Path directory) throws IOException {
        return openStore(directory, () -> {});
    }

    static EmbeddedItemStore openStore(Path directory, Runnable syncObjects) throws IOException {
        return openStore(directory, syncObjects, _ -> false);
    }

    /** Opens the store on a disk that already fails; see {@link #fail}. */
    static EmbeddedItemStore openStore(Path directory, Runnable syncObjects, Predicate<ItemDiskEvent> events)
            throws IOException {
        EVENTS.clear();
        fault = events;
        FileOpener opener = path -> new RecordedItemFile(
                directory,
                Stream.of(StoreFile.values())
                        .filter(file -> file.in(directory).equals(path))
                        .findFirst()
                        .orElseThrow());
        ItemFiles files = ItemFiles.read(directory, Manifest.read(directory, opener), opener, SMALL_JOURNAL_BYTES);
        files.startWriting(ItemFiles.FORMAT);
        return EmbeddedItemStore.in(files, syncObjects);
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
