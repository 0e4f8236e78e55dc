package io.tidemark.range;

import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.PartitionSnapshot;
import io.tidemark.partition.StalePartitionHeadException;
import io.tidemark.record.RequestDeadline;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * Counts the records of a time range in buckets. A stored count is used if all its records are in one bucket. The other
 * ranges are read while the budget lasts, those with the largest doubt first.
 */
final class HistogramCounter {
    /** The unread ranges that all partitions together keep in memory. */
    private static final int MAX_KEPT_RANGES = 100_000;

    private static final int RANGES_AT_ONCE = 512;
    private static final int BYTES_AT_ONCE = 8 << 20;

    private final TopicSnapshots snapshots;
    private final RangeSelection selection;
    private final List<Integer> partitions;
    private final ReadBudget budget;

    /** What the items of one partition say. */
    private record Survey(BucketCounts counts, Queue<UnreadRange> doubtful) {}

    HistogramCounter(TopicSnapshots snapshots, RangeSelection selection, RequestDeadline deadline, Clock clock) {
        this.snapshots = snapshots;
        this.selection = selection;
        this.partitions = selection.partitionsOf(snapshots.topic());
        this.budget = new ReadBudget(clock, deadline, partitions.size());
    }

    Histogram count(int buckets) {
        BucketCounts total = emptyCounts(buckets);
        Comparator<UnreadRange> byDoubt =
                Comparator.comparingLong(unread -> unread.range().maxRecordCount()
                        * total.bucketsBetween(
                                unread.range().minTimestampMs(), unread.range().maxRecordTimestampMs()));
        List<UnreadRange> doubtful = new ArrayList<>();
        for (Survey survey : snapshots.inParallel(
                partitions, partition -> snapshots.read(partition, snapshot -> survey(snapshot, total, byDoubt)))) {
            total.addAll(survey.counts());
            doubtful.addAll(survey.doubtful());
        }
        doubtful.sort(byDoubt.reversed());
        for (Iterator<UnreadRange> left = doubtful.iterator();
                left.hasNext() && !budget.isUsedUp() && !budget.isOutOfCpuTime(); ) {
            snapshots.inParallel(nextGroup(left), ranges -> read(ranges, total)).forEach(total::addAll);
        }
        return total.histogram();
    }

    /** A missing bound comes from the records. A missing end is rounded up, so that all buckets are equally wide. */
    private BucketCounts emptyCounts(int buckets) {
        TimeRange times = selection.times();
        LongSummaryStatistics span = new LongSummaryStatistics();
        if (times.fromMs().isEmpty() || times.toMs().isEmpty()) {
            snapshots
                    .inParallel(
                            partitions,
                            partition -> snapshots.read(
                                    partition,
                                    snapshot -> TimeSpanFinder.find(snapshot, selection, budget, partitions.size())))
                    .forEach(span::combine);
        }
        long firstMs = span.getCount() == 0 ? times.toMs().orElse(0L) : span.getMin();
        long fromMs = times.fromMs().orElse(Math.min(firstMs, times.toMs().orElse(Long.MAX_VALUE)));
        long width = Math.max(0, Math.max(span.getMax(), 0) - fromMs) / buckets + 1;
        boolean overflows = width <= 0 || width > (Long.MAX_VALUE - fromMs) / buckets;
        return new BucketCounts(
                fromMs, times.toMs().orElse(overflows ? Long.MAX_VALUE : fromMs + width * buckets), buckets);
    }

    private Survey survey(PartitionSnapshot snapshot, BucketCounts total, Comparator<UnreadRange> byDoubt) {
        Survey survey = new Survey(total.emptyCopy(), new PriorityQueue<>(byDoubt));
        RangeSelection bounded =
                new RangeSelection(selection.topic(), selection.partitions(), total.times(), selection.isolation());
        long unseen = UnreadRange.visitAll(snapshot, bounded, budget, unread -> note(unread, survey));
        survey.counts().addPossible(0, Long.MAX_VALUE, unseen);
        return survey;
    }

    private void note(UnreadRange unread, Survey survey) {
        BatchByteRange range = unread.range();
        if (survey.counts().isInOneBucket(range.minTimestampMs(), range.maxRecordTimestampMs())
                && unread.stretch().showsAllOf(range, selection.isolation())) {
            survey.counts().add(range.minTimestampMs(), range.maxRecordCount());
            return;
        }
        survey.counts().addPossible(range.minTimestampMs(), range.maxRecordTimestampMs(), range.maxRecordCount());
        survey.doubtful().add(unread);
        if (survey.doubtful().size() > MAX_KEPT_RANGES / partitions.size()) {
            survey.doubtful().remove();
        }
    }

    /** Takes the next ranges that fit into memory together, grouped by their stretch. */
    private List<List<UnreadRange>> nextGroup(Iterator<UnreadRange> left) {
        Map<LogStretch, List<UnreadRange>> group = new LinkedHashMap<>();
        long sizeBytes = 0;
        for (int i = 0; i < RANGES_AT_ONCE && sizeBytes < BYTES_AT_ONCE && left.hasNext() && !budget.isUsedUp(); i++) {
            UnreadRange unread = left.next();
            group.computeIfAbsent(unread.stretch(), stretch -> new ArrayList<>())
                    .add(unread);
            sizeBytes += unread.range().sizeBytes();
            budget.spend(unread.range().sizeBytes());
        }
        return List.copyOf(group.values());
    }

    /** Returns the correction that replaces the possible records of the ranges with their real ones. */
    private BucketCounts read(List<UnreadRange> unread, BucketCounts total) {
        List<BatchByteRange> ranges = unread.stream()
                .map(UnreadRange::range)
                .sorted(Comparator.comparingLong(BatchByteRange::baseOffset))
                .toList();
        BucketCounts correction = total.emptyCopy();
        try {
            if (!UnreadRange.readTimestamps(
                    unread.get(0).stretch(),
                    ranges,
                    selection.isolation(),
                    budget,
                    timeMs -> correction.add(timeMs, 1))) {
                return total.emptyCopy();
            }
        } catch (StalePartitionHeadException e) {
            // Maintenance has deleted an object since the survey. The bounds of the survey are still true.
            return total.emptyCopy();
        }
        ranges.forEach(range ->
                correction.addPossible(range.minTimestampMs(), range.maxRecordTimestampMs(), -range.maxRecordCount()));
        return correction;
    }
}
