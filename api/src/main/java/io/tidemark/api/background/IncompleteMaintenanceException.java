package io.tidemark.api.background;

/**
 * Thrown at the end of a maintenance run if maintenance of a partition has failed. Lambda then counts the invocation as
 * failed, which raises an alarm.
 */
public final class IncompleteMaintenanceException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    IncompleteMaintenanceException(String message) {
        super(message);
    }
}
