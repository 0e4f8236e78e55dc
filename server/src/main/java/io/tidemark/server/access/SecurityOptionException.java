package io.tidemark.server.access;

/** Thrown if the certificate, the token issuer or the first password cannot be used. The message is for the user. */
public final class SecurityOptionException extends Exception {
    private static final long serialVersionUID = 1L;

    SecurityOptionException(String message) {
        super(message);
    }

    SecurityOptionException(String message, Throwable cause) {
        super(message, cause);
    }
}
