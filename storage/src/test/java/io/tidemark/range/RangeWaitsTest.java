package io.tidemark.range;

import static io.tidemark.range.CountedRead.query;
import static io.tidemark.range.CountedRead.search;
import static io.tidemark.simulation.TimedLog.timeOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.concurrent.MemoryBudget;
import io.tidemark.concurrent.WorkMemory;
import io.tidemark.range.RangeQuery.Order;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.simulation.TimedLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the round trips, bytes and memory of reads from stores that are as far away as on AWS. */
@Isolated
@Exhaustive
final class RangeWaitsTest {
    private static final int ALL = Integer.MAX_VALUE;

    @AfterEach
    void allMemoryIsReleased() {
        assertThat(WorkMemory.PROCESS.budget().usedBytes()).isZero();
    }

    @AfterAll
    static void forgetLogs() {
        SampleLog.forgetAll();
    }

    /** @param megabytes what a reader downloads that takes one block at a time */
    @ParameterizedTest
    @CsvSource({
        "MERGED,     TIME,      70, 76",
        "MERGED,     NEWEST,    70, 76",
        "MERGED_8,   TIME,      70, 107",
        "MERGED_8,   PARTITION, 70, 76",
        "MERGED_8,   NEWEST,    70, 107",
        "ZSTD_SEGMENTS,   TIME, 70, 19",
        "ZSTD_SEGMENTS_8, TIME, 70, 27",
        "UNMERGED,   TIME,      43, 24",
        "UNMERGED_8, TIME,      33, 33",
        "UNMERGED_8, NEWEST,    27, 35",
        "COMPRESSED, TIME,      50, 8",
        "SLOW,       TIME,      53, 23",
        "SLOW,       PARTITION, 63, 23",
        "SLOW,       NEWEST,    53, 23"
    })
    void wholeLogTakesAFewRoundTripsForEachPage(SampleLog sample, Order order, int roundTrips, int megabytes) {
        TimedLog log = sample.log();

        CountedRead read = new CountedRead(log, query(log, TimeRange.ALL, order), ALL);

        assertHas(read.records, log, order, _ -> true, ALL);
        assertThat(read.cost.roundTrips()).isLessThanOrEqualTo(roundTrips);
        assertThat(read.cost.bytes()).isLessThan(1_300_000L * megabytes);
    }

    /** The first page must learn how much a page needs, so this compares a long read with its beginning. */
    @ParameterizedTest
    @CsvSource({"MERGED, 16, 75", "MERGED_8, 16, 75", "UNMERGED, 5, 36", "UNMERGED_8, 5, 39"})
    void laterPagesComeAsFastAsFetches(SampleLog sample, int pages, double megabytesPerSecond) {
        TimedLog log = sample.log();
        RangeQuery all = query(log, TimeRange.ALL, Order.TIME);
        int pageRecords = 4_300;

        Duration time = new CountedRead(log, all, pages * pageRecords, pageRecords)
                .cost
                .time()
                .minus(new CountedRead(log, all, pageRecords).cost.time());

        assertThat((pages - 1.0) * pageRecords * TimedLog.RECORD_BYTES / time.toMillis() / 1_000)
                .isGreaterThan(megabytesPerSecond);
    }

    @ParameterizedTest
    @CsvSource({
        "MERGED, TIME, 16",
        "MERGED, NEWEST, 21",
        "MERGED_8, TIME, 17",
        "MERGED_8, PARTITION, 18",
        "MERGED_8, NEWEST, 33",
        "ZSTD_SEGMENTS, TIME, 16",
        "ZSTD_SEGMENTS, NEWEST, 21",
        "ZSTD_SEGMENTS_8, TIME, 17",
        "ZSTD_SEGMENTS_8, PARTITION, 18",
        "SLOW, NEWEST, 41"
    })
    void searchThatFindsLittleReadsEverMoreAtOnce(SampleLog sample, Order order, int roundTrips) {
        TimedLog log = sample.log();
        long gap = endOf(log) / 3;
        LongPredicate rare = offset -> offset % gap == 77;

        CountedRead read = new CountedRead(log, search(log, order, rare), 1_000);

        assertHas(read.records, log, order, rare, ALL);
        assertThat(read.cost.roundTrips()).isLessThanOrEqualTo(roundTrips);
        assertThat(read.cost.bytes())
                .isLessThan(1_100 * endOf(log) * log.topic().partitionCount());
    }

    @ParameterizedTest
    @ValueSource(longs = {3_000, 10_000, 30_000})
    void searchForOneRecordReadsLittleBehindIt(long wanted) {
        TimedLog log = SampleLog.MERGED.log();

        CountedRead read = new CountedRead(log, search(log, Order.TIME, offset -> offset == wanted), 1);

        assertHas(read.records, log, Order.TIME, offset -> offset == wanted, 1);
        assertThat(read.cost.bytes()).isLessThan(1_300 * (wanted + 272));
        assertThat(read.cost.roundTrips()).isLessThan(25);
    }

    @ParameterizedTest
    @ValueSource(longs = {2_000, 5_000, 17_600})
    void searchWhosePagesAreFilledByBurstsStopsBetting(long gap) {
        TimedLog log = SampleLog.MERGED.log();
        LongPredicate bursts = offset -> offset % gap >= gap - 100;

        CountedRead read = new CountedRead(log, search(log, Order.TIME, bursts), ALL, 100);

        assertHas(read.records, log, Order.TIME, bursts, ALL);
        long blockByBlock = endOf(log) / TimedLog.RECORDS_PER_BATCH * TimedLog.BATCH_BYTES
                + endOf(log) / gap * TimedLog.BLOCK_BYTES;
        assertThat(read.cost.bytes()).isLessThan(blockByBlock * 13 / 10);
    }

    @ParameterizedTest
    @CsvSource({"TIME, 100, 9", "TIME, 5000, 9", "NEWEST, 100, 12", "PARTITION, 100, 13"})
    void earlyDayOfASlowTopicChecksTheLaterItemsTogether(Order order, int limit, int roundTrips) {
        TimedLog log = SampleLog.SLOW.log();

        CountedRead read = new CountedRead(log, query(log, TimeRange.between(timeOf(100), timeOf(110)), order), limit);

        assertHas(read.records, log, order, offset -> offset >= 100 && offset < 110, ALL);
        assertThat(read.cost.roundTrips()).isLessThanOrEqualTo(roundTrips);
        assertThat(read.cost.gets()).isEqualTo(6);
    }

    /** The units and bytes are at most those of a reader that takes one block at a time. */
    @ParameterizedTest
    @CsvSource({
        "SLOW,          NEWEST,    50, 6, 25, 96",
        "SLOW,          NEWEST,     1, 3,  7, 13",
        "MERGED,        TIME,      50, 5,  4, 276",
        "MERGED_8,      TIME,      50, 5, 25, 2206",
        "MERGED_8,      PARTITION, 50, 5, 11, 276",
        "UNMERGED,      TIME,      50, 5,  4, 65",
        "UNMERGED,      NEWEST,    50, 3,  2, 65",
        "SINGLE_WRITES, NEWEST,    50, 6, 30, 0"
    })
    void lowLimitReadsOnlyWhatItNeeds(
            SampleLog sample, Order order, int limit, int roundTrips, double units, long kilobytes) {
        TimedLog log = sample.log();

        CountedRead read = new CountedRead(log, query(log, TimeRange.ALL, order), limit);

        assertHas(read.records, log, order, _ -> true, limit);
        assertThat(read.cost.roundTrips()).isLessThanOrEqualTo(roundTrips);
        assertThat(read.cost.units()).isLessThanOrEqualTo(units);
        assertThat(read.cost.bytes()).isLessThanOrEqualTo(1_000 * kilobytes);
    }

    @Test
    void searchThatHitsAtOnceReadsOneBlock() {
        TimedLog log = SampleLog.MERGED.log();

        assertThat(new CountedRead(log, search(log, Order.TIME, offset -> offset % 2 == 0), 100).cost.bytes())
                .isEqualTo(TimedLog.BLOCK_BYTES);
    }

    @Test
    void smallPagesOfAWideTopicOpenFewPartitions() {
        TimedLog log = SampleLog.WIDE.log();

        assertThat(new CountedRead(log, query(log, TimeRange.ALL, Order.NEWEST), 30, 10).cost.gets())
                .isEqualTo(3 * 16);
    }

    @Test
    void tinyBatchesOfManyPartitionsAreDownloadedOnceForEachObject() {
        TimedLog log = new TimedLog(200).append(40, 1, 100);

        assertThat(new CountedRead(log, query(log, TimeRange.ALL, Order.TIME), ALL).cost.gets())
                .isEqualTo(40);
    }

    @Test
    void searchBackwardsThroughTinyBatchesSeldomAsksTheIndex() {
        TimedLog log = new TimedLog(64).append(200, 1, 100);

        assertThat(new CountedRead(log, search(log, Order.NEWEST, _ -> false), 1).cost.units())
                .isLessThan(700);
    }

    /** Each reader stops at a match behind its first download, and starts the next reader there. */
    @Test
    void manyReadersOfAWideTopicStayWithinTheSpareMemory() {
        TimedLog log = SampleLog.WIDE.log();
        MemoryBudget pool = WorkMemory.PROCESS.budget();
        List<Long> used = new ArrayList<>();

        readInside(log, 20, () -> used.add(pool.usedBytes()));

        assertThat(used).hasSize(20).isSorted();
        assertThat(used.get(19)).isBetween(pool.limitBytes() / 2, pool.limitBytes() * 3 / 4);
    }

    private static void readInside(TimedLog log, int readers, Runnable atMatch) {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        RangeQuery query = search(log, Order.TIME, offset -> {
            if (isFirst.getAndSet(false) && readers > 0) {
                atMatch.run();
                readInside(log, readers - 1, atMatch);
            }
            return offset == 3;
        });
        assertHas(
                TestEnvironment.value(log.process().readRange(query, Optional.empty(), CountedRead.limits(2_000)))
                        .records(),
                log,
                Order.TIME,
                offset -> offset == 3,
                ALL);
    }

    private static long endOf(TimedLog log) {
        return log.head(log.topic().partition(0)).offsets().high();
    }

    private record Position(int partition, long offset) {}

    private static void assertHas(
            List<RangeRecord> records, TimedLog log, Order order, LongPredicate offsets, int limit) {
        List<Position> expected = LongStream.range(0, endOf(log))
                .filter(offsets)
                .boxed()
                .flatMap(offset -> IntStream.range(0, log.topic().partitionCount())
                        .mapToObj(partition -> new Position(partition, offset)))
                .sorted(Comparator.comparingLong(position -> switch (order) {
                    case TIME -> position.offset();
                    case NEWEST -> -position.offset();
                    case PARTITION -> position.partition();
                }))
                .limit(limit)
                .toList();
        assertThat(records.stream()
                        .map(found ->
                                new Position(found.partition(), found.record().offset()))
                        .toList())
                .isEqualTo(expected);
    }
}
