package io.tidemark.ops.repair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.Bytes;
import io.tidemark.layout.KeyFile;
import io.tidemark.layout.KeyFileList;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.SwapItem;
import io.tidemark.layout.UnfinishedCopy;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.maintenance.MergeCommit;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.LogIterator;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.record.NewRecord;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.ItemKey;
import io.tidemark.store.SilencedLogger;
import io.tidemark.topic.TopicConfigChange;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The stores change between the survey and the repair, or hold something that a repair must not trust. */
@ResourceLock(SilencedLogger.LOCK)
final class RepairRulesTest {
    @RegisterExtension
    static final SilencedLogger LOG = SilencedLogger.of("io.tidemark");

    private static final Optional<RestorableLog> ALONE = Optional.empty();
    private static final int LARGE = RestorableLog.LARGE;
    private static final ProducerEpoch PRODUCER = new ProducerEpoch(7, (short) 0);

    private final RestorableLog live = new RestorableLog(1, "delete");

    RepairRulesTest() {
        live.adopt();
    }

    private void append(int batches) {
        IntStream.range(0, batches).forEach(_ -> live.append(LARGE, "k"));
    }

    private void seal() {
        live.run(StoreInterceptor.NONE, MaintenanceStepName.SEAL);
    }

    private String keyAt(long offset) {
        return live.rangeAt(offset)
                .flatMap(BatchByteRange::inObject)
                .orElseThrow()
                .key();
    }

    /** Returns what brings the object back. */
    private Runnable lose(long offset) {
        String key = keyAt(offset);
        Bytes content = live.env.objects().get(key, 0, 1 << 20).orElseThrow();
        live.lose(offset);
        return () -> live.env.objects().putIfAbsent(key, content);
    }

    /** A merge has stored its segment, and stopped before it updated the head. */
    private LogSegment stopMerge() {
        live.passes(Duration.ofHours(25));
        seal();
        live.run(new FaultInjector().fail(StoreCall::isHeadUpdate), MaintenanceStepName.MERGE);
        return MergeCommit.findUncommitted(live.env.items(), live.partition, 0).orElseThrow();
    }

    private void repair(FaultInjector calls) {
        live.repairer(ALONE, calls).repair(live.plans(ALONE).get(0));
    }

    private void assertRepaired(Long... offsets) {
        assertThat(live.offsets()).containsExactly(offsets);
        live.assertSound();
    }

    private static void assertRefused(RestorableLog log, Optional<RestorableLog> old, String reason) {
        assertThatThrownBy(() -> log.plans(old))
                .isInstanceOf(RepairException.class)
                .hasMessageContaining(reason);
    }

    @Test
    void gapLeavesTheKeyIndexAlsoIfAnotherProcessChangesItsListMeanwhile() {
        for (String key : List.of("k1", "k2")) {
            live.append(10, key);
            live.merge();
        }
        live.lose(1);
        live.run(StoreInterceptor.NONE, MaintenanceStepName.INDEX_KEYS);
        KeyFileList old = KeyFileList.read(live.env.items(), live.partition);
        List<KeyFile> gaps = old.files().stream().filter(KeyFile::isGap).toList();
        assertThat(gaps).isNotEmpty().hasSizeLessThan(old.files().size());

        repair(new FaultInjector()
                .beforeFirst(
                        call -> call.isWrite() && call.isFor(KeyFileList.key(live.partition)),
                        () -> new KeyFileList(old.topic(), old.merged(), gaps, old.stored())
                                .write(live.env.items(), live.partition)));

        assertThat(KeyFileList.read(live.env.items(), live.partition).files()).isEmpty();
    }

    @Test
    void firstRecordsThatAreBackSinceTheSurveyStay() {
        append(2);
        Runnable bringBack = lose(0);
        RepairPlan shown = live.plans(ALONE).get(0);
        bringBack.run();

        live.repairer(ALONE, StoreInterceptor.NONE).repair(shown);

        assertRepaired(0L, 1L);
    }

    @ParameterizedTest
    @CsvSource({"1, 2", "2, 1"})
    void otherLossOfTheSameSizeIsNotGivenUp(long shownOffset, long lostOffset) {
        append(3);
        Runnable bringBack = lose(shownOffset);
        RepairPlan shown = live.plans(ALONE).get(0);
        bringBack.run();
        live.lose(lostOffset);

        assertThatThrownBy(() -> live.repairer(ALONE, StoreInterceptor.NONE).repair(shown))
                .hasMessageContaining("has lost more records");
    }

    @Test
    void oldTableThatHasLostTheBucketSinceTheSurveyIsRefused() {
        append(1);
        RestorableLog restored = live.restoreAs("restored");
        live.live(4);
        RepairPlan shown = restored.plans(Optional.of(live)).get(0);
        live.adopt();

        assertThatThrownBy(() -> restored.repairer(Optional.of(live), StoreInterceptor.NONE)
                        .repair(shown))
                .hasMessageContaining("a different history");
    }

    @Test
    void markedBucketOfAnotherLogIsRefused() {
        append(1);
        RestorableLog other = new RestorableLog(2, "delete");
        other.adopt();
        LogRepair repair = new LogRepair(
                other.bucket(StoreInterceptor.NONE),
                live.table(StoreInterceptor.NONE),
                Optional.empty(),
                false,
                live.environment());

        assertThatThrownBy(() -> repair.survey(_ -> {})).hasMessageContaining("Check both names");
    }

    @Test
    void unfinishedCopyIsRefused() {
        live.env
                .items()
                .put(UnfinishedCopy.KEY, new UnfinishedCopy("", 1, UnfinishedCopy.Phase.TOPICS, 1).encode(), List.of());

        assertRefused(live, ALONE, UnfinishedCopy.MESSAGE);
    }

    /** No checksum covers the base offset, which is the first eight bytes of a batch. Here it moves into a gap. */
    @Test
    void blockWithAnotherBaseOffsetIsDamaged() {
        live.setPolicy("compact");
        Stream.of("a", "b", "b").forEach(key -> live.append(10, key));
        live.merge();
        live.run(StoreInterceptor.NONE, MaintenanceStepName.COMPACT);
        live.append(10, "c");
        live.env.damageObject(keyAt(0), 7);

        live.repair(ALONE);

        assertRepaired(3L);
    }

    @Test
    void damagedSegmentOfAStoppedMergeIsWrittenAgain() {
        append(3);
        live.env.damageObject(stopMerge().objectKey(live.partition), -1);

        assertThat(live.repair(ALONE)).hasSize(1);

        assertRepaired(0L, 1L, 2L);
    }

    /** The sweep stops a swap in this way. The first write stores the item, and the second one commits the swap. */
    @ParameterizedTest
    @CsvSource({"true, 1", "true, 2", "false, 1", "false, 2"})
    void swapThatIsRefusedIsRepeated(boolean isOfAStoppedMerge, int write) {
        append(2);
        if (isOfAStoppedMerge) {
            live.env.objects().delete(List.of(stopMerge().objectKey(live.partition)));
        } else {
            live.merge();
            append(1);
            live.merge();
            live.lose(2);
        }
        AtomicInteger writes = new AtomicInteger();

        repair(new FaultInjector().beforeEach((call, _) -> {
            if (call.isWrite() && call.key().endsWith(" C") && writes.incrementAndGet() == write) {
                SwapItem.read(live.env.items(), live.partition).write(live.env.items(), live.partition, new Random(9));
            }
        }));

        assertThat(writes).hasValueGreaterThan(write);
        assertRepaired(0L, 1L);
    }

    @Test
    void shorterSegmentThatAMergeStoresFirstHidesNoRecords() {
        append(1);
        LogSegment shorter = stopMerge();
        ItemKey key = LogSegment.key(live.partition, 0);
        live.env.items().delete(key, List.of());
        append(2);
        live.lose(1);

        repair(new FaultInjector()
                .beforeFirst(
                        call -> call.isWrite() && call.isFor(key),
                        () -> live.env.items().put(key, shorter.encode(), List.of())));

        assertRepaired(0L, 2L);
    }

    @Test
    void lostSegmentThatAMergeCommitsMeanwhileIsReplacedByOneWithItsOffsets() {
        append(1);
        LogSegment ahead = stopMerge();
        live.env.objects().delete(List.of(ahead.objectKey(live.partition)));
        append(2);
        live.lose(1);
        FaultInjector calls = new FaultInjector()
                .beforeFirst(
                        call -> call.kind() == StoreCall.CallType.BEGIN_OBJECT,
                        () -> new MergeCommit(live.env.items(), live.partition).commit(ahead, live.head()));

        repair(calls);

        assertThat(calls.triggered()).isTrue();
        assertRepaired(0L, 2L);
    }

    @Test
    void lostSegmentOfAStoppedMergeBelowTheLogStartIsCommittedAsItIs() {
        append(1);
        LogSegment ahead = stopMerge();
        live.env.objects().delete(List.of(ahead.objectKey(live.partition)));
        append(3);
        live.deleteBefore(1);
        live.lose(2);

        live.repair(ALONE);

        assertRepaired(1L, 3L);
    }

    @Test
    void pagesThatNeedSeveralSegmentsAreAllMerged() {
        TestEnvironment.value(live.process()
                .topics()
                .alterConfigs(
                        RestorableLog.ORDERS.topic(), List.of(TopicConfigChange.set("segment.bytes", "1048576"))));
        for (int page = 0; page < 3; page++) {
            live.append(600_000, "k");
            seal();
        }
        live.lose(2);

        live.repair(ALONE);

        assertRepaired(0L, 1L);
        assertThat(LogIterator.ofSegments(live.env.items(), live.partition, 0, 3))
                .toIterable()
                .hasSize(3);
    }

    @Test
    void recordThatACompactionHasRemovedDoesNotComeBackFromAnEarlierTable() {
        live.append(List.of(recordAt(5), recordAt(5)));
        live.merge();
        RestorableLog earlier = live.restoreAs("earlier");
        live.setPolicy("compact");
        live.run(StoreInterceptor.NONE, MaintenanceStepName.COMPACT);
        live.lose(1);

        assertRefused(live, Optional.of(earlier), "more records");
    }

    private static NewRecord recordAt(long timestampMs) {
        return new NewRecord(timestampMs, Optional.of(Bytes.utf8("k")), Optional.of(Bytes.utf8("v")), List.of());
    }

    @ParameterizedTest
    @CsvSource({"false, different offsets", "true, a transaction marker there"})
    void longerBatchOrMarkerAtTheOffsetOfAHoleIsAnotherHistory(boolean isMarker, String reason) {
        RestorableLog restored = live.restoreAs("restored");
        restored.append(10, "a");
        restored.append(LARGE, "b");
        restored.lose(1);
        live.passes(Duration.ofSeconds(1));
        if (isMarker) {
            live.appendIn(PRODUCER, 10, "a");
            live.end(PRODUCER, true);
            live.append(10, "c");
        } else {
            live.append(10, "a", "b");
        }
        live.merge();

        assertRefused(restored, Optional.of(live), reason);
    }

    /** Only a damaged segment is written again, so a marker in the gap of a sound one would be missing. */
    @Test
    void lostMarkerTakesNoGapOfASoundSegment() {
        live.setPolicy("compact");
        live.appendIn(PRODUCER, 10, "k1");
        live.append(10, "k2");
        live.append(10, "k2");
        live.merge();
        live.end(PRODUCER, true);
        live.merge();
        live.run(StoreInterceptor.NONE, MaintenanceStepName.COMPACT);
        live.lose(3);

        assertThat(live.repair(ALONE).get(0).steps().markers()).containsOnlyKeys(3L);

        assertRepaired(0L, 2L);
    }

    @Test
    void lostMarkerTakesNoGapAtTheEndOfASoundSegment() {
        live.setPolicy("compact");
        live.appendIn(PRODUCER, 10, "k1");
        live.append(10, "k2");
        live.merge();
        live.end(PRODUCER, true);
        live.merge();
        live.append(10, "k2");
        live.merge();
        live.run(StoreInterceptor.NONE, MaintenanceStepName.COMPACT);
        live.lose(2);

        assertThat(live.repair(ALONE).get(0).steps().markers()).containsOnlyKeys(2L);

        assertRepaired(0L, 3L);
    }
}
