package io.tidemark.ops.repair;

import static io.tidemark.ops.repair.RestorableLog.LARGE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.Bytes;
import io.tidemark.common.RequestDeadline;
import io.tidemark.layout.AbortedTransaction;
import io.tidemark.layout.ErasureRequests;
import io.tidemark.layout.KeyFileList;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.OpenTransactions;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.StoreLayout;
import io.tidemark.layout.TableIdItem;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.maintenance.MergeCommit;
import io.tidemark.maintenance.compaction.SegmentSwapper;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.LogIterator;
import io.tidemark.producer.ProducerAndTransactionNumber;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.record.ProducerIdAndSequence;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.TransactionMarker;
import io.tidemark.record.TransactionResult;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.simulation.TransactionWritingProcess;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ObjectStore;
import io.tidemark.store.SilencedLogger;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoredObject;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.DroppedOffsets;
import io.tidemark.topic.SegmentCompression;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@ResourceLock(SilencedLogger.LOCK)
final class LogRepairTest {
    @RegisterExtension
    static final SilencedLogger LOG = SilencedLogger.of("io.tidemark");

    private static final Optional<RestorableLog> ALONE = Optional.empty();
    private static final int BLOCK = LogSegment.BLOCK_SIZE_BYTES;

    private final RestorableLog live = new RestorableLog(1, "delete");
    private final Optional<RestorableLog> fromLive = Optional.of(live);

    LogRepairTest() {
        live.adopt();
    }

    /** Returns the table of three days before. Its offsets 0 to 9 are merged, and the object of offset 10 is gone. */
    private RestorableLog fridaysTable() {
        IntStream.range(0, 10).forEach(i -> live.append(10, "k" + i));
        live.merge();
        live.append(LARGE, "k1");
        RestorableLog restored = live.restoreAs("restored");
        live.append(LARGE, "later");
        live.live(4);
        assertThat(restored.audit().text()).contains("OBJECT_IS_COMPLETE", "tidemark repair");
        return restored;
    }

    private static List<String> lossesOf(List<RepairPlan> plans) {
        return plans.stream()
                .flatMap(plan -> plan.losses().stream())
                .map(loss -> loss.firstOffset() + "-" + loss.lastOffset())
                .toList();
    }

    private static void assertRefused(RestorableLog log, Optional<RestorableLog> old, String reason) {
        assertThatThrownBy(() -> log.plans(old))
                .isInstanceOf(RepairException.class)
                .hasMessageContaining(reason);
    }

    @Test
    void repairRaisesARestoredTableOfLayout2ButItsSurveyDoesNot() {
        live.env.storeLayout2(true);
        RestorableLog restored = fridaysTable();
        live.env.nameLayout(2);
        restored.env.nameLayout(2);
        assertThat(restored.plans(fromLive)).hasSize(1);
        assertThat(StoreLayout.read(restored.env.items())).isEqualTo(2);

        assertThat(restored.repair(fromLive).get(0).losses()).isEmpty();

        assertThat(StoreLayout.read(restored.env.items())).isEqualTo(5);
        assertThat(StoreLayout.read(live.env.items())).isEqualTo(2);
        assertThat(restored.records()).isEqualTo(live.records().subList(0, 11));
        restored.assertSound();
    }

    @Test
    void unmergedWriteComesFromTheOldTableWhichIsNotChanged() {
        RestorableLog restored = fridaysTable();
        Map<ItemKey, Item> oldItems = live.env.scan();

        RepairPlan plan = restored.repair(fromLive).get(0);

        assertThat(plan.recoveredRecords()).isEqualTo(1);
        assertThat(plan.losses()).isEmpty();
        assertThat(restored.records()).isEqualTo(live.records().subList(0, 11));
        assertThat(restored.head().offsets().cleaned()).isZero();
        restored.assertSound();
        assertThat(live.env.scan()).isEqualTo(oldItems);
        assertThat(live.maintain(StoreInterceptor.NONE).failed())
                .as("the bucket has its owner")
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void lostTombstoneFailsItsErasureUnlessItWasTheFirstRecord(boolean hasEarlierRecord) {
        String key = "k".repeat(LARGE);
        if (hasEarlierRecord) {
            live.append(10, key);
            live.merge();
        }
        long tombstone = TestEnvironment.value(
                live.process().erasures().erase(RestorableLog.ORDERS, Bytes.utf8(key), RequestDeadline.NONE));
        live.append(10, "later");
        ObjectStore bucket = live.bucket(StoreInterceptor.NONE);
        bucket.delete(
                bucket.list("data/", "", 100).stream().map(StoredObject::key).toList());

        RepairPlan plan = live.repair(ALONE).get(0);

        assertThat(plan.failedErasures()).isEqualTo(hasEarlierRecord ? List.of(tombstone) : List.of());
        assertThat(live.maintain(StoreInterceptor.NONE).failed()).hasSize(hasEarlierRecord ? 1 : 0);
        assertThat(ErasureRequests.read(live.env.items(), live.partition).in(ErasureRequests.State.FAILED))
                .hasSize(hasEarlierRecord ? 1 : 0);
        assertThat(live.records()).hasSize(hasEarlierRecord ? 2 : 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void erasureThatTheOldTableHasFinishedFailsOnlyIfARecordOfTheKeyIsLeft(boolean isLeft) {
        String key = "k".repeat(LARGE);
        live.append(10, "before");
        live.merge();
        live.append(10, key, "other");
        live.merge();
        String segment = live.rangeAt(1).orElseThrow().inObject().orElseThrow().key();
        Bytes content = live.env.objects().get(segment, 0, 1 << 20).orElseThrow();
        TestEnvironment.value(
                live.process().erasures().erase(RestorableLog.ORDERS, Bytes.utf8(key), RequestDeadline.NONE));
        RestorableLog restored = live.restoreAs("restored");
        live.live(8);
        if (isLeft) {
            live.env.objects().putIfAbsent(segment, content);
        }

        RepairPlan plan = restored.repair(fromLive).get(0);
        restored.adopt();

        assertThat(plan.failedErasures()).hasSize(isLeft ? 1 : 0);
        assertThat(restored.maintain(StoreInterceptor.NONE).failed()).hasSize(isLeft ? 1 : 0);
        assertThat(restored.offsets()).isEqualTo(isLeft ? List.of(0L, 1L, 2L) : List.of(0L, 2L));
        restored.live(2);
        assertThat(ErasureRequests.read(restored.env.items(), restored.partition)
                        .requests())
                .hasSize(isLeft ? 1 : 0);
    }

    @Test
    void surveyWritesNothingAndFindsNothingInASoundLog() {
        RestorableLog restored = fridaysTable();
        FaultInjector calls = new FaultInjector();

        assertThat(restored.repairer(fromLive, calls).survey(_ -> {}).plans()).hasSize(1);
        assertThat(live.repairer(ALONE, calls).survey(_ -> {}).plans()).isEmpty();

        assertThat(calls.calls()).isNotEmpty().noneMatch(StoreCall::isWrite);
    }

    @Test
    void blockOfTheOldTableIsReadOnceForAllItsHoles() {
        IntStream.range(0, 40).forEach(_ -> live.append(LARGE, "k"));
        RestorableLog restored = live.restoreAs("restored");
        live.live(4);
        FaultInjector calls = new FaultInjector();

        assertThat(restored.repairer(fromLive, calls)
                        .survey(_ -> {})
                        .plans()
                        .get(0)
                        .recoveredRecords())
                .isEqualTo(40);

        assertThat(calls.calls())
                .filteredOn(call -> call.key().endsWith(".log.zst"))
                .hasSize(1);
    }

    @Test
    void recordsThatTheOldTableHasDeletedAreLostAlthoughItHasTheirBytes() {
        live.append(LARGE, "a", "b", "c");
        live.append(LARGE, "d");
        RestorableLog restored = live.restoreAs("restored");
        live.live(4);
        live.deleteBefore(2);

        List<RepairPlan> plans = restored.repair(fromLive);

        assertThat(lossesOf(plans)).containsExactly("0-1");
        assertThat(restored.low()).isZero();
        assertThat(restored.offsets()).containsExactly(2L, 3L);
        restored.assertSound();
    }

    @Test
    void topicThatTheOldTableHasDeletedIsLost() {
        RestorableLog restored = fridaysTable();
        TestEnvironment.value(live.process().topics().delete(RestorableLog.ORDERS.topic()));

        assertThat(lossesOf(restored.repair(fromLive))).containsExactly("10-10");
        restored.assertSound();
    }

    @Test
    void restoreOfTheLastSecondServesAsTheOldTable() {
        RestorableLog restored = fridaysTable();

        assertThat(lossesOf(restored.repair(Optional.of(live.restoreAs("last-second")))))
                .isEmpty();
        assertThat(restored.offsets()).hasSize(11);
    }

    @Test
    void tableThatHasAdoptedTheBucketSinceIsRefusedAndSoIsItsPredecessor() {
        RestorableLog restored = fridaysTable();
        RestorableLog successor = live.restoreAs("successor");
        successor.adopt();

        assertRefused(restored, Optional.of(successor), "a different history");
        assertRefused(restored, fromLive, "refers to the table successor");
    }

    @Test
    void restoredTableWithoutAnIdIsAcceptedOnlyFromTheFirstOwner() {
        RestorableLog restored = fridaysTable();
        restored.env.items().delete(TableIdItem.KEY, List.of());
        assertThat(restored.plans(fromLive)).hasSize(1);

        RestorableLog successor = live.restoreAs("successor");
        successor.adopt();

        assertRefused(restored, Optional.of(successor), "a different history");
    }

    @Test
    void sameRecordThatWasWrittenToTheRestoredTableIsAnotherHistory() {
        RestorableLog restored = live.restoreAs("restored");
        List<NewRecord> same = List.of(live.record("k", LARGE));
        live.append(same);
        live.live(2);
        restored.append(same);
        restored.lose(0);

        assertRefused(restored, fromLive, "stored earlier");
    }

    @ParameterizedTest
    @CsvSource({
        "5001,  0,  0, 0, a different size",
        "5000,  1,  0, 0, earlier timestamps",
        "5000,  0, -1, 0, later timestamps",
        "5000, -1,  0, 0, different timestamps",
        "5000,  0,  1, 0, different timestamps",
        "5000,  0,  0, 1, different offsets"
    })
    void batchThatDiffersFromTheReferenceIsAnotherHistory(
            int size, int earlier, int earlierLast, int more, String reason) {
        RestorableLog restored = live.restoreAs("restored");
        restored.append(List.of(record(LARGE, 100), record(LARGE, 200)));
        restored.lose(0);
        live.passes(Duration.ofSeconds(1));
        live.append(List.of(record(size, 100 - earlier), record(LARGE, 200 - earlierLast), record(1, 150))
                .subList(0, 2 + more));

        assertRefused(restored, fromLive, reason);
    }

    private static NewRecord record(int valueBytes, long timestampMs) {
        return new NewRecord(
                timestampMs, Optional.of(Bytes.utf8("k")), Optional.of(Bytes.utf8("w".repeat(valueBytes))), List.of());
    }

    @Test
    void oldTableThatEndsEarlierIsRefused() {
        live.append(LARGE, "a");
        RestorableLog earlier = live.restoreAs("earlier");
        live.append(LARGE, "b");
        live.lose(1);

        assertRefused(live, Optional.of(earlier), "ends before");
    }

    @Test
    void bucketThatNeverBelongedToTheTableIsRefused() {
        live.append(LARGE, "a");
        LogRepair withEmptyBucket = new LogRepair(
                EmbeddedStore.inMemory().objects(),
                live.table(StoreInterceptor.NONE),
                Optional.empty(),
                false,
                live.environment());

        assertThatThrownBy(() -> withEmptyBucket.survey(_ -> {})).hasMessageContaining("Check both names");
    }

    @Test
    void bucketThatDoesNotAnswerLosesNothing() {
        live.append(LARGE, "a");
        LogRepair repair =
                live.repairer(ALONE, new FaultInjector().fail(call -> call.key().startsWith("data/")));

        assertThatThrownBy(() -> repair.survey(_ -> {})).isInstanceOf(StoreUnavailableException.class);
    }

    @Test
    void smallObjectsThatAreMergedAndSweptDuringTheSurveyAreNotLost() {
        IntStream.range(0, 3).forEach(_ -> live.append(10, "k"));
        FaultInjector calls = new FaultInjector()
                .beforeFirst(call -> call.isForObjects() && !call.key().contains("owner"), () -> live.live(4));

        assertThat(live.repairer(ALONE, calls).survey(_ -> {}).plans()).isEmpty();
        assertThat(calls.triggered()).isTrue();
    }

    @Test
    void missingItemIsAProblemAndNoLoss() {
        live.append(10, "a");
        live.merge();
        live.env.items().delete(LogSegment.key(live.partition, 0), List.of());

        LogRepair.Survey survey = live.repairer(ALONE, StoreInterceptor.NONE).survey(_ -> {});

        assertThat(survey.plans()).isEmpty();
        assertThat(survey.problems()).singleElement().asString().startsWith("orders-0: no item");
    }

    @Test
    void lossThatWasNotShownIsNotGivenUp() {
        IntStream.range(0, 3).forEach(_ -> live.append(LARGE, "k"));
        live.lose(2);
        RepairPlan shown = live.plans(ALONE).get(0);
        live.lose(1);

        assertThatThrownBy(() -> live.repairer(ALONE, StoreInterceptor.NONE).repair(shown))
                .hasMessageContaining("has lost more records");
        assertThat(live.head().offsets().merged()).isZero();
    }

    @Test
    void processThatWasSuspendedCommitsNoSegment() {
        IntStream.range(0, 2).forEach(_ -> live.append(LARGE, "k"));
        live.lose(1);
        RepairPlan plan = live.plans(ALONE).get(0);
        FaultInjector calls = new FaultInjector()
                .beforeFirst(
                        call -> call.isWrite() && call.key().endsWith(".log.zst"),
                        () -> live.passes(Duration.ofDays(2)));

        assertThatThrownBy(() -> live.repairer(ALONE, calls).repair(plan)).hasMessageContaining("over an hour");
        assertThat(live.head().offsets().merged()).isZero();
    }

    @Test
    void damagedBlockCostsOnlyItself() {
        IntStream.range(0, 3).forEach(i -> live.append(BLOCK, "k" + i));
        live.merge();
        live.damage(1);

        assertThat(lossesOf(live.repair(ALONE))).containsExactly("1-1");

        assertThat(live.offsets()).containsExactly(0L, 2L);
        assertThat(live.head().offsets().cleaned()).isEqualTo(1);
        live.assertSound();
    }

    @Test
    void damagedBlockBelowTheLogStartIsDroppedWithoutALoss() {
        IntStream.range(0, 3).forEach(i -> live.append(BLOCK, "k" + i));
        live.merge();
        live.damage(0);
        live.deleteBefore(1);

        assertThat(live.repair(ALONE))
                .singleElement()
                .extracting(RepairPlan::lostRecords)
                .isEqualTo(0L);
        live.assertSound();
    }

    @Test
    void laterCompactionBringsNoDeletedKeyBack() {
        live.append(10, "a", "deleted");
        live.append(-1, "deleted");
        live.append(LARGE, "lost");
        live.append(10, "b");
        live.lose(3);
        live.repair(ALONE);

        live.setPolicy("compact");
        live.live(3);

        assertThat(live.offsets()).containsExactly(0L, 4L);
    }

    /** A merge has stored its segment, and stopped before it updated the head. */
    private LogSegment stopMerge() {
        IntStream.range(0, 3).forEach(_ -> live.append(LARGE, "k"));
        live.passes(Duration.ofHours(25));
        live.run(StoreInterceptor.NONE, MaintenanceStepName.SEAL);
        live.run(new FaultInjector().fail(StoreCall::isHeadUpdate), MaintenanceStepName.MERGE);
        return MergeCommit.findUncommitted(live.env.items(), live.partition, 0).orElseThrow();
    }

    @Test
    void segmentOfAStoppedMergeWhoseObjectIsGoneIsWrittenAgain() {
        live.env.objects().delete(List.of(stopMerge().objectKey(live.partition)));
        assertThat(live.audit().text()).contains("OBJECT_IS_COMPLETE");

        assertThat(lossesOf(live.repair(ALONE))).isEmpty();

        live.live(2);
        assertThat(live.offsets()).containsExactly(0L, 1L, 2L);
        live.assertSound();
    }

    @Test
    void soundSegmentOfAStoppedMergeSavesTheRecordsOfLostBatches() {
        assertThat(stopMerge().lastOffset()).isEqualTo(2);
        live.lose(0);

        live.repair(ALONE);

        assertThat(live.offsets()).containsExactly(0L, 1L, 2L);
    }

    @Test
    void committedSwapSavesTheFirstRecordsOfItsLostSegments() {
        for (int segment = 0; segment < 2; segment++) {
            live.append(10, "k");
            live.merge();
        }
        ItemStore items = live.env.items();
        List<LogSegment> segments = new ArrayList<>();
        LogIterator.ofSegments(items, live.partition, 0, 2).forEachRemaining(segments::add);
        ItemStore stopping = live.env.items(
                new FaultInjector().fail(call -> call.isWrite() && call.key().contains("S#")));
        SegmentSwapper join = SegmentSwapper.open(
                stopping, live.env.objects(), live.environment(), live.partition, SegmentCompression.ZSTD);
        assertThatThrownBy(() -> join.swap(segments, join.copy(segments, 0), join.state()))
                .isInstanceOf(StoreUnavailableException.class);
        live.lose(0);

        assertThat(live.repair(ALONE)).hasSize(1);

        assertThat(live.offsets()).containsExactly(0L, 1L);
    }

    /** A reader from the log start skips the second segment. One that begins in it finds its item. */
    @Test
    void swapIsFinishedIfASegmentThatItHasCoveredIsGone() {
        for (int segment = 0; segment < 2; segment++) {
            live.append(10, "k");
            live.merge();
        }
        List<LogSegment> segments = new ArrayList<>();
        LogIterator.ofSegments(live.env.items(), live.partition, 0, 2).forEachRemaining(segments::add);
        String second = LogSegment.key(live.partition, 1).sortKey();
        ItemStore stopping = live.env.items(
                new FaultInjector().fail(call -> call.isWrite() && call.key().contains(second)));
        SegmentSwapper join = SegmentSwapper.open(
                stopping, live.env.objects(), live.environment(), live.partition, SegmentCompression.ZSTD);
        assertThatThrownBy(() -> join.swap(segments, join.copy(segments, 0), join.state()))
                .isInstanceOf(StoreUnavailableException.class);
        assertThat(live.plans(ALONE)).isEmpty();
        assertThat(live.audit().findings()).isEmpty();
        live.lose(1);

        assertThat(live.audit().text()).contains("OBJECT_IS_COMPLETE", "segment 1", "tidemark repair");
        assertThat(live.repair(ALONE)).extracting(RepairPlan::lostRecords).containsExactly(0L);

        assertThat(live.env.fetch(RestorableLog.ORDERS, 1, 1 << 20).batches())
                .extracting(StoredBatch::baseOffset)
                .containsExactly(1L);
        assertThat(live.plans(ALONE)).isEmpty();
        assertThat(live.audit().findings()).isEmpty();
    }

    /** Without a new epoch, only the abort or the head shows that the producer has begun another transaction. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void commitIsRebuiltBeforeTheNextTransactionOfTheSameEpoch(boolean nextAborts) {
        ProducerEpoch producer = new ProducerEpoch(7, (short) 0);
        MarkerPlanner planner = new MarkerPlanner(
                live.env.items(),
                live.partition,
                nextAborts ? live.head() : withOpenTransaction(TransactionWritingProcess.numbered(producer), 3));
        // The abort of another producer has the first lost offset.
        live.env
                .items()
                .put(AbortedTransaction.key(live.partition, 1), new AbortedTransaction(1, 8, 0, 0).encode(), List.of());
        if (nextAborts) {
            live.env
                    .items()
                    .put(
                            AbortedTransaction.key(live.partition, 9),
                            new AbortedTransaction(9, 7, 3, 0).encode(),
                            List.of());
        }
        Bytes batch = batchOfEpoch(0);

        planner.add(StoredBatch.at(0, batch));
        planner.addGap(1, 2);
        planner.add(StoredBatch.at(3, batch));

        assertThat(planner.finish())
                .hasSize(1)
                .extractingByKey(2L)
                .extracting(TransactionMarker::result)
                .isEqualTo(TransactionResult.COMMIT);
    }

    /** Returns the markers for a log with batches of producer 7 at the offsets 0 and 3, and a gap between them. */
    private Map<Long, TransactionMarker> markersForAGap(PartitionHead head, int nextEpoch) {
        MarkerPlanner planner = new MarkerPlanner(live.env.items(), live.partition, head);
        planner.add(StoredBatch.at(0, batchOfEpoch(0)));
        planner.addGap(1, 2);
        planner.add(StoredBatch.at(3, batchOfEpoch(nextEpoch)));
        return planner.finish();
    }

    private static Bytes batchOfEpoch(int epoch) {
        return BatchWriter.write(
                List.of(record(1, 1)),
                CompressionCodec.UNCOMPRESSED,
                Optional.of(new ProducerIdAndSequence(7, (short) epoch, 0)),
                true);
    }

    @Test
    void transactionThatGoesOnBehindAGapGetsNoMarkerThere() {
        ProducerAndTransactionNumber open = TransactionWritingProcess.numbered(new ProducerEpoch(7, (short) 0));
        assertThat(markersForAGap(live.head(), 0)).as("committed later").isEmpty();
        assertThat(markersForAGap(withOpenTransaction(open, 0), 0)).as("open").isEmpty();

        live.env
                .items()
                .put(AbortedTransaction.key(live.partition, 9), new AbortedTransaction(9, 7, 0, 0).encode(), List.of());

        assertThat(markersForAGap(live.head(), 0)).as("aborted later").isEmpty();
    }

    @Test
    void commitBeforeANewEpochLeavesItsOffsetToAnAbortThatOnlyTheHeadKnows() {
        ProducerAndTransactionNumber other = TransactionWritingProcess.numbered(new ProducerEpoch(8, (short) 0));

        assertThat(markersForAGap(with(new OpenTransactions(Map.of(other, 0L), Map.of(other, 1L))), 1))
                .containsOnlyKeys(2L);
    }

    private PartitionHead withOpenTransaction(ProducerAndTransactionNumber transaction, long firstOffset) {
        return with(new OpenTransactions(Map.of(transaction, firstOffset), Map.of()));
    }

    private PartitionHead with(OpenTransactions transactions) {
        PartitionHead head = live.head();
        return new PartitionHead(
                head.offsets(), head.tail(), head.timeIndex(), head.fencing(), 0, Map.of(), transactions);
    }

    @Test
    void keyIndexCoversTheRepairedOffsetsAgain() {
        live.append(10, "k1");
        live.merge();
        live.append(10, "k2");
        live.merge();
        live.lose(1);
        live.run(StoreInterceptor.NONE, MaintenanceStepName.INDEX_KEYS);
        assertThat(KeyFileList.read(live.env.items(), live.partition).countIndexed(0, 2, DroppedOffsets.NONE))
                .isEqualTo(1);

        live.repair(ALONE);
        live.live(1);

        assertThat(KeyFileList.read(live.env.items(), live.partition).countIndexed(0, 2, DroppedOffsets.NONE))
                .isEqualTo(2);
    }

    /** Offsets 0 to 2 survive, and the second segment is lost. It has the markers, and the first records of the next transactions. */
    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void transactionsKeepTheirOutcomeIfTheirMarkersAreLost(boolean firstCommits, boolean nextCommits) {
        ProducerEpoch first = new ProducerEpoch(7, (short) 0);
        ProducerEpoch next = new ProducerEpoch(7, (short) 1);
        ProducerEpoch other = new ProducerEpoch(8, (short) 0);
        ProducerEpoch open = new ProducerEpoch(9, (short) 0);
        live.appendIn(first, 10, "k1");
        live.appendIn(other, 10, "k1");
        live.merge();
        live.end(first, firstCommits);
        live.end(other, true);
        live.appendIn(next, 10, "k1");
        live.merge();
        live.appendIn(next, 10, "k1");
        live.end(next, nextCommits);
        live.appendIn(open, 10, "k1");
        live.merge();
        live.appendIn(open, 10, "k1");
        live.merge();
        live.lose(2);
        live.lose(8);

        RepairPlan plan = live.repair(ALONE).get(0);

        assertThat(plan.steps().markers().values())
                .extracting(marker -> marker.producerId() + " " + marker.result())
                .containsExactly(firstCommits ? "7 COMMIT" : "7 ABORT", "8 COMMIT");
        assertThat(live.head().lastStableOffset()).isEqualTo(7);
        live.assertSound();
        live.end(open, true);
        live.assertSound();
    }

    @Test
    void abortThatOnlyTheHeadKnowsIsNoCommit() {
        ProducerEpoch transaction = new ProducerEpoch(7, (short) 0);
        live.appendIn(transaction, 10, "k1");
        live.merge();
        FaultInjector withoutItem = new FaultInjector().fail(call -> call.key().contains("A#"));
        assertThatThrownBy(() -> live.end(transaction, false, withoutItem))
                .isInstanceOf(StoreUnavailableException.class);
        live.merge();
        live.lose(1);

        assertThat(live.repair(ALONE).get(0).steps().markers().values())
                .extracting(TransactionMarker::result)
                .containsExactly(TransactionResult.ABORT);

        live.end(transaction, false);
        live.assertSound();
    }

    @Test
    void markerThatTheOldTableHasCompactedAwayIsRebuilt() {
        live.setPolicy("compact");
        ProducerEpoch transaction = new ProducerEpoch(7, (short) 0);
        live.appendIn(transaction, 10, "k1");
        live.merge();
        String firstSegment =
                live.rangeAt(0).flatMap(BatchByteRange::inObject).orElseThrow().key();
        Bytes content = live.env.objects().get(firstSegment, 0, BLOCK).orElseThrow();
        live.end(transaction, false);
        live.append(10, "k2");
        live.merge();
        RestorableLog restored = live.restoreAs("restored");
        for (int pass = 0; pass < 4; pass++) {
            live.append(LARGE * (1 << pass), "k3");
            live.live(3);
        }
        live.env.objects().putIfAbsent(firstSegment, content);

        RepairPlan plan = restored.repair(fromLive).get(0);

        assertThat(plan.losses()).isEmpty();
        assertThat(plan.steps().markers()).containsOnlyKeys(1L);
        restored.assertSound();
    }
}
