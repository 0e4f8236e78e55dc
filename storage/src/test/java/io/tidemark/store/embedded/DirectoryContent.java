package io.tidemark.store.embedded;

import io.tidemark.common.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The bytes of all files of a directory. Taken while a store is open and idle, it is what {@code kill -9} leaves.
 *
 * @param files by their relative path
 */
public record DirectoryContent(NavigableMap<String, Bytes> files) {

    public static DirectoryContent of(Path directory) throws IOException {
        NavigableMap<String, Bytes> files = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path path : paths.filter(Files::isRegularFile).toList()) {
                // Closing the lock file would release the lock, so empty files are not opened.
                Bytes content = Files.size(path) == 0 ? Bytes.EMPTY : Bytes.wrap(Files.readAllBytes(path));
                files.put(directory.relativize(path).toString().replace('\\', '/'), content);
            }
        }
        return new DirectoryContent(files);
    }

    public Bytes file(String name) {
        return Objects.requireNonNull(files.get(name), name);
    }

    public DirectoryContent with(String name, Bytes content) {
        DirectoryContent copy = without(name);
        copy.files.put(name, content);
        return copy;
    }

    public DirectoryContent without(String name) {
        NavigableMap<String, Bytes> copy = new TreeMap<>(files);
        copy.remove(name);
        return new DirectoryContent(copy);
    }

    public DirectoryContent withFlippedBit(String name, int position, int bit) {
        byte[] bytes = file(name).toByteArray();
        bytes[position] ^= (byte) (1 << bit);
        return with(name, Bytes.wrap(bytes));
    }

    public DirectoryContent withLength(String name, int length) {
        return with(name, file(name).slice(0, length));
    }

    /** Writes the files into a directory, and returns it. */
    public Path writeTo(Path directory) throws IOException {
        for (var file : files.entrySet()) {
            Path path = directory.resolve(file.getKey());
            Files.createDirectories(Objects.requireNonNull(path.getParent()));
            Files.write(path, file.getValue().toByteArray());
        }
        return directory;
    }
}
