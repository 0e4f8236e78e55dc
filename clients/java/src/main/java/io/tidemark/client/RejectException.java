package io.tidemark.client;

/** Throw it in a handler to make the record a dead letter at once. */
public final class RejectException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public RejectException(String reason) {
        super(reason);
    }
}
