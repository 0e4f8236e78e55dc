package io.tidemark.cli.load;

import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.input.FileBytes;
import io.tidemark.cli.input.InputException;
import io.tidemark.cli.input.RecordHashes;
import io.tidemark.cli.input.Spool;
import io.tidemark.common.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * An open file. It stays the same file when its name is given to another one. A pipe can be read only once, so it is
 * copied to a temporary file.
 */
final class SourceFile implements AutoCloseable {
    static final Path STANDARD_INPUT = Path.of("-");

    /** The thread must not keep a failed command alive while it waits for the pipe. */
    private static final Executor COPIER = work -> {
        Thread thread = new Thread(work, "pipe-copier");
        thread.setDaemon(true);
        thread.start();
    };

    private static final long YOUNG_FILE_BYTES = 16 << 10;

    private final Path path;
    private final Path log;
    private final FileChannel channel;
    private final Optional<BasicFileAttributes> attributes;
    private final CompletableFuture<Void> copying;

    private SourceFile(
            Path path, FileChannel channel, Optional<BasicFileAttributes> attributes, CompletableFuture<Void> copying) {
        this(path, RotatedFiles.logOf(path), channel, attributes, copying);
    }

    private SourceFile(
            Path path,
            Path log,
            FileChannel channel,
            Optional<BasicFileAttributes> attributes,
            CompletableFuture<Void> copying) {
        this.path = path;
        this.log = log;
        this.channel = channel;
        this.attributes = attributes;
        this.copying = copying;
    }

    /** Returns how messages call the file. */
    static String label(Path path) {
        return path.equals(STANDARD_INPUT) ? "standard input" : path.toString();
    }

    static String name(Path path) {
        return String.valueOf(path.getFileName());
    }

    /** Returns what checkpoints say in place of the path, because all users of {@code load} can read them. */
    static String pathHash(Path path) {
        return RecordHashes.of(Bytes.utf8(
                (path.equals(STANDARD_INPUT) ? path : path.toAbsolutePath().normalize()).toString()));
    }

    static SourceFile open(Path path) {
        return find(path).orElseThrow(() -> new InputException("there is no such file."));
    }

    /** Opens the file, if it exists. */
    static Optional<SourceFile> find(Path path) {
        try {
            return Optional.of(path.equals(STANDARD_INPUT) ? copyOf(path, System.in) : openPath(path));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    private static SourceFile openPath(Path path) throws IOException {
        BasicFileAttributes before = Files.readAttributes(path, BasicFileAttributes.class);
        if (before.isDirectory()) {
            throw new InputException(
                    "this is a directory. Specify the files in it, such as " + path.resolve("*.log") + ".");
        }
        if (!before.isRegularFile()) {
            return copyOf(path, Files.newInputStream(path));
        }
        SourceFile file = new SourceFile(
                path, FileChannel.open(path), Optional.of(before), CompletableFuture.completedFuture(null));
        if (file.isReplaced()) {
            // Java cannot ask an open file for its attributes, and these may be those of its predecessor.
            file.close();
            return openPath(path);
        }
        return file;
    }

    private static SourceFile copyOf(Path path, InputStream pipe) {
        try {
            FileChannel copy = Spool.openPrivateFile(Spool.temporaryDirectory());
            return new SourceFile(
                    path, copy, Optional.empty(), CompletableFuture.runAsync(() -> transfer(pipe, copy), COPIER));
        } catch (IOException e) {
            throw notCopied(e);
        }
    }

    private static void transfer(InputStream pipe, FileChannel copy) {
        try (pipe) {
            pipe.transferTo(Channels.newOutputStream(copy));
        } catch (IOException e) {
            throw notCopied(e);
        }
    }

    private static CommandFailure notCopied(IOException problem) {
        return new CommandFailure("it cannot be copied to a temporary file (" + problem.getMessage()
                + "). Choose another directory with TIDEMARK_JAVA_OPTIONS=-Djava.io.tmpdir=DIRECTORY.");
    }

    static InputException unreadable(IOException problem) {
        return new InputException(
                problem instanceof AccessDeniedException
                        ? "you do not have permission to read the file."
                        : "the file cannot be read: " + problem.getMessage());
    }

    Path path() {
        return path;
    }

    String name() {
        return name(path);
    }

    /** Returns the absolute path that the file had before its rotation. */
    Path log() {
        return log;
    }

    /** Returns the same open file as a rotated file of this log, whatever its name and its directory are. */
    SourceFile asFileOf(Path followed) {
        return new SourceFile(path, RotatedFiles.logOf(followed), channel, attributes, copying);
    }

    boolean isPipe() {
        return attributes.isEmpty();
    }

    /** Returns when the file was last changed before it was opened. For a pipe, that is long ago. */
    Instant modified() {
        return attributes.map(file -> file.lastModifiedTime().toInstant()).orElse(Instant.EPOCH);
    }

    long size() {
        try {
            return channel.size();
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    /** Returns whether the file is so small that it may have only its banner or header so far. */
    boolean isYoung() {
        return size() <= YOUNG_FILE_BYTES;
    }

    FileBytes firstBytes(long count) {
        return new FileBytes(name(), channel, count);
    }

    /** Waits for the end of a pipe. */
    void awaitCopy() {
        CommandFailure.await(copying);
    }

    /** Makes a pipe end with what has arrived. Returns false if it has already ended. */
    @SuppressWarnings("NullAway") // A future without a result completes with null.
    boolean endPipe() {
        return copying.complete(null);
    }

    /** Returns whether a pipe has ended, or the path of a file no longer leads to it. */
    boolean isReplaced() {
        return isPipe() ? copying.isDone() : atPath().filter(this::is).isEmpty();
    }

    /** Returns whether these are attributes of this file. Where files have no key, as on Windows, their birth decides. */
    boolean is(BasicFileAttributes other) {
        return attributes.filter(own -> identity(own).equals(identity(other))).isPresent();
    }

    private static Object identity(BasicFileAttributes file) {
        return Objects.requireNonNullElse(file.fileKey(), file.creationTime());
    }

    /** Returns the attributes of the file that has the path now. */
    Optional<BasicFileAttributes> atPath() {
        try {
            return isPipe() ? Optional.empty() : Optional.of(Files.readAttributes(path, BasicFileAttributes.class));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException e) {
            throw unreadable(e);
        }
    }
}
