package io.tidemark.store.embedded;

import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.h2.store.fs.FilePath;
import org.h2.store.fs.FilePathWrapper;

/**
 * MVStore file system that hands an open {@link CrashSafeFile} to MVStore, which accepts only names of files. Must be
 * public, because MVStore creates it by reflection.
 */
public final class CrashSafeFileSystem extends FilePathWrapper {
    private static final String SCHEME = "tidemark";
    private static final ScopedValue<CrashSafeFile> OPENING = ScopedValue.newInstance();

    static {
        FilePath.register(new CrashSafeFileSystem());
    }

    /** Calls {@code open} with a name under which MVStore gets {@code file}. */
    static void withName(Path path, CrashSafeFile file, Consumer<String> open) {
        ScopedValue.where(OPENING, file).run(() -> open.accept(SCHEME + ":" + path.toAbsolutePath()));
    }

    @Override
    public String getScheme() {
        return SCHEME;
    }

    /** Returns true also on a read-only disk, because MVStore writes only to the memory of the file. */
    @Override
    public boolean canWrite() {
        return true;
    }

    @Override
    public FileChannel open(String mode) {
        return OPENING.get();
    }
}
