package io.tidemark.cli.client;

/** The API has not answered, or has said several times that it is not available. It may answer later. */
public final class ApiOutage extends CommandFailure {
    private static final long serialVersionUID = 1L;

    /** Whether any attempt of the request may have had an effect. */
    final boolean mayHaveApplied;

    ApiOutage(String message, boolean mayHaveApplied) {
        super(message);
        this.mayHaveApplied = mayHaveApplied;
    }

    /** The last answer becomes the cause. */
    ApiOutage(ApiRefusal last) {
        this(String.valueOf(last.getMessage()), last.mayHaveApplied);
        initCause(last);
    }
}
