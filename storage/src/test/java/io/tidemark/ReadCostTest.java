package io.tidemark;

import static io.tidemark.simulation.TestEnvironment.value;
import static io.tidemark.simulation.TimedLog.BATCH_BYTES;
import static io.tidemark.simulation.TimedLog.BLOCK_BYTES;
import static io.tidemark.simulation.TimedLog.timeOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.RequestDeadline;
import io.tidemark.log.FetchRequest;
import io.tidemark.log.FetchResult;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.FetchedFromTime;
import io.tidemark.log.IsolationLevel;
import io.tidemark.log.ListOffsetsRequest;
import io.tidemark.log.ListOffsetsRequest.OffsetQuery;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.range.PageLimits;
import io.tidemark.range.RangePage;
import io.tidemark.range.RangeQuery;
import io.tidemark.range.RangeSelection;
import io.tidemark.simulation.MeteredReader;
import io.tidemark.simulation.MeteredReader.Cost;
import io.tidemark.simulation.TimedLog;
import io.tidemark.store.SeededTestRunner;
import io.tidemark.store.metered.StoreUsage;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the round trips, read units, GETs and bytes of lookups and small reads. No object is in a cache. */
final class ReadCostTest {
    private static final TimedLog SEGMENT = new TimedLog(1)
            .appendBatchesOf16Kb(SeededTestRunner.size(512, 8_192))
            .merge();

    /** Has pages, and the offsets from 1,280 on in its tail. */
    private static final TimedLog BATCHES = new TimedLog(1).appendBatchesOf16Kb(84);

    private static final TimedLog SINGLE_WRITES = new TimedLog(1).append(1_000, 1, 130);

    private static final class Reader extends MeteredReader {
        Reader(TimedLog log) {
            super(log);
        }

        /** Looks up the time in all partitions, and checks the answers. */
        Object lookUp(long timestampMs, Optional<Long> expected) {
            List<OffsetQuery> entries = partitions()
                    .mapToObj(number -> new OffsetQuery(log.partition(number), timestampMs, Optional.empty()))
                    .toList();
            return assertThat(tidemark.listOffsets(
                            new ListOffsetsRequest(IsolationLevel.READ_UNCOMMITTED, false, entries)))
                    .hasSameSizeAs(entries)
                    .allMatch(answer -> value(answer).offset().equals(expected));
        }

        Object lookUp(long offset) {
            return lookUp(timeOf(offset), Optional.of(offset));
        }

        Object fetch(long offset, long records) {
            FetchedBatches fetched =
                    (FetchedBatches) tidemark.fetch(request(0, offset).wanting(records));
            return assertThat(fetched.nextOffset()).isGreaterThanOrEqualTo(offset + records);
        }

        Object fetchFromTime(long offset, long records) {
            FetchedFromTime found =
                    value(tidemark.fetchFromTime(timeOf(offset), request(0, 0).wanting(records)));
            assertThat(found.offset()).isEqualTo(offset);
            return assertThat(found.batches().nextOffset()).isGreaterThanOrEqualTo(offset + records);
        }

        void readRange(long offset, int records) {
            RangeSelection selection = new RangeSelection(
                    log.topic().name(),
                    Set.of(),
                    Optional.of(timeOf(offset)),
                    Optional.empty(),
                    IsolationLevel.READ_COMMITTED);
            RangePage page = value(tidemark.readRange(
                    new RangeQuery(selection, Optional.empty(), RangeQuery.Order.TIME, false),
                    Optional.empty(),
                    new PageLimits(records, 1 << 20, _ -> 1_100, RequestDeadline.NONE)));
            assertThat(page.records()).hasSize(records);
            assertThat(page.records().get(0).record().offset()).isEqualTo(offset);
        }

        void fetchAllPartitions(long endOffset) {
            List<FetchResult> results = tidemark.fetch(
                    partitions().mapToObj(number -> request(number, 0)).toList(), 50 << 20, ByteBuffer::allocate);
            assertThat(results).isNotEmpty().allMatch(result -> ((FetchedBatches) result).nextOffset() == endOffset);
        }

        private FetchRequest request(int partition, long offset) {
            return new FetchRequest(
                    log.partition(partition),
                    offset,
                    1 << 20,
                    IsolationLevel.READ_UNCOMMITTED,
                    Duration.ZERO,
                    Optional.empty());
        }

        private IntStream partitions() {
            return IntStream.range(0, log.topic().partitionCount());
        }
    }

    private static Reader reader(TimedLog log) {
        Reader reader = new Reader(log);
        reader.learnTheTopic();
        return reader;
    }

    @Test
    void lookupWithoutAMatchReadsOnlyTheHead() {
        Reader reader = reader(BATCHES);

        assertThat(reader.cost(List.of(1), () -> reader.lookUp(Long.MAX_VALUE, Optional.empty())))
                .isEqualTo(new Cost(1, 0, 0));
    }

    @Test
    void lookupInTheTailReadsTheHeadAndOneBatch() {
        Reader reader = reader(BATCHES);

        assertThat(reader.cost(List.of(1, 1), () -> reader.lookUp(1_300))).isEqualTo(new Cost(1, 1, BATCH_BYTES));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 255, 256, 700, 1_279})
    void lookupInAPageReadsNoPage(long offset) {
        Reader reader = reader(BATCHES);

        assertThat(reader.cost(List.of(1, 1, 1), () -> reader.lookUp(offset))).isEqualTo(new Cost(2, 1, BATCH_BYTES));
    }

    @Test
    void lookupInASegmentReadsOneBatchBesideTheItemOfTheSegment() {
        Reader reader = reader(SEGMENT);
        long high = SEGMENT.head(SEGMENT.topic().partition(0)).offsets().high();

        for (long offset = high - 1; offset >= 0; offset -= high / 100 + 1) {
            long asked = offset;
            Cost cost = reader.cost(List.of(1, 1, 2), () -> reader.lookUp(asked));

            assertThat(cost).isEqualTo(new Cost(SeededTestRunner.size(3, 4), 1, BATCH_BYTES));
        }
    }

    @Test
    void lookupOfTheLargestTimestampUsesItsLocation() {
        Reader reader = reader(SEGMENT);
        long last = SEGMENT.head(SEGMENT.topic().partition(0)).offsets().high() - 1;

        assertThat(reader.cost(List.of(1, 1, 2), () -> reader.lookUp(-3, Optional.of(last)))
                        .bytes())
                .isEqualTo(BATCH_BYTES);
    }

    @Test
    void lookupInAHundredPartitionsTakesThreeRoundTrips() {
        TimedLog log = new TimedLog(100).appendBatchesOf16Kb(17);
        Reader reader = reader(log);

        Cost noMatch = reader.cost(List.of(1), () -> reader.lookUp(Long.MAX_VALUE, Optional.empty()));
        Cost inPages = reader.cost(List.of(1, 100, 2), () -> reader.lookUp(100));
        log.merge();
        reader.learnTheTopic();
        Cost inSegments = reader.cost(List.of(1, 100, 101), () -> reader.lookUp(100));

        assertThat(noMatch).isEqualTo(new Cost(100, 0, 0));
        assertThat(inPages).isEqualTo(new Cost(200, 2, 100 * BATCH_BYTES));
        assertThat(inSegments).isEqualTo(new Cost(300, 100, 100 * BATCH_BYTES));
    }

    @Test
    void firstLookupOfAProcessReadsTheTopicOnce() {
        Reader reader = new Reader(new TimedLog(250));

        assertThat(reader.cost(List.of(1, 1, 1, 1), () -> reader.lookUp(0, Optional.empty())))
                .isEqualTo(new Cost(1 + 250, 0, 0));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 10})
    void fetchOfAFewRecordsReadsOneBlockOfASegment(long records) {
        Reader reader = reader(SEGMENT);

        assertThat(reader.cost(List.of(1, 1, 1), () -> reader.fetch(1_000, records)))
                .isEqualTo(new Cost(SeededTestRunner.size(2, 3), 1, BLOCK_BYTES));
    }

    @Test
    void fetchOfOneRecordFromATimeReadsOneBlockOfASegment() {
        Reader reader = reader(SEGMENT);

        assertThat(reader.cost(List.of(1, 1, 1, 1), () -> reader.fetchFromTime(1_087, 1)))
                .isEqualTo(new Cost(SeededTestRunner.size(3, 4), 1, BLOCK_BYTES));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1_000, 1_087})
    void fetchOfManyRecordsReadsOnlyTheBlocksThatItCanNeed(long offset) {
        Reader reader = reader(SEGMENT);

        Cost fromOffset = reader.cost(List.of(1, 1, 1), () -> reader.fetch(offset, 250));
        Cost fromTime = reader.cost(List.of(1, 1, 1, 1), () -> reader.fetchFromTime(offset, 250));

        assertThat(fromOffset.bytes()).isEqualTo(offset == 0 ? BLOCK_BYTES : 2 * BLOCK_BYTES);
        assertThat(fromTime.bytes()).isEqualTo(2 * BLOCK_BYTES);
    }

    @Test
    void fetchOverTheEndOfASegmentReadsOneMoreItem() {
        TimedLog log = new TimedLog(1);
        for (int segment = 0; segment < 20; segment++) {
            log.append(1, 5, 10).merge();
        }
        Reader reader = reader(log);
        StoreUsage before = reader.meter.reading();

        reader.fetch(4, 2);

        assertThat(reader.meter.reading().minus(before).itemReads().returned()).isEqualTo(1 + 2);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 10})
    void fetchOfAFewRecordsReadsOneUnmergedBatch(long records) {
        Reader reader = reader(BATCHES);

        assertThat(reader.cost(List.of(1, 1, 1), () -> reader.fetch(320, records)))
                .isEqualTo(new Cost(2, 1, BATCH_BYTES));
    }

    @Test
    void fetchOfManyRecordsReadsOnlyTheirUnmergedBatches() {
        Reader reader = reader(BATCHES);

        assertThat(reader.cost(List.of(1, 1, 1, 15), () -> reader.fetch(320, 240)))
                .isEqualTo(new Cost(3, 15, 15 * BATCH_BYTES));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 15, 500})
    void oneOfAThousandSingleWritesCostsAtMostFourUnits(long offset) {
        Reader reader = reader(SINGLE_WRITES);

        assertThat(reader.cost(List.of(1, 1, 1), () -> reader.fetch(offset, 1))).isEqualTo(new Cost(3, 0, 0));
        assertThat(reader.cost(List.of(1, 1, 1, 1), () -> reader.fetchFromTime(offset, 1)))
                .isEqualTo(new Cost(4, 0, 0));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 15, 500})
    void tenOfAThousandSingleWritesCostAtMostTwelveUnits(long offset) {
        Reader reader = reader(SINGLE_WRITES);

        assertThat(reader.cost(() -> reader.fetch(offset, 10)).units()).isLessThanOrEqualTo(8);
        assertThat(reader.cost(() -> reader.fetchFromTime(offset, 10)).units()).isLessThanOrEqualTo(9);
        assertThat(reader.cost(() -> reader.readRange(offset, 10)).units()).isLessThanOrEqualTo(12);
    }

    @Test
    void thousandSingleWritesCostHalfAUnitEach() {
        Reader reader = reader(SINGLE_WRITES);

        assertThat(reader.cost(List.of(1, 1, 10), () -> reader.fetch(0, 1_000)).units())
                .isBetween(500.0, 511.0);
    }

    @Test
    void mergeReadsSingleWritesForHalfAUnitEach() {
        TimedLog log = new TimedLog(1).append(1_000, 1, 800);
        log.passes(Duration.ofHours(25));
        Reader reader = reader(log);
        MaintenanceRequest merge = new MaintenanceRequest(
                Duration.ofMinutes(10),
                Set.of(MaintenanceStepName.MERGE),
                Set.of(log.topic().name()));

        assertThat(reader.cost(() -> reader.tidemark.maintain(merge)).units()).isBetween(490.0, 550.0);
    }

    @Test
    void partitionsOfOneRequestDownloadEachSharedObjectOnce() {
        Reader reader = reader(new TimedLog(24).append(2, 1, 100));
        Cost bothObjects = reader.cost(() -> reader.fetchAllPartitions(2));

        assertThat(bothObjects.gets()).isEqualTo(2);
        assertThat(bothObjects.bytes()).isBetween(8_001L, 8_200L);
        assertThat(reader.cost(() -> reader.readRange(0, 48)).gets()).isEqualTo(2);
        assertThat(reader.cost(() -> reader.lookUp(1)).gets()).isEqualTo(1);
    }

    @Test
    void partitionsOfOneRequestReadEachSharedItemOnce() {
        Reader reader = reader(new TimedLog(24).append(2, 1, 10));

        assertThat(reader.cost(() -> reader.fetchAllPartitions(2))).isEqualTo(new Cost(24 + 1, 0, 0));
    }
}
