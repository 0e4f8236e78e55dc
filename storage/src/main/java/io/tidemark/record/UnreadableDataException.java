package io.tidemark.record;

import io.tidemark.common.KafkaErrorDetails;

/** Thrown if a batch or an item cannot be read. Its message tells the user why, and what to do. */
public abstract class UnreadableDataException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    protected UnreadableDataException(String message) {
        super(message);
    }

    protected UnreadableDataException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Returns the error for a client whose request has met this data in a store. */
    public abstract KafkaErrorDetails asStoredDataError();
}
