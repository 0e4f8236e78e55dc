package io.tidemark.range;

/**
 * How far a read has come in one partition. It names no objects, so merges and compaction cannot break it.
 *
 * @param next the first offset that is not yet returned or skipped
 * @param end the offset at which the read stops
 * @param timeMs the timestamp of the next record, as far as it is known. Without it, each page would have to read a
 *     block of every partition before it could return a record.
 */
record PartitionCursor(int partition, long next, long end, long timeMs) {
    boolean isFinished() {
        return next >= end;
    }
}
