package io.tidemark.range;

import io.tidemark.concurrent.CpuBudget;
import io.tidemark.partition.PartitionSnapshot;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.PriorityQueue;
import java.util.Queue;

/** Finds the smallest and the largest timestamp of the selected records, for a histogram whose caller gave no bounds. */
final class TimeSpanFinder {
    /**
     * Layout 2 stores no smallest timestamp, so its ranges must be read. This many of each partition are read: those
     * whose largest timestamp is the lowest.
     */
    private static final int MAX_READ_RANGES = 128;

    /** So many of its first ranges are read as well. A transaction's marker or one wrong clock can make them look new. */
    private static final int FIRST_RANGES = 8;

    /** The bytes that all partitions together may read, besides one range of each. */
    private static final long MAX_READ_BYTES = ReadBudget.BASE_BYTES / 4;

    private static final Comparator<UnreadRange> OLDEST_FIRST =
            Comparator.comparingLong(unread -> unread.range().maxRecordTimestampMs());

    private final RangeSelection selection;
    private final ReadBudget budget;
    private final LongSummaryStatistics timestamps = new LongSummaryStatistics();
    private final List<UnreadRange> firstWithoutMinimum = new ArrayList<>();
    private final Queue<UnreadRange> withoutMinimum = new PriorityQueue<>(OLDEST_FIRST.reversed());

    private TimeSpanFinder(RangeSelection selection, ReadBudget budget) {
        this.selection = selection;
        this.budget = budget;
    }

    /** Returns timestamps whose minimum and maximum enclose the selected records of one of several partitions. */
    static LongSummaryStatistics find(
            PartitionSnapshot snapshot, RangeSelection selection, ReadBudget budget, int partitions) {
        TimeSpanFinder finder = new TimeSpanFinder(selection, budget);
        Offsets offsets = LogStretch.offsetsOf(snapshot, selection.times(), selection);
        if (UnreadRange.visitAll(
                        left -> LogStretch.scan(snapshot, left, Long.MAX_VALUE),
                        offsets,
                        selection.times(),
                        _ -> !budget.isUsedUp(),
                        finder::visit)
                < offsets.end()) {
            finder.accept(snapshot.head().maxTimestampMs());
        }
        finder.readOldest(MAX_READ_BYTES / partitions);
        return finder.timestamps;
    }

    private void visit(UnreadRange unread) {
        accept(unread.range().minTimestampMs());
        accept(unread.range().maxRecordTimestampMs());
        if (unread.range().minTimestampMs() < 0 && selection.times().fromMs().isEmpty()) {
            (firstWithoutMinimum.size() < FIRST_RANGES ? firstWithoutMinimum : withoutMinimum).add(unread);
        }
        if (withoutMinimum.size() > MAX_READ_RANGES) {
            withoutMinimum.remove();
        }
    }

    private void readOldest(long maxBytes) {
        long readBytes = 0;
        List<UnreadRange> ranges = new ArrayList<>(withoutMinimum);
        ranges.addAll(firstWithoutMinimum);
        ranges.sort(OLDEST_FIRST);
        for (UnreadRange unread : ranges) {
            LogStretch stretch = unread.stretch();
            budget.reportSearched(unread.range().sizeBytes());
            if (!stretch.visit(
                    List.of(unread.range()),
                    stretch.offsets(),
                    selection.isolation(),
                    LogStretch.ONLY_TIMESTAMPS_BYTES,
                    (_, record, _) -> {
                        accept(record.timestampMs());
                        return !budget.isOutOfCpuTime();
                    })) {
                CpuBudget.check("Specify the start time of the histogram.");
            }
            budget.spend(unread.range().sizeBytes());
            readBytes += unread.range().sizeBytes();
            if (readBytes >= maxBytes || budget.isUsedUp()) {
                return;
            }
        }
    }

    private void accept(long timestampMs) {
        if (timestampMs >= 0) {
            timestamps.accept(timestampMs);
        }
    }
}
