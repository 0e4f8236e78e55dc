package io.tidemark.ops.copy;

import java.util.List;

/** A copy cannot begin or go on. The message says what to do. */
final class CopyException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private static final String SOURCES =
            " Copy a stopped directory, a deployment whose clients and maintenance are stopped, or a"
                    + " table that was restored from a running one.";

    CopyException(String message) {
        super(message);
    }

    static CopyException sourceChanged() {
        return new CopyException(
                "The source has changed during the copy." + SOURCES + " You can use the same target again.");
    }

    static CopyException itemsLost() {
        return new CopyException(
                "Items that were copied have changed in the target, or are gone. Stop its clients, and run this again.");
    }

    static CopyException topicsLost(List<String> names) {
        return new CopyException("The target lacks these topics, or some of their records: " + String.join(", ", names)
                + ". Unless you have deleted them there, copy into a new target.");
    }

    static CopyException missing(String what) {
        return new CopyException(
                what + " is missing in the source. Check the name of its bucket; `tidemark audit` says more." + SOURCES
                        + " A restored table has its objects only for the sweep's grace, by default 24 hours.");
    }
}
