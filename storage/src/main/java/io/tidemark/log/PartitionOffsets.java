package io.tidemark.log;

/**
 * Where the log of a partition begins and ends.
 *
 * @param highWatermark the offset that the next new record will get
 */
public record PartitionOffsets(long logStartOffset, long lastStableOffset, long highWatermark) {

    /** Returns the last stable offset for READ_COMMITTED, and the high watermark otherwise. */
    public long end(IsolationLevel isolation) {
        return isolation == IsolationLevel.READ_COMMITTED ? lastStableOffset : highWatermark;
    }
}
