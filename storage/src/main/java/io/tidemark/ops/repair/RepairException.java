package io.tidemark.ops.repair;

/** Thrown if a repair cannot go on. The message says why, and what to do. */
final class RepairException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    RepairException(String message) {
        super(message);
    }
}
