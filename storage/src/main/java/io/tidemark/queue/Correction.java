package io.tidemark.queue;

import io.tidemark.layout.LeaseToken;
import java.util.List;

/**
 * What a request has learned about offsets of a lease after its write. A correction may get lost: then the lease's next
 * taker learns the same.
 */
record Correction(LeaseToken token, Reason reason, List<Long> offsets) {
    enum Reason {
        /** The held offsets have no record to deliver: a marker, or one that was aborted, compacted or deleted. */
        NO_RECORD,
        /** The held offsets were not sent, because the answer was full or the read failed. That is no delivery. */
        NOT_SENT,
        /** The dead offsets have their dead letters. */
        COPIED
    }

    Correction {
        offsets = List.copyOf(offsets);
    }
}
