package io.tidemark.api.search;

/** A record needs more time or memory than one record may have. A read treats it like one that is too large. */
final class TooCostlyException extends Exception {
    private static final long serialVersionUID = 1L;

    TooCostlyException() {
        super(null, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
    }
}
