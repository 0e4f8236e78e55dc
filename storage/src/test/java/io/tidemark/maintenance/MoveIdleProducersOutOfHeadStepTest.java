package io.tidemark.maintenance;

import static io.tidemark.simulation.RawBatchBuilder.idAndSequence;
import static io.tidemark.simulation.RawBatchBuilder.idempotent;
import static io.tidemark.simulation.RawBatchBuilder.transactional;
import static io.tidemark.simulation.TestEnvironment.produce;
import static io.tidemark.simulation.TestEnvironment.value;
import static io.tidemark.simulation.TransactionWritingProcess.numbered;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.LruCache;
import io.tidemark.layout.IdleProducerItem;
import io.tidemark.layout.OpenTransactions;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.ProducerStateCodec;
import io.tidemark.partition.IdleProducerStore;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.TailWriter;
import io.tidemark.partition.TopicAndPartitionFinder;
import io.tidemark.partition.TopicCache;
import io.tidemark.produce.BatchAppendResult;
import io.tidemark.produce.BatchProduceService;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.producer.IdempotencyKey;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.producer.ProducerState;
import io.tidemark.producer.ProducerState.Batch;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.FaultInjector.Loss;
import io.tidemark.simulation.ManualClock;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.simulation.TransactionWritingProcess;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.topic.TopicPartition;
import io.tidemark.transaction.TransactionMarkerWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how maintenance moves the state of idle producers from the partition head into separate items. */
final class MoveIdleProducersOutOfHeadStepTest {
    private final OnePartitionEnvironment heads = new OnePartitionEnvironment(61);
    private final MoveIdleProducersOutOfHeadStep step = step(heads.items());
    private final TopicPartition partition = new TopicPartition(heads.topic.name(), 0);
    private final List<Supplier<?>> lateUpdates = new ArrayList<>();

    private MoveIdleProducersOutOfHeadStep step(ItemStore items) {
        RuntimeEnvironment environment = new RuntimeEnvironment(
                new ManualClock(heads.now().toEpochMilli()), new Random(1), _ -> {}, Runnable::run);
        return new MoveIdleProducersOutOfHeadStep(items, environment, new LruCache<>(10));
    }

    @Test
    void leastRecentlyUsedStateIsMovedOutOfTheHeadFirst() {
        for (int id = 0; id < 12; id++) {
            setProducer(id, heads.now().minus(Duration.ofMinutes(20 - id)));
        }

        heads.runAll(step);

        assertThat(heads.head().producers().keySet()).containsExactlyInAnyOrder(4L, 5L, 6L, 7L, 8L, 9L, 10L, 11L);
        assertThat(offloaded()).containsExactly(0L, 1L, 2L, 3L);
    }

    @ParameterizedTest
    @ValueSource(ints = {63, 64, 65, 66, 200})
    void stateOfActiveProducersIsMovedIfTheHeadHasTooMany(int count) {
        for (int id = 0; id < count; id++) {
            setProducer(id, heads.now());
        }

        MaintenanceStepResult outcome = heads.runAll(step);

        int left = Math.min(count, 64);
        assertThat(heads.head().producers().keySet())
                .containsExactlyInAnyOrderElementsOf(
                        LongStream.range(count - left, count).boxed().toList());
        assertThat(outcome)
                .as("the step runs again when the producers may be idle")
                .isEqualTo(MaintenanceStepResult.idleUntil(heads.now().plus(IdleProducerStore.IDLE_TIME)));
    }

    @Test
    void producerOfAnIdempotencyKeyIsMovedOutOfTheHeadEvenIfNotIdle() {
        long producerId = IdempotencyKey.producerId(heads.partition.topic(), "payment 9");
        setProducer(producerId, heads.now());
        setProducer(5, heads.now());

        heads.runAll(step);

        assertThat(heads.head().producers()).containsOnlyKeys(5L);
        assertThat(offloaded()).containsExactly(producerId);
    }

    @Test
    void headKeepsProducerStateIfTheProducerAppendsDuringMaintenance() {
        for (int id = 0; id < 9; id++) {
            setProducer(id, heads.now().minus(Duration.ofMinutes(20 - id)));
        }
        FaultInjector appends =
                new FaultInjector().beforeFirst(StoreCall::isHeadUpdate, () -> setProducer(0, heads.now()));

        step(heads.items(appends))
                .run(new MaintenanceStepInput(heads.topic, heads.partition, heads.head(), heads.now(), Instant.MAX));

        assertThat(appends.triggered()).isTrue();
        assertThat(heads.head().producers()).hasSize(9);
    }

    @Test
    void headKeepsStateOfAProducerWithAnOpenTransaction() {
        for (int id = 0; id < 12; id++) {
            setProducer(id, heads.now().minus(Duration.ofMinutes(20 - id)));
        }
        heads.update(ItemUpdate.builder()
                .set(PartitionHead.openTransaction(numbered(new ProducerEpoch(1, (short) 3))), ItemValue.of(0)));

        heads.runAll(step);

        assertThat(heads.head().producers()).hasSize(8).containsKey(1L);
    }

    @Test
    void producerStateOutsideTheHeadIsDeletedAfterOneDay() {
        offloadAll(idempotent(idAndSequence(5, 0, 0), "a", 1));
        Instant offloadedAt = heads.now();
        heads.passes(MoveIdleProducersOutOfHeadStep.EXPIRATION.minusHours(2));
        assertThat(heads.runAll(step))
                .isEqualTo(
                        MaintenanceStepResult.idleUntil(offloadedAt.plus(MoveIdleProducersOutOfHeadStep.EXPIRATION)));
        assertThat(offloaded()).containsExactly(5L);

        heads.passes(Duration.ofHours(2));
        assertThat(heads.runAll(step)).isEqualTo(MaintenanceStepResult.idle());

        assertThat(offloaded()).isEmpty();
    }

    @Test
    void deletionOfExpiredProducersIsRescheduledIfTimeRunsOut() {
        offloadAll(idempotent(idAndSequence(5, 0, 0), "a", 1));
        heads.passes(MoveIdleProducersOutOfHeadStep.EXPIRATION);

        MaintenanceStepResult result = step.run(
                new MaintenanceStepInput(heads.topic, heads.partition, heads.head(), heads.now(), Instant.EPOCH));

        assertThat(result).isEqualTo(MaintenanceStepResult.idleUntil(heads.now().plus(Duration.ofHours(1))));
        heads.passes(Duration.ofHours(1));
        heads.runAll(step);
        assertThat(offloaded()).isEmpty();
    }

    @Test
    void expiredProducerStateIsNotDeletedIfUpdatedConcurrently() {
        offloadAll(idempotent(idAndSequence(5, 0, 0), "a", 1));
        heads.passes(MoveIdleProducersOutOfHeadStep.EXPIRATION);
        FaultInjector deletion = new FaultInjector()
                .beforeFirst(
                        call -> call.kind() == CallType.DELETE,
                        () -> offloadAll(idempotent(idAndSequence(5, 0, 1), "b", 2)));

        heads.runAll(step(heads.items(deletion)));

        assertThat(deletion.triggered()).isTrue();
        assertThat(offloaded()).containsExactly(5L);
    }

    @Test
    void sequenceNumbersContinueAfterMaintenanceMovesTheProducerState() {
        Bytes first = idempotent(idAndSequence(5, 0, 0), "a", 1, 2);
        offloadAll(first);

        assertThat(value(produce(heads.process(), partition, first)).baseOffset())
                .isZero();
        assertThat(produce(heads.process(), partition, idempotent(idAndSequence(5, 0, 7), "gap", 3)))
                .isInstanceOfSatisfying(
                        ResultOrError.Failure.class,
                        refused -> assertThat(refused.details().error())
                                .isEqualTo(KafkaError.OUT_OF_ORDER_SEQUENCE_NUMBER));
        assertThat(value(produce(heads.process(), partition, idempotent(idAndSequence(5, 0, 2), "b", 3)))
                        .baseOffset())
                .isEqualTo(2);
        assertThat(heads.head().producers()).containsOnlyKeys(5L);
    }

    @Test
    void sequenceNumberIsKeptAfterMaintenanceMovesTheProducerStateTwice() {
        offloadAll(idempotent(idAndSequence(5, 0, 0), "a", 1));
        offloadAll(idempotent(idAndSequence(5, 0, 1), "b", 2));

        assertThat(value(produce(heads.process(), partition, idempotent(idAndSequence(5, 0, 2), "c", 3)))
                        .baseOffset())
                .isEqualTo(2);
    }

    @Test
    void delayedDuplicateIsRejectedAfterMaintenanceMovesTheProducerState() {
        FaultInjector faults = new FaultInjector().lose(StoreCall::isHeadUpdate, 1, Loss.LATE);
        assertThat(append(faults, idempotent(idAndSequence(5, 3, 0), "a", 7)))
                .isInstanceOf(ResultOrError.Success.class);
        offloadAll();

        assertLateUpdatesAreRejected(1);
    }

    /**
     * An append is delayed on its way to the store. Meanwhile its transaction ends, and maintenance moves the
     * producer's state from the head into a separate item. When the append finally arrives, it must have no effect.
     */
    @Test
    void delayedAppendIsRejectedAfterItsTransactionHasEnded() {
        // Tidemark alternates between two head updates here: an attempt to append, and an update that cancels the
        // attempt after its timeout. Delay only the attempts (updates 1, 3, 5, ...). They reach the store at the end of
        // this test.
        AtomicInteger updates = new AtomicInteger();
        FaultInjector faults = new FaultInjector()
                .loseIf(call -> call.isHeadUpdate() && updates.getAndIncrement() % 2 == 0
                        ? Optional.of(Loss.LATE)
                        : Optional.empty());
        assertThat(append(faults, transactional(idAndSequence(5, 3, 0), "a", 7)))
                .isInstanceOf(ResultOrError.Failure.class);
        new TransactionMarkerWriter(
                        new TopicCache(heads.items(), heads.environment().clock()),
                        new TailWriter(new PartitionHeadStore(heads.items()), heads.environment()),
                        heads.environment())
                .end(heads.topic.name(), heads.partition, numbered(new ProducerEpoch(5, (short) 3)), true, true);
        offloadAll();

        assertLateUpdatesAreRejected(0);
    }

    private ResultOrError<BatchAppendResult> append(FaultInjector faults, Bytes batch) {
        ItemStore items = heads.items(faults.delayWith(lateUpdates::add));
        return new BatchProduceService(
                        heads.objects(),
                        new TopicAndPartitionFinder(
                                new TopicCache(items, heads.environment().clock())),
                        new TailWriter(new PartitionHeadStore(items), heads.environment()),
                        TransactionWritingProcess.ALLOW_ALL,
                        BatchProduceService.NO_REGISTRY,
                        heads.environment())
                .produce(new ProduceRequest(Optional.of("t"), List.of(new PartitionBatch(partition, batch))))
                .get(0);
    }

    /**
     * Appends the batches. Then maintenance moves the state of the test's producers from the head into separate items.
     * Maintenance always leaves the eight newest producers in the head, so this method adds eight dummy producers.
     */
    private void offloadAll(Bytes... batches) {
        for (Bytes batch : batches) {
            value(produce(heads.process(), partition, batch));
        }
        heads.maintain();
        heads.passes(Duration.ofMinutes(20));
        heads.maintain();
        PartitionHead head = heads.head();
        assertThat(head.tail()).isEmpty();
        ItemUpdate.Builder others = ItemUpdate.builder();
        for (int id = 100; id < 108; id++) {
            others.set(PartitionHead.producer(id), ItemValue.of(ProducerStateCodec.pack(state(heads.now()))))
                    .set(PartitionHead.producerOffset(id), ItemValue.of(0));
        }
        heads.update(others);
        heads.runAll(step);
        assertThat(heads.head().producers().keySet()).isNotEmpty().allMatch(id -> id >= 100);
        ItemUpdate.Builder removal = ItemUpdate.builder();
        for (int id = 100; id < 108; id++) {
            removal.remove(PartitionHead.producer(id)).remove(PartitionHead.producerOffset(id));
        }
        heads.update(removal);
    }

    private void assertLateUpdatesAreRejected(long high) {
        assertThat(lateUpdates).isNotEmpty();
        for (Supplier<?> late : lateUpdates) {
            assertThat(late.get()).isInstanceOf(ConditionalWriteResult.ConditionFailed.class);
        }
        assertThat(heads.head().offsets().high()).isEqualTo(high);
        assertThat(heads.head().transactions()).isEqualTo(OpenTransactions.NONE);
    }

    private void setProducer(long producerId, Instant lastAppend) {
        heads.update(ItemUpdate.builder()
                .set(PartitionHead.producer(producerId), ItemValue.of(ProducerStateCodec.pack(state(lastAppend))))
                .set(PartitionHead.producerOffset(producerId), ItemValue.of(0)));
    }

    private static ProducerState state(Instant lastAppend) {
        return new ProducerState((short) 3, 7, ProducerState.minuteOf(lastAppend), List.of(new Batch(7, 0)));
    }

    /** Returns the ids of the producers whose state was moved from the head into a separate item. */
    private List<Long> offloaded() {
        return heads.items().query(IdleProducerItem.range(heads.partition, 1_000)).entries().stream()
                .map(MoveIdleProducersOutOfHeadStepTest::producerId)
                .toList();
    }

    private static long producerId(ItemQueryResult.ItemWithKey entry) {
        return IdleProducerItem.decode(entry.key(), entry.item()).producerId();
    }
}
