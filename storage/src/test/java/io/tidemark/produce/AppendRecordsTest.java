package io.tidemark.produce;

import static io.tidemark.simulation.RawBatchBuilder.idAndSequence;
import static io.tidemark.simulation.TopicEnvironment.START_MS;
import static io.tidemark.simulation.TopicEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.tidemark.TestProcess;
import io.tidemark.admin.NewTopic;
import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.record.NewRecord;
import io.tidemark.record.ProducerIdAndSequence;
import io.tidemark.record.RecordHeader;
import io.tidemark.record.StoredRecord;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.topic.TopicName;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.producer.internals.BuiltInPartitioner;
import org.junit.jupiter.api.Test;

final class AppendRecordsTest {
    private static final int PARTITIONS = 5;

    private final TopicEnvironment env = TopicEnvironment.inMemory(PARTITIONS);
    private final FaultInjector gate = new FaultInjector();
    private final TestProcess process = env.process(gate);

    @Test
    void recordsOfOnePartitionBecomeOneBatchInRequestOrder() {
        List<ResultOrError<RecordAppendResult>> answers =
                produce(to(3, "a", 10), to(1, "b", 20), to(3, "c", 5), to(3, "d", 30));

        assertThat(answers)
                .containsExactly(
                        ResultOrError.of(new RecordAppendResult(3, 0, 10, false, false)),
                        ResultOrError.of(new RecordAppendResult(1, 0, 20, false, false)),
                        ResultOrError.of(new RecordAppendResult(3, 1, 5, false, false)),
                        ResultOrError.of(new RecordAppendResult(3, 2, 30, false, false)));
        assertThat(env.head(3).tail()).hasSize(1);
        assertThat(values(3)).containsExactly("a", "c", "d");
        assertThat(gate.count(CallType.PUT_OBJECT)).isEqualTo(1);
    }

    @Test
    void recordsArePartitionedByKeyHash() {
        List<ProduceRecordsRequest.RecordWithPartition> entries = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            entries.add(keyed("key-" + i));
        }

        List<ResultOrError<RecordAppendResult>> answers =
                produce(entries.toArray(ProduceRecordsRequest.RecordWithPartition[]::new));

        for (int i = 0; i < 50; i++) {
            assertThat(value(answers.get(i)).partition())
                    .isEqualTo(BuiltInPartitioner.partitionForKey(
                            Bytes.utf8("key-" + i).toByteArray(), PARTITIONS));
        }
    }

    @Test
    void keylessRecordsInOneRequestShareAPartition() {
        List<Integer> partitions = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            List<ResultOrError<RecordAppendResult>> answers = produce(anywhere("a"), anywhere("b"));
            assertThat(value(answers.get(0)).partition())
                    .isEqualTo(value(answers.get(1)).partition());
            partitions.add(value(answers.get(0)).partition());
        }

        assertThat(partitions).as("each request chooses a new partition").contains(0, 1, 2, 3, 4);
    }

    @Test
    void invalidRecordIsRejectedAndTheOthersAreAppended() {
        compacted();
        List<ResultOrError<RecordAppendResult>> answers = process.produceRecords(new ProduceRecordsRequest(
                new TopicName("compacted"),
                List.of(keyed("x"), anywhere("keyless"), keyed("y")),
                Optional.empty(),
                Optional.empty()));

        assertThat(value(answers.get(0)).offset()).isZero();
        assertRefused(answers.get(1), KafkaError.INVALID_RECORD);
        assertThat(value(answers.get(2)).offset()).isEqualTo(1);
    }

    /** One validation pass reports at most 10,000 invalid records. This test sends 10,001, and then a valid one. */
    @Test
    void validRecordsAreAppendedEvenIfManyOthersAreInvalid() {
        compacted();
        List<ProduceRecordsRequest.RecordWithPartition> entries =
                new ArrayList<>(Collections.nCopies(10_001, anywhere("keyless")));
        entries.add(keyed("x"));

        List<ResultOrError<RecordAppendResult>> answers = process.produceRecords(
                new ProduceRecordsRequest(new TopicName("compacted"), entries, Optional.empty(), Optional.empty()));

        assertThat(value(answers.get(10_001)).offset()).isZero();
        answers.subList(0, 10_001).forEach(answer -> assertRefused(answer, KafkaError.INVALID_RECORD));
    }

    @Test
    void eachInvalidRecordGetsItsOwnError() {
        compacted();
        ProduceRecordsRequest.RecordWithPartition late = new ProduceRecordsRequest.RecordWithPartition(
                Optional.of(0),
                new NewRecord(Long.MAX_VALUE, Optional.of(Bytes.utf8("k")), Optional.empty(), List.of()));

        for (Optional<ProducerIdAndSequence> producer :
                List.of(Optional.<ProducerIdAndSequence>empty(), Optional.of(idAndSequence(7, 0, 0)))) {
            List<ResultOrError<RecordAppendResult>> answers = process.produceRecords(new ProduceRecordsRequest(
                    new TopicName("compacted"), List.of(to(0, "keyless", START_MS), late), producer, Optional.empty()));

            assertRefused(answers.get(0), KafkaError.INVALID_RECORD);
            assertRefused(answers.get(1), KafkaError.INVALID_TIMESTAMP);
        }
    }

    @Test
    void eachRecordGetsAnErrorIfTheTopicCannotBeRead() {
        TestProcess cut = env.process(new FaultInjector().fail(call -> call.kind() == CallType.GET));

        List<ResultOrError<RecordAppendResult>> answers = cut.produceRecords(new ProduceRecordsRequest(
                TopicEnvironment.TOPIC, List.of(to(0, "a", 1), keyed("b")), Optional.empty(), Optional.empty()));

        assertThat(answers).hasSize(2);
        assertThat(answers).isNotEmpty().allSatisfy(answer -> assertRefused(answer, KafkaError.KAFKA_STORAGE_ERROR));
    }

    @Test
    void requestWithOnlyInvalidRecordsIsRejected() {
        compacted();
        List<ResultOrError<RecordAppendResult>> answers = process.produceRecords(new ProduceRecordsRequest(
                new TopicName("compacted"), List.of(anywhere("a"), anywhere("b")), Optional.empty(), Optional.empty()));

        assertThat(answers).isNotEmpty().allSatisfy(answer -> assertRefused(answer, KafkaError.INVALID_RECORD));
        assertThat(gate.count(CallType.PUT_OBJECT)).isZero();
    }

    @Test
    void idempotentRequestWithOneInvalidRecordIsRejectedAsAWhole() {
        compacted();
        ProduceRecordsRequest request = new ProduceRecordsRequest(
                new TopicName("compacted"),
                List.of(keyed("x"), anywhere("keyless"), keyed("y")),
                Optional.of(idAndSequence(7, 0, 0)),
                Optional.empty());

        assertThat(process.produceRecords(request))
                .isNotEmpty()
                .allSatisfy(answer -> assertRefused(answer, KafkaError.INVALID_RECORD));
        assertThat(gate.count(CallType.PUT_OBJECT)).isZero();
    }

    @Test
    void repeatedIdempotentRequestReturnsTheOriginalOffsets() {
        produce(to(2, "before", 1));
        ProduceRecordsRequest request = idempotent(idAndSequence(7, 0, 0), to(2, "a", 10), to(2, "b", 20));
        List<ResultOrError<RecordAppendResult>> first = process.produceRecords(request);

        assertThat(first)
                .containsExactly(
                        ResultOrError.of(new RecordAppendResult(2, 1, 10, false, false)),
                        ResultOrError.of(new RecordAppendResult(2, 2, 20, false, false)));
        assertThat(env.process().produceRecords(request))
                .containsExactly(
                        ResultOrError.of(new RecordAppendResult(2, 1, 10, true, false)),
                        ResultOrError.of(new RecordAppendResult(2, 2, 20, true, false)));
        assertThat(values(2)).containsExactly("before", "a", "b");
    }

    @Test
    void idempotentRequestForTwoPartitionsIsRejected() {
        List<ResultOrError<RecordAppendResult>> answers =
                process.produceRecords(idempotent(idAndSequence(7, 0, 0), to(2, "a", 10), to(1, "b", 20)));

        assertThat(answers).hasSize(2);
        assertThat(answers).isNotEmpty().allSatisfy(answer -> assertRefused(answer, KafkaError.INVALID_REQUEST));
        assertThat(gate.count(CallType.UPDATE)).isZero();
    }

    @Test
    void recordForAnUnknownPartitionDoesNotAffectOtherRecords() {
        List<ResultOrError<RecordAppendResult>> answers = produce(to(5, "a", 10), to(4, "b", 20), to(-1, "c", 30));

        assertRefused(answers.get(0), KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(answers.get(1)).isEqualTo(ResultOrError.of(new RecordAppendResult(4, 0, 20, false, false)));
        assertRefused(answers.get(2), KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
    }

    @Test
    void eachRecordForAnUnknownTopicIsRejected() {
        List<ResultOrError<RecordAppendResult>> answers = process.produceRecords(new ProduceRecordsRequest(
                new TopicName("unknown"),
                List.of(anywhere("a"), anywhere("b"), anywhere("c")),
                Optional.empty(),
                Optional.empty()));

        assertThat(answers).hasSize(3);
        assertThat(answers)
                .isNotEmpty()
                .allSatisfy(answer -> assertRefused(answer, KafkaError.UNKNOWN_TOPIC_OR_PARTITION));
    }

    @Test
    void resultContainsTheAppendTimeIfTheTopicUsesLogAppendTime() {
        value(process.topics()
                .create(new NewTopic("stamped", Optional.of(1), Map.of("message.timestamp.type", "LogAppendTime"))));

        List<ResultOrError<RecordAppendResult>> answers = process.produceRecords(new ProduceRecordsRequest(
                new TopicName("stamped"), List.of(to(0, "a", 10)), Optional.empty(), Optional.empty()));

        assertThat(answers).containsExactly(ResultOrError.of(new RecordAppendResult(0, 0, START_MS, false, false)));
    }

    @Test
    void timestampBelowMinusOneThrowsAndTransactionalIdWithoutProducerThrows() {
        assertThatIllegalArgumentException().isThrownBy(() -> to(0, "before the epoch", -2));
        assertThat(to(0, "no time", -1).record().timestampMs()).isEqualTo(-1);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new ProduceRecordsRequest(
                        TopicEnvironment.TOPIC, List.of(to(0, "a", 1)), Optional.empty(), Optional.of("transaction")));
    }

    @Test
    void requestWithoutRecordsReturnsAnEmptyList() {
        assertThat(produce()).isEmpty();
        assertThat(gate.count(CallType.PUT_OBJECT)).isZero();
    }

    /** No client could read a record that does not fit into a fetch response. */
    @Test
    void recordTooLargeToFetchIsRejected() {
        value(process.topics().create(new NewTopic("large", Optional.of(1), Map.of("max.message.bytes", "50000000"))));
        RecordHeader header = new RecordHeader("ab", Optional.of(Bytes.utf8("c")));
        List<ProduceRecordsRequest.RecordWithPartition> entries = new ArrayList<>();
        for (int above : List.of(-1, 1, 0)) {
            Bytes rest = Bytes.wrap(new byte[ProduceLimits.MAX_RECORD_BYTES + above - 4]);
            entries.add(new ProduceRecordsRequest.RecordWithPartition(
                    Optional.of(0),
                    new NewRecord(START_MS, Optional.of(Bytes.utf8("k")), Optional.of(rest), List.of(header))));
        }

        List<ResultOrError<RecordAppendResult>> answers = process.produceRecords(
                new ProduceRecordsRequest(new TopicName("large"), entries, Optional.empty(), Optional.empty()));

        assertThat(value(answers.get(0)).offset()).isZero();
        assertRefused(answers.get(1), KafkaError.MESSAGE_TOO_LARGE);
        assertThat(answers.get(1).toString()).contains("the limit is 4400000", "with a Kafka client");
        assertThat(value(answers.get(2)).offset()).isEqualTo(1);
    }

    private void compacted() {
        value(process.topics().create(new NewTopic("compacted", Optional.of(1), Map.of("cleanup.policy", "compact"))));
    }

    private List<ResultOrError<RecordAppendResult>> produce(ProduceRecordsRequest.RecordWithPartition... entries) {
        return process.produceRecords(new ProduceRecordsRequest(
                TopicEnvironment.TOPIC, List.of(entries), Optional.empty(), Optional.empty()));
    }

    private static ProduceRecordsRequest idempotent(
            ProducerIdAndSequence idAndSequence, ProduceRecordsRequest.RecordWithPartition... entries) {
        return new ProduceRecordsRequest(
                TopicEnvironment.TOPIC, List.of(entries), Optional.of(idAndSequence), Optional.empty());
    }

    private static ProduceRecordsRequest.RecordWithPartition to(int partition, String value, long timestampMs) {
        return new ProduceRecordsRequest.RecordWithPartition(
                Optional.of(partition),
                new NewRecord(timestampMs, Optional.empty(), Optional.of(Bytes.utf8(value)), List.of()));
    }

    private static ProduceRecordsRequest.RecordWithPartition keyed(String key) {
        return new ProduceRecordsRequest.RecordWithPartition(
                Optional.empty(),
                new NewRecord(START_MS, Optional.of(Bytes.utf8(key)), Optional.of(Bytes.utf8("v")), List.of()));
    }

    private static ProduceRecordsRequest.RecordWithPartition anywhere(String value) {
        return new ProduceRecordsRequest.RecordWithPartition(
                Optional.empty(), new NewRecord(START_MS, Optional.empty(), Optional.of(Bytes.utf8(value)), List.of()));
    }

    private List<String> values(int partition) {
        return TopicEnvironment.readFrom(env.process(), partition, 0).stream()
                .map(StoredRecord::value)
                .map(value -> value.orElseThrow().utf8())
                .toList();
    }

    private static void assertRefused(ResultOrError<RecordAppendResult> answer, KafkaError error) {
        assertThat(answer)
                .isInstanceOfSatisfying(
                        ResultOrError.Failure.class,
                        refused -> assertThat(refused.details().error()).isEqualTo(error));
    }
}
