package io.tidemark.store.embedded.files;

import java.io.IOException;
import java.nio.file.Path;

/** Opens the files of a store. Tests use it to record file changes, and to simulate a failing disk. */
@FunctionalInterface
public interface FileOpener {

    UninterruptibleFile open(Path path) throws IOException;
}
