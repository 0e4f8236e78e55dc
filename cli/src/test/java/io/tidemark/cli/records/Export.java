package io.tidemark.cli.records;

import io.tidemark.cli.CommandResult;
import io.tidemark.cli.Main;
import io.tidemark.cli.client.Output;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Runs {@code tidemark read TOPIC --cursor-file NAME.cursor >> NAME.out} in this process. */
record Export(Path directory, String name, String url, String topic) {
    Path cursor() {
        return directory.resolve(name + ".cursor");
    }

    Path out() {
        return directory.resolve(name + ".out");
    }

    /** The output of the result is the whole file. */
    CommandResult run(String... options) {
        return runWithCapacityFor(Long.MAX_VALUE, options);
    }

    /** The disk is full after so many more bytes. */
    CommandResult runWithCapacityFor(long bytes, String... options) {
        List<String> words = Stream.concat(
                        Stream.of("read", topic, "--cursor-file=" + cursor(), "--url=" + url), Stream.of(options))
                .toList();
        StringWriter err = new StringWriter();
        try (FileOutputStream file = new SmallDisk(out(), bytes)) {
            int status = Main.run(words, new Output(file, out()), new PrintWriter(err));
            return new CommandResult(status, Files.readString(out()), err.toString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** As the system does, it writes the bytes that fit, and then fails. */
    private static final class SmallDisk extends FileOutputStream {
        private long capacity;

        SmallDisk(Path file, long capacity) throws IOException {
            super(file.toFile(), /* append= */ true);
            this.capacity = capacity;
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            int fitting = (int) Math.min(length, capacity);
            super.write(bytes, from, fitting);
            capacity -= fitting;
            if (fitting < length) {
                throw new IOException("No space left on device");
            }
        }
    }
}
