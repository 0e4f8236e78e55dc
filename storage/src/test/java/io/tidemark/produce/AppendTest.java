package io.tidemark.produce;

import static io.tidemark.simulation.RawBatchBuilder.idempotent;
import static io.tidemark.simulation.RawBatchBuilder.plain;
import static io.tidemark.simulation.TopicEnvironment.produce;
import static io.tidemark.simulation.TopicEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.admin.NewTopic;
import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.common.RecordError;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.SmallObjectItem;
import io.tidemark.producer.IdempotencyKey;
import io.tidemark.record.ProducerIdAndSequence;
import io.tidemark.record.StoredRecord;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.store.AttributePath;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class AppendTest {
    private final TopicEnvironment env = TopicEnvironment.inMemory(3);

    @Test
    void batchesOfAllPartitionsAreStoredInOneObject() {
        FaultInjector gate = new FaultInjector();
        TestProcess process = env.process(gate);

        List<ResultOrError<BatchAppendResult>> answers = process.produce(
                request(batch(2, plain("c", 30, 31, 32)), batch(0, plain("a", 10)), batch(1, plain("b", 20, 21))));

        assertThat(answers)
                .containsExactly(
                        ResultOrError.of(new BatchAppendResult(0, 2, Optional.empty(), 0)),
                        ResultOrError.of(new BatchAppendResult(0, 0, Optional.empty(), 0)),
                        ResultOrError.of(new BatchAppendResult(0, 1, Optional.empty(), 0)));
        assertThat(gate.count(CallType.PUT_OBJECT)).isEqualTo(1);
        assertThat(gate.count(CallType.UPDATE)).isEqualTo(3);
        assertThat(values(0)).containsExactly("a.0");
        assertThat(values(1)).containsExactly("b.0", "b.1");
        assertThat(values(2)).containsExactly("c.0", "c.1", "c.2");
    }

    @Test
    void errorOfOnePartitionDoesNotAffectTheOthers() {
        Bytes damaged = plain("x", 1).slice(0, 40);
        TopicPartition unknownTopic = new TopicPartition(new TopicName("unknown"), 0);

        List<ResultOrError<BatchAppendResult>> answers = env.process()
                .produce(request(
                        batch(0, damaged),
                        batch(1, plain("b", 20)),
                        batch(3, plain("none", 1)),
                        batch(-1, plain("none", 1)),
                        new PartitionBatch(unknownTopic, plain("none", 1)),
                        batch(1, plain("twice", 2))));

        assertRefused(answers.get(0), KafkaError.INVALID_RECORD);
        assertThat(answers.get(1)).isEqualTo(ResultOrError.of(new BatchAppendResult(0, 0, Optional.empty(), 0)));
        assertRefused(answers.get(2), KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
        assertRefused(answers.get(3), KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
        assertRefused(answers.get(4), KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
        assertRefused(answers.get(5), KafkaError.INVALID_REQUEST);
        assertThat(values(1)).containsExactly("b.0");
    }

    @Test
    void requestWithOnlyInvalidBatchesStoresNothing() {
        FaultInjector gate = new FaultInjector();

        assertRefused(produce(env.process(gate), 7, plain("none", 1)), KafkaError.UNKNOWN_TOPIC_OR_PARTITION);

        assertThat(gate.count(CallType.PUT_OBJECT)).isZero();
        assertThat(gate.count(CallType.UPDATE)).isZero();
        assertThat(env.process().produce(request())).isEmpty();
    }

    @Test
    void failedHeadUpdateAffectsOnlyItsOwnPartition() {
        String key = PartitionHead.key(env.topic().partition(1)).partitionKey();
        TestProcess process = env.process(new FaultInjector()
                .fail(call -> call.isHeadUpdate() && call.key().startsWith(key)));

        List<ResultOrError<BatchAppendResult>> answers =
                process.produce(request(batch(0, plain("a", 10)), batch(1, plain("b", 20)), batch(2, plain("c", 30))));

        assertThat(answers.get(0)).isInstanceOf(ResultOrError.Success.class);
        assertRefused(answers.get(1), KafkaError.REQUEST_TIMED_OUT);
        assertThat(answers.get(2)).isInstanceOf(ResultOrError.Success.class);
        assertThat(values(1)).isEmpty();
    }

    @Test
    void batchWithReservedProducerIdIsRejected() {
        ProducerIdAndSequence reserved =
                IdempotencyKey.idAndSequence(env.topic().id(), "order 9", 1);

        assertRefused(produce(env.process(), 0, idempotent(reserved, "a", 10)), KafkaError.INVALID_RECORD);
    }

    @Test
    void batchIsNotAppendedIfItsObjectCannotBeStored() {
        FaultInjector gate = new FaultInjector().fail(call -> call.kind() == CallType.PUT_OBJECT);

        assertRefused(produce(env.process(gate), 0, plain("a", 10)), KafkaError.KAFKA_STORAGE_ERROR);

        assertThat(gate.count(CallType.UPDATE)).isZero();
        assertThat(env.head(0).offsets().high()).isZero();
    }

    @Test
    void appendFailsIfAnotherObjectAlreadyHasTheKeyOfItsUpload() {
        StoreInterceptor gate = new FaultInjector().beforeEach((call, _) -> {
            if (call.kind() == CallType.PUT_OBJECT) {
                assertThat(env.objects().putIfAbsent(call.key(), Bytes.utf8("another's")))
                        .isTrue();
            }
        });

        assertRefused(
                produce(env.process(gate), 0, plain("a".repeat(SmallObjectItem.MAX_SIZE_BYTES), 10)),
                KafkaError.KAFKA_STORAGE_ERROR);

        assertThat(env.head(0).offsets().high()).isZero();
    }

    @Test
    void unknownTopicErrorIsNotCached() {
        TestProcess process = env.process();
        TopicName late = new TopicName("late");
        PartitionBatch batch = new PartitionBatch(new TopicPartition(late, 0), plain("a", 10));
        assertRefused(process.produce(request(batch)).get(0), KafkaError.UNKNOWN_TOPIC_OR_PARTITION);

        env.create(late, 1);

        assertThat(process.produce(request(batch)).get(0)).isInstanceOf(ResultOrError.Success.class);
    }

    @Test
    void batchIsRejectedIfItsTopicIsDeletedDuringTheAppend() {
        FaultInjector gate = new FaultInjector()
                .beforeFirst(
                        StoreCall::isHeadUpdate,
                        () -> value(env.process().topics().delete(TopicEnvironment.TOPIC)));

        assertRefused(produce(env.process(gate), 0, plain("a", 10)), KafkaError.UNKNOWN_TOPIC_OR_PARTITION);

        assertThat(gate.triggered()).isTrue();
        assertThat(env.items().get(PartitionHead.key(env.topic().partition(0)))).isEmpty();
    }

    @Test
    void appendToARecreatedTopicSucceedsAfterOneRetriableError() {
        TestProcess process = env.process();
        value(produce(process, 0, plain("old", 10)));
        value(env.process().topics().delete(TopicEnvironment.TOPIC));
        env.create(TopicEnvironment.TOPIC, 3);

        assertRefused(produce(process, 0, plain("new", 20)), KafkaError.UNKNOWN_TOPIC_ID);
        assertThat(value(produce(process, 0, plain("new", 20))).baseOffset()).isZero();
        assertThat(values(0)).containsExactly("new.0");
    }

    @Test
    void batchIsUploadedAgainIfTheSweepMayHaveDeletedItsObject() {
        FaultInjector risen = new FaultInjector()
                .beforeFirst(StoreCall::isHeadUpdate, () -> raiseObjectCutoff(TopicEnvironment.START_MS + 1));
        TestProcess process = env.process(risen);

        value(produce(process, 0, plain("a", 10)));

        assertThat(risen.count(CallType.PUT_OBJECT)).isEqualTo(2);
        assertThat(values(0)).containsExactly("a.0");
        value(produce(process, 0, plain("b", 11)));
        assertThat(risen.count(CallType.PUT_OBJECT))
                .as("the next object is new enough")
                .isEqualTo(3);
    }

    @Test
    void appendToAFullTailFailsUntilTheTailCanBeSealed() {
        FaultInjector gate = new FaultInjector().fail(call -> call.kind() == CallType.PUT);
        TestProcess process = env.process(gate);
        for (int i = 0; i < AppendDecision.MAX_TAIL_LENGTH; i++) {
            value(produce(process, 0, plain("a" + i, i)));
        }

        assertRefused(produce(process, 0, plain("full", 1)), KafkaError.REQUEST_TIMED_OUT);
        assertThat(env.head(0).offsets().high()).isEqualTo(AppendDecision.MAX_TAIL_LENGTH);

        gate.heal();
        assertThat(value(produce(process, 0, plain("after", 1))).baseOffset())
                .isEqualTo(AppendDecision.MAX_TAIL_LENGTH);
        assertThat(env.head(0).tail()).hasSize(1);
    }

    @Test
    void appendToAnInternalTopicIsRejected() {
        TopicName own = new TopicName("__consumer_offsets");
        env.create(own, 1);

        List<ResultOrError<BatchAppendResult>> answers =
                env.process().produce(request(new PartitionBatch(new TopicPartition(own, 0), plain("a", 1))));

        assertRefused(answers.get(0), KafkaError.INVALID_TOPIC_EXCEPTION);
    }

    @Test
    void tailIsSealedWhenItReachesSixteenBatches() {
        TestProcess process = env.process();
        for (int i = 0; i < 15; i++) {
            value(produce(process, 0, plain("a" + i, i)));
        }
        assertThat(env.head(0).tail()).hasSize(15);

        value(produce(process, 0, plain("a15", 15)));

        assertThat(env.head(0).tail()).isEmpty();
        assertThat(env.head(0).offsets().sealed()).isEqualTo(16);
    }

    @Test
    void failedPageWriteIsRetriedByALaterAppend() {
        FaultInjector gate = new FaultInjector().fail(call -> call.kind() == CallType.PUT);
        TestProcess process = env.process(gate);
        for (int i = 0; i < 31; i++) {
            value(produce(process, 0, plain("a" + i, i)));
        }
        assertThat(gate.count(CallType.PUT)).as("due entry, page, index entry").isEqualTo(3);
        gate.heal();

        value(produce(process, 0, plain("a31", 31)));

        assertThat(env.head(0).tail()).isEmpty();
    }

    @Test
    void appendIsRejectedIfPartitionHeadHasNewerFormatVersion() {
        env.items()
                .update(
                        PartitionHead.key(env.topic().partition(0)),
                        ItemUpdate.builder()
                                .when(ItemFormatVersion.currentCondition())
                                .set(AttributePath.of("v"), ItemValue.of(ItemFormatVersion.NEWEST + 1))
                                .build());

        assertRefused(produce(env.process(), 0, plain("a", 10)), KafkaError.KAFKA_STORAGE_ERROR);
        assertThat(produce(env.process(), 1, plain("a", 10))).isInstanceOf(ResultOrError.Success.class);
    }

    @Test
    void appendErrorListsTheInvalidRecords() {
        TopicName compacted = new TopicName("compacted");
        value(env.process()
                .topics()
                .create(new NewTopic("compacted", Optional.of(1), Map.of("cleanup.policy", "compact"))));

        ResultOrError<BatchAppendResult> answer = env.process()
                .produce(request(new PartitionBatch(
                        new TopicPartition(compacted, 0),
                        plain("keyless", TopicEnvironment.START_MS, TopicEnvironment.START_MS))))
                .get(0);

        assertThat(answer)
                .isInstanceOfSatisfying(
                        ResultOrError.Failure.class,
                        refused -> assertThat(refused.details().recordErrors())
                                .extracting(RecordError::batchIndex)
                                .containsExactly(0, 1));
    }

    /**
     * Makes partition 0 reject objects that were created before the cutoff time. The sweep does the same before it
     * deletes old unused objects, so that no append refers to a deleted object.
     */
    private void raiseObjectCutoff(long objectCutoffMs) {
        env.items()
                .update(
                        PartitionHead.key(env.topic().partition(0)),
                        ItemUpdate.builder()
                                .when(ItemFormatVersion.currentCondition())
                                .set(PartitionHead.OBJECT_CUTOFF, ItemValue.of(objectCutoffMs))
                                .build());
    }

    private List<String> values(int partition) {
        return TopicEnvironment.readFrom(env.process(), partition, 0).stream()
                .map(StoredRecord::value)
                .map(value -> value.orElseThrow().utf8())
                .toList();
    }

    private static PartitionBatch batch(int partition, Bytes batch) {
        return new PartitionBatch(TopicEnvironment.partition(partition), batch);
    }

    private static ProduceRequest request(PartitionBatch... batches) {
        return new ProduceRequest(Optional.empty(), List.of(batches));
    }

    private static void assertRefused(ResultOrError<BatchAppendResult> answer, KafkaError error) {
        assertThat(answer)
                .isInstanceOfSatisfying(
                        ResultOrError.Failure.class,
                        refused -> assertThat(refused.details().error()).isEqualTo(error));
    }
}
