package io.tidemark.range;

import io.tidemark.layout.LogSegment;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.BatchLoader;
import java.util.List;
import java.util.Optional;

/**
 * Finds out how new the next match of a read backwards can be at most. Without that, a match would have to wait until all
 * other partitions have one too, or are read to their start. The timestamps of the next block are no such limit, because
 * a block before it can have later ones. But the time index knows an offset below which none is later.
 */
final class TimeUpperBound {
    /** No record below {@link #offset} has a later timestamp. */
    private long timeMs = Long.MIN_VALUE;

    private long offset;

    /** The ranges that were searched before the last query, and since. */
    private long askedRanges;

    private long newRanges;
    private long newBytes;

    /** Returns whether the read must pass this range before it gets its next limit. */
    boolean waitsFor(BatchByteRange range) {
        return timeMs > Long.MIN_VALUE && range.lastOffset() >= offset;
    }

    /**
     * Notes ranges that had no match. Returns a limit for the timestamps of the unread records, if it has a new one.
     *
     * @param mayQuery false if the read can go on without a wait
     */
    Optional<Long> after(List<BatchByteRange> searched, LogStretch stretch, Offsets unread, boolean mayQuery) {
        long seenMs = searched.stream()
                .mapToLong(BatchByteRange::maxRecordTimestampMs)
                .max()
                .orElseThrow();
        newRanges += searched.size();
        newBytes += BatchLoader.sizeBytes(searched);
        // A query can cost more than a few small batches.
        boolean isWorthIt = searched.get(0).isBlock()
                || newBytes >= LogSegment.BLOCK_SIZE_BYTES
                || newRanges >= Math.min(askedRanges, Candidates.MAX_RANGES_PER_STEP);
        if (mayQuery && isWorthIt && seenMs > timeMs && seenMs < Long.MAX_VALUE) {
            askedRanges += newRanges;
            newRanges = 0;
            newBytes = 0;
            timeMs = seenMs;
            offset = stretch.snapshot().searchStart(seenMs + 1);
        }
        if (unread.end() > offset) {
            return Optional.empty();
        }
        long reachedMs = timeMs;
        timeMs = Long.MIN_VALUE;
        offset = 0;
        return Optional.of(reachedMs);
    }
}
