package io.tidemark.store.embedded.files;

import java.io.File;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Creates and syncs directories. A new file can disappear in a crash until its directory was synced. */
public final class DirectorySync {
    /**
     * Whether this operating system can sync a directory. Windows cannot, and does not need to: its file system makes
     * new file names durable without a sync.
     */
    private static final boolean CAN_SYNC_DIRECTORIES = File.separatorChar == '/';

    private DirectorySync() {}

    /** Creates a directory and its missing parents. Syncs them, so that they survive a crash. */
    public static void createDirectories(Path directory) throws IOException {
        Path parent = directory.toAbsolutePath().getParent();
        if (parent != null && !Files.isDirectory(parent)) {
            createDirectories(parent);
        }
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(directory);
        }
        if (parent != null) {
            syncDirectory(parent);
        }
    }

    /**
     * Syncs a directory, so that its new files survive a crash. An interrupt of the thread does not stop the sync, and
     * the interrupt flag stays set.
     */
    public static void syncDirectory(Path directory) throws IOException {
        if (!CAN_SYNC_DIRECTORIES) {
            return;
        }
        boolean interrupted = Thread.interrupted();
        try {
            while (!trySync(directory)) {
                interrupted = true;
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /**
     * Tries to sync the directory. Returns false if an interrupt has stopped the sync. Then the caller must try again.
     */
    private static boolean trySync(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
            return true;
        } catch (ClosedByInterruptException _) {
            return !Thread.interrupted();
        }
    }
}
