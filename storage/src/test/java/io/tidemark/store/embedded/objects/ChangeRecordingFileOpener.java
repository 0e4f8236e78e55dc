package io.tidemark.store.embedded.objects;

import io.tidemark.record.Bytes;
import io.tidemark.store.embedded.files.UninterruptibleFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** File opener that records all file changes, and can simulate a full or broken disk. Not thread-safe. */
final class ChangeRecordingFileOpener implements SmallObjectDiskStore.FileOpener {
    private static final int SECTOR = 512;

    final List<Event> events = new ArrayList<>();

    /** Selects the file changes and syncs that must fail. A failed operation leaves the file unchanged. */
    Predicate<Event> fault = event -> false;

    /** A recorded event: a file change, an fsync, or the acknowledgement of a store operation. */
    sealed interface Event {
        record Synced(String file) implements Event {}

        record Acknowledged() implements Event {}
    }

    sealed interface Change extends Event {
        String file();

        record Written(String file, long position, Bytes bytes) implements Change {}

        record Truncated(String file, long length) implements Change {}
    }

    @Override
    public UninterruptibleFile open(Path path) throws IOException {
        return new RecordedFile(path);
    }

    private void record(Event event) throws IOException {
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

    private final class RecordedFile extends UninterruptibleFile {
        private final String name;

        private RecordedFile(Path path) throws IOException {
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
            record(new Event.Synced(name));
        }
    }
}
