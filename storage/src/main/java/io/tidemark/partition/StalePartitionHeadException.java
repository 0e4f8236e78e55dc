package io.tidemark.partition;

/** The data that a head refers to has moved, or was deleted. The caller must read the head again and retry. */
public final class StalePartitionHeadException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public StalePartitionHeadException(String message) {
        super(message);
    }
}
