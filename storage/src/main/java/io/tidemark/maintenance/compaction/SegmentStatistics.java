package io.tidemark.maintenance.compaction;

import io.tidemark.layout.LogSegment;

/**
 * Statistics that decide when a segment is compacted.
 *
 * @param timeMs largest record timestamp, in epoch milliseconds. Falls back to the last append time if no record has a
 *     timestamp.
 * @param writtenMs when its object was written. Unlike a timestamp, no producer chooses it.
 */
record SegmentStatistics(long beginOffset, long lastOffset, long sizeBytes, long timeMs, long writtenMs) {
    static SegmentStatistics of(LogSegment segment) {
        return new SegmentStatistics(
                segment.beginOffset(),
                segment.lastOffset(),
                segment.sizeBytes(),
                segment.retentionTimeMs(),
                segment.object().timeMs());
    }
}
