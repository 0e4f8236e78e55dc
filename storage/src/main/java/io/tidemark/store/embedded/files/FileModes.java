package io.tidemark.store.embedded.files;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Gives a new file the mode, owner and group of the file whose data it takes over, its <i>model</i>. Call
 * {@link #prepare}, open the file, and call {@link #copy}. Does nothing if the model is missing, or has no Unix mode.
 */
public final class FileModes {
    private static final String MODE = "unix:mode";
    private static final int GROUP_BITS = 0b000_111_000;
    private static final int GROUP_AND_OTHER_BITS = 0b000_111_111;

    private FileModes() {}

    /** Creates the file for its owner alone. Whoever opens a file with a wider mode can also read what comes later. */
    public static void prepare(Path file, Path model) throws IOException {
        if (hasMode(model)) {
            Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        }
    }

    /**
     * Keeps the owner and the group as far as this process may. Another group does not get the permissions of the old
     * one.
     */
    public static void copy(Path file, Path model) throws IOException {
        if (hasMode(model)) {
            boolean hasGroup = trySet(file, "unix:gid", get(model, "unix:gid"));
            trySet(file, MODE, get(model, MODE) & ~(hasGroup ? 0 : GROUP_BITS));
            trySet(file, "unix:uid", get(model, "unix:uid"));
        }
    }

    /** Takes from the group and from others the permissions that the model does not give them. */
    public static void narrow(Path file, Path model) throws IOException {
        if (hasMode(model)) {
            trySet(file, MODE, get(file, MODE) & (get(model, MODE) | ~GROUP_AND_OTHER_BITS));
        }
    }

    private static boolean hasMode(Path file) {
        return file.getFileSystem().supportedFileAttributeViews().contains("unix") && Files.exists(file);
    }

    private static int get(Path file, String attribute) throws IOException {
        return (Integer) Files.getAttribute(file, attribute);
    }

    /** Returns false if this user or this file system cannot make the change. That must not stop the writes. */
    private static boolean trySet(Path file, String attribute, int value) throws IOException {
        try {
            if (get(file, attribute) != value) {
                Files.setAttribute(file, attribute, value);
            }
            return true;
        } catch (FileSystemException _) {
            return false;
        }
    }
}
