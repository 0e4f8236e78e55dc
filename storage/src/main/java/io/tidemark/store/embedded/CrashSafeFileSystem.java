package io.tidemark.store.embedded;

import io.tidemark.store.embedded.files.UninterruptibleFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.h2.store.fs.FilePath;
import org.h2.store.fs.FilePathWrapper;

/**
 * MVStore file system that opens paths with the prefix "tidemark:" as a {@link CrashSafeFile}. Must be public, because
 * MVStore creates it by reflection.
 */
public final class CrashSafeFileSystem extends FilePathWrapper {
    static final String JOURNAL_SUFFIX = ".journal";

    private static final String SCHEME = "tidemark";

    static {
        FilePath.register(new CrashSafeFileSystem());
    }

    /**
     * Returns the file name that MVStore must use for this path, so that it opens the file as {@link CrashSafeFile}.
     */
    static String name(Path path) {
        return SCHEME + ":" + path.toAbsolutePath();
    }

    @Override
    public String getScheme() {
        return SCHEME;
    }

    @Override
    public FileChannel open(String mode) throws IOException {
        String name = unwrap().toString();
        return new CrashSafeFile(
                new UninterruptibleFile(Path.of(name)),
                new Journal(new UninterruptibleFile(Path.of(name + JOURNAL_SUFFIX)), Journal.MAX_BYTES));
    }
}
