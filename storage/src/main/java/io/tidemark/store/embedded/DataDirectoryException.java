package io.tidemark.store.embedded;

import io.tidemark.store.embedded.files.DamagedFileException;

/**
 * Thrown if the directory with the stored data cannot be used, for example because another process uses it. The message
 * contains the path and the reason.
 */
public final class DataDirectoryException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    DataDirectoryException(String message) {
        super(message);
    }

    DataDirectoryException(String message, Throwable cause) {
        super(message, cause);
    }

    DataDirectoryException(DamagedFileException damage) {
        super(damage.getMessage(), damage);
    }

    /** Returns whether a file of the directory is damaged or missing. Another try does not help then. */
    public boolean isDamage() {
        return getCause() instanceof DamagedFileException;
    }
}
