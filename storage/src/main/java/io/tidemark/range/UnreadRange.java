package io.tidemark.range;

import io.tidemark.log.IsolationLevel;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.PartitionSnapshot;
import io.tidemark.record.StoredBatch;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** A byte range that may have selected records. Only its stored bounds are known. */
record UnreadRange(LogStretch stretch, BatchByteRange range) {
    /**
     * Visits the ranges of a partition that may have selected records, without reading their batches.
     *
     * @return how many offsets were left out, because the budget was used up
     */
    static long visitAll(
            PartitionSnapshot snapshot, RangeSelection selection, ReadBudget budget, Consumer<UnreadRange> visitor) {
        long end = LogStretch.endOf(snapshot, selection.isolation());
        long next = LogStretch.startOf(snapshot, selection.times());
        while (next < end && !budget.isUsedUp()) {
            LogStretch stretch = new LogStretch(snapshot, next, end, Long.MAX_VALUE);
            while (next < stretch.end() && !budget.isUsedUp()) {
                Optional<BatchByteRange> range = stretch.nextRange();
                range.filter(found -> found.maxRecordCount() > 0
                                && selection.times().overlaps(found.minTimestampMs(), found.maxRecordTimestampMs()))
                        .ifPresent(found -> visitor.accept(new UnreadRange(stretch, found)));
                next = Math.min(
                        stretch.end(),
                        range.map(found -> found.lastOffset() + 1).orElse(end));
            }
        }
        return Math.max(0, end - next);
    }

    /**
     * Reads ranges of one stretch, and passes on the timestamp of each record that a reader gets.
     *
     * @return false if it has left out batches, because the CPU time was used up
     */
    static boolean readTimestamps(
            LogStretch stretch,
            List<BatchByteRange> ranges,
            IsolationLevel isolation,
            ReadBudget budget,
            LongConsumer timestamps) {
        AtomicBoolean isComplete = new AtomicBoolean(true);
        stretch.read(ranges, batches -> {
            for (StoredBatch batch : batches) {
                if (budget.isOutOfCpuTime()) {
                    isComplete.set(false);
                    return;
                }
                if (isolation == IsolationLevel.READ_UNCOMMITTED || !stretch.isAborted(batch)) {
                    batch.readTimestamps(record -> {
                        if (stretch.contains(record.offset())) {
                            timestamps.accept(record.timestampMs());
                        }
                    });
                }
            }
        });
        return isComplete.get();
    }
}
