package io.tidemark.produce;

import static io.tidemark.simulation.RawBatchBuilder.idAndSequence;
import static io.tidemark.simulation.RawBatchBuilder.idempotent;
import static io.tidemark.simulation.RawBatchBuilder.plain;
import static io.tidemark.simulation.RawBatchBuilder.transactional;
import static io.tidemark.simulation.TopicEnvironment.produce;
import static io.tidemark.simulation.TopicEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.PartitionHead;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.TailSealer;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.FaultInjector.Loss;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.simulation.TransactionWritingProcess;
import io.tidemark.simulation.VirtualTime;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.transaction.InitProducerIdParameters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests group commits: one head update that appends the batches of several requests. Each test delays the first head
 * update, so that later requests queue up and share the second update.
 */
final class GroupCommitAppenderTest {
    private static final Duration SLOW_CALL = Duration.ofSeconds(1);

    private final TopicEnvironment env = TopicEnvironment.inMemory(1);
    private final VirtualTime time = new VirtualTime();
    private final FaultInjector faults =
            new FaultInjector().beforeFirst(StoreCall::isHeadUpdate, () -> time.sleep(SLOW_CALL));
    private final TestProcess process =
            env.process(faults, new RuntimeEnvironment(env.clock(), new Random(3), time, Runnable::run));

    @ParameterizedTest
    @EnumSource(Loss.class)
    void groupCommitStoresEachBatchOnceDespiteLostResponse(Loss loss) throws InterruptedException {
        faults.lose(StoreCall::isHeadUpdate, 2, loss);

        List<Long> offsets = append(plain("a", 1), plain("b", 2, 3), plain("c", 4), plain("d", 5, 6));
        faults.applyLateCalls();

        assertThat(offsets).containsExactly(0L, 1L, 3L, 4L);
        assertThat(values()).containsExactly("a.0", "b.0", "b.1", "c.0", "d.0", "d.1");
    }

    /**
     * With local storage, one thread both stores and appends the batches of several requests. This code path must also
     * store each batch exactly once if the response to a head update is lost.
     */
    @ParameterizedTest
    @EnumSource(Loss.class)
    void lostResponseCausesNoDuplicatesIfObjectsAreStoredLocally(Loss loss) throws InterruptedException {
        FaultInjector local = new FaultInjector()
                .local()
                .beforeFirst(call -> call.kind() == CallType.PUT_OBJECT, () -> time.sleep(SLOW_CALL))
                .lose(StoreCall::isHeadUpdate, 2, loss);
        TestProcess server =
                env.process(local, new RuntimeEnvironment(env.clock(), new Random(3), time, Runnable::run));

        List<Long> offsets = append(
                server,
                plain("a", 1),
                plain("b", 2, 3),
                idempotent(idAndSequence(7, 0, 0), "c", 4),
                idempotent(idAndSequence(7, 0, 1), "d", 5, 6));
        local.applyLateCalls();

        assertThat(offsets).containsExactly(0L, 1L, 3L, 4L);
        assertThat(values()).containsExactly("a.0", "b.0", "b.1", "c.0", "d.0", "d.1");
        assertThat(local.count(CallType.PUT_OBJECT)).isEqualTo(2);
    }

    @Test
    void batchIsUploadedAgainIfTheSweepDeletesItsObjectBeforeTheHeadUpdate() throws InterruptedException {
        faults.beforeFirst(_ -> faults.count(CallType.PUT_OBJECT) == 2, () -> time.sleep(SLOW_CALL.dividedBy(2)));
        beforeSecondUpdate(() -> env.maintain(
                StoreInterceptor.NONE,
                new MaintenanceRequest(Duration.ofMinutes(1), Set.of(MaintenanceStepName.SWEEP), Set.of())));

        time.run(List.of(
                () -> value(produce(process, 0, plain("first", 1))),
                () -> value(produce(process, 0, plain("old", 2))),
                () -> env.passes(Duration.ofHours(2)),
                () -> value(produce(process, 0, plain("young", 3)))));

        assertThat(faults.count(CallType.PUT_OBJECT))
                .as("the old batch is stored again")
                .isEqualTo(4);
        assertThat(values()).containsExactly("first.0", "young.0", "old.0");
    }

    @Test
    void resentBatchGetsItsOriginalOffsetAfterAGroupCommit() throws InterruptedException {
        Bytes batch = idempotent(idAndSequence(7, 0, 0), "c", 5);

        assertThat(append(plain("a", 1), plain("b", 2, 3, 4), batch)).containsExactly(0L, 1L, 4L);

        assertThat(value(produce(env.process(), 0, batch)).baseOffset()).isEqualTo(4);
    }

    @Test
    void waitingBatchesOfAProducerShareOneHeadUpdate() throws InterruptedException {
        Bytes[] batches = numberedBatches(6);

        assertThat(append(batches)).containsExactly(0L, 1L, 2L, 3L, 4L, 5L);

        assertThat(headUpdates()).isEqualTo(2);
        assertDuplicatesReturn(List.of(1L, 2L, 3L, 4L, 5L), List.of(batches).subList(1, 6));
    }

    @Test
    void duplicatesAreDetectedAfterSeveralGroupCommits() throws InterruptedException {
        Bytes[] batches = numberedBatches(9);

        assertThat(append(batches)).containsExactly(0L, 1L, 2L, 3L, 4L, 5L, 6L, 7L, 8L);

        assertThat(headUpdates()).isEqualTo(3);
        assertDuplicatesReturn(List.of(4L, 5L, 6L, 7L, 8L), List.of(batches).subList(4, 9));
    }

    @Test
    void groupCommitGetsLaterOffsetsIfAnotherProcessAppendsFirst() throws InterruptedException {
        beforeSecondUpdate(() -> value(produce(env.process(), 0, plain("other", 1, 2, 3))));
        Bytes[] batches = numberedBatches(3);

        assertThat(append(batches)).containsExactly(0L, 4L, 5L);

        assertDuplicatesReturn(List.of(0L, 4L, 5L), List.of(batches));
    }

    @Test
    void idempotentAppendsSucceedWhileAnotherProcessKeepsAppending() throws InterruptedException {
        faults.beforeEach((call, _) -> {
            if (call.isHeadUpdate()) {
                value(produce(env.process(), 0, plain("other", 1)));
            }
        });
        Bytes[] batches = numberedBatches(4);

        List<Long> offsets = append(batches);

        assertThat(headUpdates())
                .as("the first batch, three conflicts, three single batches")
                .isEqualTo(7);
        assertDuplicatesReturn(offsets, List.of(batches));
    }

    @Test
    void allBatchesAfterASequenceGapAreRejected() throws InterruptedException {
        List<Optional<KafkaError>> errors = new ArrayList<>();
        List<Runnable> requests = new ArrayList<>();
        for (int sequence : List.of(0, 7, 8)) {
            requests.add(() ->
                    errors.add(error(produce(process, 0, idempotent(idAndSequence(7, 0, sequence), "x", 1)))));
        }

        time.run(requests);

        assertThat(errors)
                .containsExactlyInAnyOrder(
                        Optional.empty(),
                        Optional.of(KafkaError.OUT_OF_ORDER_SEQUENCE_NUMBER),
                        Optional.of(KafkaError.OUT_OF_ORDER_SEQUENCE_NUMBER));
        assertThat(values()).containsExactly("x.0");
    }

    private static Optional<KafkaError> error(ResultOrError<BatchAppendResult> answer) {
        return answer instanceof ResultOrError.Failure<BatchAppendResult> failure
                ? Optional.of(failure.details().error())
                : Optional.empty();
    }

    /** Returns batches with one record each. They come from one idempotent producer. */
    private static Bytes[] numberedBatches(int count) {
        return IntStream.range(0, count)
                .mapToObj(sequence -> idempotent(idAndSequence(7, 0, sequence), "b" + sequence, sequence))
                .toArray(Bytes[]::new);
    }

    private void assertDuplicatesReturn(List<Long> offsets, List<Bytes> batches) {
        assertThat(batches)
                .extracting(batch -> value(produce(env.process(), 0, batch)).baseOffset())
                .isEqualTo(offsets);
    }

    private long headUpdates() {
        return faults.calls().stream().filter(StoreCall::isHeadUpdate).count();
    }

    @Test
    void groupCommitStoresTheCorrectFirstOffsetOfATransaction() throws InterruptedException {
        ProducerEpoch producer =
                value(process.initProducer(InitProducerIdParameters.begin(Optional.of("t"), Duration.ofMinutes(1))));
        Bytes first = transactional(idAndSequence(producer.producerId(), producer.epoch(), 0), "c", 5);
        Bytes second = transactional(idAndSequence(producer.producerId(), producer.epoch(), 1), "d", 6);

        assertThat(append(plain("a", 1), plain("b", 2, 3, 4), first, second)).containsExactly(0L, 1L, 4L, 5L);

        assertThat(env.head(0).transactions().open())
                .isEqualTo(Map.of(TransactionWritingProcess.numbered(producer), 4L));
    }

    @Test
    void appendingManyBatchesAtOnceSealsTheTail() throws InterruptedException {
        List<Bytes> batches = new ArrayList<>();
        for (int i = 0; i < 21; i++) {
            batches.add(plain("a" + i, i));
        }

        append(batches.toArray(Bytes[]::new));

        assertThat(env.head(0).offsets().sealed()).isEqualTo(21);
    }

    @Test
    void appendingSeveralBatchesToAnEmptyTailSchedulesMaintenance() throws InterruptedException {
        beforeSecondUpdate(() -> {
            PartitionHead head = env.head(0);
            new TailSealer(new PartitionHeadStore(env.items()), Runnable::run)
                    .seal(env.topic().partition(0), head);
            env.passes(Duration.ofHours(1));
        });

        append(plain("a", 1), plain("b", 2), plain("c", 3));

        assertThat(env.head(0).tail()).hasSize(2);
        assertThat(faults.calls())
                .filteredOn(call -> call.key().contains("due#"))
                .hasSize(2);
    }

    private void beforeSecondUpdate(Runnable action) {
        faults.beforeFirst(call -> call.isHeadUpdate() && env.head(0).offsets().high() == 1, action);
    }

    /** Sends all batches at the same time. Returns their base offsets. */
    private List<Long> append(Bytes... batches) throws InterruptedException {
        return append(process, batches);
    }

    private List<Long> append(TestProcess server, Bytes... batches) throws InterruptedException {
        Map<Integer, Long> offsets = new TreeMap<>();
        List<Runnable> requests = new ArrayList<>();
        for (int i = 0; i < batches.length; i++) {
            int number = i;
            ProduceRequest request = new ProduceRequest(
                    Optional.of("t"), List.of(new PartitionBatch(TopicEnvironment.partition(0), batches[number])));
            requests.add(() ->
                    offsets.put(number, value(server.produce(request).get(0)).baseOffset()));
        }
        time.run(requests);
        return List.copyOf(offsets.values());
    }

    private List<String> values() {
        return TopicEnvironment.readFrom(env.process(), 0, 0).stream()
                .map(record -> record.value().orElseThrow().utf8())
                .toList();
    }
}
