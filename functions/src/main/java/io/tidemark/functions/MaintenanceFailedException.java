package io.tidemark.functions;

/**
 * Fails an invocation in which maintenance of a partition has failed. Lambda reports the full name of this class as
 * {@code errorType}, which callers such as Step Functions match. So the name must stay.
 */
final class MaintenanceFailedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    MaintenanceFailedException(RuntimeException cause) {
        super(cause.getMessage(), cause);
    }
}
