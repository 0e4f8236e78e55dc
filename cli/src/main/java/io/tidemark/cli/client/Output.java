package io.tidemark.cli.client;

import io.tidemark.common.Bytes;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;

/** Standard output. Text is UTF-8, and records can be written as bytes. */
public final class Output extends PrintWriter {
    private final DataOutputStream bytes;
    private final Optional<Target> target;
    private long lineBytes;

    /** What the system has opened for the output: a regular file, a pipe or a terminal. */
    public record Target(FileChannel channel, Path path) {}

    /** Thrown if nobody reads the output any more, as after {@code | head}. The command then ends quietly. */
    public static final class ClosedException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    public Output(OutputStream stream) {
        this(stream, Optional.empty());
    }

    public Output(FileOutputStream stream, Path path) {
        this(stream, Optional.of(new Target(stream.getChannel(), path)));
    }

    private Output(OutputStream stream, Optional<Target> target) {
        super(stream, true, StandardCharsets.UTF_8);
        this.bytes = new DataOutputStream(new BufferedOutputStream(stream, 1 << 16));
        this.target = target;
    }

    public Optional<Target> target() {
        return target;
    }

    public static Output of(CommandSpec command) {
        return (Output) command.commandLine().getOut();
    }

    /** Buffers a line. Call {@link #send} afterwards. */
    public void line(List<Bytes> parts) {
        try {
            for (Bytes part : parts) {
                part.writeTo(bytes);
                lineBytes += part.size();
            }
            bytes.write('\n');
            lineBytes++;
        } catch (IOException e) {
            throw failure(e);
        }
    }

    public void line(String text) {
        line(List.of(Bytes.utf8(text)));
    }

    /** Returns the size of all lines that {@link #line} has taken. */
    public long lineBytes() {
        return lineBytes;
    }

    /** Writes the buffered lines. */
    public void send() {
        try {
            bytes.flush();
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /** Java reports a closed pipe only with the system's message, which may be translated. Most languages keep "pipe". */
    public static RuntimeException failure(IOException problem) {
        return String.valueOf(problem.getMessage()).toLowerCase(Locale.ROOT).contains("pipe")
                ? new ClosedException()
                : new CommandFailure("The output cannot be written: " + problem.getMessage());
    }
}
