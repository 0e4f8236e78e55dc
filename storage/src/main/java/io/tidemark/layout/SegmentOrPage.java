package io.tidemark.layout;

import java.util.Optional;

/**
 * A contiguous offset range of a partition: a {@link LogSegment} or a {@link BatchReferencePage}. Retention deletes it
 * only as a whole.
 */
public sealed interface SegmentOrPage permits LogSegment, BatchReferencePage {
    /** The value of {@link #maxTimestampMs} if no record has a timestamp. */
    long NO_TIMESTAMP = -1;

    long beginOffset();

    long lastOffset();

    /** Returns the size of the batches, as clients get them. */
    long sizeBytes();

    /** Returns how much space the batches take in the store. */
    default long storedBytes() {
        return sizeBytes();
    }

    /** Returns the largest record timestamp, or {@link #NO_TIMESTAMP}. */
    long maxTimestampMs();

    /** Returns when the newest batch was appended, in epoch milliseconds. Merges and compaction preserve this time. */
    long newestObjectMs();

    /** Returns the largest record timestamp. If no record has one, returns when the newest batch was stored. */
    default long retentionTimeMs() {
        return maxTimestampMs() == NO_TIMESTAMP ? newestObjectMs() : maxTimestampMs();
    }

    /**
     * Returns the base offset of the first batch or segment block that has a timestamp above {@code timestampMs}.
     * Returns empty if there is no such timestamp.
     */
    Optional<Long> firstOffsetAbove(long timestampMs);
}
