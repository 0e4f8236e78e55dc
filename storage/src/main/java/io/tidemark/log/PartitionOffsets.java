package io.tidemark.log;

import io.tidemark.layout.PartitionHead;
import io.tidemark.topic.DroppedOffsets;

/**
 * Where the log of a partition begins and ends.
 *
 * @param highWatermark the offset that the next new record will get
 * @param dropped the gaps of restores; the answer to a fetch does not have them
 */
public record PartitionOffsets(long logStartOffset, long lastStableOffset, long highWatermark, DroppedOffsets dropped) {
    public PartitionOffsets(long logStartOffset, long lastStableOffset, long highWatermark) {
        this(logStartOffset, lastStableOffset, highWatermark, DroppedOffsets.NONE);
    }

    static PartitionOffsets of(PartitionHead head) {
        return new PartitionOffsets(
                head.offsets().low(),
                head.lastStableOffset(),
                head.offsets().high(),
                head.offsets().dropped());
    }

    /** Returns whether these offsets are newer than others of the same partition. No offset ever decreases. */
    boolean isAheadOf(PartitionOffsets other) {
        return highWatermark > other.highWatermark
                || lastStableOffset > other.lastStableOffset
                || logStartOffset > other.logStartOffset;
    }

    /** Returns whether the log has no offsets, apart from the gaps of restores. */
    public boolean isEmpty() {
        return dropped.keptBetween(logStartOffset, highWatermark) == 0;
    }

    /** Returns the last stable offset for READ_COMMITTED, and the high watermark otherwise. */
    public long end(IsolationLevel isolation) {
        return isolation == IsolationLevel.READ_COMMITTED ? lastStableOffset : highWatermark;
    }
}
