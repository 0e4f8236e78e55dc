package io.tidemark.store.embedded.files;

import io.tidemark.record.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A file that stays open if a thread is interrupted. Java's FileChannel does not: an interrupt of one thread closes it
 * for all threads. Thread-safe. Reads do not wait for a running sync.
 */
public class UninterruptibleFile implements Closeable {
    private final Path path;
    private final RandomAccessFile file;

    /**
     * Channel for reading into off-heap buffers, because RandomAccessFile can read only into arrays. It is opened on
     * first use, and again after an interrupt has closed it.
     */
    private Optional<FileChannel> channel = Optional.empty();

    /** Opens a file for reading and writing. Creates it if it does not exist. */
    public UninterruptibleFile(Path path) throws IOException {
        this(path, "rw");
    }

    private UninterruptibleFile(Path path, String mode) throws IOException {
        this.path = path;
        this.file = new RandomAccessFile(path.toFile(), mode);
    }

    public static UninterruptibleFile forReading(Path path) throws IOException {
        return new UninterruptibleFile(path, "r");
    }

    public final synchronized long length() throws IOException {
        return file.length();
    }

    /**
     * Reads bytes into {@code target}, from this position in the file, until the array is full or the file ends.
     * Returns the number of bytes that were read.
     */
    public final int read(long position, byte[] target) throws IOException {
        return read(position, ByteBuffer.wrap(target));
    }

    /**
     * Reads bytes into a buffer, from this position in the file, until the buffer is full or the file ends.
     *
     * <p>An off-heap buffer is filled through a FileChannel, so an interrupt can make this call fail. Later calls still
     * work.
     *
     * @return the number of bytes that were read
     */
    public final synchronized int read(long position, ByteBuffer target) throws IOException {
        int filled = 0;
        while (target.hasRemaining()) {
            long next = position + filled;
            int count =
                    target.hasArray() ? readIntoArray(next, target) : channel().read(target, next);
            if (count < 0) {
                return filled;
            }
            filled += count;
        }
        return filled;
    }

    private int readIntoArray(long position, ByteBuffer target) throws IOException {
        file.seek(position);
        int count = file.read(target.array(), target.arrayOffset() + target.position(), target.remaining());
        target.position(target.position() + Math.max(0, count));
        return count;
    }

    private FileChannel channel() throws IOException {
        if (!file.getFD().valid()) {
            throw new ClosedChannelException();
        }
        if (channel.isEmpty() || !channel.get().isOpen()) {
            channel = Optional.of(FileChannel.open(path));
        }
        return channel.get();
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
        try (file) {
            if (channel.isPresent()) {
                channel.get().close();
            }
        }
    }
}
