package io.tidemark.store.embedded.files;

import io.tidemark.record.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;

/**
 * A file that stays open if a thread is interrupted. Java's FileChannel does not: an interrupt of one thread closes it
 * for all threads. Thread-safe. Reads do not wait for a running sync.
 */
public class UninterruptibleFile implements Closeable {
    private final RandomAccessFile file;

    public UninterruptibleFile(Path path) throws IOException {
        this.file = new RandomAccessFile(path.toFile(), "rw");
    }

    public final synchronized long length() throws IOException {
        return file.length();
    }

    /**
     * Reads bytes into {@code target}, from this position in the file, until the array is full or the file ends.
     * Returns the number of bytes that were read.
     */
    public final synchronized int read(long position, byte[] target) throws IOException {
        file.seek(position);
        int filled = 0;
        while (filled < target.length) {
            int count = file.read(target, filled, target.length - filled);
            if (count < 0) {
                return filled;
            }
            filled += count;
        }
        return filled;
    }

    public synchronized void write(long position, Bytes bytes) throws IOException {
        file.seek(position);
        bytes.writeTo(file);
    }

    public synchronized void setLength(long length) throws IOException {
        file.setLength(length);
    }

    public void sync() throws IOException {
        file.getFD().sync();
    }

    @Override
    public final synchronized void close() throws IOException {
        file.close();
    }
}
