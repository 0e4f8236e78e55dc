package io.tidemark.layout;

/**
 * How many records a part of the log has, and between which timestamps they lie. Transaction markers are not records.
 * A negative timestamp counts as -1.
 *
 * @param minTimestampMs no record has a smaller timestamp. The bound can be too low: it is -1 for batches that were
 *     appended in layout 2, and a segment block that holds a part of a run has the bound of the whole run.
 * @param maxTimestampMs the largest record timestamp
 */
public record RecordSummary(long count, long minTimestampMs, long maxTimestampMs) {
    /** The summary of a part that has no records. */
    public static final RecordSummary NONE =
            new RecordSummary(0, SegmentOrPage.NO_TIMESTAMP, SegmentOrPage.NO_TIMESTAMP);

    public RecordSummary {
        if (count < 0 || minTimestampMs < SegmentOrPage.NO_TIMESTAMP || minTimestampMs > maxTimestampMs) {
            throw new IllegalArgumentException("invalid summary: " + count + " records with timestamps from "
                    + minTimestampMs + " to " + maxTimestampMs);
        }
    }

    /** Returns the summary of the records of both parts. */
    public RecordSummary plus(RecordSummary other) {
        if (count == 0 || other.count == 0) {
            return count == 0 ? other : this;
        }
        return new RecordSummary(
                count + other.count,
                Math.min(minTimestampMs, other.minTimestampMs),
                Math.max(maxTimestampMs, other.maxTimestampMs));
    }
}
