package io.tidemark.server.access;

/**
 * Thrown if a password or token cannot be checked now. It may be right, so the client must get an answer after which it
 * tries again. The message is safe for the log and for the client.
 */
public final class LoginNotCheckedException extends Exception {
    private static final long serialVersionUID = 1L;

    LoginNotCheckedException(String reason) {
        super(reason, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
    }
}
