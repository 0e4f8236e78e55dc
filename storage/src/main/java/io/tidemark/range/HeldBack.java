package io.tidemark.range;

import io.tidemark.log.IsolationLevel;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.PartitionSnapshot;
import java.util.Iterator;
import java.util.Optional;

/**
 * The offsets of a partition that a committed read leaves out, because a transaction is still open. They begin with its
 * first record, and have all later records too, also those of other producers.
 *
 * @param offsets how many they are
 * @param mayBeInRange false if it is certain that none of their records has a selected time
 */
public record HeldBack(int partition, long offsets, boolean mayBeInRange) {
    /** A transaction can hold back gigabytes. After so many ranges with other times, the answer is "perhaps". */
    static final int MAX_CHECKED_RANGES = 1_000;

    static Optional<HeldBack> of(PartitionSnapshot snapshot, RangeSelection selection) {
        long offsets = snapshot.highWatermark() - snapshot.lastStableOffset();
        return selection.isolation() == IsolationLevel.READ_COMMITTED && offsets > 0
                ? Optional.of(
                        new HeldBack(snapshot.partition().partition(), offsets, mayHave(snapshot, selection.times())))
                : Optional.empty();
    }

    /** Loads no batch. It begins with the tail, which needs no request and decides for a range that reaches the present. */
    private static boolean mayHave(PartitionSnapshot snapshot, TimeRange times) {
        long first = snapshot.lastStableOffset();
        long tail = Math.max(first, snapshot.head().offsets().sealed());
        if (times.lowestMs() > snapshot.head().maxTimestampMs()) {
            return false;
        }
        return times.equals(TimeRange.ALL)
                || mayHave(snapshot, tail, snapshot.highWatermark(), times)
                || mayHave(snapshot, first, tail, times);
    }

    private static boolean mayHave(PartitionSnapshot snapshot, long from, long end, TimeRange times) {
        if (from >= end) {
            return false;
        }
        Iterator<BatchByteRange> ranges = snapshot.batchRangesBetween(from, end, MAX_CHECKED_RANGES);
        for (int checked = 0; ranges.hasNext(); checked++) {
            if (checked == MAX_CHECKED_RANGES || times.mayHaveRecordOf(ranges.next())) {
                return true;
            }
        }
        return false;
    }
}
