package io.tidemark.store.embedded;

import io.tidemark.store.ItemStore;
import io.tidemark.store.embedded.files.DirectorySync;
import io.tidemark.store.embedded.files.UninterruptibleFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Clock;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * Replaces the files of a data directory with those of a backup. All work happens inside the directory, because it can
 * be a mounted volume, which cannot be renamed.
 *
 * <p>The backup is first copied to the subdirectory {@code restore-draft}. Renaming that to {@code restore-committed}
 * commits the restore. From then on, the data directory cannot be opened until all files have been moved into place.
 */
public final class DirectoryRestore {
    static final String COMMITTED = "restore-committed";
    private static final String DRAFT = "restore-draft";
    private static final String REPLACED = "replaced";
    private static final List<String> NAMES = Stream.concat(
                    ItemFiles.NAMES.stream(), Stream.of("manifest", "packed", "objects", "tables"))
            .toList();

    private DirectoryRestore() {}

    /**
     * Lets the caller read the stores that {@link #run} would work with. Changes nothing, except that it completes an
     * interrupted restore.
     *
     * @param reader gets the items of the backup, and those of the directory unless they are missing or damaged
     */
    public static <T> T inspect(
            Path directory, Path backup, Clock clock, BiFunction<ItemStore, Optional<ItemStore>, T> reader)
            throws IOException {
        try (EmbeddedStore source = EmbeddedStore.openReadOnly(backup)) {
            if (Files.notExists(directory)) {
                return reader.apply(source.items(), Optional.empty());
            }
            try (DataDirectoryLock lock = DataDirectoryLock.lock(directory)) {
                finish(lock.path(), clock);
                Optional<EmbeddedStore> old = openIfSound(lock.path());
                try {
                    return reader.apply(source.items(), old.map(EmbeddedStore::items));
                } finally {
                    old.ifPresent(EmbeddedStore::close);
                }
            }
        }
    }

    /**
     * Restores a backup. If an earlier restore was interrupted, completes that one first.
     *
     * @param prepare is called before the commit. It receives the path of the backup's copy, and the old stores unless
     *     they are missing or damaged.
     * @return the directory to which the old files were moved, if there were any
     */
    public static Optional<Path> run(
            Path directory, Path backup, Clock clock, BiConsumer<Path, Optional<EmbeddedStore>> prepare)
            throws IOException {
        try (DataDirectoryLock lock = DataDirectoryLock.lock(directory);
                DataDirectoryLock source = DataDirectoryLock.lockForReading(backup)) {
            Path root = lock.path();
            finish(root, clock);
            deleteDraft(root);
            try {
                Path draft = Files.createDirectory(root.resolve(DRAFT));
                for (String name : namesIn(source.path())) {
                    copy(source.path().resolve(name), draft.resolve(name));
                }
                prepareAndCommit(root, draft, prepare);
            } finally {
                deleteDraft(root);
            }
            return finish(root, clock);
        }
    }

    private static void prepareAndCommit(Path root, Path draft, BiConsumer<Path, Optional<EmbeddedStore>> prepare)
            throws IOException {
        Optional<EmbeddedStore> old = openIfSound(root);
        try {
            prepare.accept(draft, old);
        } finally {
            old.ifPresent(EmbeddedStore::close);
        }
        if (!namesIn(root).isEmpty()) {
            DirectorySync.createDirectories(draft.resolve(REPLACED));
        }
        move(draft, root.resolve(COMMITTED));
    }

    /**
     * Deletes the copy that a failed restore has left behind, because an erasure would not remove records from it. The
     * caller must hold the directory's lock.
     */
    static void deleteDraft(Path root) throws IOException {
        delete(root.resolve(DRAFT));
    }

    private static Optional<EmbeddedStore> openIfSound(Path root) {
        try {
            return Optional.of(root)
                    .filter(EmbeddedStore::isIn)
                    .map(locked -> EmbeddedStore.of(DataDirectory.open(locked, () -> {}, _ -> {})));
        } catch (DataDirectoryException e) {
            if (e.isDamage()) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /**
     * Moves the files of a committed restore into place, and returns the directory with the old files, if any. This can
     * be repeated after a crash. As long as the committed copy has the subdirectory {@code replaced}, the files in the
     * data directory are still the old ones.
     */
    private static Optional<Path> finish(Path root, Clock clock) throws IOException {
        Path committed = root.resolve(COMMITTED);
        Path old = committed.resolve(REPLACED);
        Path keptFolder = root.resolve(REPLACED + "-" + clock.millis());
        boolean hasOldFiles = Files.exists(old);
        if (hasOldFiles) {
            for (String name : namesIn(root)) {
                move(root.resolve(name), old.resolve(name));
            }
            move(old, keptFolder);
        }
        for (String name : namesIn(committed)) {
            move(committed.resolve(name), root.resolve(name));
        }
        delete(committed);
        return hasOldFiles ? Optional.of(keptFolder) : Optional.empty();
    }

    private static List<String> namesIn(Path folder) {
        return NAMES.stream().filter(name -> Files.exists(folder.resolve(name))).toList();
    }

    private static void move(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        DirectorySync.syncDirectory(to.resolve("..").normalize());
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.copy(from, to, StandardCopyOption.COPY_ATTRIBUTES);
        // A backup can be read-only.
        var _ = to.toFile().setWritable(true);
        if (Files.isDirectory(from)) {
            try (Stream<Path> entries = Files.list(from)) {
                for (Path entry : entries.toList()) {
                    copy(entry, to.resolve(from.relativize(entry)));
                }
            }
            DirectorySync.syncDirectory(to);
        } else {
            try (UninterruptibleFile file = new UninterruptibleFile(to)) {
                file.sync();
            }
        }
    }

    private static void delete(Path folder) throws IOException {
        try (Stream<Path> paths = Files.exists(folder) ? Files.walk(folder) : Stream.empty()) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }
}
