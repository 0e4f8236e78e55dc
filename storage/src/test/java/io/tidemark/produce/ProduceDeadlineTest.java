package io.tidemark.produce;

import static io.tidemark.simulation.RawBatchBuilder.idAndSequence;
import static io.tidemark.simulation.RawBatchBuilder.idempotent;
import static io.tidemark.simulation.RawBatchBuilder.plain;
import static io.tidemark.simulation.TopicEnvironment.produce;
import static io.tidemark.simulation.TopicEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.common.RequestDeadline;
import io.tidemark.common.ResultOrError;
import io.tidemark.record.NewRecord;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.FaultInjector.Loss;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TopicEnvironment;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Tests how a produce request behaves when its deadline passes. */
final class ProduceDeadlineTest {
    private static final int SEALED_LENGTH = 16;
    private static final Duration TIME = Duration.ofSeconds(1);

    private final TopicEnvironment env = TopicEnvironment.inMemory(1);
    private final RequestDeadline deadline =
            new RequestDeadline(env.clock().instant().plus(TIME));

    @Test
    void produceSucceedsBeforeItsDeadline() {
        env.clock().advance(TIME);
        assertThat(value(produceWithin(env.process(), plain("a", 10))).baseOffset())
                .isZero();
    }

    @Test
    void requestAfterItsDeadlineStoresNothing() {
        FaultInjector gate = new FaultInjector();
        TestProcess process = env.process(gate);
        env.clock().advance(TIME.plusMillis(1));

        assertLate(produceWithin(process, plain("a", 10)));
        assertLate(process.produceRecords(records().within(deadline)).get(0));

        assertThat(gate.count(CallType.PUT_OBJECT)).isZero();
        assertThat(gate.count(CallType.UPDATE)).isZero();
    }

    @Test
    void batchIsNotCommittedIfItsObjectIsStoredAfterTheDeadline() {
        FaultInjector gate = new FaultInjector();
        StoreInterceptor slow = passingTheDeadlineAt(call -> call.kind() == CallType.PUT_OBJECT);

        assertLate(produceWithin(env.process(gate.before(slow)), plain("a", 10)));

        assertThat(gate.count(CallType.PUT_OBJECT)).isOne();
        assertThat(gate.count(CallType.UPDATE)).isZero();
        assertThat(env.head(0).offsets().high()).isZero();
    }

    @Test
    void batchIsNotCommittedIfTheDeadlinePassesWhileTheHeadIsRead() {
        StoreInterceptor slow = passingTheDeadlineAt(
                call -> call.kind() == CallType.GET && call.key().endsWith(" H"));

        assertLate(produceWithin(env.process(slow), plain("a", 10)));

        assertThat(env.head(0).offsets().high()).isZero();
    }

    @Test
    void appendSucceedsIfItsCommitBeganBeforeTheDeadline() {
        TestProcess process = env.process(passingTheDeadlineAt(StoreCall::isHeadUpdate));
        assertThat(value(produceWithin(process, plain("a", 10))).baseOffset()).isZero();
    }

    @Test
    void tailIsNotSealedAfterTheRequestDeadline() {
        for (int i = 0; i < SEALED_LENGTH - 1; i++) {
            value(produce(env.process(), 0, plain("a" + i, i)));
        }
        TestProcess process = env.process(passingTheDeadlineAt(StoreCall::isHeadUpdate));

        value(produceWithin(process, plain("last", 1)));

        assertThat(env.head(0).tail()).hasSize(SEALED_LENGTH);
    }

    @Test
    void maintenanceIsScheduledEvenAfterTheRequestDeadline() {
        FaultInjector gate = new FaultInjector();
        StoreInterceptor slow = passingTheDeadlineAt(StoreCall::isHeadUpdate);

        value(produceWithin(env.process(gate.before(slow)), plain("a", 10)));

        assertThat(gate.count(CallType.PUT)).as("due entries").isOne();
    }

    @Test
    void appendReportsUnknownOutcomeIfStoreResponseIsLostAtDeadline() {
        FaultInjector lost = new FaultInjector().lose(StoreCall::isHeadUpdate, 1, Loss.LOST_REPLY);
        StoreInterceptor slow = passingTheDeadlineAt(StoreCall::isHeadUpdate);

        assertThat(produceWithin(env.process(lost.before(slow)), plain("a", 10)))
                .isInstanceOfSatisfying(
                        ResultOrError.Failure.class,
                        refused -> assertThat(refused.details().message()).contains("not known whether"));
        assertThat(lost.calls()).filteredOn(StoreCall::isHeadUpdate).hasSize(1);
    }

    @Test
    void idempotentProducerCanRetryAfterUnknownOutcome() {
        Bytes batch = idempotent(idAndSequence(7, 0, 0), "own", 700);
        FaultInjector lost = new FaultInjector().lose(StoreCall::isHeadUpdate, 1, Loss.LOST_REPLY);
        StoreInterceptor slow = passingTheDeadlineAt(StoreCall::isHeadUpdate);

        assertThat(produceWithin(env.process(lost.before(slow)), batch)).isInstanceOf(ResultOrError.Failure.class);

        assertThat(value(produce(env.process(), 0, batch)).baseOffset()).isZero();
        assertThat(env.head(0).offsets().high()).isOne();
    }

    @Test
    void longestTailMetricIsResetWhenItIsRead() {
        TestProcess process = env.process();
        assertThat(process.takeLongestTail()).isZero();
        for (int i = 0; i < 3; i++) {
            value(produce(process, 0, plain("a" + i, i)));
        }
        assertThat(process.takeLongestTail()).isEqualTo(3);
        assertThat(process.takeLongestTail()).isZero();
    }

    private StoreInterceptor passingTheDeadlineAt(Predicate<StoreCall> meant) {
        return new FaultInjector().beforeFirst(meant, () -> env.clock().advance(TIME.plusMillis(1)));
    }

    private ResultOrError<BatchAppendResult> produceWithin(TestProcess process, Bytes batch) {
        return process.produce(new ProduceRequest(
                        Optional.empty(), List.of(new PartitionBatch(TopicEnvironment.partition(0), batch)), deadline))
                .get(0);
    }

    private static ProduceRecordsRequest records() {
        NewRecord line = new NewRecord(1, Optional.empty(), Optional.of(Bytes.utf8("line")), List.of());
        return new ProduceRecordsRequest(
                TopicEnvironment.TOPIC,
                List.of(new ProduceRecordsRequest.RecordWithPartition(Optional.of(0), line)),
                Optional.empty(),
                Optional.empty());
    }

    private static void assertLate(ResultOrError<?> answer) {
        assertThat(answer).isInstanceOfSatisfying(ResultOrError.Failure.class, refused -> {
            assertThat(refused.details().error()).isEqualTo(KafkaError.REQUEST_TIMED_OUT);
            assertThat(refused.details().message()).startsWith("There was not enough time left");
        });
    }
}
