package io.tidemark.log;

/**
 * The offsets of a partition at which a reader can still get records.
 *
 * @param endOfRecords the offset after the last record. Markers and aborted records at the end of the log are above it.
 */
public record ReadableRange(PartitionOffsets offsets, long endOfRecords) {

    /** Returns the lag of a reader that continues at this offset. Deleted records do not count. */
    public long lagOf(long nextOffset) {
        return offsets.dropped().keptBetween(Math.max(nextOffset, offsets.logStartOffset()), endOfRecords);
    }
}
