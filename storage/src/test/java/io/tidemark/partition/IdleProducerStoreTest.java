package io.tidemark.partition;

import static io.tidemark.simulation.RawBatchBuilder.idAndSequence;
import static io.tidemark.simulation.RawBatchBuilder.idempotent;
import static io.tidemark.simulation.RawBatchBuilder.transactional;
import static io.tidemark.simulation.TopicEnvironment.produce;
import static io.tidemark.simulation.TopicEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.OpenTransactions;
import io.tidemark.layout.PartitionHead;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.produce.BatchAppendResult;
import io.tidemark.produce.PartitionBatch;
import io.tidemark.produce.ProduceRequest;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.PartitionId;
import io.tidemark.transaction.EndTransactionRequest;
import io.tidemark.transaction.InitProducerIdParameters;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests races in {@link IdleProducerStore}, which offloads idle producers from the partition head into
 * separate items. A second process concurrently offloads the same producers, or appends their batches.
 */
final class IdleProducerStoreTest {
    private final TopicEnvironment env = TopicEnvironment.inMemory(1);
    private final PartitionId partition = env.topic().partition(0);

    @Test
    void manyIdleProducersAreMovedOutOfTheHeadInSeveralUpdates() {
        int count = IdleProducerStore.MAX_AT_ONCE * 2 + 1;
        for (int id = 0; id < count; id++) {
            value(produce(env.process(), 0, idempotent(idAndSequence(id, 0, 0), "a", 1)));
        }
        assertThat(env.head(0).producers()).hasSize(count);

        offloadAll(StoreInterceptor.NONE);

        assertThat(env.head(0).producers()).isEmpty();
    }

    @Test
    void slowCreationOfIdleProducerItemDoesNotOverwriteNewerState() {
        append(0);
        FaultInjector slow = new FaultInjector().beforeFirst(call -> call.kind() == CallType.PUT, () -> {
            append(1);
            offloadAll(StoreInterceptor.NONE);
        });

        offloadAll(slow);

        assertThat(slow.triggered()).isTrue();
        assertThat(append(2)).isEqualTo(2);
    }

    @Test
    void slowUpdateOfIdleProducerItemDoesNotOverwriteNewerState() {
        append(0);
        offloadAll(StoreInterceptor.NONE);
        append(1);
        FaultInjector slow = new FaultInjector();
        slow.beforeFirst(_ -> slow.count(CallType.PUT) == 2, () -> {
            append(2);
            offloadAll(StoreInterceptor.NONE);
        });

        offloadAll(slow);

        assertThat(slow.triggered()).isTrue();
        assertThat(append(3)).isEqualTo(3);
    }

    /**
     * The head field {@code offloadedBelow} tells appends that a producer's state has moved (see
     * {@link IdleProducerStore}), so it must never decrease. Here another process raises it to 100 during a slow move
     * of producer state. It must stay at 100.
     */
    @Test
    void slowMoveOfProducerStateDoesNotDecreaseTheOffloadedBelowField() {
        append(0);
        ItemUpdate raise = ItemUpdate.builder()
                .set(PartitionHead.OFFLOADED_BELOW, ItemValue.of(100))
                .build();
        FaultInjector slow = new FaultInjector()
                .beforeFirst(StoreCall::isHeadUpdate, () -> env.items().update(PartitionHead.key(partition), raise));

        offloadAll(slow);

        assertThat(env.head(0).fencing().offloadedBelow()).isEqualTo(100);
    }

    /**
     * During a slow append, another process appends the same batch, and moves the producer's state out of the partition
     * head. The slow append must not store the batch a second time.
     */
    @Test
    void duplicateIsDetectedAfterProducerStateMovesOutOfTheHead() {
        Bytes batch = idempotent(idAndSequence(5, 0, 0), "a", 1);
        FaultInjector slow = new FaultInjector().beforeFirst(StoreCall::isHeadUpdate, () -> {
            value(produce(env.process(), 0, batch));
            offloadAll(StoreInterceptor.NONE);
        });

        assertThat(value(produce(env.process(slow), 0, batch)).baseOffset()).isZero();

        assertThat(env.head(0).offsets().high()).isEqualTo(1);
    }

    /**
     * During a slow append, another process appends the same batch and commits the transaction. That process then moves
     * the producer's state out of the partition head. The slow append must be rejected.
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void slowAppendDoesNotReopenTransactionAfterProducerStateIsMoved(boolean offloadedStateIsDeleted) {
        ProducerEpoch producer = value(
                env.process().initProducer(InitProducerIdParameters.begin(Optional.of("t"), Duration.ofMinutes(1))));
        ProduceRequest request = new ProduceRequest(
                Optional.of("t"),
                List.of(new PartitionBatch(
                        TopicEnvironment.partition(0),
                        transactional(idAndSequence(producer.producerId(), producer.epoch(), 0), "a", 1))));
        FaultInjector slow = new FaultInjector().beforeFirst(StoreCall::isHeadUpdate, () -> {
            TestProcess other = env.process();
            value(other.produce(request).get(0));
            value(other.endTransaction(new EndTransactionRequest("t", producer.producerId(), producer.epoch(), true)));
            offloadAll(StoreInterceptor.NONE);
            if (offloadedStateIsDeleted) {
                env.passes(Duration.ofDays(1).plusMinutes(1));
                env.maintain(
                        StoreInterceptor.NONE,
                        new MaintenanceRequest(
                                Duration.ofMinutes(5),
                                Set.of(MaintenanceStepName.OFFLOAD_PRODUCERS),
                                Set.of(TopicEnvironment.TOPIC)));
            }
        });

        ResultOrError<BatchAppendResult> answer =
                env.process(slow).produce(request).get(0);

        assertThat(answer)
                .isInstanceOfSatisfying(
                        ResultOrError.Failure.class,
                        refused -> assertThat(refused.details().error()).isEqualTo(KafkaError.INVALID_PRODUCER_EPOCH));
        assertThat(env.head(0).transactions()).isEqualTo(OpenTransactions.NONE);
    }

    /** Appends a batch with this sequence number, and returns its offset. */
    private long append(int sequence) {
        return value(produce(env.process(), 0, idempotent(idAndSequence(5, 0, sequence), "b" + sequence, 1)))
                .baseOffset();
    }

    private void offloadAll(StoreInterceptor interceptor) {
        PartitionHeadStore heads = new PartitionHeadStore(env.items(interceptor));
        new IdleProducerStore(heads, Runnable::run, 0).offloadAll(partition, env.head(0), env.now());
    }
}
