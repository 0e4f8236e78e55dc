package io.tidemark.server;

/**
 * Thrown if a command cannot start, and the user can fix the reason. For example, the port is in use. The user sees
 * only the message, without a stack trace.
 */
public final class StartupException extends Exception {
    private static final long serialVersionUID = 1L;

    public StartupException(String message) {
        super(message);
    }

    public StartupException(String message, Throwable cause) {
        super(message, cause);
    }
}
