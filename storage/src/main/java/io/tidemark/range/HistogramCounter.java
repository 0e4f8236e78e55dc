package io.tidemark.range;

import io.tidemark.common.RequestDeadline;
import io.tidemark.common.ResultOrError;
import io.tidemark.range.PartitionCounter.Duty;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongConsumer;

/** Counts the matches of a query in buckets, for one page of a histogram. Used once. */
final class HistogramCounter {
    /** The rest of a page's time is for the bounds of what it has not counted. */
    private static final Duration COUNTING_TIME = Duration.ofSeconds(7);

    private final TopicSnapshots snapshots;
    private final RangeQuery query;
    private final Bucketing bucketing;
    private final RangeSelection selection;
    private final List<Integer> partitions;
    private final ReadBudget counting;
    private final ReadBudget estimating;

    private final Map<Integer, HeldBack> heldBack = new ConcurrentSkipListMap<>();
    private boolean isFirstPage;

    HistogramCounter(
            TopicSnapshots snapshots,
            RangeQuery query,
            Bucketing bucketing,
            RequestDeadline deadline,
            LongConsumer searched,
            Clock clock) {
        this.snapshots = snapshots;
        this.query = query;
        this.bucketing = bucketing;
        this.selection = query.selection();
        this.partitions = selection.partitionsOf(snapshots.topic());
        this.counting = new ReadBudget(clock, deadline, partitions.size(), COUNTING_TIME, searched);
        this.estimating = new ReadBudget(clock, deadline, partitions.size(), ReadBudget.MAX_TIME, searched);
    }

    /** Fixes the buckets. */
    ResultOrError<CountProgress> begin() {
        isFirstPage = true;
        return emptyCounts().map(counts -> new CountProgress(counts, List.of(), 0, Uncompared.NONE));
    }

    /** Counts the partitions in groups. Once a group is left unfinished, the later ones only give their bounds. */
    Histogram nextPage(CountProgress before) {
        BucketCounts counted = before.counted();
        BucketCounts bounds = counted.emptyCopy();
        List<PartitionTurn> turns = before.turns(partitions);
        List<PartitionCursor> begun = new ArrayList<>();
        int nextPartition = before.nextPartition();
        Uncompared uncompared = before.uncompared();
        for (int from = 0; from < turns.size(); from += TopicSnapshots.PARTITIONS_AT_ONCE) {
            List<PartitionTurn> group =
                    turns.subList(from, Math.min(from + TopicSnapshots.PARTITIONS_AT_ONCE, turns.size()));
            Duty duty = begun.isEmpty() ? Duty.COUNT : Duty.ESTIMATE;
            for (PartitionCounter.Result result : snapshots.inParallel(
                    group,
                    turn -> count(turn, turn.equals(turns.get(0)) ? Duty.ADVANCE : duty, counted, group.size()))) {
                bounds.addAll(result.rest());
                if (duty == Duty.COUNT) {
                    counted.addAll(result.counted());
                    uncompared = uncompared.plus(result.uncompared());
                    nextPartition = Math.max(nextPartition, result.cursor().partition() + 1);
                    if (!result.cursor().isFinished()) {
                        begun.add(result.cursor());
                    }
                }
            }
        }
        bounds.addAll(counted);
        Histogram histogram = new Histogram(
                bounds.buckets(), Optional.empty(), uncompared, OptionalLong.empty(), List.copyOf(heldBack.values()));
        return begun.isEmpty() || histogram.isExact()
                ? histogram
                : new Histogram(
                        histogram.buckets(),
                        Optional.of(PageToken.encode(
                                snapshots.topic(),
                                query,
                                bucketing,
                                new CountProgress(counted, begun, nextPartition, uncompared))),
                        uncompared,
                        query.testsContent() ? snapshots.readBytes(query, counting) : OptionalLong.empty(),
                        histogram.heldBack());
    }

    private PartitionCounter.Result count(PartitionTurn turn, Duty duty, BucketCounts buckets, int sharing) {
        return snapshots.read(turn.partition(), snapshot -> {
            if (isFirstPage) {
                HeldBack.of(snapshot, selection).ifPresent(held -> heldBack.put(turn.partition(), held));
            }
            return new PartitionCounter(query, buckets, counting, sharing, duty, snapshots)
                    .count(
                            snapshot,
                            turn.cursor().orElseGet(() -> PartitionCursor.first(snapshot, query, buckets.times())),
                            estimating,
                            snapshots.newSearch(query, estimating));
        });
    }

    /** A missing bound comes from the records, and is rounded to a whole bucket. */
    private ResultOrError<BucketCounts> emptyCounts() {
        TimeRange times = selection.times();
        LongSummaryStatistics span = new LongSummaryStatistics();
        if (times.fromMs().isEmpty() || times.toMs().isEmpty()) {
            snapshots
                    .inParallel(
                            partitions,
                            partition -> snapshots.read(
                                    partition,
                                    snapshot -> TimeSpanFinder.find(snapshot, selection, counting, partitions.size())))
                    .forEach(span::combine);
        }
        long firstMs = span.getCount() == 0 ? times.toMs().orElse(0L) : span.getMin();
        long fromMs = times.fromMs()
                .orElseGet(
                        () -> bucketing.startFor(Math.min(firstMs, times.toMs().orElse(Long.MAX_VALUE))));
        return bucketing.divide(
                fromMs, times.toMs().orElseGet(() -> bucketing.endFor(fromMs, Math.max(span.getMax(), fromMs))));
    }
}
