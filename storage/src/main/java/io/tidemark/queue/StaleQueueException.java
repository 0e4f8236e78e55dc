package io.tidemark.queue;

/** Thrown if the stored items do not fit an {@link OpenQueue}. Mostly, the queue or its topic was deleted meanwhile. */
final class StaleQueueException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    StaleQueueException(String message) {
        super(message);
    }
}
