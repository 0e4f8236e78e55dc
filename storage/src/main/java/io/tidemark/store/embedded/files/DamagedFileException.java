package io.tidemark.store.embedded.files;

import java.io.IOException;
import java.nio.file.Path;

/** Thrown if a file of a data directory is missing, or does not contain what was written. A crash cannot cause this. */
public final class DamagedFileException extends IOException {
    private static final long serialVersionUID = 1L;

    /** What to do about damage, unless a file has a simpler remedy. */
    public static final String RESTORE = "Restore the whole directory from a backup. Without one, see"
            + " \"A damaged data directory\" in docs/backup-and-restore.md.";

    /** What to do about a damaged or missing object, with which the directory still opens. */
    public static final String RESTORE_OR_REPAIR =
            "Restore the whole directory from a backup. Without one, run `tidemark repair`;"
                    + " see \"A damaged data directory\" in docs/backup-and-restore.md.";

    /** @param problem continues the sentence that begins with the name of the file, such as "is missing" */
    public DamagedFileException(Path file, String problem) {
        this(file, problem, RESTORE);
    }

    public DamagedFileException(Path file, String problem, String advice) {
        super("file " + file + " " + problem + ". " + advice);
    }
}
