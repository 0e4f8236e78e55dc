package io.tidemark.range;

import static io.tidemark.range.RangeTestTopic.limits;
import static io.tidemark.range.RangeTestTopic.times;
import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.common.ResultOrError;
import io.tidemark.log.IsolationLevel;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.RawBatchBuilder;
import io.tidemark.simulation.SegmentForms;
import io.tidemark.store.metered.StoreUsage;
import io.tidemark.topic.SegmentCompression;
import io.tidemark.transaction.EndTransactionRequest;
import io.tidemark.transaction.InitProducerIdParameters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class TimeRangeServiceTest {
    private static final Optional<String> FIRST = Optional.empty();

    private final RangeTestTopic log = new RangeTestTopic(2);
    private final RangeQuery all = log.query(TimeRange.ALL);

    @Test
    @Exhaustive
    void rangeWithOnePercentOfSortedBatchesReadsAtMostTwoPercentOfTheBytes() {
        SegmentForms.configure(log.writer, log.topic.name(), SegmentCompression.NONE);
        for (long from = 0; from < 100_000; from += 100) {
            log.append(0, 500, LongStream.range(from, from + 100).toArray());
        }
        long totalBytes =
                value(log.writer.status(List.of(log.partition(0))).get(0)).sizeBytes();

        for (int round = 0; round < 2; round++) {
            StoreUsage before = log.usage.reading();
            RangePage page = log.read(log.query(TimeRange.between(40_050, 41_050)), FIRST, 2_000);
            StoreUsage read = log.usage.reading().minus(before);
            Histogram histogram =
                    value(log.reader.histogram(log.select(TimeRange.between(0, 100_000)), 10, RequestDeadline.NONE));
            StoreUsage counted = log.usage.reading().minus(before).minus(read);

            assertThat(times(page))
                    .isEqualTo(LongStream.range(40_050, 41_050).boxed().toList());
            assertThat(page.nextToken()).isEmpty();
            assertThat(read.objectReads().bytes()).isBetween(totalBytes / 100, totalBytes / 50);
            assertThat(read.itemReads().readUnits()).isLessThanOrEqualTo(50);
            assertThat(histogram.buckets())
                    .extracting(Histogram.Bucket::atLeast, Histogram.Bucket::atMost)
                    .containsOnly(tuple(10_000L, 10_000L));
            assertThat(counted.objectReads().bytes())
                    .as("about one block for each edge")
                    .isLessThanOrEqualTo(totalBytes / 10);
            log.merge();
            assertThat(log.head(log.topic.partition(0)).offsets().merged()).isEqualTo(100_000);
        }
    }

    @Test
    void oldRecordAfterANewerOneIsFound() {
        log.append(0, 1, 10, 99, 11);

        assertThat(times(log.read(log.query(TimeRange.between(10, 12)), FIRST, 10)))
                .containsExactly(10L, 11L);
    }

    @Test
    void recordsAfterTheFirstPageAreNotPartOfTheRead() {
        log.append(0, 1, 1, 2);
        RangePage first = log.read(all, FIRST, 1);
        log.append(0, 1, 3);
        log.append(1, 1, 4);

        RangePage second = log.read(all, first.nextToken(), 10);

        assertThat(times(second)).containsExactly(2L);
        assertThat(second.nextToken()).isEmpty();
    }

    @Test
    void followingReadGoesOnWithNewRecords() {
        RangeQuery following = new RangeQuery(all.selection(), Optional.empty(), all.order(), true);
        log.append(0, 1, 5, 6);
        RangePage first = log.read(following, FIRST, 1);
        RangePage second = log.read(following, first.nextToken(), 10);
        RangePage idle = log.read(following, second.nextToken(), 10);
        log.append(1, 1, 2);
        log.append(0, 1, 7);

        RangePage next = log.read(following, idle.nextToken(), 10);

        assertThat(first.caughtUp()).isEmpty();
        assertThat(second.caughtUp()).isEqualTo(Map.of(0, 2L, 1, 0L));
        assertThat(idle.records()).isEmpty();
        assertThat(times(next)).containsExactly(2L, 7L);
        assertThat(next.nextToken()).isPresent();
    }

    @Test
    void offsetsDeletedDuringTheReadAreNamed() {
        log.append(0, 1, 1, 2, 3, 4);
        RangePage first = log.read(all, FIRST, 1);
        log.deleteBefore(log.partition(0), 3);

        RangePage second = log.read(all, first.nextToken(), 10);

        assertThat(second.lost()).containsExactly(new RangePage.LostOffsets(0, 1, 3));
        assertThat(times(second)).containsExactly(4L);
    }

    @Test
    void recordLargerThanAPageComesWithoutContent() {
        log.append(0, 2 << 20, 1);
        log.append(0, (1 << 20) - 9, 2);
        log.append(0, 1, 3);

        assertThat(log.read(all, FIRST, 10).records())
                .extracting(
                        found -> found.record().timestampMs(),
                        RangeRecord::isTooLarge,
                        found -> found.record().value().isPresent())
                .containsExactly(tuple(1L, true, false), tuple(2L, true, false), tuple(3L, false, true));
    }

    @Test
    void recordsLargerThanTheShareOfAPartitionComeInTimeOrder() {
        RangeTestTopic wide = new RangeTestTopic(200);
        for (int partition = 0; partition < 3; partition++) {
            wide.append(partition, 100_000, 3 - partition, 6 - partition);
        }

        assertThat(times(wide.read(wide.query(TimeRange.ALL), FIRST, 10))).containsExactly(1L, 2L, 3L, 4L, 5L, 6L);
    }

    @Test
    @Exhaustive
    void searchWithoutAMatchEndsItsPageAfter64MiB() {
        for (int i = 0; i < 70; i++) {
            log.append(0, 1 << 20, i);
        }
        RangeQuery search =
                new RangeQuery(all.selection(), Optional.of(StoredTextFilter.of(Bytes.utf8("x"))), all.order(), false);
        PageLimits limits = new PageLimits(10, 2 << 20, RangeTestTopic::sizeOf, RequestDeadline.NONE);

        RangePage first = value(log.reader.readRange(search, FIRST, limits));

        assertThat(first.records()).isEmpty();
        assertThat(log.usage.reading().objectReads().bytes()).isBetween(64L << 20, 66L << 20);
        assertThat(value(log.reader.readRange(
                                search, Optional.of(first.nextToken().orElseThrow()), limits))
                        .nextToken())
                .isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"TIME", "NEWEST"})
    @Exhaustive
    void mergeAndSweepAtAnyStoreCallOfAPageLoseNothing(RangeQuery.Order order) {
        for (int call = 1; call < 12; call++) {
            RangeTestTopic moved = new RangeTestTopic(1);
            LongStream.range(0, 40).forEach(time -> moved.append(0, 20_000, time));
            FaultInjector faults = new FaultInjector().beforeCall(call, () -> {
                moved.merge();
                assertThat(moved.objects().list("data/", "", 1))
                        .as("objects that the sweep has left")
                        .isEmpty();
            });
            TestProcess reader = moved.process(faults);
            List<Long> times = new ArrayList<>();
            Optional<String> token = FIRST;
            do {
                RangePage page = value(reader.readRange(moved.query(TimeRange.ALL, order), token, limits(100)));
                times.addAll(times(page));
                token = page.nextToken();
            } while (token.isPresent());

            assertThat(moved.head(moved.topic.partition(0)).offsets().merged()).isEqualTo(40);
            assertThat(times)
                    .isEqualTo(LongStream.range(0, 40)
                            .map(i -> order == RangeQuery.Order.TIME ? i : 39 - i)
                            .boxed()
                            .toList());
        }
    }

    @ParameterizedTest
    @CsvSource({"TIME, false", "NEWEST, false", "TIME, true", "NEWEST, true"})
    @Exhaustive
    void abortedRecordsAreMarkedOrHidden(RangeQuery.Order order, boolean isMerged) {
        ProducerEpoch producer = begin("id");
        int epoch = producer.epoch();
        // More aborts than one query returns.
        for (int i = 0; i < 250; i++) {
            appendTransactional("id", producer.producerId(), epoch, i);
            epoch = value(log.writer.endTransaction(
                            new EndTransactionRequest("id", producer.producerId(), epoch, i % 10 == 9)))
                    .next()
                    .epoch();
        }
        assertThat(log.head(log.topic.partition(0)).offsets().sealed()).isGreaterThan(300);
        if (isMerged) {
            log.merge();
        }
        RangeSelection uncommitted =
                new RangeSelection(log.topic.name(), Set.of(0), TimeRange.ALL, IsolationLevel.READ_UNCOMMITTED);

        assertThat(log.read(new RangeQuery(uncommitted, Optional.empty(), order, false), FIRST, 1_000)
                        .records())
                .hasSize(250)
                .allMatch(found -> found.isAborted() == (found.record().timestampMs() % 10 != 9));
        assertThat(times(log.read(log.query(TimeRange.ALL, order), FIRST, 1_000)))
                .hasSize(25)
                .allMatch(time -> time % 10 == 9);
        assertThat(value(log.reader.histogram(all.selection(), 1, RequestDeadline.NONE))
                        .buckets())
                .extracting(Histogram.Bucket::atLeast, Histogram.Bucket::atMost)
                .containsExactly(tuple(25L, 25L));
    }

    @Test
    void readBackwardsKnowsAnAbortThatFollowsManyOthers() {
        log.append(0, 1, 6);
        ProducerEpoch slow = begin("slow");
        appendTransactional("slow", slow.producerId(), slow.epoch(), 7);
        log.append(0, 1, 8);
        ProducerEpoch quick = begin("quick");
        for (int i = 0; i < 150; i++) {
            appendTransactional("quick", quick.producerId(), quick.epoch(), 100);
            quick = abort("quick", quick);
        }
        abort("slow", slow);

        assertThat(times(log.read(log.query(TimeRange.ALL, RangeQuery.Order.NEWEST), FIRST, 10)))
                .containsExactly(8L, 6L);
    }

    private ProducerEpoch begin(String id) {
        return value(log.writer.initProducer(InitProducerIdParameters.begin(Optional.of(id), Duration.ofMinutes(1))));
    }

    private void appendTransactional(String id, long producerId, int epoch, long timestampMs) {
        Bytes batch =
                RawBatchBuilder.transactional(RawBatchBuilder.idAndSequence(producerId, epoch, 0), "r", timestampMs);
        value(log.writer
                .produce(new ProduceRequest(Optional.of(id), List.of(new PartitionBatch(log.partition(0), batch))))
                .get(0));
    }

    private ProducerEpoch abort(String id, ProducerEpoch producer) {
        return value(log.writer.endTransaction(
                        new EndTransactionRequest(id, producer.producerId(), producer.epoch(), false)))
                .next();
    }

    @Test
    @Exhaustive
    void histogramOfAWideTopicBecomesExactWithShortTokens() {
        RangeTestTopic wide = new RangeTestTopic(200);
        IntStream.range(0, 200).forEach(partition -> wide.append(partition, 1, 1, 2, 3));
        Optional<String> token = FIRST;
        Histogram histogram;
        int pages = 0;
        do {
            RecordFilter even = new CountedFilter("even", record -> record.timestampMs() % 2 == 0, 100);
            RangeQuery query = new RangeQuery(wide.select(TimeRange.ALL), Optional.of(even), all.order(), false);
            histogram = value(wide.reader.histogram(query, 1, token, RequestDeadline.NONE));
            assertThat(200L)
                    .isBetween(
                            histogram.buckets().get(0).atLeast(),
                            histogram.buckets().get(0).atMost());
            token = histogram.nextToken();
            assertThat(token.orElse("")).hasSizeLessThan(300);
        } while (token.isPresent() && ++pages < 10);

        assertThat(histogram.isExact()).isTrue();
        assertThat(pages).isEqualTo(5);
    }

    @Test
    void wrongTokensAreRefusedWithTheReason() {
        log.append(0, 1, 1, 2);
        String token = log.read(all, FIRST, 1).nextToken().orElseThrow();

        assertThat(refusal(log.query(TimeRange.between(0, 9)), token)).contains("another query");
        for (String damaged : List.of("", "a b", token.substring(2), token.substring(0, token.length() - 2))) {
            assertThat(refusal(all, damaged)).contains("damaged");
        }
        log.writer.topics().delete(log.topic.name());
        assertThat(refusal(all, token)).contains("no topic events");
        log.create("events", 2, Map.of());
        assertThat(refusal(all, token)).contains("recreated");
    }

    @Test
    void missingPartitionIsRefused() {
        RangeSelection third =
                new RangeSelection(log.topic.name(), Set.of(2), TimeRange.ALL, IsolationLevel.READ_COMMITTED);

        assertThat(refusal(new RangeQuery(third, Optional.empty(), all.order(), false), ""))
                .contains("no partition 2");
    }

    private String refusal(RangeQuery query, String token) {
        return ((ResultOrError.Failure<RangePage>) log.reader.readRange(query, Optional.of(token), limits(1)))
                .details()
                .message();
    }
}
