package io.tidemark.cli.client;

import io.tidemark.record.Bytes;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import picocli.CommandLine.Model.CommandSpec;

/** Standard output. Text is UTF-8, and records can be written as bytes. */
public final class Output extends PrintWriter {
    private final DataOutputStream bytes;

    /** Thrown if nobody reads the output any more, as after {@code | head}. The command then ends quietly. */
    public static final class ClosedException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    public Output(OutputStream target) {
        super(target, true, StandardCharsets.UTF_8);
        this.bytes = new DataOutputStream(new BufferedOutputStream(target, 1 << 16));
    }

    public static Output of(CommandSpec command) {
        return (Output) command.commandLine().getOut();
    }

    /** Buffers a line. Call {@link #send} afterwards. */
    public void line(Bytes content) {
        try {
            content.writeTo(bytes);
            bytes.write('\n');
        } catch (IOException e) {
            throw failure(e);
        }
    }

    public void line(String text) {
        line(Bytes.utf8(text));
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
    private static RuntimeException failure(IOException problem) {
        return String.valueOf(problem.getMessage()).toLowerCase(Locale.ROOT).contains("pipe")
                ? new ClosedException()
                : new CommandFailure("The output cannot be written: " + problem.getMessage());
    }
}
