package io.tidemark.produce;

import static io.tidemark.simulation.RawBatchBuilder.idAndSequence;
import static io.tidemark.simulation.RawBatchBuilder.idempotent;
import static io.tidemark.simulation.RawBatchBuilder.plain;
import static io.tidemark.simulation.TopicEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.SmallObjectItem;
import io.tidemark.record.StoredRecord;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.FaultInjector.Loss;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Effect;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests clients that send several requests without waiting for responses. */
final class PipelinedProducerTest {
    private static final int BATCHES = 300;

    /** A record value that is too large to be stored inline in DynamoDB, so it goes to S3. */
    private static final String LARGE = "a".repeat(SmallObjectItem.MAX_SIZE_BYTES);

    private final ExecutorService pool = Executors.newCachedThreadPool();
    private final TopicEnvironment env = TopicEnvironment.inMemory(1);

    @AfterEach
    void stop() {
        pool.shutdownNow();
    }

    @Test
    void batchesOfAnIdempotentProducerKeepTheirOrder() {
        TestProcess process = process(new ReorderedPuts());
        List<CompletableFuture<List<ResultOrError<BatchAppendResult>>>> answers = new ArrayList<>();
        for (int i = 0; i < BATCHES; i++) {
            answers.add(produce(process, request(idempotent(idAndSequence(7, 0, i), "b" + i, i)), "any"));
        }

        for (int i = 0; i < BATCHES; i++) {
            assertThat(value(answers.get(i).join().get(0)).baseOffset()).isEqualTo(i);
        }
    }

    @Test
    void nonIdempotentBatchesOfOneConnectionKeepTheirOrder() {
        TestProcess process = process(new ReorderedPuts());
        List<CompletableFuture<List<ResultOrError<BatchAppendResult>>>> answers = new ArrayList<>();
        for (int i = 0; i < BATCHES; i++) {
            answers.add(produce(process, request(plain("b" + i, i)), "connection 1"));
        }

        answers.forEach(answer -> value(answer.join().get(0)));
        assertThat(TopicEnvironment.readFrom(env.process(), 0, 0).stream().map(StoredRecord::timestampMs))
                .isSorted();
    }

    @Test
    void storageErrorAlsoFailsTheNextPipelinedBatch() {
        CountDownLatch bothSent = new CountDownLatch(1);
        FaultInjector faults = new FaultInjector().beforeFirst(call -> call.kind() == CallType.PUT_OBJECT, () -> {
            ConditionWaiter.open(bothSent);
            throw new StoreUnavailableException(Effect.NONE, "the first object cannot be written");
        });
        TestProcess process = process(faults);
        var first = produce(process, request(idempotent(idAndSequence(7, 0, 0), LARGE, 1)), "any");
        ConditionWaiter.holds("the first object is being written", faults::triggered);
        var second = produce(process, request(idempotent(idAndSequence(7, 0, 1), LARGE, 2)), "any");
        bothSent.countDown();

        assertThat(error(first)).isEqualTo(KafkaError.KAFKA_STORAGE_ERROR);
        assertThat(error(second)).isEqualTo(KafkaError.KAFKA_STORAGE_ERROR);
        assertThat(env.head(0).offsets().high()).isZero();
    }

    /** The partition would take any sequence number from a new producer. librdkafka then reports both as written. */
    @Test
    void batchThatArrivesAfterTheFailureOfItsPredecessorFailsToo() {
        TestProcess process = process(new FaultInjector().lose(PipelinedProducerTest::isUpload, 1, Loss.NO_EFFECT));

        for (int sequence = 0; sequence < 3; sequence++) {
            assertThat(error(send(process, sequence))).isEqualTo(KafkaError.KAFKA_STORAGE_ERROR);
        }

        assertThat(produceTogether(process, 0, 1, 2)).containsExactly(0L, 1L, 2L);
    }

    @Test
    void batchBehindOneWhoseTopicCouldNotBeReadFailsToo() {
        TestProcess process = process(new FaultInjector().lose(1, Loss.NO_EFFECT));

        assertThat(error(send(process, 0))).isEqualTo(KafkaError.KAFKA_STORAGE_ERROR);
        assertThat(error(send(process, 1))).isEqualTo(KafkaError.KAFKA_STORAGE_ERROR);

        assertThat(produceTogether(process, 0, 1)).containsExactly(0L, 1L);
    }

    /** After OUT_OF_ORDER_SEQUENCE_NUMBER, librdkafka aborts its transaction. */
    @Test
    void gapThatAStoreErrorHasLeftIsNotOutOfOrder() {
        TestProcess process = process(new FaultInjector().lose(PipelinedProducerTest::isUpload, 2, Loss.NO_EFFECT));
        assertThat(produceTogether(process, 0)).containsExactly(0L);

        assertThat(error(send(process, 1))).isEqualTo(KafkaError.KAFKA_STORAGE_ERROR);
        assertThat(error(send(process, 2))).isEqualTo(KafkaError.KAFKA_STORAGE_ERROR);
    }

    @Test
    void gapThatTheProducerSendsAgainIsOutOfOrder() {
        TestProcess process = process(new FaultInjector().lose(PipelinedProducerTest::isUpload, 2, Loss.NO_EFFECT));
        assertThat(produceTogether(process, 0)).containsExactly(0L);
        send(process, 1).join();
        send(process, 2).join();

        assertThat(error(send(process, 2))).isEqualTo(KafkaError.OUT_OF_ORDER_SEQUENCE_NUMBER);
    }

    @Test
    void batchBehindASuccessfulRetryIsAppended() {
        TestProcess process = process(new FaultInjector().lose(PipelinedProducerTest::isUpload, 1, Loss.NO_EFFECT));
        assertThat(error(send(process, 0))).isEqualTo(KafkaError.KAFKA_STORAGE_ERROR);

        assertThat(produceTogether(process, 0)).containsExactly(0L);
        assertThat(produceTogether(process, 1)).containsExactly(1L);
    }

    private static boolean isUpload(StoreCall call) {
        return call.kind() == CallType.PUT_OBJECT;
    }

    private CompletableFuture<List<ResultOrError<BatchAppendResult>>> send(TestProcess process, int sequence) {
        return produce(process, request(idempotent(idAndSequence(7, 0, sequence), LARGE, sequence)), "any");
    }

    /**
     * A producer sends three batches. The upload of the first is slow, and the upload of the second fails. Although the
     * second has ended, the third must not be appended before the first.
     */
    @Test
    void laterBatchCannotOvertakeABatchThatIsStillUploading() {
        CountDownLatch othersFailed = new CountDownLatch(1);
        AtomicInteger puts = new AtomicInteger();
        FaultInjector faults = new FaultInjector().beforeEach((call, _) -> {
            int put = call.kind() == CallType.PUT_OBJECT ? puts.incrementAndGet() : 0;
            if (put == 1) {
                ConditionWaiter.open(othersFailed);
            } else if (put == 2) {
                throw new StoreUnavailableException(Effect.NONE, "the second object cannot be written");
            }
        });
        TestProcess process = process(faults);
        var first = produce(process, request(idempotent(idAndSequence(7, 0, 0), LARGE, 1)), "any");
        ConditionWaiter.holds("the first object is being written", () -> puts.get() == 1);
        var second = produce(process, request(idempotent(idAndSequence(7, 0, 1), LARGE, 2)), "any");

        assertThat(error(second)).isEqualTo(KafkaError.KAFKA_STORAGE_ERROR);
        var third = produce(process, request(idempotent(idAndSequence(7, 0, 2), LARGE, 3)), "any");
        assertThat(error(third)).isEqualTo(KafkaError.KAFKA_STORAGE_ERROR);
        othersFailed.countDown();
        assertThat(value(first.join().get(0)).baseOffset()).isZero();
        assertThat(env.head(0).offsets().high()).isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource(Loss.class)
    void lostStoreResponseDoesNotDuplicateOrReorderBatches(Loss loss) {
        FaultInjector faults = new FaultInjector().lose(StoreCall::isHeadUpdate, 1, loss);

        List<Long> offsets = produceTogether(process(faults), 0, 1, 2, 3, 4, 5, 6);
        faults.applyLateCalls();

        assertThat(offsets).containsExactly(0L, 1L, 2L, 3L, 4L, 5L, 6L);
        assertThat(env.head(0).offsets().high()).isEqualTo(7);
        assertThat(faults.count(CallType.PUT_OBJECT)).isEqualTo(1);
    }

    @Test
    void duplicatesAmongPipelinedRequestsGetTheirOriginalOffsets() {
        assertThat(produceTogether(env.process(), 0, 1, 2)).containsExactly(0L, 1L, 2L);

        assertThat(produceTogether(env.process(), 1, 2, 3, 3, 4)).containsExactly(1L, 2L, 3L, 3L, 4L);
        assertThat(env.head(0).offsets().high()).isEqualTo(5);
    }

    /** Submits one produce request per sequence number, all at once. Returns their base offsets. */
    private static List<Long> produceTogether(TestProcess process, int... sequences) {
        List<ProduceRequest> requests = Arrays.stream(sequences)
                .mapToObj(sequence -> request(idempotent(idAndSequence(7, 0, sequence), "b", sequence)))
                .toList();
        return process.beginProduce(requests, "any").get().stream()
                .map(answers -> value(answers.get(0)).baseOffset())
                .toList();
    }

    private static KafkaError error(CompletableFuture<List<ResultOrError<BatchAppendResult>>> answer) {
        return ((ResultOrError.Failure<BatchAppendResult>) answer.join().get(0))
                .details()
                .error();
    }

    private CompletableFuture<List<ResultOrError<BatchAppendResult>>> produce(
            TestProcess process, ProduceRequest request, Object source) {
        return CompletableFuture.supplyAsync(process.beginProduce(List.of(request), source), pool)
                .thenApply(answers -> answers.get(0));
    }

    private TestProcess process(StoreInterceptor interceptor) {
        return env.process(interceptor, new RuntimeEnvironment(env.clock(), new Random(1), _ -> {}, pool));
    }

    private static ProduceRequest request(Bytes batch) {
        return new ProduceRequest(Optional.empty(), List.of(new PartitionBatch(TopicEnvironment.partition(0), batch)));
    }

    /** Delays each put for a random time, so that objects are stored out of order. */
    private static final class ReorderedPuts implements StoreInterceptor {
        private final Random random = new Random(3);

        @Override
        public <T> T intercept(StoreCall call, Supplier<T> action) {
            if (call.kind() == CallType.PUT_OBJECT) {
                LockSupport.parkNanos(random.nextInt(100_000));
            }
            return action.get();
        }
    }
}
