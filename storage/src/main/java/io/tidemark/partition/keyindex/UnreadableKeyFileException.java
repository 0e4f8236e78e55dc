package io.tidemark.partition.keyindex;

import io.tidemark.layout.KeyFile;

/** A key file is missing or damaged. Its offsets must be scanned. */
public final class UnreadableKeyFileException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final transient KeyFile file;

    UnreadableKeyFileException(KeyFile file) {
        super("the key file " + file.id() + " is missing or damaged");
        this.file = file;
    }

    public KeyFile file() {
        return file;
    }
}
