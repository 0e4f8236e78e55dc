package io.tidemark.log;

import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.PartitionSnapshot;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * Chooses the byte ranges that a fetch reads in one round trip. Each is a batch, a run or a segment block. Used once.
 *
 * <p>The first range is read in full, even above the size limit, because the requested batch may be its last one. A run
 * that crosses the limit is also read in full, because only a whole run can be checked.
 */
final class FetchPlan {
    private final PartitionSnapshot snapshot;
    private final SmallObjectBudget smallObjects;
    private final long end;
    private final long wantedRecords;
    private final List<BatchByteRange> ranges = new ArrayList<>();
    private long leftBytes;
    private long expectedRecords;

    /** @param end the offset at which the reader must stop */
    FetchPlan(PartitionSnapshot snapshot, SmallObjectBudget smallObjects, long end, long maxBytes, long wantedRecords) {
        this.snapshot = snapshot;
        this.smallObjects = smallObjects;
        this.end = end;
        this.leftBytes = maxBytes;
        this.wantedRecords = wantedRecords;
    }

    /** Begins with the range that has this offset, which must be below the end. */
    FetchPlan fromOffset(long offset) {
        Iterator<BatchByteRange> log = snapshot.batchRangesWithReadAhead(offset, leftBytes, wantedRecords);
        if (log.hasNext()) {
            BatchByteRange first = log.next();
            long records = Math.min(first.maxRecordCount(), first.lastOffset() - offset + 1);
            addFrom(first, records, first.isRun() && first.baseOffset() < offset, log);
        }
        return this;
    }

    /** Begins with the first range at or after {@code searchStart} that reaches the time. */
    FetchPlan fromTime(long timestampMs, long searchStart) {
        Iterator<BatchByteRange> log = snapshot.batchRangesWithReadAhead(searchStart, leftBytes, wantedRecords);
        while (log.hasNext()) {
            BatchByteRange range = log.next();
            if (range.maxTimestampMs() >= timestampMs || range.baseOffset() >= end) {
                // The match may be the last record of the range.
                addFrom(range, Math.min(1, range.maxRecordCount()), range.isRun(), log);
                break;
            }
        }
        return this;
    }

    private void addFrom(BatchByteRange first, long records, boolean beginsEarlier, Iterator<BatchByteRange> later) {
        if (first.baseOffset() >= end) {
            return;
        }
        // Most of the first block or run may be before the requested offset, and that part is dropped. So do not count
        // it toward the size limit, or the response could be far too small.
        add(first, first.isBlock() || beginsEarlier ? 0 : first.sizeBytes(), records);
        while (leftBytes > 0 && expectedRecords < wantedRecords && later.hasNext()) {
            BatchByteRange range = later.next();
            boolean fits = range.isBlock() || range.isRun() || range.sizeBytes() <= leftBytes;
            if (range.baseOffset() >= end || !fits) {
                return;
            }
            if (snapshot.needsTable(range) && !smallObjects.tryTake()) {
                return;
            }
            add(range.cutTo(leftBytes), range.sizeBytes(), range.maxRecordCount());
        }
    }

    private void add(BatchByteRange range, long sizeBytes, long records) {
        ranges.add(range);
        leftBytes -= sizeBytes;
        expectedRecords += records;
    }

    List<BatchByteRange> ranges() {
        return ranges;
    }

    /** Returns how many records the ranges should have. A reader gets fewer if some are aborted or compacted. */
    long expectedRecords() {
        return expectedRecords;
    }

    /** Returns whether only the number of records has ended the plan. */
    boolean endsAtWantedRecords() {
        return leftBytes > 0 && expectedRecords >= wantedRecords;
    }
}
