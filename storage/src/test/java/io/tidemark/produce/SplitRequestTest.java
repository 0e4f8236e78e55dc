package io.tidemark.produce;

import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.common.RequestDeadline;
import io.tidemark.common.ResultOrError;
import io.tidemark.produce.ProduceRecordsRequest.RecordWithPartition;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.NewRecord;
import io.tidemark.record.ProducerIdAndSequence;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.StoredRecord;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests requests whose records exceed one batch. Unless a test says otherwise, three records fit into a batch. */
final class SplitRequestTest {
    private static final TopicName TOPIC = new TopicName("orders");
    private static final String OK = "stored";
    private static final String LATER = KafkaError.OPERATION_NOT_ATTEMPTED.name();
    private static final Map<String, String> SMALL = Map.of("max.message.bytes", "1000");

    private final TestEnvironment env = new TestEnvironment(1);
    private final Random random = new Random(1);

    @Test
    void eachPartitionGetsFullBatchesInTheOrderOfTheRequest() {
        env.create("orders", 2, SMALL);
        List<RecordWithPartition> records = records(0, 7);
        records.addAll(2, records(1, 2));

        assertThat(env.process().produceRecords(request(records)))
                .map(result -> value(result).offset())
                .containsExactly(0L, 1L, 0L, 1L, 2L, 3L, 4L, 5L, 6L);
        assertThat(batches(0)).extracting(StoredBatch::recordCount).containsExactly(3, 3, 1);
        assertThat(batches(0).stream()
                        .flatMap(batch -> batch.records().stream())
                        .map(StoredRecord::value))
                .isEqualTo(records.stream()
                        .filter(each -> each.partition().equals(Optional.of(0)))
                        .map(each -> each.record().value())
                        .toList());
    }

    @Test
    void countOfFittingRecordsIsExact() {
        List<NewRecord> records = new ArrayList<>();
        for (int i = 0; i < 150; i++) {
            List<RecordHeader> headers = i % 3 == 0 ? List.of(new RecordHeader("é", bytes(i))) : List.of();
            records.add(new NewRecord(i % 7 == 1 ? -1 : random.nextLong(1L << 42), bytes(i), bytes(i % 5), headers));
            int size = BatchWriter.plain(records, Optional.empty()).size();

            assertThat(BatchWriter.countFitting(records, size)).isEqualTo(i + 1);
            assertThat(BatchWriter.countFitting(records, size - 1)).isEqualTo(i);
        }
    }

    @Test
    void partThatGrowsInTheCodecOfTheTopicIsSplitAgain() {
        List<RecordWithPartition> records = records(0, 2);
        int size = BatchWriter.plain(
                        records.stream().map(RecordWithPartition::record).toList(), Optional.empty())
                .size();
        env.create("orders", 1, Map.of("max.message.bytes", Integer.toString(size), "compression.type", "gzip"));

        assertThat(outcomes(env.process().produceRecords(request(records)))).containsExactly(OK, OK);
        assertThat(batches(0)).hasSize(2);
    }

    @Test
    void invalidRecordsFailAloneEvenIfTheyFillAPart() {
        env.create("orders", 1, SMALL);
        List<RecordWithPartition> records = records(0, 8);
        IntStream.of(3, 4, 5, 7).forEach(i -> records.set(i, record(0, Long.MAX_VALUE, 250)));

        String invalid = KafkaError.INVALID_TIMESTAMP.name();
        assertThat(outcomes(env.process().produceRecords(request(records))))
                .containsExactly(OK, OK, OK, invalid, invalid, invalid, OK, invalid);
    }

    @Test
    void recordThatFitsNoBatchFailsTheLaterOnesOfItsPartition() {
        env.create("orders", 2, SMALL);
        List<RecordWithPartition> records = records(0, 3);
        records.set(1, record(0, env.clock().millis(), 1_000));
        records.addAll(records(1, 7));

        assertThat(outcomes(env.process().produceRecords(request(records))))
                .containsExactly(OK, KafkaError.MESSAGE_TOO_LARGE.name(), LATER, OK, OK, OK, OK, OK, OK, OK);
        assertThat(batches(0)).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource(FaultInjector.Stop.class)
    void failureOfAnyStoreCallLeavesTheAcknowledgedRecordsAndNoGap(FaultInjector.Stop stop) {
        List<String> seen = new ArrayList<>();
        for (int run = 2; run < 40; run++) {
            int call = run / 2;
            TestEnvironment fresh = new TestEnvironment(call);
            fresh.create("orders", 1, SMALL);
            FaultInjector faults =
                    (run % 2 == 0 ? new FaultInjector() : new FaultInjector().local()).failAt(call, stop);
            List<RecordWithPartition> records = records(0, 9);

            List<String> outcomes = outcomes(fresh.process(faults).produceRecords(request(records)));

            List<Optional<Bytes>> stored = fresh.fetch(new TopicPartition(TOPIC, 0), 0, 1 << 20).batches().stream()
                    .flatMap(batch -> batch.records().stream())
                    .map(StoredRecord::value)
                    .toList();
            seen.addAll(outcomes);
            int acknowledged = outcomes.lastIndexOf(OK) + 1;
            assertThat(outcomes.subList(0, acknowledged)).allMatch(OK::equals);
            assertThat(stored)
                    .hasSizeBetween(acknowledged, acknowledged + 3)
                    .isEqualTo(records.stream()
                            .limit(stored.size())
                            .map(each -> each.record().value())
                            .toList());
        }
        assertThat(seen).contains(LATER);
    }

    @Test
    void partsAfterTheDeadlineAreNotStored() {
        env.create("orders", 1, SMALL);
        FaultInjector slow =
                new FaultInjector().beforeFirst(StoreCall::isHeadUpdate, () -> env.passes(Duration.ofSeconds(2)));
        RequestDeadline deadline = new RequestDeadline(env.now().plusSeconds(1));

        String late = KafkaError.REQUEST_TIMED_OUT.name();
        assertThat(outcomes(
                        env.process(slow).produceRecords(request(records(0, 7)).within(deadline))))
                .containsExactly(OK, OK, OK, late, late, late, LATER);
        assertThat(batches(0)).hasSize(1);
    }

    @Test
    void requestWithAProducerIdIsNotSplitAndLearnsHowManyRecordsFit() {
        env.create("orders", 1, SMALL);
        Optional<ProducerIdAndSequence> producer = Optional.of(new ProducerIdAndSequence(7, (short) 0, 0));

        assertThat(env.process()
                        .produceRecords(new ProduceRecordsRequest(TOPIC, records(0, 7), producer, Optional.empty())))
                .hasSize(7)
                .allSatisfy(result ->
                        assertThat(result).asString().contains("MESSAGE_TOO_LARGE", "first 3 of the 7 records"));
        assertThat(batches(0)).isEmpty();
    }

    /** The clients halve a request only after these words. */
    @Test
    void requestWithAKeyLearnsThatEachRecordFitsAlone() {
        env.create("orders", 1, SMALL);
        List<RecordWithPartition> records = records(0, 5);
        records.add(record(0, env.clock().millis(), 930));

        assertThat(env.process().produceRecords(withKey(records)))
                .isNotEmpty()
                .allSatisfy(result -> assertThat(result)
                        .asString()
                        .contains(
                                "message=Only the first 3 ",
                                "max.message.bytes is 1000. Each record fits on its own."));
    }

    @Test
    void requestWithAKeyLearnsWhichRecordIsTooLargeAlone() {
        env.create("orders", 1, SMALL);
        List<RecordWithPartition> records = records(0, 6);
        records.set(4, record(0, env.clock().millis(), 950));

        List<ResultOrError<RecordAppendResult>> results = env.process().produceRecords(withKey(records));

        assertThat(outcomes(results))
                .containsOnly(KafkaError.MESSAGE_TOO_LARGE.name(), KafkaError.OPERATION_NOT_ATTEMPTED.name())
                .containsOnlyOnce(KafkaError.MESSAGE_TOO_LARGE.name());
        assertThat(results.get(4)).asString().contains("Record 5 of the 6 for partition 0 is too large");
        assertThat(results).asString().doesNotContain("Only the first");
    }

    /** A client would send the records again in halves, under other keys. */
    @Test
    void requestWhoseKeyHasStoredRecordsIsNotCalledTooLarge() {
        env.create("orders", 1, SMALL);
        List<RecordWithPartition> records = records(0, 7);
        env.process().produceRecords(withKey(records.subList(0, 2))).forEach(result -> value(result));

        assertThat(env.process().produceRecords(withKey(records)))
                .isNotEmpty()
                .allSatisfy(result -> assertThat(result)
                        .asString()
                        .contains("INVALID_REQUEST", "message=An earlier request with this Idempotency-Key"));
    }

    private static ProduceRecordsRequest withKey(List<RecordWithPartition> records) {
        return request(records).withIdempotencyKey(Optional.of("job-1"));
    }

    private static ProduceRecordsRequest request(List<RecordWithPartition> records) {
        return new ProduceRecordsRequest(TOPIC, records, Optional.empty(), Optional.empty());
    }

    private List<RecordWithPartition> records(int partition, int count) {
        return new ArrayList<>(IntStream.range(0, count)
                .mapToObj(_ -> record(partition, env.clock().millis(), 250))
                .toList());
    }

    private RecordWithPartition record(int partition, long timestampMs, int size) {
        return new RecordWithPartition(
                Optional.of(partition), new NewRecord(timestampMs, Optional.empty(), bytes(size), List.of()));
    }

    private Optional<Bytes> bytes(int size) {
        byte[] bytes = new byte[size];
        random.nextBytes(bytes);
        return Optional.of(Bytes.wrap(bytes));
    }

    private List<StoredBatch> batches(int partition) {
        return env.fetch(new TopicPartition(TOPIC, partition), 0, 1 << 20).batches();
    }

    private static List<String> outcomes(List<ResultOrError<RecordAppendResult>> results) {
        return results.stream()
                .map(result -> result instanceof ResultOrError.Failure<?> failure
                        ? failure.details().error().name()
                        : OK)
                .toList();
    }
}
