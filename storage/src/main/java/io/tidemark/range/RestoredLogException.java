package io.tidemark.range;

import io.tidemark.common.ResultOrError;

/** An intact page token names more than the log has. A log never gets shorter, except by a restore. */
final class RestoredLogException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    RestoredLogException(String position) {
        super("The cursor or page token is beyond the end of the log: it refers to " + position
                + ". The log was probably restored from a backup."
                + " Omit the cursor or token, and start again at a time before the backup.");
    }

    <T> ResultOrError<T> refusal() {
        return PageToken.refusal(String.valueOf(getMessage()));
    }
}
