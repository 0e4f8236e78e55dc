package io.tidemark.store.embedded;

import io.tidemark.store.embedded.files.DirectorySync;
import io.tidemark.store.embedded.files.Manifest;
import io.tidemark.store.embedded.files.UninterruptibleFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** Copies the item files of a directory before an upgrade. Copying them back undoes the upgrade. */
final class ItemFileCopy {
    private static final String DIRECTORY = "before-upgrade";

    private ItemFileCopy() {}

    /**
     * Copies the files and syncs them. Replaces the copy of an upgrade that was undone, or that stopped before it
     * changed a file.
     *
     * @return the directory with the copy
     */
    static Path create(Path directory) throws IOException {
        Path copy = directory.resolve(DIRECTORY);
        DirectorySync.createDirectories(copy);
        for (String name : ItemFiles.NAMES) {
            copy(directory.resolve(name), copy.resolve(name));
        }
        copy(directory.resolve(Manifest.FILE_NAME), copy.resolve(Manifest.FILE_NAME));
        DirectorySync.syncDirectory(copy);
        return copy;
    }

    /** Copies a missing file as an empty one, so that copying it back empties a file that the upgrade has created. */
    private static void copy(Path source, Path target) throws IOException {
        if (Files.exists(source)) {
            Files.copy(source, target, StandardCopyOption.REPLACE_EXISTING);
        } else {
            Files.write(target, new byte[0]);
        }
        try (UninterruptibleFile file = new UninterruptibleFile(target)) {
            file.sync();
        }
    }
}
