package io.tidemark.store.embedded.files;

import io.tidemark.common.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A file that stays open if a thread is interrupted. Java's FileChannel does not: an interrupt of one thread closes it
 * for all threads. Thread-safe. Reads do not wait for a running sync.
 *
 * <p>Only the first write or sync creates the file, or opens it for writing. Until then, a missing file is empty.
 */
public class UninterruptibleFile implements Closeable {
    private final Path path;
    private Optional<RandomAccessFile> file;
    private boolean isWritable;
    private boolean closed;

    /**
     * Channel for reading into off-heap buffers, because RandomAccessFile can read only into arrays. It is opened on
     * first use, and again after an interrupt has closed it.
     */
    private Optional<FileChannel> channel = Optional.empty();

    public UninterruptibleFile(Path path) throws IOException {
        this(path, Files.notExists(path) ? Optional.empty() : Optional.of(new RandomAccessFile(path.toFile(), "r")));
    }

    private UninterruptibleFile(Path path, Optional<RandomAccessFile> file) {
        this.path = path;
        this.file = file;
    }

    /** Opens a file that must exist. */
    public static UninterruptibleFile forReading(Path path) throws IOException {
        return new UninterruptibleFile(path, Optional.of(new RandomAccessFile(path.toFile(), "r")));
    }

    public final Path path() {
        return path;
    }

    /** Creates the file if it does not exist. */
    public final void create() throws IOException {
        writable();
    }

    public final synchronized long length() throws IOException {
        return file.isPresent() ? file.get().length() : 0;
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
        while (file.isPresent() && target.hasRemaining()) {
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
        RandomAccessFile source = file.orElseThrow();
        source.seek(position);
        int count = source.read(target.array(), target.arrayOffset() + target.position(), target.remaining());
        target.position(target.position() + Math.max(0, count));
        return count;
    }

    private FileChannel channel() throws IOException {
        if (closed) {
            throw new ClosedChannelException();
        }
        if (channel.isEmpty() || !channel.get().isOpen()) {
            channel = Optional.of(FileChannel.open(path));
        }
        return channel.get();
    }

    public synchronized void write(long position, Bytes bytes) throws IOException {
        RandomAccessFile target = writable();
        target.seek(position);
        bytes.writeTo(target);
    }

    public synchronized void setLength(long length) throws IOException {
        writable().setLength(length);
    }

    public void sync() throws IOException {
        writable().getFD().sync();
    }

    private synchronized RandomAccessFile writable() throws IOException {
        if (closed) {
            throw new ClosedChannelException();
        }
        if (!isWritable) {
            Optional<RandomAccessFile> readable = file;
            file = Optional.of(new RandomAccessFile(path.toFile(), "rw"));
            isWritable = true;
            if (readable.isPresent()) {
                readable.get().close();
            }
        }
        return file.orElseThrow();
    }

    @Override
    public final synchronized void close() throws IOException {
        closed = true;
        try {
            if (channel.isPresent()) {
                channel.get().close();
            }
        } finally {
            if (file.isPresent()) {
                file.get().close();
            }
        }
    }
}
