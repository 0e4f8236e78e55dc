package io.tidemark.cli.input;

import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The temporary file in which a command keeps the parsed records of all its input files. Used by one thread. */
public final class Spool implements AutoCloseable {
    private final Path directory;
    private final long maxBytes;
    private @Nullable FileChannel file;
    private long size;

    Spool(Path directory, long maxBytes) {
        this.directory = directory;
        this.maxBytes = maxBytes;
    }

    /** Returns a spool that uses at most a quarter of the free space in Java's temporary directory. */
    public static Spool temporary() {
        return new Spool(temporaryDirectory(), temporaryDirectory().toFile().getUsableSpace() / 4);
    }

    /** Returns a spool that stores nothing. Threads can share it. */
    public static Spool none() {
        return new Spool(temporaryDirectory(), 0);
    }

    public static Path temporaryDirectory() {
        return Path.of(System.getProperty("java.io.tmpdir"));
    }

    /**
     * Opens a new temporary file for user data. On Unix, it has mode 600 and is unlinked before anything is written, so
     * no data is left on disk even if the process is killed.
     */
    public static FileChannel openPrivateFile(Path directory) throws IOException {
        return FileChannel.open(Files.createTempFile(directory, "tidemark-", ""), READ, WRITE, DELETE_ON_CLOSE);
    }

    long size() {
        return size;
    }

    boolean hasSpaceFor(long bytes) {
        return bytes < maxBytes - size;
    }

    /** Returns false if the bytes could not be stored, as on a full or read-only disk. */
    boolean append(ByteBuffer bytes) {
        if (!hasSpaceFor(bytes.remaining())) {
            return false;
        }
        try {
            if (file == null) {
                file = openPrivateFile(directory);
            }
            while (bytes.hasRemaining()) {
                size += file.write(bytes, size);
            }
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /** Discards the bytes from this position on. */
    void truncate(long position) {
        size = position;
        try {
            if (file != null) {
                file.truncate(position);
            }
        } catch (IOException _) {
            // The next append overwrites these bytes, and the end of the command frees them.
        }
    }

    ByteBuffer read(long position, int count) {
        ByteBuffer bytes = ByteBuffer.allocate(count);
        try {
            while (bytes.hasRemaining()) {
                if (Objects.requireNonNull(file).read(bytes, position + bytes.position()) < 0) {
                    throw new EOFException("it is too short");
                }
            }
        } catch (IOException e) {
            throw new InputException("its temporary copy in " + directory + " cannot be read: " + e.getMessage());
        }
        return bytes.flip();
    }

    @Override
    public void close() {
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException _) {
            // The content is no longer needed, so a failure to close the file loses nothing.
        }
    }
}
