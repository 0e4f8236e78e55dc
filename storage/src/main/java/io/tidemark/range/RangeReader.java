package io.tidemark.range;

import io.tidemark.concurrent.HeapShare;
import io.tidemark.partition.PartitionSnapshot;
import io.tidemark.record.StoredRecord;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Reads one page of a time range. */
final class RangeReader {
    /** The matches that all partitions together keep in memory, while they wait for their turn. */
    private static final long WAITING_BYTES = Math.min(16 << 20, HeapShare.LARGEST_PIECE_BYTES / 2);

    private final TopicSnapshots snapshots;
    private final RangeQuery query;
    private final PageLimits limits;
    private final List<Integer> partitions;
    private final ReadBudget budget;
    private final long emptyRecordBytes;

    RangeReader(TopicSnapshots snapshots, RangeQuery query, PageLimits limits, Clock clock) {
        this.snapshots = snapshots;
        this.query = query;
        this.limits = limits;
        this.partitions = query.selection().partitionsOf(snapshots.topic());
        this.budget = new ReadBudget(clock, limits.deadline(), partitions.size());
        this.emptyRecordBytes = limits.sizeOf().applyAsLong(StoredRecord.withoutContent(0, 0));
    }

    RangePage firstPage() {
        return page(snapshots.inParallel(partitions, partition -> startScanner(partition, Optional.empty())));
    }

    /** Returns an empty page. A query that follows goes on from it with the records that are appended later. */
    RangePage pageAtEnd() {
        return page(snapshots.inParallel(
                partitions,
                partition -> snapshots.read(partition, snapshot -> {
                    long end = LogStretch.endOf(snapshot, query.selection().isolation());
                    long timeMs = query.selection().times().lowestMs();
                    return scanner(new PartitionCursor(partition, end, end, timeMs), Optional.of(snapshot));
                })));
    }

    RangePage nextPage(List<PartitionCursor> cursors) {
        if (!query.follows() || !cursors.stream().allMatch(PartitionCursor::isFinished)) {
            return page(cursors.stream()
                    .map(cursor -> scanner(cursor, Optional.empty()))
                    .toList());
        }
        Map<Integer, Long> ends = ends(cursors);
        return page(snapshots.inParallel(
                partitions, partition -> startScanner(partition, Optional.ofNullable(ends.get(partition)))));
    }

    /** Fixes the end of a partition. Starts at the given offset, or else where the time index allows it. */
    private PartitionScanner startScanner(int partition, Optional<Long> offset) {
        TimeRange times = query.selection().times();
        return snapshots.read(partition, snapshot -> {
            long end = Math.max(
                    offset.orElse(0L),
                    LogStretch.endOf(snapshot, query.selection().isolation()));
            long next = offset.orElseGet(() -> Math.min(end, LogStretch.startOf(snapshot, times)));
            return scanner(new PartitionCursor(partition, next, end, times.lowestMs()), Optional.of(snapshot));
        });
    }

    private PartitionScanner scanner(PartitionCursor cursor, Optional<PartitionSnapshot> snapshot) {
        int sharing = query.order() == RangeQuery.Order.TIME ? partitions.size() : 1;
        PartitionScanner.Share share = new PartitionScanner.Share(
                (limits.maxRecords() - 1) / sharing + 1,
                Math.min(limits.maxBytes(), WAITING_BYTES / sharing),
                emptyRecordBytes);
        Supplier<PartitionSnapshot> fresh = () -> snapshots.read(cursor.partition(), Function.identity());
        return new PartitionScanner(cursor, snapshot, fresh, query, limits, share, budget);
    }

    private RangePage page(List<PartitionScanner> scanners) {
        List<RangeRecord> records = new PageCollector(query, limits, budget, snapshots.executor()).collect(scanners);
        List<PartitionCursor> cursors = scanners.stream()
                .map(PartitionScanner::cursor)
                .filter(cursor -> query.follows() || !cursor.isFinished())
                .toList();
        return new RangePage(
                records,
                cursors.isEmpty() ? Optional.empty() : Optional.of(PageToken.encode(snapshots.topic(), query, cursors)),
                scanners.stream().flatMap(scanner -> scanner.lost().stream()).toList(),
                cursors.stream().allMatch(PartitionCursor::isFinished) ? ends(cursors) : Map.of());
    }

    private static Map<Integer, Long> ends(List<PartitionCursor> cursors) {
        return cursors.stream().collect(Collectors.toMap(PartitionCursor::partition, PartitionCursor::end));
    }
}
