package io.tidemark.range;

import static io.tidemark.range.RangeTestTopic.times;
import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.tidemark.Exhaustive;
import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.ObjectId;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.RecordSummary;
import io.tidemark.log.IsolationLevel;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.store.metered.StoreUsage;
import io.tidemark.topic.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests what is special about a read backwards. {@link RandomTimeRangeTest} compares its answers with a scan. */
@Exhaustive
@Isolated // other tests can take the memory for reading ahead
class NewestFirstTest {
    private static final Optional<String> FIRST = Optional.empty();
    private static final int BLOCKS_PER_SEGMENT = LogSegment.MAX_SIZE_BYTES / LogSegment.BLOCK_SIZE_BYTES;

    /** So many full segments have 10 GiB. */
    private static final int SEGMENTS = 80;

    private static final int RECORDS_PER_BLOCK = 1_000;

    private final RangeTestTopic log = new RangeTestTopic(2);

    @Test
    void newestTenCostTheSameIn10MbAndIn10Gb() {
        List<List<List<Long>>> costs = new ArrayList<>();
        for (int segments : List.of(0, SEGMENTS)) {
            RangeTestTopic topic = new RangeTestTopic(1);
            addSegmentsWithoutObjects(topic, segments, 0);
            append10Mb(topic);
            List<Long> unmerged = costOfNewestTen(topic, TimeRange.ALL, 999);
            topic.merge();
            costs.add(List.of(unmerged, costOfNewestTen(topic, TimeRange.ALL, 999)));
        }

        assertThat(costs.get(1)).isEqualTo(costs.get(0));
        assertThat(costs.get(0).get(1)).as("read units, GETs").containsExactly(4L, 1L);
    }

    @Test
    void readBeforeATimeChecksTheItemsOfLater10GbButLoadsNoneOfTheirBlocks() {
        RangeTestTopic topic = new RangeTestTopic(1);
        append10Mb(topic);
        topic.merge();
        TimeRange before500 = new TimeRange(Optional.empty(), Optional.of(500L));
        List<Long> in10Mb = costOfNewestTen(topic, before500, 499);
        addSegmentsWithoutObjects(topic, SEGMENTS, 500);

        List<Long> in10Gb = costOfNewestTen(topic, before500, 499);

        assertThat(in10Mb).as("read units, GETs").containsExactly(4L, 1L);
        assertThat(in10Gb).as("read units, GETs").containsExactly(108L, 1L);
    }

    @Test
    void recentMatchDoesNotWaitUntilAnotherPartitionIsReadToItsStart() {
        append10Mb(log);
        TestEnvironment.produce(log.writer, log.partition(1), batch(CompressionCodec.UNCOMPRESSED, "x", 900));

        RangePage page = log.read(search("x"), FIRST, 1);

        assertThat(times(page)).containsExactly(900L);
        assertThat(log.usage.reading().objectReads().bytes()).isLessThan(4_000_000);
    }

    @Test
    void matchBehindOlderRecordsComesBeforeThatOfAnotherPartition() {
        TestEnvironment.produce(log.writer, log.partition(0), batch(CompressionCodec.UNCOMPRESSED, "x", 2_000));
        append10Mb(log);
        TestEnvironment.produce(log.writer, log.partition(1), batch(CompressionCodec.UNCOMPRESSED, "x", 1_500));

        assertThat(times(log.read(search("x"), FIRST, 2))).containsExactly(2_000L, 1_500L);
    }

    @Test
    void batchThatDoesNotFitIntoMemoryComesWholeAndInReverse() {
        long[] times = LongStream.range(0, 30).toArray();
        value(TestEnvironment.produce(
                log.writer, log.partition(0), batch(CompressionCodec.GZIP, "x".repeat(600_000), times)));
        PageLimits large = new PageLimits(100, 20 << 20, RangeTestTopic::sizeOf, RequestDeadline.NONE);
        RangeQuery partitionZero = new RangeQuery(
                new RangeSelection(log.topic.name(), Set.of(0), TimeRange.ALL, IsolationLevel.READ_COMMITTED),
                Optional.empty(),
                RangeQuery.Order.NEWEST,
                false);

        assertThat(times(value(log.reader.readRange(partitionZero, FIRST, large))))
                .isEqualTo(LongStream.range(0, 30).map(i -> 29 - i).boxed().toList());
    }

    @Test
    void deletedOffsetsAreNamedOnlyWhenTheReadReachesThem() {
        log.append(0, 1, 1, 2, 3, 4, 5);
        RangeQuery newest = log.query(TimeRange.ALL, RangeQuery.Order.NEWEST);
        RangePage first = log.read(newest, FIRST, 1);
        log.deleteBefore(log.partition(0), 2);

        RangePage second = log.read(newest, first.nextToken(), 1);
        RangePage third = log.read(newest, second.nextToken(), 10);

        assertThat(List.of(second, third))
                .extracting(RangeTestTopic::times, RangePage::lost)
                .containsExactly(
                        tuple(List.of(4L), List.of()), tuple(List.of(3L), List.of(new RangePage.LostOffsets(0, 0, 2))));
        assertThat(third.nextToken()).isEmpty();
    }

    private RangeQuery search(String text) {
        return new RangeQuery(
                log.select(TimeRange.ALL),
                Optional.of(StoredTextFilter.of(Bytes.utf8(text))),
                RangeQuery.Order.NEWEST,
                false);
    }

    private static Bytes batch(CompressionCodec codec, String value, long... timestampsMs) {
        List<NewRecord> records = LongStream.of(timestampsMs)
                .mapToObj(time -> new NewRecord(time, Optional.empty(), Optional.of(Bytes.utf8(value)), List.of()))
                .toList();
        return BatchWriter.write(records, codec, Optional.empty(), false);
    }

    /** Appends records with the times 0 to 999 to partition 0. */
    private static void append10Mb(RangeTestTopic topic) {
        LongStream.range(0, 1_000).forEach(time -> topic.append(0, 10_000, time));
    }

    /** Returns the read units and the GETs. */
    private static List<Long> costOfNewestTen(RangeTestTopic topic, TimeRange range, long newestMs) {
        StoreUsage before = topic.usage.reading();
        RangePage page = topic.read(topic.query(range, RangeQuery.Order.NEWEST), FIRST, 10);
        StoreUsage used = topic.usage.reading().minus(before);
        assertThat(times(page))
                .isEqualTo(
                        LongStream.range(0, 10).map(i -> newestMs - i).boxed().toList());
        return List.of(used.itemReads().readUnits(), used.objectReads().gets());
    }

    /** Appends the items of full segments to a merged partition. A read that loads one of their blocks fails. */
    private static void addSegmentsWithoutObjects(RangeTestTopic topic, int segments, long timeMs) {
        PartitionId partition = topic.topic.partition(0);
        long end = topic.head(partition).offsets().high();
        Optional<RecordSummary> records = Optional.of(new RecordSummary(RECORDS_PER_BLOCK, timeMs, timeMs));
        for (int i = 0; i < segments; i++) {
            long begin = end;
            end += (long) BLOCKS_PER_SEGMENT * RECORDS_PER_BLOCK;
            List<LogSegment.Block> blocks = IntStream.range(0, BLOCKS_PER_SEGMENT)
                    .mapToObj(block -> new LogSegment.Block(
                            begin + (long) block * RECORDS_PER_BLOCK,
                            block * LogSegment.BLOCK_SIZE_BYTES,
                            timeMs,
                            records))
                    .toList();
            ObjectId object = ObjectId.create(topic.now(), new Random(i));
            LogSegment segment =
                    new LogSegment(begin, end - 1, object, LogSegment.MAX_SIZE_BYTES, object.timeMs(), blocks);
            topic.items().put(LogSegment.key(partition, begin), segment.encode(), List.of());
        }
        ItemValue offset = ItemValue.of(end);
        topic.items()
                .update(
                        PartitionHead.key(partition),
                        ItemUpdate.builder()
                                .set(PartitionHead.MERGED, offset)
                                .set(PartitionHead.SEALED, offset)
                                .set(PartitionHead.HIGH, offset)
                                .build());
    }
}
