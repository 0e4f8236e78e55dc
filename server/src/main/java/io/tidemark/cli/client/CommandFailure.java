package io.tidemark.cli.client;

/** Ends a command with status 1. The message says what was wrong, and what to do. */
public class CommandFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public CommandFailure(String message) {
        super(message);
    }
}
