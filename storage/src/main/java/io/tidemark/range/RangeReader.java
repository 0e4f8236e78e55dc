package io.tidemark.range;

import io.tidemark.concurrent.HeapShare;
import io.tidemark.log.IdlePause;
import io.tidemark.log.IsolationLevel;
import io.tidemark.partition.PartitionSnapshot;
import io.tidemark.record.StoredRecord;
import io.tidemark.store.RuntimeEnvironment;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.Function;
import java.util.function.LongConsumer;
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
    private final RecordMatcher matcher;
    private final RuntimeEnvironment environment;
    private final Forecast forecast;
    private Forecast.History history;

    /** The time of the newest append that a head of this page shows. */
    private final LongAccumulator lastAppendMs = new LongAccumulator(Math::max, 0);

    private final Map<Integer, HeldBack> heldBack = new ConcurrentSkipListMap<>();

    RangeReader(
            TopicSnapshots snapshots,
            RangeQuery query,
            PageLimits limits,
            LongConsumer searched,
            Forecast.History history,
            RuntimeEnvironment environment) {
        this.snapshots = snapshots;
        this.query = query;
        this.limits = limits;
        this.partitions = query.selection().partitionsOf(snapshots.topic());
        this.budget = new ReadBudget(
                environment.clock(), limits.deadline(), partitions.size(), ReadBudget.MAX_TIME, searched);
        this.emptyRecordBytes = limits.sizeOf().applyAsLong(StoredRecord.withoutContent(0, 0));
        this.matcher = new RecordMatcher(query, limits.maxBytes());
        this.environment = environment;
        this.history = history;
        this.forecast = new Forecast(query, limits, history);
    }

    /** Returns what the read has seen so far. */
    Forecast.History history() {
        return history;
    }

    RangePage firstPage() {
        List<PartitionScanner> scanners =
                snapshots.inParallel(partitions, partition -> startScanner(partition, Optional.empty()));
        return page(scanners, Optional.of(start(scanners, query.follows() || query.isBackward())));
    }

    /** Returns an empty page. A query that follows goes on from it with the records that are appended later. */
    RangePage pageAtEnd() {
        List<PartitionScanner> scanners = snapshots.inParallel(
                partitions,
                partition -> read(partition, snapshot -> {
                    long end = LogStretch.endOf(snapshot, query.selection().isolation());
                    long timeMs = query.selection().times().lowestMs();
                    return scanner(
                            new PartitionCursor(partition, end, end, timeMs), Optional.of(snapshot), partitions.size());
                }));
        return page(scanners, Optional.of(start(scanners, /* hasToken= */ false)));
    }

    /** Call this before the scanners have moved. */
    private RangePage.Start start(List<PartitionScanner> scanners, boolean hasToken) {
        List<PartitionCursor> cursors =
                scanners.stream().map(PartitionScanner::cursor).toList();
        return new RangePage.Start(
                snapshots.topic().id(),
                ends(cursors),
                hasToken ? Optional.of(PageToken.encode(snapshots.topic(), query, cursors)) : Optional.empty(),
                List.copyOf(heldBack.values()));
    }

    RangePage nextPage(List<PartitionCursor> cursors) {
        if (!query.follows() || !cursors.stream().allMatch(PartitionCursor::isFinished)) {
            if (cursors.size() == 1) {
                forecast.noteSingleCursor();
            }
            return page(
                    cursors.stream()
                            .map(cursor -> scanner(cursor, Optional.empty(), cursors.size()))
                            .toList(),
                    Optional.empty());
        }
        Map<Integer, Long> ends = ends(cursors);
        // A partition that was added meanwhile begins at 0, so that the page names what it has lost since then.
        List<PartitionScanner> scanners = snapshots.inParallel(
                partitions, partition -> startScanner(partition, Optional.of(ends.getOrDefault(partition, 0L))));
        RangePage page = page(scanners, Optional.of(start(scanners, /* hasToken= */ false)));
        // An answer has no room for both lists, and the ends are of no use to a reader that has lost records.
        return page.lost().isEmpty()
                ? page
                : new RangePage(
                        page.records(),
                        page.nextToken(),
                        page.lost(),
                        page.caughtUp(),
                        page.retryAfter(),
                        Optional.empty(),
                        page.uncompared(),
                        page.readBytes());
    }

    /** Fixes the end of a partition. Starts at the given offset, or else where the time index allows it. */
    private PartitionScanner startScanner(int partition, Optional<Long> offset) {
        TimeRange times = query.selection().times();
        IsolationLevel isolation = query.selection().isolation();
        return read(partition, snapshot -> {
            PartitionCursor cursor = offset.map(next -> new PartitionCursor(
                            partition, next, Math.max(next, LogStretch.endOf(snapshot, isolation)), times.lowestMs()))
                    .orElseGet(() -> PartitionCursor.first(snapshot, query, times));
            HeldBack.of(snapshot, query.selection()).ifPresent(held -> heldBack.put(partition, held));
            return scanner(cursor, Optional.of(snapshot), partitions.size());
        });
    }

    private <T> T read(int partition, Function<PartitionSnapshot, T> reader) {
        return snapshots.read(partition, snapshot -> {
            snapshot.head().tail().forEach(reference -> lastAppendMs.accumulate(reference.timeMs()));
            return reader.apply(snapshot);
        });
    }

    /** @param cursors how many cursors the page has */
    private PartitionScanner scanner(PartitionCursor cursor, Optional<PartitionSnapshot> snapshot, int cursors) {
        int sharing = query.order() == RangeQuery.Order.PARTITION ? 1 : cursors;
        KeySearch keys = snapshots.newSearch(query, budget);
        // One partition usually has all records of a key.
        PartitionScanner.Share share = new PartitionScanner.Share(
                keys.usesIndex() ? limits.maxRecords() : (limits.maxRecords() - 1) / sharing + 1,
                Math.min(limits.pageBytes(), WAITING_BYTES / sharing),
                emptyRecordBytes);
        Supplier<PartitionSnapshot> fresh = () -> read(cursor.partition(), cursor::checked);
        snapshot.ifPresent(cursor::checked);
        return new PartitionScanner(
                cursor, snapshot, fresh, query, matcher, limits, share, budget, forecast, snapshots.downloads(), keys);
    }

    private RangePage page(List<PartitionScanner> scanners, Optional<RangePage.Start> start) {
        ReadAhead readAhead =
                new ReadAhead(query, scanners, forecast, snapshots.downloads(), budget, snapshots.executor());
        PageCollector collector = new PageCollector(query, limits, budget, snapshots.executor(), readAhead);
        List<RangeRecord> records = collector.collect(scanners);
        history = forecast.after(collector.filled(), snapshots.downloads().sizeBytes());
        List<PartitionCursor> cursors = scanners.stream()
                .map(PartitionScanner::cursor)
                .filter(cursor -> query.follows() || !cursor.isFinished())
                .toList();
        Map<Integer, Long> caughtUp = cursors.stream().allMatch(PartitionCursor::isFinished) ? ends(cursors) : Map.of();
        return new RangePage(
                records,
                cursors.isEmpty() ? Optional.empty() : Optional.of(PageToken.encode(snapshots.topic(), query, cursors)),
                scanners.stream().flatMap(scanner -> scanner.lost().stream()).toList(),
                caughtUp,
                records.isEmpty() && !caughtUp.isEmpty() ? pause() : Duration.ZERO,
                start,
                scanners.stream()
                        .map(PartitionScanner::uncompared)
                        .reduce(Uncompared.NONE, Uncompared::plus)
                        .plus(query.aggregation().map(Aggregation::uncompared).orElse(Uncompared.NONE)),
                // Splits would not know that a damaged partition has already had its turn.
                cursors.stream().allMatch(PartitionCursor::isFinished) || collector.hasMetDamage()
                        ? OptionalLong.empty()
                        : snapshots.readBytes(query, budget));
    }

    private Duration pause() {
        Duration silence = Duration.ofMillis(environment.clock().millis() - lastAppendMs.get());
        return IdlePause.jittered(IdlePause.after(silence, partitions.size()), environment.random());
    }

    private static Map<Integer, Long> ends(List<PartitionCursor> cursors) {
        return cursors.stream().collect(Collectors.toMap(PartitionCursor::partition, PartitionCursor::end));
    }
}
