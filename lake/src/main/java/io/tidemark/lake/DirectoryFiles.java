package io.tidemark.lake;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.tidemark.store.embedded.files.FileModes;
import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.iceberg.io.FileInfo;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.OutputFile;
import org.apache.iceberg.io.PositionOutputStream;
import org.apache.iceberg.io.SupportsPrefixOperations;

/** Iceberg's access to local files. A location is an absolute path. Not final, so that tests can add faults. */
class DirectoryFiles implements SupportsPrefixOperations {
    private static final long serialVersionUID = 1;
    private static final int BUFFER_BYTES = 64 << 10;

    /** One lock for the process, because several catalogs may use the same directory. */
    private static final Object REPLACING = new Object();

    private final boolean isDurable;

    /** @param isDurable whether a commit waits until its files are on the disk */
    DirectoryFiles(boolean isDurable) {
        this.isDurable = isDurable;
    }

    @Override
    public InputFile newInputFile(String location) {
        return org.apache.iceberg.Files.localInput(Path.of(location).toFile());
    }

    @Override
    public OutputFile newOutputFile(String location) {
        return new OutputFile() {
            @Override
            public PositionOutputStream create() {
                return open(Path.of(location), StandardOpenOption.CREATE_NEW);
            }

            @Override
            public PositionOutputStream createOrOverwrite() {
                return open(Path.of(location), StandardOpenOption.CREATE);
            }

            @Override
            public String location() {
                return location;
            }

            @Override
            public InputFile toInputFile() {
                return newInputFile(location);
            }
        };
    }

    private PositionOutputStream open(Path file, StandardOpenOption creation) {
        try {
            Files.createDirectories(folderOf(file));
            return new Output(
                    FileChannel.open(file, creation, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void deleteFile(String location) {
        try {
            Files.deleteIfExists(Path.of(location));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Lists the files in and below a folder. */
    @Override
    public Iterable<FileInfo> listPrefix(String folder) {
        return walk(folder).stream()
                .map(Path::toFile)
                .filter(File::isFile)
                .map(file -> new FileInfo(file.getPath(), file.length(), file.lastModified()))
                .toList();
    }

    /** Deletes a folder with all that is in it. */
    @Override
    public void deletePrefix(String folder) {
        walk(folder).stream().sorted(Comparator.reverseOrder()).forEach(path -> deleteFile(path.toString()));
    }

    private static List<Path> walk(String folder) {
        if (Files.notExists(Path.of(folder))) {
            return List.of();
        }
        try (Stream<Path> paths = Files.walk(Path.of(folder))) {
            return paths.toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the text of a file, or empty if it does not exist. */
    Optional<String> read(Path file) {
        return textOf(file);
    }

    /** Returns the name in the text of a pointer. A user who repairs a table may add a line end. */
    static Optional<String> targetOf(String pointerText) {
        return Optional.of(pointerText.strip()).filter(name -> !name.isEmpty());
    }

    private static Optional<String> textOf(Path file) {
        try {
            return Optional.of(new String(Files.readAllBytes(file), UTF_8));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Replaces the text of a file. A reader sees all of the old text or all of the new one. */
    void replace(Path file, String text) {
        synchronized (REPLACING) {
            write(file, text);
        }
    }

    /** Replaces the pointer in a table's folder, if it has the expected text. The table's files reach the disk first. */
    boolean compareAndReplace(Path pointer, Optional<String> expected, String text) {
        Path table = folderOf(pointer);
        List.of(table.resolve("data"), table.resolve("metadata"), table).forEach(this::sync);
        if (expected.isEmpty()) {
            sync(folderOf(table));
            Optional.ofNullable(folderOf(table).getParent()).ifPresent(this::sync);
        }
        synchronized (REPLACING) {
            if (!textOf(pointer).flatMap(DirectoryFiles::targetOf).equals(expected)) {
                return false;
            }
            write(pointer, text);
            sync(table);
            return true;
        }
    }

    private void write(Path file, String text) {
        Path next = file.resolveSibling(file.getFileName() + ".new");
        try {
            Files.deleteIfExists(next);
            FileModes.prepare(next, file);
            try (OutputStream output = open(next, StandardOpenOption.CREATE)) {
                FileModes.copy(next, file);
                output.write(text.getBytes(UTF_8));
            }
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void sync(Path folder) {
        if (isDurable && Files.isDirectory(folder)) {
            try (FileChannel channel = FileChannel.open(folder, StandardOpenOption.READ)) {
                channel.force(true);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private static Path folderOf(Path file) {
        return requireNonNull(file.getParent());
    }

    /** Iceberg's own stream for local files has no buffer, and does not wait for the disk. */
    private final class Output extends PositionOutputStream {
        private final FileChannel channel;
        private final OutputStream buffered;
        private long position;
        private boolean isClosed;

        Output(FileChannel channel) {
            this.channel = channel;
            this.buffered = new BufferedOutputStream(Channels.newOutputStream(channel), BUFFER_BYTES);
        }

        @Override
        public long getPos() {
            return position;
        }

        @Override
        public void write(int value) throws IOException {
            buffered.write(value);
            position++;
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            buffered.write(bytes, from, length);
            position += length;
        }

        @Override
        public void close() throws IOException {
            if (isClosed) {
                return;
            }
            isClosed = true;
            try (channel) {
                buffered.flush();
                if (isDurable) {
                    channel.force(true);
                }
            }
        }
    }
}
