package io.tidemark.produce;

import static io.tidemark.simulation.RawBatchBuilder.idAndSequence;
import static io.tidemark.simulation.RawBatchBuilder.idempotent;
import static io.tidemark.simulation.RawBatchBuilder.plain;
import static io.tidemark.simulation.TopicEnvironment.produce;
import static io.tidemark.simulation.TopicEnvironment.value;
import static io.tidemark.simulation.TransactionWritingProcess.numbered;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.ProducerStateCodec;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.producer.ProducerState;
import io.tidemark.record.StoredRecord;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.FaultInjector.Loss;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.store.RuntimeEnvironment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests idempotent producers that send their batches to several Tidemark processes. */
final class IdempotentAppendTest {
    private final TopicEnvironment env = TopicEnvironment.inMemory(2);

    @Test
    void duplicateBatchAfterAProcessRestartReturnsItsOriginalOffset() {
        value(produce(env.process(), 0, plain("before", 1, 2)));
        Bytes first = idempotent(idAndSequence(7, 0, 0), "first", 10, 11, 12);
        Bytes second = idempotent(idAndSequence(7, 0, 3), "second", 13);
        value(produce(env.process(), 0, first));
        value(produce(env.process(), 0, second));
        FaultInjector gate = new FaultInjector();

        TestProcess restarted = env.process(gate);
        assertThat(value(produce(restarted, 0, first))).isEqualTo(new BatchAppendResult(2, 4, Optional.empty(), 0));
        assertThat(value(produce(restarted, 0, second))).isEqualTo(new BatchAppendResult(5, 5, Optional.empty(), 0));

        assertThat(gate.count(CallType.PUT_OBJECT)).isZero();
        assertThat(gate.count(CallType.UPDATE)).isZero();
        assertThat(env.head(0).offsets().high()).isEqualTo(6);
    }

    @Test
    void duplicatesOfTheLastFiveBatchesAreRecognised() {
        TestProcess process = env.process();
        List<Bytes> batches = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            batches.add(idempotent(idAndSequence(7, 0, 2 * i), "b" + i, i, i));
            value(produce(process, 0, batches.get(i)));
            value(produce(process, 0, plain("other" + i, i)));
        }

        for (int back = 1; back <= 5; back++) {
            assertThat(value(produce(env.process(), 0, batches.get(20 - back))).baseOffset())
                    .isEqualTo(3L * (20 - back));
        }
        assertRefused(produce(process, 0, batches.get(14)), KafkaError.OUT_OF_ORDER_SEQUENCE_NUMBER);
    }

    @Test
    void processWithAStaleCacheAcceptsTheNextSequence() {
        TestProcess one = env.process();
        TestProcess other = env.process();
        value(produce(one, 0, idempotent(idAndSequence(7, 0, 0), "a", 10)));
        value(produce(other, 0, idempotent(idAndSequence(7, 0, 1), "b", 11)));

        assertThat(value(produce(one, 0, idempotent(idAndSequence(7, 0, 2), "c", 12)))
                        .baseOffset())
                .isEqualTo(2);
        assertThat(value(produce(other, 0, idempotent(idAndSequence(7, 0, 3), "d", 13)))
                        .baseOffset())
                .isEqualTo(3);
        assertThat(value(produce(one, 0, idempotent(idAndSequence(7, 0, 3), "d", 13)))
                        .baseOffset())
                .isEqualTo(3);
        assertRefused(
                produce(other, 0, idempotent(idAndSequence(7, 0, 5), "f", 15)),
                KafkaError.OUT_OF_ORDER_SEQUENCE_NUMBER);
        assertThat(values(0)).containsExactly("a.0", "b.0", "c.0", "d.0");
    }

    @Test
    void batchThatAnotherProcessHasAppendedIsNotAppendedAgain() {
        TestProcess one = env.process();
        value(produce(one, 0, idempotent(idAndSequence(7, 0, 0), "a", 10)));
        Bytes next = idempotent(idAndSequence(7, 0, 1), "b", 11);
        value(produce(env.process(), 0, next));
        value(produce(env.process(), 0, plain("other", 1)));

        assertThat(value(produce(one, 0, next)).baseOffset()).isEqualTo(1);
        assertThat(values(0)).containsExactly("a.0", "b.0", "other.0");
    }

    @Test
    void produceReadsUncachedPartitionHeadsInParallel() {
        ExecutorService pool = Executors.newCachedThreadPool();
        try {
            RuntimeEnvironment environment = new RuntimeEnvironment(env.clock(), new Random(1), _ -> {}, pool);
            CountDownLatch bothHeads = new CountDownLatch(2);
            FaultInjector waiting = new FaultInjector().beforeEach((call, _) -> {
                if (call.key().endsWith(" H")) {
                    bothHeads.countDown();
                    ConditionWaiter.open(bothHeads);
                }
            });
            TestProcess cold = env.process(waiting, environment);

            List<ResultOrError<BatchAppendResult>> answers = cold.produce(new ProduceRequest(
                    Optional.empty(),
                    List.of(
                            new PartitionBatch(
                                    TopicEnvironment.partition(0), idempotent(idAndSequence(7, 0, 0), "a", 10)),
                            new PartitionBatch(
                                    TopicEnvironment.partition(1), idempotent(idAndSequence(7, 0, 0), "b", 11)))));

            assertThat(answers)
                    .hasSize(2)
                    .allSatisfy(answer -> assertThat(value(answer).baseOffset()).isZero());
        } finally {
            pool.shutdownNow();
        }
    }

    @Test
    void appendReportsUnknownOutcomeIfResponseIsLostAndRetriesFail() {
        value(produce(env.process(), 0, idempotent(idAndSequence(7, 0, 0), "first", 1)));
        FaultInjector lost = new FaultInjector().lose(StoreCall::isHeadUpdate, 1, Loss.LOST_REPLY);
        AtomicInteger updates = new AtomicInteger();
        StoreInterceptor outage =
                new FaultInjector().fail(call -> call.isHeadUpdate() && updates.incrementAndGet() > 1);
        TestProcess process = env.process(outage.before(lost));

        ResultOrError<BatchAppendResult> answer = produce(process, 0, idempotent(idAndSequence(7, 0, 1), "next", 2));

        assertThat(answer)
                .isInstanceOfSatisfying(
                        ResultOrError.Failure.class,
                        refused -> assertThat(refused.details().message()).contains("not known whether"));
        assertThat(env.head(0).offsets().high()).isEqualTo(2);
    }

    @Test
    void newProducerEpochFencesTheOldEpochInEachProcess() {
        TestProcess old = env.process();
        value(produce(old, 0, idempotent(idAndSequence(7, 0, 0), "a", 10)));
        value(produce(env.process(), 0, idempotent(idAndSequence(7, 1, 0), "b", 11)));

        assertRefused(produce(old, 0, idempotent(idAndSequence(7, 0, 1), "c", 12)), KafkaError.INVALID_PRODUCER_EPOCH);
        assertThat(values(0)).containsExactly("a.0", "b.0");
    }

    @Test
    @Exhaustive
    void twoThousandProducersCanAppendToOnePartition() {
        TestProcess process = env.process();
        for (int id = 0; id < 2_000; id++) {
            value(produce(process, 0, idempotent(idAndSequence(id, 0, 0), "a", id)));
        }

        assertThat(env.head(0).producers()).hasSizeLessThan(100);
        for (int id = 0; id < 2_000; id += 101) {
            assertThat(value(produce(process, 0, idempotent(idAndSequence(id, 0, 0), "a", id)))
                            .baseOffset())
                    .isEqualTo(id);
            value(produce(process, 0, idempotent(idAndSequence(id, 0, 1), "b", id)));
        }
    }

    @Test
    @Exhaustive
    void newProducerIsAcceptedIfHeadIsFullOfIdleProducers() {
        ItemKey head = PartitionHead.key(env.topic().partition(0));
        ItemValue state = ItemValue.of(ProducerStateCodec.pack(new ProducerState((short) 0, 1, 1, List.of())));
        for (int id = 0; id < AppendDecision.MAX_PRODUCERS; id++) {
            ItemUpdate update =
                    ItemUpdate.builder().set(PartitionHead.producer(id), state).build();
            env.items().update(head, update);
        }

        assertThat(value(produce(env.process(), 0, idempotent(idAndSequence(5_000, 0, 0), "x", 1)))
                        .baseOffset())
                .isZero();
    }

    @Test
    @Exhaustive
    void newProducerIsRejectedIfHeadIsFullOfProducersWithOpenTransactions() {
        ItemKey head = PartitionHead.key(env.topic().partition(0));
        ItemValue state = ItemValue.of(ProducerStateCodec.pack(new ProducerState((short) 0, 1, 1, List.of())));
        for (int id = 0; id < AppendDecision.MAX_PRODUCERS; id++) {
            ItemUpdate.Builder update = ItemUpdate.builder()
                    .set(PartitionHead.producer(id), state)
                    .set(PartitionHead.openTransaction(numbered(new ProducerEpoch(id, (short) 0))), ItemValue.of(0));
            env.items().update(head, update.build());
        }
        FaultInjector faults = new FaultInjector();
        TestProcess process = env.process(faults);
        Bytes first = idempotent(idAndSequence(5_000, 0, 0), "x", 1);

        assertRefused(produce(process, 0, first), KafkaError.THROTTLING_QUOTA_EXCEEDED);
        assertThat(faults.calls()).isNotEmpty().noneMatch(StoreCall::isWrite);

        ItemUpdate.Builder ended = ItemUpdate.builder()
                .remove(PartitionHead.producer(7))
                .remove(PartitionHead.openTransaction(numbered(new ProducerEpoch(7, (short) 0))));
        env.items().update(head, ended.build());
        assertThat(value(produce(process, 0, first)).baseOffset()).isZero();
    }

    private List<String> values(int partition) {
        return TopicEnvironment.readFrom(env.process(), partition, 0).stream()
                .map(StoredRecord::value)
                .map(value -> value.orElseThrow().utf8())
                .toList();
    }

    private static void assertRefused(ResultOrError<BatchAppendResult> answer, KafkaError error) {
        assertThat(answer)
                .isInstanceOfSatisfying(
                        ResultOrError.Failure.class,
                        refused -> assertThat(refused.details().error()).isEqualTo(error));
    }
}
