package io.tidemark.ops.copy;

import java.util.List;

/** A copy cannot begin or go on. The message says what to do. */
final class CopyException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private static final String SOURCES =
            " Copy from the data directory of a stopped server, from a deployment whose clients"
                    + " and maintenance are stopped, or from a DynamoDB table that was restored from a"
                    + " running deployment.";

    CopyException(String message) {
        super(message);
    }

    static CopyException sourceChanged() {
        return new CopyException(
                "The source changed during the copy." + SOURCES + " You can use the same target again.");
    }

    static CopyException itemsLost() {
        return new CopyException("Items that were copied have been changed or deleted in the target."
                + " Stop the target's clients, and run this command again.");
    }

    static CopyException topicsLost(List<String> names) {
        return new CopyException("The target is missing these topics, or some of their records: "
                + String.join(", ", names) + ". Unless you deleted them there yourself, copy into a new target.");
    }

    static CopyException missing(String what) {
        return new CopyException(what + " is missing in the source. Check the name of the source's bucket, and run"
                + " `tidemark audit` for details." + SOURCES
                + " The objects of a restored table are kept only for the sweep's grace period,"
                + " which is 24 hours by default.");
    }
}
