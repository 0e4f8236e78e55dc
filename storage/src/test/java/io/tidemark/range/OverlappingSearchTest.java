package io.tidemark.range;

import static io.tidemark.range.CountedRead.search;
import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.concurrent.WorkMemory;
import io.tidemark.partition.EarlyDownloads;
import io.tidemark.range.RangeQuery.Order;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.NewRecord;
import io.tidemark.simulation.InterceptedObjectStore;
import io.tidemark.simulation.RemoteProcess;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.simulation.TimedLog;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the waits, GETs and bytes of long searches. A thousand records are one MB, and their search takes 17 ms. */
@Isolated
@Exhaustive
final class OverlappingSearchTest {
    private static final int ALL = Integer.MAX_VALUE;
    private static final int MS_PER_MB = 17;

    private final AtomicLong tested = new AtomicLong();
    private final LongAccumulator mostMemory = new LongAccumulator(Math::max, 0);
    private final List<RangeRecord> records = new ArrayList<>();

    @AfterEach
    void allMemoryIsReleased() {
        assertThat(WorkMemory.PROCESS.budget().usedBytes()).isZero();
    }

    @AfterAll
    static void forgetLogs() {
        SampleLog.forgetAll();
    }

    @ParameterizedTest
    @CsvSource({
        "MERGED,   TIME,   64000, 100,   19",
        "MERGED,   NEWEST, 64000, 110,   19",
        "MERGED,   TIME,    8000,  90,    6",
        "MERGED_8, TIME,    8000,  90,    6",
        "ZSTD_SEGMENTS, TIME, 64000, 100, 19",
        "ZSTD_SEGMENTS, TIME,  8000,  90,  6",
        "UNMERGED, TIME,   24000, 100, 1500"
    })
    void splitWaitsOnlyForItsFirstBytes(SampleLog sample, Order order, int end, int waitMs, int gets) {
        TimedLog log = sample.log();
        RemoteProcess process = new RemoteProcess(log);
        RangeQuery query = slowSearch(log, process, order, offset -> offset == 5_000);

        RemoteProcess.Cost cost = process.cost(() -> read(process.tidemark, query, split(log, query, end), ALL));

        assertThat(records).hasSize(1);
        assertThat(tested).hasValue(end);
        assertCost(cost, waitMs, gets);
        assertThat(cost.bytes()).isLessThan(1_020L * end + TimedLog.BLOCK_BYTES);
    }

    @ParameterizedTest
    @CsvSource({
        "MERGED, TIME, 240, 33",
        "MERGED, NEWEST, 280, 39",
        "MERGED_8, PARTITION, 250, 38",
        "MERGED_8, TIME, 200, 96",
        "MERGED_8, NEWEST, 220, 88",
        "ZSTD_SEGMENTS, TIME, 240, 33",
        "ZSTD_SEGMENTS_8, TIME, 200, 96"
    })
    void chainDownloadsWhileItSearches(SampleLog sample, Order order, int waitMs, int gets) {
        TimedLog log = sample.log();
        RemoteProcess process = new RemoteProcess(log);
        RangeQuery query = slowSearch(log, process, order, offset -> offset == 0);

        RemoteProcess.Cost cost = process.cost(() -> read(process.tidemark, query, Optional.empty(), ALL));

        assertThat(records).hasSize(log.topic().partitionCount());
        assertThat(tested).hasValueBetween(70_400, 70_408);
        assertThat(cost.bytes()).isLessThan(1_040L * 70_400);
        assertCost(cost, waitMs, gets);
    }

    @ParameterizedTest
    @CsvSource({"MERGED, 70400, 160, 19", "MERGED_8, 70400, 160, 72", "UNMERGED, 24000, 180, 1500"})
    void histogramDownloadsWhileItSearches(SampleLog sample, int all, int waitMs, int gets) {
        TimedLog log = sample.log();
        RemoteProcess process = new RemoteProcess(log);
        RangeQuery query = slowSearch(log, process, Order.PARTITION, offset -> offset % 10 == 0);

        RemoteProcess.Cost cost =
                process.cost(() -> assertThat(count(process.tidemark, query)).isEqualTo(all / 10));

        assertThat(tested).hasValue(all);
        assertThat(cost.bytes()).isEqualTo((long) all / TimedLog.RECORDS_PER_BATCH * TimedLog.BATCH_BYTES);
        assertCost(cost, waitMs, gets);
    }

    @ParameterizedTest
    @EnumSource(names = {"ZSTD_SEGMENTS", "ZSTD_SEGMENTS_8"})
    void histogramOfCompressedSegmentsUsesItsMemoryForStoredBytes(SampleLog sample) {
        TimedLog log = sample.log();
        RemoteProcess process = new RemoteProcess(log);
        RangeQuery query = slowSearch(log, process, Order.PARTITION, offset -> offset % 10 == 0);

        RemoteProcess.Cost cost =
                process.cost(() -> assertThat(count(process.tidemark, query)).isEqualTo(7_040));

        assertThat(mostMemory.get()).isGreaterThan(EarlyDownloads.MAX_BYTES / 2);
        assertThat(cost.bytes()).isLessThan(260L * 70_400);
        assertCost(cost, 160, 72);
    }

    @Test
    void splitOfASearchForOneRecordSoonReachesItsFullSpeed() {
        TimedLog log = SampleLog.MERGED.log();
        RemoteProcess process = new RemoteProcess(log);
        RangeQuery query = slowSearch(log, process, Order.TIME, _ -> false);

        assertCost(process.cost(() -> read(process.tidemark, query, split(log, query, 64_000), 1)), 180, 25);
    }

    @Test
    void splitThatHitsAtOnceReadsOneBlock() {
        TimedLog log = SampleLog.MERGED.log();
        RemoteProcess process = new RemoteProcess(log);
        RangeQuery query = search(log, Order.TIME, offset -> offset % 2 == 0);

        assertThat(process.cost(() -> read(process.tidemark, query, split(log, query, 64_000), 100))
                        .bytes())
                .isEqualTo(TimedLog.BLOCK_BYTES);
    }

    @ParameterizedTest
    @ValueSource(longs = {300, 3_000, 10_000, 30_000})
    void splitThatABurstEndsDownloadsAtMostFourTimesItsUseAndOnePage(long burst) {
        TimedLog log = SampleLog.MERGED.log();
        RemoteProcess process = new RemoteProcess(log);
        RangeQuery query = search(log, Order.TIME, offset -> offset >= burst);

        RemoteProcess.Cost cost = process.cost(() -> read(process.tidemark, query, split(log, query, 64_000), 100));

        long usedBytes = (burst + 100) * TimedLog.BATCH_BYTES / TimedLog.RECORDS_PER_BATCH + TimedLog.BLOCK_BYTES;
        assertThat(records).hasSize(100);
        assertThat(cost.bytes() - usedBytes).isLessThan(Math.min(3 * usedBytes + 4_000_000, EarlyDownloads.MAX_BYTES));
    }

    /** Partition 1 has one match, at the time of offset 54,000 of partition 0. The page ends at offset 10,000. */
    @Test
    void pageBackwardsHasTheMatchOfAnotherPartitionThatItHasPassed() {
        TimedLog log = new TimedLog(2);
        TestProcess writer = log.process();
        for (long first = 0; first < 60_000; first += 250) {
            value(TestEnvironment.produce(writer, log.partition(0), batch(first, 250, 1_000)));
        }
        value(TestEnvironment.produce(writer, log.partition(1), batch(54_000, 1, 1)));
        log.merge();
        RemoteProcess process = new RemoteProcess(log);
        RangeQuery query = new RangeQuery(
                CountedRead.query(log, TimeRange.ALL, Order.NEWEST).selection(),
                Optional.of(new CountedFilter(
                        "small", record -> record.value().orElseThrow().size() == 1, 50_000)),
                Order.NEWEST,
                false);

        process.cost(() ->
                records.addAll(value(process.tidemark.readRange(query, Optional.empty(), CountedRead.limits(1_000)))
                        .records()));

        assertThat(records).extracting(RangeRecord::partition).containsExactly(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 9})
    void failureInTheBackgroundChangesNoAnswer(int failingGet) {
        TimedLog log = SampleLog.MERGED.log();
        AtomicInteger gets = new AtomicInteger();
        StoreInterceptor failing = new StoreInterceptor() {
            @Override
            public <T> T intercept(StoreCall call, Supplier<T> action) {
                if (gets.incrementAndGet() == failingGet) {
                    throw new StoreUnavailableException(StoreUnavailableException.Effect.NONE, "the store is down");
                }
                return action.get();
            }
        };
        RemoteProcess process =
                new RemoteProcess(new InterceptedObjectStore(log.bucket(), failing), log.items(), log.clock());
        RangeQuery query = search(log, Order.TIME, offset -> offset % 100 == 0);

        process.cost(() -> read(process.tidemark, query, split(log, query, 40_000), ALL));
        assertThat(gets.getAndSet(0)).isGreaterThan(failingGet);
        process.cost(() -> assertThat(count(process.tidemark, query)).isEqualTo(704));

        assertThat(records)
                .extracting(found -> found.record().offset())
                .isEqualTo(LongStream.range(0, 400).map(i -> 100 * i).boxed().toList());
    }

    @Test
    void searchGoesOnIfAllThreadsOfItsExecutorAreBusy() {
        TimedLog log = SampleLog.MERGED.log();
        Queue<Runnable> queued = new ArrayDeque<>();
        AtomicInteger gets = new AtomicInteger();
        StoreInterceptor counting = new StoreInterceptor() {
            @Override
            public <T> T intercept(StoreCall call, Supplier<T> action) {
                gets.incrementAndGet();
                return action.get();
            }
        };
        TestProcess reader = new TestProcess(
                new InterceptedObjectStore(log.bucket(), counting),
                log.items(),
                new RuntimeEnvironment(log.clock(), new Random(1), _ -> {}, queued::add));
        RangeQuery query = search(log, Order.TIME, offset -> offset >= 10_000);

        read(reader, query, split(log, query, 64_000), 100);
        int getsOfThePage = gets.get();
        queued.forEach(Runnable::run);

        assertThat(records).hasSize(100);
        assertThat(queued).isNotEmpty();
        assertThat(gets).hasValue(getsOfThePage);
    }

    /** Each search starts the next one while it holds its downloads. */
    @Test
    void manySplitsAtOnceStayWithinTheSpareMemory() {
        searchInside(SampleLog.MERGED.log(), 12);

        assertThat(records).hasSize(12);
        long limitBytes = WorkMemory.PROCESS.budget().limitBytes();
        // The blocks that are being searched count beside the spare memory.
        assertThat(mostMemory.get()).isBetween(limitBytes / 2, limitBytes * 3 / 4 + 12 * 2 * TimedLog.BLOCK_BYTES);
    }

    private void searchInside(TimedLog log, int searches) {
        RangeQuery query = search(log, Order.TIME, offset -> {
            mostMemory.accumulate(WorkMemory.PROCESS.budget().usedBytes());
            if (offset == 6_000 && searches > 1) {
                searchInside(log, searches - 1);
            }
            return offset == 6_000;
        });
        read(log.process(), query, split(log, query, 24_000), ALL);
    }

    private void assertCost(RemoteProcess.Cost cost, int waitMs, int gets) {
        assertThat(cost.time().toMillis() - tested.get() * MS_PER_MB / 1_000)
                .as("waits")
                .isLessThanOrEqualTo(waitMs);
        assertThat(cost.gets()).isLessThanOrEqualTo(gets);
        // Beside the unread bytes, there are GETs that are partly read, and the blocks that are being searched.
        assertThat(mostMemory.get()).isLessThan(2L * EarlyDownloads.MAX_BYTES);
    }

    private static Bytes batch(long first, int count, int valueBytes) {
        Optional<Bytes> value = Optional.of(Bytes.wrap(new byte[valueBytes]));
        return BatchWriter.plain(
                LongStream.range(first, first + count)
                        .mapToObj(position ->
                                new NewRecord(TimedLog.timeOf(position), Optional.empty(), value, List.of()))
                        .toList(),
                Optional.empty());
    }

    private RangeQuery slowSearch(TimedLog log, RemoteProcess process, Order order, LongPredicate offsets) {
        return search(log, order, offset -> {
            mostMemory.accumulate(WorkMemory.PROCESS.budget().usedBytes());
            if (tested.incrementAndGet() % 250 == 0) {
                process.work(Duration.ofMillis(MS_PER_MB).dividedBy(4));
            }
            return offsets.test(offset);
        });
    }

    private static Optional<String> split(TimedLog log, RangeQuery query, long end) {
        long timeMs = query.isBackward() ? TimedLog.timeOf(end) : 0;
        return Optional.of(PageToken.encode(log.topic(), query, List.of(new PartitionCursor(0, 0, end, timeMs))));
    }

    /** Reads until it has {@code limit} records, or to the end. */
    private void read(TestProcess reader, RangeQuery query, Optional<String> first, int limit) {
        Optional<String> token = first;
        do {
            RangePage page = value(reader.readRange(query, token, CountedRead.limits(limit - records.size())));
            records.addAll(page.records());
            token = page.nextToken();
        } while (token.isPresent() && records.size() < limit);
    }

    private static long count(TestProcess reader, RangeQuery query) {
        Histogram page = value(reader.histogram(query, 1, Optional.empty(), RequestDeadline.NONE));
        while (page.nextToken().isPresent()) {
            page = value(reader.histogram(query, 1, page.nextToken(), RequestDeadline.NONE));
        }
        assertThat(page.isExact()).isTrue();
        return page.buckets().get(0).atLeast();
    }
}
