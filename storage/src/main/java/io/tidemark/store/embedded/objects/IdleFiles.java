package io.tidemark.store.embedded.objects;

import io.tidemark.store.embedded.files.UninterruptibleFile;
import java.io.Closeable;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps the files of objects open between reads, because opening one takes longer than reading a batch. A reader takes a
 * file out while it uses it, so readers never wait for each other. Thread-safe.
 */
final class IdleFiles implements Closeable {
    /** Each file can have two descriptors. Java raises the limit of its process to the system's hard limit. */
    static final int MAX_FILES = 512;

    /** By the key of the object. The file that was used longest ago comes first. */
    private final Map<String, UninterruptibleFile> files = new LinkedHashMap<>();

    private long deletions;
    private boolean isClosed;

    /** Returns a number for {@link #putBack}. Get it before the file is taken or opened. */
    synchronized long deletions() {
        return deletions;
    }

    synchronized Optional<UninterruptibleFile> take(String key) {
        return Optional.ofNullable(files.remove(key));
    }

    /** Keeps a file, or closes it. A file that may have been deleted meanwhile must not be read again. */
    synchronized void putBack(String key, UninterruptibleFile file, long deletionsBefore) throws IOException {
        if (isClosed || deletions != deletionsBefore || files.containsKey(key)) {
            file.close();
            return;
        }
        files.put(key, file);
        if (files.size() > MAX_FILES) {
            close(files.keySet().iterator().next());
        }
    }

    /** Closes the file of an object that was just deleted, which frees its space on the disk. */
    synchronized void deleted(String key) throws IOException {
        deletions++;
        close(key);
    }

    private void close(String key) throws IOException {
        UninterruptibleFile file = files.remove(key);
        if (file != null) {
            file.close();
        }
    }

    @Override
    public synchronized void close() throws IOException {
        isClosed = true;
        for (String key : List.copyOf(files.keySet())) {
            close(key);
        }
    }
}
