package io.tidemark.cli.records;

import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.Output;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/**
 * Standard output, to which several runs of a command append. If it is a regular file, a run can take back what it has
 * appended, but no earlier bytes. Used by one thread at a time.
 */
final class AppendedOutput {
    private static final int FILE_TYPE = 0xf000;

    /** Some shells, and ssh, connect programs with a socket. */
    private static final Set<Integer> PIPE_OR_SOCKET = Set.of(0x1000, 0xc000);

    private final Output out;
    private final Optional<Output.Target> file;

    /** The bytes between these two are the whole records of this run that the cursor file does not count yet. */
    private long unsavedFrom;

    private long end;

    AppendedOutput(Output out) {
        this.out = out;
        this.file = out.target().filter(target -> Files.isRegularFile(target.path()));
    }

    boolean isEmptyFile() {
        return file.isPresent() && size() == 0;
    }

    boolean goesTo(Path other) throws IOException {
        return file.isPresent()
                && Files.exists(other)
                && Files.isSameFile(file.get().path(), other);
    }

    boolean isPipe() {
        try {
            return out.target().isPresent()
                    && PIPE_OR_SOCKET.contains(
                            (int) Files.getAttribute(out.target().get().path(), "unix:mode") & FILE_TYPE);
        } catch (IOException | UnsupportedOperationException unknown) {
            return false;
        }
    }

    /** Returns whether the file ends inside a line, as a kill can leave it. */
    boolean endsInsideALine() {
        if (size() == 0) {
            return false;
        }
        try (RandomAccessFile content =
                new RandomAccessFile(file.orElseThrow().path().toFile(), "r")) {
            content.seek(size() - 1);
            return content.read() != '\n';
        } catch (IOException notReadable) {
            return false;
        }
    }

    /** Prints all of some records, or none. */
    void append(Runnable print) {
        long before = size();
        if (before != end) {
            // Something else has changed the file, such as standard error after 2>&1. Its lines must stay.
            unsavedFrom = before;
        }
        end = before;
        long earlierBytes = out.lineBytes();
        try {
            print.run();
        } catch (CommandFailure e) {
            throw cut(before, e);
        }
        // The size of the file may already include a line of another program.
        end += out.lineBytes() - earlierBytes;
    }

    /**
     * Lets the output reach the disk, and then saves its position. If either fails, takes back the records since the
     * last save.
     */
    void save(Runnable savePosition) {
        try {
            sync();
            savePosition.run();
            unsavedFrom = end;
        } catch (CommandFailure e) {
            throw size() == end ? cut(unsavedFrom, e) : e;
        }
    }

    private void sync() {
        try {
            if (file.isPresent()) {
                file.get().channel().force(/* metaData= */ true);
            }
        } catch (IOException e) {
            throw Output.failure(e);
        }
    }

    /** Returns the failure that ends the command. */
    private CommandFailure cut(long size, CommandFailure cause) {
        try {
            if (file.isPresent()) {
                file.get().channel().truncate(size);
            }
            return cause;
        } catch (IOException _) {
            return new CommandFailure(
                    cause.getMessage() + "; the output file could not be truncated either. Truncate it to " + size
                            + " bytes before the next run.");
        }
    }

    long size() {
        try {
            return file.isPresent() ? file.get().channel().size() : 0;
        } catch (IOException e) {
            throw Output.failure(e);
        }
    }
}
