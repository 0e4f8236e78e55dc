package io.tidemark.range;

import io.tidemark.partition.PartitionSnapshot;
import io.tidemark.range.PartitionCutter.Piece;
import io.tidemark.range.PartitionCutter.Result;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Makes one {@link SplitPlan}. It chooses how many splits each partition gets, and gives them their tokens. Used once. */
final class SplitPlanner {
    private final TopicSnapshots snapshots;
    private final RangeQuery query;
    private final SplitPlan.Limits limits;
    private final ReadBudget budget;
    private final Map<Integer, HeldBack> heldBack = new ConcurrentSkipListMap<>();

    /** A partition with its head, and all that is left of it. */
    private record Unread(PartitionSnapshot snapshot, Piece rest) {}

    SplitPlanner(TopicSnapshots snapshots, RangeQuery query, SplitPlan.Limits limits, Clock clock) {
        this.snapshots = snapshots;
        this.query = query;
        this.limits = limits;
        this.budget = new ReadBudget(clock, limits.deadline(), 0, ReadBudget.MAX_TIME, _ -> {});
    }

    /** Plans a read from its beginning, and fixes its ends. */
    SplitPlan ofRead() {
        return ofRead(query.selection().partitionsOf(snapshots.topic()).stream()
                .map(partition -> new PartitionTurn(partition, Optional.empty()))
                .toList());
    }

    SplitPlan ofRead(List<PartitionTurn> turns) {
        List<Result> results = cut(turns, query.selection().times(), limits.maxSplits());
        List<PartitionCursor> rest = results.stream()
                .map(result -> result.rest().cursor())
                .filter(cursor -> query.follows() || !cursor.isFinished())
                .toList();
        // At its end, a split that follows would begin all other partitions again.
        RangeQuery once = query.withoutFollowing();
        return new SplitPlan(
                splits(results, cursor -> PageToken.encode(snapshots.topic(), once, List.of(cursor))),
                rest.isEmpty() ? Optional.empty() : Optional.of(PageToken.encode(snapshots.topic(), query, rest)),
                Optional.empty(),
                List.copyOf(heldBack.values()));
    }

    SplitPlan ofHistogram(Bucketing bucketing, CountProgress before) {
        BucketCounts counted = before.counted();
        List<Result> results = cut(
                before.turns(query.selection().partitionsOf(snapshots.topic())),
                counted.times(),
                Math.min(limits.maxSplits(), SplitPlan.MAX_HISTOGRAM_SPLITS));
        // The token names only partitions that are begun, so that it fits into a URL.
        List<PartitionCursor> begun = new ArrayList<>();
        int nextPartition = before.nextPartition();
        for (Result result : results) {
            PartitionCursor rest = result.rest().cursor();
            if (begun.isEmpty() || rest.partition() < before.nextPartition()) {
                nextPartition = Math.max(nextPartition, rest.partition() + 1);
                if (!rest.isFinished()) {
                    begun.add(rest);
                }
            }
        }
        Function<CountProgress, String> tokens =
                progress -> PageToken.encode(snapshots.topic(), query, bucketing, progress);
        Optional<String> next = Optional.empty();
        if (!begun.isEmpty()) {
            next = Optional.of(tokens.apply(new CountProgress(counted, begun, nextPartition, before.uncompared())));
        }
        return new SplitPlan(
                splits(
                        results,
                        cursor -> tokens.apply(new CountProgress(
                                counted.emptyCopy(), List.of(cursor), Integer.MAX_VALUE, Uncompared.NONE))),
                next,
                Optional.of(new Histogram(counted.buckets(), next, before.uncompared())),
                List.of());
    }

    private List<Result> cut(List<PartitionTurn> turns, TimeRange times, int maxSplits) {
        List<Unread> unread = snapshots.inParallel(
                turns,
                turn -> snapshots.read(turn.partition(), snapshot -> {
                    PartitionCursor cursor =
                            turn.cursor().orElseGet(() -> PartitionCursor.first(snapshot, query, times));
                    if (turn.cursor().isEmpty()) {
                        HeldBack.of(snapshot, query.selection())
                                .ifPresent(held -> heldBack.put(turn.partition(), held));
                    }
                    long bytes = PartitionCutter.estimateBytes(cursor.checked(snapshot), cursor, times);
                    return new Unread(snapshot, new Piece(cursor, bytes));
                }));
        boolean isInTurn = query.order() == RangeQuery.Order.PARTITION;
        int[] shares = isInTurn ? sharesInTurn(unread, maxSplits) : equalShares(unread, maxSplits);
        int first = IntStream.range(0, shares.length)
                .filter(i -> shares[i] > 0)
                .findFirst()
                .orElse(0);
        List<Result> results = new ArrayList<>(snapshots.inParallel(
                IntStream.range(0, shares.length).boxed().toList(),
                i -> cut(unread.get(i), times, i == first || hasTime() ? shares[i] : 0)));
        if (!isInTurn) {
            return results;
        }
        // A partition gets its splits only when those before it are cut to their ends.
        int capacity = maxSplits;
        for (int i = 0; i < results.size(); i++) {
            if (results.get(i).pieces().size() > capacity) {
                results.set(i, cut(unread.get(i), times, capacity));
            } else if (capacity == 0) {
                results.set(i, cut(unread.get(i), times, 0));
            }
            if (results.get(i).rest().cursor().isFinished()) {
                capacity -= results.get(i).pieces().size();
            } else {
                capacity = 0;
            }
        }
        return results;
    }

    private Result cut(Unread unread, TimeRange times, int share) {
        PartitionCursor cursor = unread.rest().cursor();
        return share == 0
                ? new Result(List.of(), unread.rest())
                : snapshots.read(
                        unread.snapshot(),
                        snapshot -> new PartitionCutter(
                                        snapshot, cursor, times, query.isBackward(), limits.splitBytes())
                                .cut(share, this::hasTime));
    }

    private boolean hasTime() {
        return !budget.isUsedUp() && !budget.isOutOfCpuTime();
    }

    /** Estimates which partitions will get their turn, so that these can be listed side by side. */
    private int[] sharesInTurn(List<Unread> unread, int maxSplits) {
        int[] shares = new int[unread.size()];
        long capacity = maxSplits;
        for (int i = 0; i < shares.length && capacity > 0; i++) {
            Piece rest = unread.get(i).rest();
            if (!rest.cursor().isFinished()) {
                shares[i] = (int) capacity;
                capacity -=
                        Math.min(rest.cursor().end() - rest.cursor().next(), 1 + rest.bytes() / limits.splitBytes());
            }
        }
        return shares;
    }

    private static int[] equalShares(List<Unread> unread, int maxSplits) {
        int[] open = IntStream.range(0, unread.size())
                .filter(i -> !unread.get(i).rest().cursor().isFinished())
                .toArray();
        int[] shares = new int[unread.size()];
        for (int i = 0; i < open.length; i++) {
            shares[open[i]] = maxSplits / open.length + (i < maxSplits % open.length ? 1 : 0);
        }
        return shares;
    }

    private static List<SplitPlan.Split> splits(List<Result> results, Function<PartitionCursor, String> tokens) {
        List<SplitPlan.Split> splits = new ArrayList<>();
        for (Result result : results) {
            result.pieces().forEach(piece -> splits.add(split(piece, Optional.of(tokens.apply(piece.cursor())))));
            if (!result.rest().cursor().isFinished()) {
                splits.add(split(result.rest(), Optional.empty()));
            }
        }
        return splits;
    }

    private static SplitPlan.Split split(Piece piece, Optional<String> token) {
        PartitionCursor cursor = piece.cursor();
        return new SplitPlan.Split(
                cursor.partition(), cursor.next(), cursor.end(), piece.bytes(), cursor.timeMs(), token);
    }
}
