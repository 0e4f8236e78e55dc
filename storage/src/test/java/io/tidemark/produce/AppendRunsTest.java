package io.tidemark.produce;

import static io.tidemark.produce.SimulatedServer.INTERVAL;
import static io.tidemark.produce.SimulatedServer.request;
import static io.tidemark.simulation.RawBatchBuilder.idAndSequence;
import static io.tidemark.simulation.RawBatchBuilder.idempotent;
import static io.tidemark.simulation.RawBatchBuilder.plain;
import static io.tidemark.simulation.TopicEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.BatchReference;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.StoreLayout;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.FaultInjector.Loss;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemSize;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests how the batches of one head update become runs. */
final class AppendRunsTest {
    private static final int WRITE_UNIT_BYTES = 1_024;

    private final TopicEnvironment env = TopicEnvironment.inMemory(1);
    private final FaultInjector faults = new FaultInjector();
    private final TestProcess process = env.process(faults);

    @Test
    void neighbouringBatchesOfSeveralProducersShareOneReference() {
        assertThat(offsets(plain("a", 5, 9), numbered(7, 0), plain("c", 3))).containsExactly(0L, 2L, 3L);

        assertThat(env.head(0).tail()).singleElement().isInstanceOfSatisfying(BatchReference.Run.class, run -> {
            assertThat(run.lastOffsetDelta()).isEqualTo(3);
            assertThat(List.of(run.minTimestampMs(), run.maxTimestampMs())).containsExactly(3L, 9L);
        });
    }

    @Test
    void storeOfLayout2GetsRunsBehindItsOldReferences() {
        env.storeLayout2(true);
        append(env.process(), plain("old", 1));
        env.storeLayout2(false);
        env.nameLayout(2);

        assertThat(offsets(plain("a", 1), plain("b", 1))).containsExactly(1L, 2L);

        assertThat(env.head(0).tail())
                .hasExactlyElementsOfTypes(BatchReference.SingleBatch.class, BatchReference.Run.class);
        assertThat(StoreLayout.read(env.items())).isEqualTo(5);
        assertThat(values()).containsExactly("old.0", "a.0", "b.0");
    }

    @Test
    void appendFailsWithoutEffectUntilTheLayoutCanBeRead() {
        faults.fail(call -> call.isFor(StoreLayout.key()));
        assertThat(append(plain("a", 1))).singleElement().isInstanceOf(ResultOrError.Failure.class);

        faults.heal();

        assertThat(offsets(plain("a", 1))).containsExactly(0L);
    }

    @Test
    void appendToANewerLayoutIsRefused() {
        env.nameLayout(6);

        assertThat(append(plain("a", 1)))
                .singleElement()
                .asString()
                .contains("KAFKA_STORAGE_ERROR", "layout version 6");
        assertThat(env.head(0).tail()).isEmpty();
    }

    @Test
    void duplicateAndRefusedBatchesEndARunAndAreNotStored() {
        List<ResultOrError<BatchAppendResult>> results =
                append(numbered(7, 0), numbered(7, 0), numbered(8, 0), numbered(8, 5), numbered(9, 0));

        assertThat(value(results.get(1)).baseOffset()).isZero();
        assertThat(results.get(3)).isInstanceOf(ResultOrError.Failure.class);
        assertThat(values()).containsExactly("7-0.0", "8-0.0", "9-0.0");
        assertThat(env.head(0).tail()).hasSize(3);
        env.assertAudited("after gaps between runs");
    }

    @Test
    void runEndsAtItsSizeLimit() {
        Bytes batch = plain("a".repeat(100 << 10), 1);

        offsets(batch, batch, batch);

        assertThat(env.head(0).tail())
                .extracting(BatchReference::lastOffsetDelta)
                .containsExactly(1, 0);
    }

    @Test
    void updateHasAtMost32ProducersAndFiveBatchesOfEach() {
        offsets(IntStream.range(0, 33).mapToObj(id -> numbered(id, 0)).toArray(Bytes[]::new));
        offsets(IntStream.range(1, 7)
                .mapToObj(sequence -> numbered(0, sequence))
                .toArray(Bytes[]::new));

        assertThat(env.head(0).tail())
                .extracting(reference -> reference.lastOffsetDelta() + 1)
                .containsExactly(32, 1, 5, 1);
    }

    @Test
    @Exhaustive
    void flushOfMoreUpdatesThanTheRetryLimitIsAppendedWhole() {
        Bytes[] batches = IntStream.range(0, 201 * 5)
                .mapToObj(sequence -> numbered(0, sequence))
                .toArray(Bytes[]::new);

        assertThat(offsets(batches)).hasSameSizeAs(batches).isSorted();
    }

    @Test
    void runInAnEmptyTailSchedulesMaintenance() {
        offsets(plain("a", 1), plain("b", 1));

        assertThat(faults.calls())
                .filteredOn(call -> call.key().contains("due#"))
                .hasSize(1);
    }

    @Test
    void wholeUpdateIsTriedAgainAfterAConflict() {
        faults.beforeFirst(
                StoreCall::isHeadUpdate, () -> value(TopicEnvironment.produce(env.process(), 0, plain("other", 1))));

        assertThat(offsets(numbered(7, 0), numbered(7, 1), numbered(7, 2))).containsExactly(1L, 2L, 3L);

        assertThat(faults.calls()).filteredOn(StoreCall::isHeadUpdate).hasSize(2);
    }

    @ParameterizedTest
    @EnumSource(Loss.class)
    void lostWriteOfTheRaiseStoresEachAcknowledgedBatchOnce(Loss loss) {
        env.nameLayout(2);
        faults.lose(call -> call.isWrite() && call.isFor(StoreLayout.key()), 1, loss);

        assertThat(offsets(plain("a", 1), plain("b", 1))).containsExactly(0L, 1L);
        faults.applyLateCalls();

        assertThat(faults.triggered()).isTrue();
        assertThat(values()).containsExactly("a.0", "b.0");
        env.assertAudited(loss.toString());
    }

    /** Ten producers write to the partition in each interval. It is neither the first in its objects, nor young. */
    @Test
    void headOfTenProducersCostsAboutOneWriteUnitForEachFlush() {
        TopicEnvironment wide = TopicEnvironment.inMemory(2);
        AtomicInteger units = new AtomicInteger();
        TestProcess writer = wide.process(new FaultInjector().afterEach(call -> {
            ItemKey key = PartitionHead.key(wide.topic().partition(1));
            if (call.isHeadUpdate() && call.isFor(key) && wide.head(1).tail().size() > 0) {
                units.addAndGet((int) (ItemSize.bytes(key, wide.head(1).encode()) - 1) / WRITE_UNIT_BYTES + 1);
            }
        }));
        value(TopicEnvironment.produce(writer, 1, plain("old", new long[20_000])));
        units.set(0);
        Random random = new Random(1);
        int flushes = 64;
        for (int flush = 0; flush < flushes; flush++) {
            List<ProduceRequest> requests =
                    new ArrayList<>(List.of(request(Optional.empty(), 0, plain("a".repeat(100_000), 1))));
            for (int producer = 0; producer < 10; producer++) {
                long timestampMs = wide.now().toEpochMilli() - random.nextInt(250);
                Bytes batch =
                        idempotent(idAndSequence(1_000 + producer, 0, 100_000 + flush), "a".repeat(1_000), timestampMs);
                requests.add(request(Optional.empty(), 1, batch));
            }
            writer.beginProduce(requests, "connection").get().forEach(results -> value(results.get(0)));
            wide.passes(INTERVAL);
        }

        assertThat(units).hasValue(flushes);
    }

    private static Bytes numbered(long producerId, int sequence) {
        return idempotent(idAndSequence(producerId, 0, sequence), producerId + "-" + sequence, 4);
    }

    private List<Long> offsets(Bytes... batches) {
        return append(batches).stream()
                .map(result -> value(result).baseOffset())
                .toList();
    }

    private List<ResultOrError<BatchAppendResult>> append(Bytes... batches) {
        return append(process, batches);
    }

    /** Appends the batches with one flush. */
    private static List<ResultOrError<BatchAppendResult>> append(TestProcess writer, Bytes... batches) {
        List<ProduceRequest> requests = Arrays.stream(batches)
                .map(batch -> request(Optional.empty(), 0, batch))
                .toList();
        return writer.beginProduce(requests, "connection").get().stream()
                .map(results -> results.get(0))
                .toList();
    }

    private List<String> values() {
        return values(env);
    }

    private static List<String> values(TopicEnvironment store) {
        return TopicEnvironment.readFrom(store.process(), 0, 0).stream()
                .map(stored -> stored.value().orElseThrow().utf8())
                .toList();
    }
}
