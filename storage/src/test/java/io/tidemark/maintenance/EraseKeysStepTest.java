package io.tidemark.maintenance;

import static io.tidemark.maintenance.CompactedTopicEnvironment.DAY;
import static io.tidemark.maintenance.CompactedTopicEnvironment.ORDERS;
import static io.tidemark.maintenance.MaintenanceStepName.ERASE;
import static io.tidemark.maintenance.MaintenanceStepName.MERGE;
import static io.tidemark.maintenance.MaintenanceStepName.SEAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.ErasureRequests;
import io.tidemark.layout.ErasureRequests.ErasureRequest;
import io.tidemark.layout.ErasureRequests.State;
import io.tidemark.layout.KeyFileList;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.PartitionMaintenanceTask;
import io.tidemark.layout.SwapItem;
import io.tidemark.layout.TimeIndexEntry;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.record.ProducerIdAndSequence;
import io.tidemark.record.StoredBatch;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.FaultInjector.Loss;
import io.tidemark.simulation.FaultInjector.Stop;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ForwardingItemStore;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.SilencedLogger;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.TopicConfig;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules of an erasure, one at a time. {@link ErasingTest} searches the bytes, and {@link SwapSimulationTest} mixes all. */
@ResourceLock(SilencedLogger.LOCK)
final class EraseKeysStepTest {
    @RegisterExtension
    static final SilencedLogger LOG = SilencedLogger.of("io.tidemark");

    private static final ProducerEpoch PRODUCER = new ProducerEpoch(7, (short) 0);

    private CompactedTopicEnvironment log = newLog();

    private static CompactedTopicEnvironment newLog() {
        return new CompactedTopicEnvironment(1, "cleanup.policy", "delete", TopicConfig.KEY_INDEX, "true");
    }

    /** Three segments with the offsets 0 to 8. The key k has the offsets 0, 2, 3, 5, 6 and 8. */
    private void fill() {
        for (int i = 0; i < 3; i++) {
            log.append("k=v@" + (30 - i), "other=v@" + (10 + i));
            log.append("k=w@" + (20 + i));
            log.merge();
        }
    }

    private ErasureRequests stored() {
        return ErasureRequests.read(log.items(), log.partition);
    }

    private List<State> states() {
        return stored().requests().stream().map(ErasureRequest::state).toList();
    }

    private void store(List<ErasureRequest> requests) {
        assertThat(ErasureRequests.update(log.items(), log.partition, log.environment(), old -> old.with(requests)))
                .isPresent();
    }

    private MaintenanceReport runDue() {
        return log.runDue(StoreInterceptor.NONE);
    }

    private ResultOrError<Long> request(StoreInterceptor calls) {
        return log.process(calls).erasures().erase(ORDERS, Bytes.utf8("k"), RequestDeadline.NONE);
    }

    private static boolean isNewSegment(StoreCall call) {
        return call.kind() == StoreCall.CallType.BEGIN_OBJECT;
    }

    @ParameterizedTest
    @EnumSource(CompressionCodec.class)
    void nextRunRemovesOnlyTheEarlierRecordsWithExactlyTheKey(CompressionCodec codec) {
        log.append(codec, "k=1@9", "K=v@2", "=keyless@3", "k@4", "kk=v@5", "other=v@6", "other@7", "k=2@8");
        long tombstone = log.erase("k");
        log.append("k=later@1");

        assertThat(runDue().failed()).isEmpty();

        assertThat(log.existingOffsets()).containsExactly(1L, 2L, 4L, 5L, 6L, tombstone, 9L);
        assertThat(log.offsets().cleaned()).isOne();
        log.assertConsistent("after the pass");
    }

    @Test
    void tombstoneStaysForTheDeleteRetentionAndThenNothingIsDue() {
        fill();
        long tombstone = log.erase("k");
        runDue();

        log.live(Duration.ofHours(23));
        assertThat(log.existingOffsets()).containsExactly(1L, 4L, 7L, tombstone);
        assertThat(states()).containsExactly(State.ERASED);
        log.live(Duration.ofHours(2));
        assertThat(log.existingOffsets()).containsExactly(1L, 4L, 7L);
        assertThat(states()).isEmpty();
        log.assertConsistent("at the end");
        log.assertRangesEqualAScan("at the end");
        log.live(DAY.multipliedBy(3));
        assertThat(log.swept().queueEntriesRestored()).isZero();
    }

    @Test
    void tombstoneStaysForEverWithTheLargestDeleteRetention() {
        log.configure("delete.retention.ms", "" + Long.MAX_VALUE);
        log.append("k=v@1");
        log.erase("k");

        log.live(DAY.multipliedBy(2));

        assertThat(log.existingOffsets()).containsExactly(1L);
    }

    @Test
    void timeOfTheAppendNamesTheTombstoneToo() {
        log.append("k=v@1");
        log.configure("message.timestamp.type", "LogAppendTime");
        request(new FaultInjector().beforeEach((_, _) -> log.passes(Duration.ofMillis(1))));

        assertThat(runDue().failed()).isEmpty();

        assertThat(log.existingOffsets()).containsExactly(1L);
    }

    @Test
    void longKeysThatDifferOnlyAtTheirEndAreToldApart() {
        String start = "k".repeat(9_000);
        log.append(start + "1=v@1", start + "2=v@1");
        log.erase(start + "1");

        runDue();

        assertThat(log.existingOffsets()).containsExactly(1L, 2L);
    }

    @Test
    void passWaitsForAnOpenTransactionAndKeepsEachOutcome() {
        String keyOfACommitMarker = "\0\0\0\1";
        log.appendIn(PRODUCER, keyOfACommitMarker + "=committed@1", "other=committed@1");
        long commit = log.end(PRODUCER, true);
        ProducerEpoch second = new ProducerEpoch(8, (short) 0);
        log.appendIn(second, keyOfACommitMarker + "=aborted@1", "other=aborted@1");
        long tombstone = log.erase(keyOfACommitMarker);

        log.live(Duration.ofHours(3));
        assertThat(log.existingOffsets()).containsExactly(0L, 1L, 3L, 4L, tombstone);
        log.passes(Duration.ofHours(1));
        assertThat(runDue().lags().oldestDue()).contains(Duration.ofHours(4));
        long abort = log.end(second, false);
        log.live(Duration.ofHours(1));

        assertThat(log.fetchAll(0, 1 << 20))
                .extracting(record -> record.offset())
                .containsExactly(1L, commit, 4L, tombstone, abort);
        assertThat(log.readFrom(log)).extracting(record -> record.offset()).containsExactly(1L, tombstone);
        log.assertConsistent("after the pass");
    }

    @Test
    void stoppedPassGoesOnInsideAJoinAndKeepsTheTombstoneOfAnEarlierRequest() {
        log.append("k=v@1");
        log.erase("k");
        log.run(Set.of(SEAL, MERGE));
        fill();
        long second = log.erase("k");
        log.run(Set.of(SEAL, MERGE));

        for (int segments = 0; segments < 2; segments++) {
            log.run(
                    new FaultInjector()
                            .beforeFirst(EraseKeysStepTest::isNewSegment, () -> log.passes(Duration.ofMinutes(11))),
                    ERASE);
        }
        assertThat(states()).containsExactly(State.ERASED, State.RUNNING);
        assertThat(log.existingOffsets()).containsExactly(1L, 3L, 5L, 6L, 7L, 8L, 9L, 10L, second);
        for (int i = 0; i < 3; i++) {
            log.run(Set.of(MaintenanceStepName.JOIN));
            log.passes(Duration.ofHours(3));
        }
        assertThat(log.segments()).hasSize(1);
        log.run(Set.of(ERASE));

        assertThat(log.existingOffsets()).containsExactly(1L, 3L, 6L, 9L, second);
        log.live(DAY.multipliedBy(2));
        assertThat(log.existingOffsets()).containsExactly(3L, 6L, 9L);
    }

    @Test
    void resumedPassDoesNotReadItsFinishedSegmentsAgain() {
        fill();
        log.erase("k");
        log.run(Set.of(SEAL, MERGE));
        log.run(
                new FaultInjector()
                        .beforeFirst(EraseKeysStepTest::isNewSegment, () -> log.passes(Duration.ofMinutes(11))),
                ERASE);
        String finished = log.segments().get(0).objectKey(log.partition);
        FaultInjector calls = new FaultInjector();

        log.run(calls, ERASE);

        assertThat(calls.calls()).filteredOn(EraseKeysStepTest::isNewSegment).hasSize(2);
        assertThat(calls.calls()).noneMatch(call -> call.key().equals(finished));
    }

    @Test
    void nextPassWaitsTenTimesAsLongAsTheLastOneRanWithoutALag() {
        log.append("k=v@1", "other=v@1");
        log.erase("k");
        log.run(Set.of(SEAL, MERGE));
        log.run(
                new FaultInjector()
                        .beforeFirst(EraseKeysStepTest::isNewSegment, () -> log.passes(Duration.ofMinutes(9))),
                ERASE);
        log.erase("other");
        runDue();

        log.passes(Duration.ofMinutes(89));
        assertThat(log.run(Set.of(ERASE)).lags().oldestDue()).isEmpty();
        assertThat(states()).containsExactly(State.ERASED, State.WAITING);
        log.passes(Duration.ofMinutes(11));
        runDue();
        assertThat(states()).containsExactly(State.ERASED, State.ERASED);
    }

    @Test
    void damagedSegmentStopsThePassAndItsLagGrows() {
        fill();
        log.damageObject(log.segments().get(1).objectKey(log.partition), 70);
        log.erase("k");
        log.passes(Duration.ofHours(1));
        runDue();

        // Each failed run renews the entry in the queue, so that alone shows about an hour.
        for (int hours = 2; hours <= 3; hours++) {
            log.passes(Duration.ofHours(1));
            MaintenanceReport report = runDue();

            assertThat(report.failed()).anyMatch(failure -> failure.step().orElseThrow() == ERASE);
            assertThat(report.lags().oldestDue()).contains(Duration.ofHours(hours));
        }
    }

    /** A restored table can have a request for an offset that another record takes. */
    @ParameterizedTest
    @ValueSource(strings = {"other@6", "other=value@5", "@5"})
    void requestForAnotherRecordFailsOnceAndErasesNothing(String record) {
        log.append("other=v@1", "k=v@1");
        log.append(record);
        long tombstone = log.erase("k");
        store(List.of(
                new ErasureRequest(2, 5, 0, log.clock().millis()),
                stored().requests().get(0)));
        log.passes(Duration.ofSeconds(1));

        assertThat(runDue().failed()).singleElement().asString().contains("offsets [2]");
        log.live(Duration.ofHours(1));

        assertThat(log.existingOffsets()).containsExactly(0L, 2L, tombstone);
        assertThat(states()).containsExactly(State.FAILED, State.ERASED);
        log.passes(DAY.multipliedBy(30));
        log.live(Duration.ofHours(1));
        assertThat(states()).isEmpty();
        assertThat(log.existingOffsets()).containsExactly(0L, 2L);
    }

    /** After a restore, a request can name an offset that now has an earlier record of the same key. */
    @ParameterizedTest
    @CsvSource({"k=v@1, 1", "k@1, -1"})
    void recordAtTheOffsetOfARequestFromAnotherHistoryIsErasedToo(String record, long next) {
        log.append(record);
        store(List.of(new ErasureRequest(0, 5, next, log.clock().millis())));
        long tombstone = log.erase("k");

        runDue();

        assertThat(log.existingOffsets()).containsExactly(tombstone);
    }

    @Test
    void finishedRequestFromAnotherHistoryRemovesNoRecord() {
        log.append("other@1");
        store(List.of(new ErasureRequest(0, 5, 1, log.clock().millis())));
        log.erase("k");

        log.live(DAY.multipliedBy(2));

        assertThat(states()).isEmpty();
        assertThat(log.existingOffsets()).containsExactly(0L);
    }

    @Test
    void newRequestReplacesOneFromAnotherHistoryAtItsOffset() {
        log.append("k=v@1");
        store(List.of(new ErasureRequest(1, 5, 2, log.clock().millis())));

        log.erase("k");

        assertThat(states()).containsExactly(State.WAITING);
    }

    @Test
    void requestNamesOnlyASingleRecordWithoutAProducerAtItsOffsetAndTime() {
        NewRecord tombstone = new NewRecord(5, Optional.of(Bytes.utf8("k")), Optional.empty(), List.of());
        Bytes one = BatchWriter.plain(List.of(tombstone), Optional.empty());
        Bytes two = BatchWriter.plain(List.of(tombstone, tombstone), Optional.empty());
        Bytes ofAProducer =
                BatchWriter.plain(List.of(tombstone), Optional.of(new ProducerIdAndSequence(7, (short) 0, 0)));
        ErasureRequest request = new ErasureRequest(3, 5, 0, 5);

        assertThat(request.isTombstoneBatch(StoredBatch.at(3, one))).isTrue();
        assertThat(List.of(StoredBatch.at(2, two), StoredBatch.at(3, two), StoredBatch.at(3, ofAProducer)))
                .noneMatch(request::isTombstoneBatch);
    }

    @Test
    void lateRunNeitherLowersTheProgressOfARequestNorChangesItsOutcome() {
        ErasureRequest atItsTombstone = new ErasureRequest(3, 5, 3, 5);
        ErasureRequest erased = atItsTombstone.cleanBelow(4, 6);
        ErasureRequest failed = atItsTombstone.failed(6);

        assertThat(List.of(atItsTombstone, erased, failed))
                .map(ErasureRequest::state)
                .containsExactly(State.RUNNING, State.ERASED, State.FAILED);
        assertThat(atItsTombstone.cleanBelow(2, 7)).isEqualTo(atItsTombstone);
        assertThat(erased.failed(7)).isEqualTo(erased);
        assertThat(failed.cleanBelow(4, 7)).isEqualTo(failed);
    }

    @Test
    void requestWaitsUntilItsTombstoneIsInASegment() {
        log.append("k=v@1");
        log.merge();
        log.erase("k");

        log.run(Set.of(ERASE));

        assertThat(states()).containsExactly(State.WAITING);
    }

    @Test
    void requestAtTheLogStartRemovesItsTombstone() {
        log.append("k=v@1");
        log.deleteBefore(log.erase("k"));

        log.live(DAY.multipliedBy(2));

        assertThat(log.existingOffsets()).isEmpty();
    }

    @Test
    void tombstonesInTwoSegmentsThatExpireTogetherBothGo() {
        log.append("k=v@1", "other=v@1", "stays=v@1");
        for (String key : List.of("k", "other")) {
            log.erase(key);
            log.run(Set.of(SEAL, MERGE));
        }
        log.run(Set.of(ERASE));
        assertThat(log.segments()).hasSize(2);
        log.passes(DAY.multipliedBy(2));

        log.run(Set.of(ERASE));

        assertThat(log.existingOffsets()).containsExactly(2L);
    }

    /** The sweep stops a swap in this way. The first write stores the item, and the last one removes the tombstone. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void swapThatIsRefusedIsRepeatedBeforeTheRequestGoesOn(int write) {
        log.configure("delete.retention.ms", "0");
        log.append("k=v@1", "stays=v@1");
        log.erase("k");
        log.run(Set.of(SEAL, MERGE));
        AtomicInteger writes = new AtomicInteger();
        FaultInjector calls = new FaultInjector().beforeEach((call, _) -> {
            if (call.isWrite() && call.key().endsWith(" C") && writes.incrementAndGet() == write) {
                SwapItem.read(log.items(), log.partition).write(log.items(), log.partition, new Random(9));
            }
        });

        assertThat(log.run(calls, ERASE).skipped()).hasSize(1);
        log.live(Duration.ofHours(2));

        assertThat(log.existingOffsets()).containsExactly(1L);
        assertThat(states()).isEmpty();
    }

    /** The key files have the hash of the key until they are built again. */
    @Test
    void requestDoesNotEndIfAnotherRunWritesTheListOfKeyFilesFirst() {
        log.append("k=v@1", "stays=v@1");
        log.erase("k");
        log.live(Duration.ofHours(2));
        log.passes(DAY);
        FaultInjector calls = new FaultInjector()
                .beforeFirst(call -> call.isWrite() && call.key().endsWith(" K"), () -> {
                    KeyFileList list = KeyFileList.read(log.items(), log.partition);
                    new KeyFileList(list.topic(), list.merged(), List.of(), list.stored())
                            .write(log.items(), log.partition);
                });

        assertThat(log.run(calls, ERASE).skipped()).hasSize(1);

        assertThat(states()).containsExactly(State.ERASED);
    }

    @Test
    void requestBelowTheLogStartEnds() {
        log.append("k=v@1");
        log.erase("k");
        log.append("k=later@1");
        log.deleteBefore(2);

        assertThat(runDue().failed()).isEmpty();

        assertThat(states()).isEmpty();
        assertThat(log.existingOffsets()).containsExactly(2L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void requestWhoseTombstoneACompactionHasRemovedEndsWithoutAFailure(boolean compactionStops) {
        log.append("k=v@1");
        log.erase("k");
        log.merge();
        log.append("k=later@1");
        log.merge();
        log.setPolicy("compact");
        log.run(new FaultInjector().fail(call -> compactionStops && call.isHeadUpdate()), MaintenanceStepName.COMPACT);
        assertThat(log.existingOffsets()).containsExactly(2L);
        assertThat(log.offsets().cleaned()).isEqualTo(compactionStops ? 0 : 3);

        log.live(DAY.multipliedBy(2));

        assertThat(states()).isEmpty();
        assertThat(log.existingOffsets()).containsExactly(2L);
    }

    @Test
    void laterCompactionBringsNoDeletedKeyBack() {
        log.append("deleted=v@1", "k=v@1");
        log.merge();
        log.append("deleted@2", "stays=v@2");
        log.erase("k");
        log.live(DAY.multipliedBy(2));

        log.setPolicy("compact");
        log.live(DAY.multipliedBy(3));

        assertThat(log.existingOffsets()).containsExactly(3L);
    }

    @Test
    void timeIndexGetsTheLocationsOfTheNewSegment() {
        log.append("other=v@1", "k=v@2", "other=v@3");
        log.merge();
        log.live(Duration.ofHours(1));
        log.erase("k");

        runDue();

        LogSegment first = log.segments().get(0);
        assertThat(log.itemsOf(log.partition))
                .filteredOn(entry -> entry.key().sortKey().startsWith("I"))
                .anyMatch(entry ->
                        TimeIndexEntry.decode(entry.key(), entry.item()).hasLocationsIn(first));
    }

    /** The maintenance of 0.9.0 takes the entries of the queue, and sees nothing to do. */
    @Test
    void sweepQueuesAPartitionThatHasErasureRequests() {
        log.append("k=v@1");
        log.merge();
        log.erase("k");
        log.run(Set.of(
                SEAL, MERGE, MaintenanceStepName.JOIN, MaintenanceStepName.INDEX_KEYS, MaintenanceStepName.ADD_PLACES));
        log.scan().keySet().stream()
                .filter(key -> key.sortKey().startsWith("due#"))
                .forEach(key -> log.items().delete(key, List.of()));

        assertThat(log.swept().queueEntriesRestored()).isOne();
        log.passes(PartitionMaintenanceTask.STEP);
        runDue();

        assertThat(log.existingOffsets()).containsExactly(1L);
    }

    @Test
    void partitionWithoutAnErasureCostsNoRequestAndANullValueErasesNothing() {
        log.append("k=v@1", "k@2");
        FaultInjector calls = new FaultInjector();

        for (int day = 0; day < 3; day++) {
            log.passes(Duration.ofHours(25));
            log.runDue(calls);
        }

        assertThat(calls.calls()).isNotEmpty().noneMatch(call -> call.isFor(ErasureRequests.key(log.partition)));
        assertThat(log.existingOffsets()).containsExactly(0L, 1L);
        assertThat(log.offsets().cleaned()).isZero();
    }

    @Test
    void requestAboveTheLimitIsRefusedWithoutATombstone() {
        store(LongStream.range(0, ErasureRequests.MAX_REQUESTS - 1)
                .mapToObj(i -> new ErasureRequest(100 + i, 1, 0, 1))
                .toList());
        assertThat(request(StoreInterceptor.NONE)).isEqualTo(ResultOrError.of(0L));

        assertThat(request(StoreInterceptor.NONE)).asString().contains("2000 unfinished erasures");
        assertThat(log.offsets().high()).isOne();
    }

    @Test
    void requestFailsIfOthersReachTheLimitAfterItsCheck() {
        FaultInjector calls = new FaultInjector()
                .beforeFirst(
                        StoreCall::isHeadUpdate,
                        () -> store(LongStream.range(0, ErasureRequests.MAX_REQUESTS)
                                .mapToObj(i -> new ErasureRequest(100 + i, 1, 0, 1))
                                .toList()));

        assertThat(request(calls)).asString().contains("2000 unfinished erasures");
    }

    @ParameterizedTest
    @CsvSource({"true, UNKNOWN_TOPIC_OR_PARTITION", "false, KAFKA_STORAGE_ERROR"})
    void requestSaysAtOnceWhyTheHeadIsGoneAfterTheTombstone(boolean isDeleted, String error) {
        ItemKey head = PartitionHead.key(log.partition);
        FaultInjector calls = new FaultInjector();
        AtomicInteger callsUntilLoss = new AtomicInteger();
        calls.afterEach(call -> {
            if (call.isHeadUpdate() && callsUntilLoss.compareAndSet(0, calls.count())) {
                if (isDeleted) {
                    log.process().topics().delete(ORDERS.topic());
                }
                log.items().delete(head, List.of());
            }
        });

        assertThat(request(calls)).asString().contains(error).doesNotContain("other requests");
        assertThat(calls.calls().stream().skip(callsUntilLoss.get()))
                .filteredOn(call -> call.isFor(head))
                .hasSize(1);
        assertThat(states()).isEmpty();
    }

    /** Maintenance looks for requests only if the head announces them. */
    @Test
    void requestFailsIfTheHeadDoesNotTakeItsAnnouncement() {
        ItemStore refusing = new ForwardingItemStore(log.items()) {
            @Override
            public ConditionalWriteResult<Item> update(ItemKey key, ItemUpdate update) {
                return update.equals(log.head(log.partition).raiseErased(1))
                        ? new ConditionalWriteResult.ConditionFailed<>(get(key))
                        : super.update(key, update);
            }
        };

        assertThat(new TestProcess(log.objects(), refusing, log.environment())
                        .erasures()
                        .erase(ORDERS, Bytes.utf8("k"), RequestDeadline.NONE))
                .asString()
                .contains("Send the request again");
        assertThat(states()).isEmpty();
    }

    @Test
    @Exhaustive
    void requestsThatMeetAreBothStored() {
        for (int at = 1; ; at++) {
            log = newLog();
            log.append("k=v@1", "other=v@1", "stays=v@1");
            FaultInjector calls = new FaultInjector()
                    .beforeCall(
                            at,
                            () -> CompactedTopicEnvironment.value(
                                    log.process().erasures().erase(ORDERS, Bytes.utf8("other"), RequestDeadline.NONE)));
            assertThat(request(calls)).isInstanceOf(ResultOrError.Success.class);
            if (!calls.triggered()) {
                assertThat(at).isGreaterThan(8);
                return;
            }

            assertThat(log.offsets().erased()).isEqualTo(5);
            runDue();
            assertThat(log.existingOffsets()).as("call %d", at).containsExactly(2L, 3L, 4L);
        }
    }

    @ParameterizedTest
    @EnumSource(Loss.class)
    @Exhaustive
    void repeatedRequestErasesAfterAFailureOfAnyCall(Loss loss) {
        for (int at = 1; ; at++) {
            log = newLog();
            log.append("k=v@1", "stays=v@1");
            FaultInjector calls = new FaultInjector().lose(at, loss);
            if (request(calls) instanceof ResultOrError.Failure) {
                CompactedTopicEnvironment.value(request(StoreInterceptor.NONE));
            }
            calls.applyLateCalls();

            log.live(Duration.ofHours(27));

            assertThat(log.existingOffsets()).as("call %d", at).containsExactly(1L);
            assertThat(states()).isEmpty();
            if (!calls.triggered()) {
                return;
            }
        }
    }

    @ParameterizedTest
    @EnumSource(Stop.class)
    @Exhaustive
    void nextRunsCompleteTheErasureAfterACrashAtAnyCall(Stop stop) {
        atEachCall(at -> {
            try {
                log.run(new FaultInjector().stopAt(at, stop), ERASE);
            } catch (StoreUnavailableException stopped) {
                assertThat(stopped).hasMessageContaining("call");
            }
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"erase", "join", "compact"})
    @Exhaustive
    void anotherRunAtAnyCallChangesNothingElse(String step) {
        atEachCall(at -> {
            FaultInjector calls = new FaultInjector().beforeCall(at, () -> {
                log.setPolicy(step.equals("compact") ? "compact" : "delete");
                log.run(Set.of(MaintenanceStepName.parse(step).orElseThrow()));
            });
            assertThat(log.run(calls, ERASE).failed()).as("call %d", at).isEmpty();
        });
    }

    /** One run makes the pass, and removes the tombstone too. */
    private void atEachCall(Consumer<Integer> disturbedRun) {
        FaultInjector counted = new FaultInjector();
        prepareOneRun();
        log.run(counted, ERASE);
        assertThat(states()).isEmpty();
        for (int at = 1; at <= counted.count(); at++) {
            prepareOneRun();
            disturbedRun.accept(at);
            log.assertConsistent("after call " + at);

            log.live(Duration.ofHours(2));

            assertThat(log.existingOffsets()).as("call %d", at).containsExactly(1L, 3L, 5L, 7L);
            assertThat(states()).isEmpty();
            log.assertConsistent("at rest, call " + at);
        }
    }

    private void prepareOneRun() {
        log = newLog();
        log.configure("delete.retention.ms", "0");
        for (int i = 0; i < 4; i++) {
            log.append("k=v@" + (9 - i), "other" + i + "=v@" + i);
            log.merge();
        }
        // A later join finds the segments settled.
        log.run(Set.of(MaintenanceStepName.JOIN, MaintenanceStepName.INDEX_KEYS));
        log.passes(Duration.ofHours(3));
        log.erase("k");
        log.run(Set.of(SEAL, MERGE));
    }
}
