package io.tidemark.produce;

import static io.tidemark.produce.TestWrite.anyKey;
import static io.tidemark.produce.TestWrite.sameKey;
import static io.tidemark.simulation.TopicEnvironment.TOPIC;
import static io.tidemark.simulation.TopicEnvironment.partition;
import static io.tidemark.simulation.TopicEnvironment.value;
import static io.tidemark.simulation.TransactionWritingProcess.transaction;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.FaultInjector.Loss;
import io.tidemark.simulation.RawBatchBuilder;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.simulation.TransactionWritingProcess;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.NewStores;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.metered.MeteredItemStore;
import io.tidemark.store.metered.MeteredObjectStore;
import io.tidemark.store.metered.StoreUsage;
import io.tidemark.store.metered.StoreUsageCounter;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfigChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests what counts against a condition, and what it costs. {@link ConditionalTurnTest} has the cases with threads. */
final class ConditionalWriteTest {
    private static final TestWrite ANN = TestWrite.of("ann");
    private static final TestWrite BOB = TestWrite.of("bob");

    private final TopicEnvironment env = TopicEnvironment.inMemory(1);
    private final FaultInjector faults = new FaultInjector();
    private final TestProcess own = env.process(faults);
    private final TestProcess other = env.process();
    private final TransactionWritingProcess transactions = new TransactionWritingProcess(env);

    @Test
    void onlyARecordAtOrAfterTheOffsetCounts() {
        List.of(ANN, BOB, ANN, BOB).forEach(write -> write.append(other));

        assertThat(ANN.appendIf(own, sameKey(1))).isEqualTo("CHANGED 2");
        assertThat(ANN.appendIf(own, sameKey(2))).isEqualTo("CHANGED 2");
        assertThat(ANN.appendIf(own, anyKey(3))).isEqualTo("CHANGED 3");
        assertThat(faults.calls()).isNotEmpty().noneMatch(StoreCall::isWrite);
        assertThat(ANN.appendIf(own, sameKey(3))).isEqualTo("stored 4");
    }

    @Test
    void markersAndAbortedRecordsDoNotCountButCommittedOnesDo() {
        writeInTransaction(1, ANN);
        transactions.commit(0, transaction(1, 0));
        writeInTransaction(2, ANN);
        transactions.abort(0, transaction(2, 0));

        assertThat(ANN.appendIf(own, sameKey(0))).isEqualTo("CHANGED 0");
        assertThat(ANN.appendIf(own, anyKey(1))).isEqualTo("stored 4");
    }

    @Test
    void behindAnOpenTransactionOnlyARecordThatMayCountMakesTheWriteWait() {
        writeInTransaction(1, BOB);
        writeInTransaction(2, ANN);
        transactions.abort(0, transaction(2, 0));

        assertThat(BOB.appendIf(own, sameKey(0))).isEqualTo("OPEN_TRANSACTION 0");
        assertThat(ANN.appendIf(own, sameKey(0))).isEqualTo("stored 3");
        assertThat(ANN.appendIf(own, sameKey(0))).isEqualTo("OPEN_TRANSACTION 3");
    }

    @Test
    void keyOfARecordThatIsTooLargeToReadCounts() {
        configure("max.message.bytes", "6000000");
        value(TopicEnvironment.produce(
                env.process(),
                0,
                BatchWriter.write(
                        List.of(ANN.sized(ProduceLimits.MAX_RECORD_BYTES + 1).record()),
                        CompressionCodec.UNCOMPRESSED,
                        Optional.empty(),
                        false)));

        assertThat(ANN.appendIf(own, sameKey(0))).isEqualTo("CHANGED 0");
        assertThat(BOB.appendIf(own, sameKey(0))).isEqualTo("stored 1");
    }

    @Test
    void tombstoneCountsUntilCompactionHasDroppedIt() {
        configure("cleanup.policy", "compact");
        configure("min.cleanable.dirty.ratio", "0");
        configure("segment.ms", "60000");
        List.of(ANN, ANN.sized(-1), BOB).forEach(write -> write.append(env.process()));

        compact();
        assertThat(ANN.appendIf(own, sameKey(0))).isEqualTo("CHANGED 1");
        BOB.append(other);
        compact();
        assertThat(ANN.appendIf(own, sameKey(0))).isEqualTo("stored 4");
    }

    @Test
    void deletionThatOvertakesTheCheckRefusesTheWrite() {
        BOB.append(other);
        faults.beforeFirst(StoreCall::isHeadUpdate, () -> {
            ANN.append(other);
            env.deleteBefore(partition(0), 2);
        });

        assertThat(ANN.appendIf(own, sameKey(0))).isEqualTo("DELETED 2");
    }

    @Test
    void deletionOfRecordsThatAreCheckedIsNoReasonToRefuse() {
        BOB.append(other);
        faults.beforeFirst(StoreCall::isHeadUpdate, () -> {
            BOB.append(other);
            env.deleteBefore(partition(0), 1);
        });

        assertThat(ANN.appendIf(own, sameKey(0))).isEqualTo("stored 2");
    }

    @Test
    void recordThatArrivesBetweenCheckAndUpdateCounts() {
        faults.beforeFirst(StoreCall::isHeadUpdate, () -> ANN.append(other));

        assertThat(ANN.appendIf(own, sameKey(0))).isEqualTo("CHANGED 0");
        assertThat(env.head(0).offsets().high()).isOne();
    }

    @Test
    void repeatedRequestGetsItsOffsetBeforeAnyRefusal() {
        TestWrite write = ANN.repeatable("order 9");
        BOB.append(own);
        assertThat(write.appendIf(other, sameKey(0))).isEqualTo("stored 1");

        assertThat(write.appendIf(own, sameKey(0))).isEqualTo("repeated 1");
        assertThat(write.appendIf(own, sameKey(99))).isEqualTo("repeated 1");
        IntStream.range(0, 16).forEach(_ -> BOB.append(other));
        assertThat(env.head(0).producers()).as("the key is offloaded").isEmpty();
        assertThat(write.appendIf(env.process(), sameKey(0))).isEqualTo("repeated 1");
        env.deleteBefore(partition(0), 5);
        assertThat(write.appendIf(env.process(), sameKey(0))).isEqualTo("repeated 1");
    }

    @Test
    void requestThatItsOwnRepetitionOvertakesGetsThatOffset() {
        TestWrite write = ANN.repeatable("order 9");
        faults.beforeFirst(StoreCall::isHeadUpdate, () -> {
            write.appendIf(other, sameKey(0));
            IntStream.range(0, 16).forEach(_ -> BOB.append(other));
        });

        assertThat(write.appendIf(own, sameKey(0))).isEqualTo("repeated 0");
    }

    @Test
    void staleCacheDoesNotRefuseAValidOffset() {
        BOB.append(own);
        BOB.append(other);

        assertThat(ANN.appendIf(own, anyKey(2))).isEqualTo("stored 2");
        assertThat(ANN.appendIf(own, anyKey(4))).isEqualTo("ABOVE_END 3");
    }

    @Test
    void staleCacheDoesNotRefuseTheIdOfANewTopic() {
        BOB.append(own);
        value(other.topics().delete(TOPIC));
        Topic again = env.create(TOPIC, 1);

        assertThat(ANN.appendIf(own, inTopic(again))).isEqualTo("stored 0");
        assertThat(ANN.appendIf(own, inTopic(env.topic()))).startsWith("OtherTopic");
    }

    @ParameterizedTest
    @EnumSource(Loss.class)
    void writeWhoseUpdateGetsNoReplyIsStoredOnceAndDoesNotConflictWithItself(Loss loss) {
        faults.lose(StoreCall::isHeadUpdate, 1, loss);

        assertThat(ANN.appendIf(own, sameKey(0))).isEqualTo("stored 0");
        faults.applyLateCalls();
        assertThat(env.head(0).offsets().high()).isOne();
    }

    @Test
    void outcomeThatStaysUnknownIsNoConflict() {
        faults.lose(StoreCall::isHeadUpdate, 1, Loss.LOST_REPLY);
        for (int i = 0; i < UnknownAppendOutcomeChecker.MAX_TRIES; i++) {
            faults.lose(StoreCall::isHeadUpdate, 2 + i, Loss.NO_EFFECT);
        }

        assertThat(ANN.appendIf(own, sameKey(0))).isEqualTo("unknown");
    }

    @Test
    void updateThatLandsAfterTheConflictOfItsRepetitionStoresNothing() {
        List<Supplier<?>> late = new ArrayList<>();
        faults.delayWith(late::add).lose(StoreCall::isHeadUpdate, 1, Loss.LATE).fail(StoreCall::isHeadUpdate);
        TestWrite write = ANN.repeatable("order 9");

        assertThat(write.appendIf(own, sameKey(0))).isEqualTo("unknown");
        ANN.append(other);
        assertThat(write.appendIf(other, sameKey(0))).isEqualTo("CHANGED 0");
        assertThat(late.get(0).get()).isInstanceOf(ConditionalWriteResult.ConditionFailed.class);
        assertThat(env.head(0).offsets().high()).isOne();
    }

    @Test
    void overtakenWriteReadsEachNewRecordOnceAndUploadsOnce() {
        BOB.append(other);
        long batchBytes = env.head(0).sizeBytes();
        AtomicInteger overtaken = new AtomicInteger();
        faults.beforeEach((call, _) -> {
            if (call.isHeadUpdate() && overtaken.incrementAndGet() <= 5) {
                BOB.append(other);
            }
        });
        AtomicLong searched = new AtomicLong();

        assertThat(ANN.appendIf(own, sameKey(0), searched::addAndGet)).isEqualTo("stored 6");
        assertThat(searched).hasValue(6 * batchBytes);
        assertThat(faults.count(CallType.GET_OBJECT)).isEqualTo(6);
        assertThat(faults.count(CallType.PUT_OBJECT)).isOne();
    }

    @Test
    void writeGivesUpAfterTwentyConflictsWithoutPauses() {
        faults.beforeEach((call, _) -> {
            if (call.isHeadUpdate()) {
                BOB.append(other);
            }
        });
        List<Duration> pauses = new ArrayList<>();
        TestProcess process = env.process(
                faults, new RuntimeEnvironment(env.clock(), env.environment().random(), pauses::add, Runnable::run));

        assertThat(ANN.appendIf(process, sameKey(0))).isEqualTo("REQUEST_TIMED_OUT");
        assertThat(faults.calls()).filteredOn(StoreCall::isHeadUpdate).hasSize(20);
        assertThat(pauses).isEmpty();
    }

    @Test
    @Exhaustive
    void checkEndsAfterTheBytesOfOnePageAndNeverPassesARecordThatCounts() {
        IntStream.range(0, 70).forEach(_ -> BOB.sized(1_000_000).append(other));
        ANN.append(other);

        assertThat(ANN.appendIf(own, sameKey(0))).isEqualTo("UNFINISHED 68");
        assertThat(ANN.appendIf(own, sameKey(68))).isEqualTo("CHANGED 70");
    }

    @ParameterizedTest
    @CsvSource({"none, false", "none, true", "current, false", "current, true", "stale, false", "stale, true"})
    void conditionCostsTheSameWritesAndAtMostOneMoreReadIfNothingIsNew(String cache, boolean hasIdempotencyKey) {
        TestWrite write = hasIdempotencyKey ? ANN.repeatable("order 9") : ANN;
        StoreUsage plain = usageOf(write, cache, false);
        StoreUsage conditional = usageOf(write, cache, true);

        assertThat(plain.itemWrites().requests()).as("the batch and the head").isEqualTo(2);
        assertThat(conditional.itemWrites()).isEqualTo(plain.itemWrites());
        assertThat(conditional.objectWrites()).isEqualTo(plain.objectWrites());
        assertThat(conditional.objectReads().gets()).isZero();
        assertThat(conditional.itemReads().queries()).isZero();
        int more = cache.equals("stale") ? 1 : 0;
        assertThat(conditional.itemReads().gets()).isEqualTo(plain.itemReads().gets() + more);
        assertThat(conditional.itemReads().readUnits())
                .isEqualTo(plain.itemReads().readUnits() + more);
        if (!cache.equals("none")) {
            assertThat(plain.itemReads().gets()).isZero();
        }
    }

    /** @param cache what the process knows of the head */
    private static StoreUsage usageOf(TestWrite write, String cache, boolean isConditional) {
        TopicEnvironment fresh = TopicEnvironment.inMemory(1);
        StoreUsageCounter usage = new StoreUsageCounter();
        TestProcess process = new TestProcess(
                new MeteredObjectStore(NewStores.create().objects(), usage),
                new MeteredItemStore(fresh.items(), usage),
                fresh.environment());
        BOB.append(cache.equals("none") ? fresh.process() : process);
        BOB.append(cache.equals("current") ? process : fresh.process());
        StoreUsage before = usage.reading();
        if (isConditional) {
            assertThat(write.appendIf(process, sameKey(2))).isEqualTo("stored 2");
        } else {
            write.append(process);
        }
        return usage.reading().minus(before);
    }

    @Test
    void repetitionAfterPartitionsWereAddedGetsItsFirstOffset() {
        List<TestWrite> writes = IntStream.range(0, 8)
                .mapToObj(
                        i -> TestWrite.of(i == 0 ? "#none" : "key " + i).byKey().repeatable("order " + i))
                .toList();
        writes.forEach(write -> write.appendIf(own, anyKey(writes.indexOf(write))));
        value(other.topics().grow(TOPIC, 5, false));

        assertThat(writes)
                .isNotEmpty()
                .allSatisfy(write -> assertThat(write.appendIf(env.process(), anyKey(0)))
                        .isEqualTo("repeated " + writes.indexOf(write)));
        assertThat(IntStream.range(1, 5)).allMatch(i -> env.head(i).offsets().high() == 0);
    }

    @Test
    void afterPartitionsWereAddedAKeyNeedsOffsetsThatLeaveNoDoubt() {
        BOB.append(own);
        value(other.topics().grow(TOPIC, 3, false));
        TestWrite write = TestWrite.of("eve").byKey();
        int moved = write.record().partitionByKey(3).orElseThrow();

        assertThat(write.appendIf(other, sameKey(0))).contains("Partitions were added");
        assertThat(write.appendIf(other, listed(moved, (moved + 1) % 3))).contains("Partitions were added");
        assertThat(write.appendIf(own, listed(0, 1, 2)))
                .as("with a stale topic")
                .startsWith("stored");
        assertThat(env.head(moved).offsets().high()).isEqualTo(moved == 0 ? 2 : 1);
        assertThat(write.appendIf(other, listed(moved))).startsWith("CHANGED");
        assertThat(ANN.appendIf(other, sameKey(0))).as("with its partition").startsWith("stored");
    }

    private static WriteCondition listed(Integer... partitions) {
        Map<Integer, Long> offsets = new HashMap<>();
        List.of(partitions).forEach(partition -> offsets.put(partition, 0L));
        return new WriteCondition(WriteCondition.Scope.KEY, offsets, Optional.empty(), Optional.empty());
    }

    private static WriteCondition inTopic(Topic topic) {
        return new WriteCondition(WriteCondition.Scope.KEY, Map.of(), Optional.of(0L), Optional.of(topic.id()));
    }

    private void writeInTransaction(long producerId, TestWrite write) {
        value(transactions.produce(
                0,
                BatchWriter.write(
                        List.of(write.record()),
                        CompressionCodec.UNCOMPRESSED,
                        Optional.of(RawBatchBuilder.idAndSequence(producerId, 0, 0)),
                        true)));
    }

    private void configure(String name, String value) {
        value(other.topics().alterConfigs(TOPIC, List.of(TopicConfigChange.set(name, value))));
    }

    private void compact() {
        env.passes(Duration.ofDays(2));
        Set<MaintenanceStepName> steps =
                Set.of(MaintenanceStepName.SEAL, MaintenanceStepName.MERGE, MaintenanceStepName.COMPACT);
        env.maintain(StoreInterceptor.NONE, new MaintenanceRequest(Duration.ofMinutes(1), steps, Set.of(TOPIC)));
    }
}
