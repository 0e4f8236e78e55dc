package io.tidemark.cli.load;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.stream.Stream;

/** Finds the writers of a file. Only Linux lists them, and only those of the same user, unless that is root. */
final class OpenFiles {
    private static final Path PROCESSES = Path.of("/proc");

    private OpenFiles() {}

    static boolean hasWriter(Path file) {
        try {
            Path real = file.toRealPath();
            return entriesOf(PROCESSES).stream()
                    .filter(process -> SourceFile.name(process).matches("\\d+"))
                    .flatMap(process -> entriesOf(process.resolve("fd")).stream())
                    .anyMatch(descriptor -> writesTo(descriptor, real));
        } catch (IOException _) {
            // The file has lost its name. The other signs of a writer still count.
            return false;
        }
    }

    /** Returns no entries if the process has ended, or belongs to another user. */
    private static List<Path> entriesOf(Path directory) {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        } catch (IOException | UncheckedIOException _) {
            return List.of();
        }
    }

    private static boolean writesTo(Path descriptor, Path file) {
        try {
            return Files.readSymbolicLink(descriptor).equals(file)
                    && Files.getPosixFilePermissions(descriptor, NOFOLLOW_LINKS)
                            .contains(PosixFilePermission.OWNER_WRITE);
        } catch (IOException _) {
            // The descriptor has just been closed.
            return false;
        }
    }
}
