package io.tidemark.range;

import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.common.RequestDeadline;
import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.CountedCpu;
import io.tidemark.concurrent.CpuBudget;
import io.tidemark.log.IsolationLevel;
import io.tidemark.log.ListOffsetsRequest;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.NewRecord;
import io.tidemark.record.StoredRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CpuLimitedRequestsTest {
    private final AtomicInteger measured = new AtomicInteger();

    @ParameterizedTest
    @CsvSource({"1, 1, 12", "1, 0, 2", "20, 1, 12", "20, 0, 2"})
    void costlyRecordsEndTheirPageAndAllArriveInOrder(int partitions, int longRequests, int maxMeasured) {
        RangeTestTopic log = new RangeTestTopic(partitions);
        for (int i = 0; i < partitions; i++) {
            log.append(
                    i,
                    1,
                    LongStream.iterate(i, time -> time < 100, time -> time + partitions)
                            .toArray());
        }
        List<Long> times = new ArrayList<>();
        Optional<String> token = Optional.empty();

        do {
            measured.set(0);
            RangePage page = read(log, token, longRequests, _ -> {
                CpuBudget.charge(Duration.ofSeconds(1));
                return 100;
            });
            assertThat(measured).hasValueLessThanOrEqualTo(maxMeasured);
            assertThat(page.nextToken()).isNotEqualTo(token);
            times.addAll(RangeTestTopic.times(page));
            token = page.nextToken();
        } while (token.isPresent());

        assertThat(times).isEqualTo(LongStream.range(0, 100).boxed().toList());
    }

    @Test
    void wideTopicWithHugeRecordsMeasuresFewOfThemForItsFirstRecord() {
        RangeTestTopic log = new RangeTestTopic(200);
        IntStream.range(0, 200).forEach(i -> log.append(i, 1, 1_000 - i));

        RangePage page = read(log, Optional.empty(), 1, _ -> 4 << 20);

        assertThat(RangeTestTopic.times(page)).containsExactly(801L);
        assertThat(measured).hasValue(2);
    }

    @Test
    void histogramWithoutCpuTimeSaysThatItIsNotExact() {
        RangeTestTopic log = new RangeTestTopic(1);
        log.append(0, 1, LongStream.range(0, 100).toArray());
        RangeSelection selection = log.select(TimeRange.between(0, 100));

        Histogram histogram =
                value(CountedCpu.secondPerLook(1).call(() -> log.reader.histogram(selection, 2, RequestDeadline.NONE)));

        assertThat(histogram.isExact()).isFalse();
        assertThat(histogram.buckets())
                .isNotEmpty()
                .allSatisfy(bucket -> assertThat(50L).isBetween(bucket.atLeast(), bucket.atMost()));
    }

    @Test
    void batchesAfterTheCpuTimeGetAnErrorThatClientsRetry() {
        RangeTestTopic log = new RangeTestTopic(30);
        Bytes batch = BatchWriter.plain(
                List.of(new NewRecord(1, Optional.empty(), Optional.empty(), List.of())), Optional.empty());
        ProduceRequest request = new ProduceRequest(
                Optional.empty(),
                IntStream.range(0, 30)
                        .mapToObj(i -> new PartitionBatch(log.partition(i), batch))
                        .toList());

        assertBeginsWellAndEndsWithRetries(CountedCpu.secondPerLook(1).call(() -> log.writer.produce(request)));
    }

    @Test
    void lookupsAfterTheCpuTimeGetAnErrorThatClientsRetry() {
        RangeTestTopic log = new RangeTestTopic(30);
        IntStream.range(0, 30).forEach(i -> log.append(i, 1, 10, 20, 30));
        log.merge();
        ListOffsetsRequest request = new ListOffsetsRequest(
                IsolationLevel.READ_UNCOMMITTED,
                true,
                IntStream.range(0, 30)
                        .mapToObj(i -> new ListOffsetsRequest.OffsetQuery(log.partition(i), 15, Optional.empty()))
                        .toList());

        assertBeginsWellAndEndsWithRetries(CountedCpu.secondPerLook(1).call(() -> log.reader.listOffsets(request)));
    }

    private static void assertBeginsWellAndEndsWithRetries(List<? extends ResultOrError<?>> results) {
        assertThat(results.stream()
                        .map(result -> result instanceof ResultOrError.Failure<?> refused
                                ? refused.details().error()
                                : KafkaError.NONE)
                        .distinct())
                .containsExactly(KafkaError.NONE, KafkaError.REQUEST_TIMED_OUT);
    }

    private RangePage read(
            RangeTestTopic log, Optional<String> token, int longRequests, ToLongFunction<StoredRecord> sizeOf) {
        ToLongFunction<StoredRecord> counted = record -> {
            if (record.value().isEmpty()) {
                return 10;
            }
            measured.incrementAndGet();
            return sizeOf.applyAsLong(record);
        };
        PageLimits limits = new PageLimits(1_000, 6 << 20, counted, RequestDeadline.NONE);
        return value(CountedCpu.charged(longRequests)
                .call(() -> log.reader.readRange(log.query(TimeRange.ALL), token, limits)));
    }
}
