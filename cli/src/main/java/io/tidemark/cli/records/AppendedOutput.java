package io.tidemark.cli.records;

import java.io.FileDescriptor;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.SyncFailedException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Looks at standard output, if it is a file to which several runs of a command append. */
final class AppendedOutput {
    private static final Path OUTPUT = Path.of("/dev/stdout");
    private static final int FILE_TYPE = 0xf000;
    private static final int PIPE = 0x1000;

    private AppendedOutput() {}

    static boolean isEmptyFile() {
        return Files.isRegularFile(OUTPUT) && OUTPUT.toFile().length() == 0;
    }

    static boolean isPipe() {
        try {
            return ((int) Files.getAttribute(OUTPUT, "unix:mode") & FILE_TYPE) == PIPE;
        } catch (IOException | UnsupportedOperationException unknown) {
            return false;
        }
    }

    /** Returns whether the file ends inside a line, as a kill or a full disk can leave it. */
    static boolean endsInsideALine() {
        if (!Files.isRegularFile(OUTPUT) || isEmptyFile()) {
            return false;
        }
        try (RandomAccessFile file = new RandomAccessFile(OUTPUT.toFile(), "r")) {
            file.seek(file.length() - 1);
            return file.read() != '\n';
        } catch (IOException notReadable) {
            return false;
        }
    }

    /** Lets the output reach the disk before the cursor file does. */
    static void sync() {
        try {
            FileDescriptor.out.sync();
        } catch (SyncFailedException pipeOrTerminal) {
            // Only a file can be synced.
        }
    }
}
