package io.tidemark.store.embedded.objects;

import io.tidemark.common.Bytes;
import io.tidemark.store.embedded.files.FileOpener;
import io.tidemark.store.embedded.files.Manifest;
import io.tidemark.store.embedded.files.UninterruptibleFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Recorder of the file changes and fsyncs of a {@link SmallObjectDiskStore}. Can simulate a full or broken disk.
 *
 * <p>Each instance has its own recording, and skips the real fsyncs. Not thread-safe. For the item store, see
 * {@code ItemStoreDiskRecorder}.
 */
final class ObjectStoreDiskRecorder implements FileOpener {
    private static final int SECTOR = 512;

    final List<ObjectDiskEvent> events = new ArrayList<>();

    /** Selects the file changes and syncs that must fail. A failed operation leaves the file unchanged. */
    Predicate<ObjectDiskEvent> fault = _ -> false;

    /** A recorded event: a file change, an fsync, or the acknowledgement of a store operation. */
    sealed interface ObjectDiskEvent {
        record ObjectFileSynced(String file) implements ObjectDiskEvent {}

        record OperationAcknowledged() implements ObjectDiskEvent {}
    }

    sealed interface Change extends ObjectDiskEvent {
        String file();

        record Written(String file, long position, Bytes bytes) implements Change {}

        record Truncated(String file, long length) implements Change {}
    }

    @Override
    public UninterruptibleFile open(Path path) throws IOException {
        return new RecordedObjectFile(path);
    }

    /** Opens a store whose files, and whose manifest in the same directory, this object records. */
    SmallObjectDiskStore openStore(Path directory, SmallObjectDiskStore.CapacityLimits limits) throws IOException {
        Manifest manifest = Manifest.read(Files.createDirectories(directory), this);
        SmallObjectDiskStore store = SmallObjectDiskStore.read(directory, manifest, this, limits);
        manifest.startWriting();
        store.startWriting();
        return store;
    }

    private void record(ObjectDiskEvent event) throws IOException {
        if (fault.test(event)) {
            throw new IOException("no space left on the device");
        }
        events.add(event);
    }

    /** Splits a write into disk sectors, because a power failure can lose each sector separately. */
    static List<Change> sectors(Change change) {
        if (!(change instanceof Change.Written write)) {
            return List.of(change);
        }
        List<Change> sectors = new ArrayList<>();
        int from = 0;
        while (from < write.bytes().size()) {
            long position = write.position() + from;
            int size = (int) Math.min(SECTOR - position % SECTOR, write.bytes().size() - from);
            sectors.add(new Change.Written(write.file(), position, write.bytes().slice(from, size)));
            from += size;
        }
        return sectors;
    }

    /** The contents of all files, rebuilt by replaying recorded changes. */
    static final class Contents {
        final Map<String, byte[]> byFile = new HashMap<>();

        Contents copy() {
            Contents copy = new Contents();
            copy.byFile.putAll(byFile);
            return copy;
        }

        void apply(Change change) {
            if (change instanceof Change.Written write) {
                byte[] before = byFile.getOrDefault(write.file(), new byte[0]);
                int end = (int) write.position() + write.bytes().size();
                byte[] after = Arrays.copyOf(before, Math.max(before.length, end));
                write.bytes()
                        .asByteBuffer()
                        .get(after, (int) write.position(), write.bytes().size());
                byFile.put(write.file(), after);
            } else if (change instanceof Change.Truncated truncated) {
                byte[] before = byFile.getOrDefault(truncated.file(), new byte[0]);
                byFile.put(truncated.file(), Arrays.copyOf(before, (int) truncated.length()));
            }
        }
    }

    private final class RecordedObjectFile extends UninterruptibleFile {
        private final String name;

        private RecordedObjectFile(Path path) throws IOException {
            super(path);
            this.name = path.getFileName().toString();
        }

        @Override
        public synchronized void write(long position, Bytes bytes) throws IOException {
            record(new Change.Written(name, position, bytes));
            super.write(position, bytes);
        }

        @Override
        public synchronized void setLength(long length) throws IOException {
            record(new Change.Truncated(name, length));
            super.setLength(length);
        }

        @Override
        public void sync() throws IOException {
            // Only record the fsync. A real one is not needed, because power loss is simulated.
            record(new ObjectDiskEvent.ObjectFileSynced(name));
        }
    }
}
