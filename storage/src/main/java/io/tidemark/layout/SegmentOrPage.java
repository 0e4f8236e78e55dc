package io.tidemark.layout;

import java.util.Optional;

/**
 * A part of a partition's log, without gaps: a segment or a page. Retention deletes only whole parts. Readers also
 * treat each batch in the tail as a page with one batch.
 */
public sealed interface SegmentOrPage permits LogSegment, BatchReferencePage {
    /** The value of {@link #maxTimestampMs} if no record of the part has a timestamp. */
    long NO_TIMESTAMP = -1;

    long beginOffset();

    long lastOffset();

    long sizeBytes();

    /** Returns the largest record timestamp of this part, or {@link #NO_TIMESTAMP}. */
    long maxTimestampMs();

    /**
     * Returns when the newest batch of this part was appended, in epoch milliseconds. This time stays the same when the
     * part is merged or compacted.
     */
    long newestObjectMs();

    /**
     * Returns the base offset of the first batch or segment block that has a timestamp above {@code timestampMs}.
     * Returns empty if there is no such timestamp.
     */
    Optional<Long> firstOffsetAbove(long timestampMs);
}
