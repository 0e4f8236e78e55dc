package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.Exhaustive;
import io.tidemark.common.Bytes;
import io.tidemark.layout.LogSegment;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.PartitionMaintenanceTask;
import io.tidemark.layout.SwapItem;
import io.tidemark.maintenance.compaction.SegmentSwapper;
import io.tidemark.ops.audit.DataIntegrityAudit;
import io.tidemark.ops.audit.TestAudits;
import io.tidemark.partition.BatchByteRange;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.PartitionReader;
import io.tidemark.partition.PartitionSnapshot;
import io.tidemark.partition.StalePartitionHeadException;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.StoredBatchLocations;
import io.tidemark.store.Item;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.SilencedLogger;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One case for each rule of swaps in the architecture. The log has five segments of three records. */
@ResourceLock(SilencedLogger.LOCK)
@SuppressWarnings("UnnecessaryLambda") // the predicates are combined
final class SwapRulesTest {

    @RegisterExtension
    static final SilencedLogger LOG = SilencedLogger.of("io.tidemark");

    private static final MaintenanceStepName JOIN = MaintenanceStepName.JOIN;
    private static final Predicate<StoreCall> COMMIT =
            call -> call.isWrite() && call.key().endsWith(" C");
    private static final Predicate<StoreCall> PUT_SEGMENT =
            call -> call.kind() == StoreCall.CallType.PUT && call.key().contains(" S#");
    private static final Predicate<StoreCall> DELETE_SEGMENT =
            call -> call.kind() == StoreCall.CallType.DELETE && call.key().contains(" S#");

    private CompactedTopicEnvironment log = empty();

    private static CompactedTopicEnvironment empty() {
        return new CompactedTopicEnvironment(1, "min.cleanable.dirty.ratio", "0");
    }

    private void addSegments(int from, int to) {
        for (int i = from; i < to; i++) {
            log.append("a" + i + "=v@" + 10 * i, "b" + i + "=v@" + (10 * i + 1), "c" + i + "=v@" + (10 * i + 2));
            log.merge();
        }
    }

    /** Prepares a log in which the next run joins all segments. */
    private void settled(String policy) {
        log = empty();
        log.setPolicy(policy);
        addSegments(0, 5);
        settle();
    }

    private void settle() {
        log.compact();
        join();
        log.passes(SwapItem.Settling.TIME);
    }

    private void join() {
        log.run(Set.of(JOIN));
    }

    private void replace(String... records) {
        log.append(records);
        log.merge();
        log.compact();
    }

    private void assertSound(String where) {
        log.assertConsistent(where);
        log.assertRangesEqualAScan(where);
    }

    private List<Long> begins() {
        return log.segments().stream().map(LogSegment::beginOffset).toList();
    }

    /** Runs steps, and returns the write that is held back. */
    private Runnable delay(Predicate<StoreCall> writes, int number, MaintenanceStepName... steps) {
        List<Supplier<?>> late = new ArrayList<>();
        log.run(
                new FaultInjector()
                        .lose(writes, number, FaultInjector.Loss.LATE)
                        .delayWith(late::add),
                steps);
        return () -> assertThat(late.get(0).get()).isNotNull();
    }

    @Test
    void joinCostsOnePutAndTwoWritesMoreThanItHasSegments() {
        settled("delete");
        FaultInjector calls = new FaultInjector();

        log.run(calls, JOIN);

        assertThat(begins()).containsExactly(0L);
        assertThat(calls.count(StoreCall.CallType.PUT_OBJECT)).isOne();
        assertThat(calls.calls())
                .filteredOn(COMMIT.or(PUT_SEGMENT).or(DELETE_SEGMENT))
                .hasSize(5 + 2);
        assertThat(StoredBatchLocations.entries(log.items(), log.partition))
                .singleElement()
                .matches(entry -> entry.hasLocationsIn(log.segments().get(0)));
        assertSound("joined");
    }

    @ParameterizedTest
    @CsvSource({"delete, 0", "delete, 1", "'compact,delete', 0", "'compact,delete', 4"})
    @Exhaustive
    void readsEqualAScanIfAnyWriteStopsAndLandsLater(String policy, long low) {
        for (int write = 1; ; write++) {
            settled(policy);
            log.deleteBefore(low);
            List<Supplier<?>> late = new ArrayList<>();
            log.run(
                    new FaultInjector()
                            .lose(call -> call.isWrite() && !call.isForObjects(), write, FaultInjector.Loss.LATE)
                            .delayWith(late::add),
                    JOIN);
            if (late.isEmpty()) {
                assertThat(write).isGreaterThan(7);
                return;
            }
            assertSound("stopped at write " + write);
            log.run(Set.of());
            assertThat(begins()).hasSize(1);
            replace("a2=new@99");
            List<Long> offsets = log.existingOffsets();
            assertThat(late.get(0).get()).isNotNull();
            assertThat(log.existingOffsets()).isEqualTo(offsets);
            assertSound("late write " + write);
        }
    }

    @Test
    void joinThatHasReadBeforeAPassBringsNoRecordBack() {
        settled("compact");
        log.append("a2=new@99");
        log.merge();

        MaintenanceReport report = log.run(new FaultInjector().beforeFirst(COMMIT, log::compact), JOIN);

        assertThat(log.existingOffsets()).doesNotContain(6L);
        assertThat(report.skipped()).hasSize(1);
    }

    @Test
    void segmentsAreJoinedOnlyAfterTwoHoursAndStayQueuedUntilThen() {
        addSegments(0, 5);
        log.live(Duration.ofHours(2));
        assertThat(begins()).hasSize(5);

        log.live(Duration.ofHours(2));
        assertThat(begins()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void writeOfAMergeThatWasFrozenForDaysBringsNoRecordBackAndIsRemoved(int write) {
        addSegments(0, 2);
        log.append("a2=old@20", "b2=v@21");
        log.passes(Duration.ofHours(25));
        Runnable frozen = delay(PUT_SEGMENT, write, MaintenanceStepName.SEAL, MaintenanceStepName.MERGE);
        log.merge();
        addSegments(2, 5);
        settle();
        join();

        frozen.run();

        assertThat(log.fetchAll(6, 1 << 20).get(0).offset()).isEqualTo(8);
        assertSound("thawed");
        log.live(Duration.ofDays(2));
        assertThat(begins()).containsExactly(0L);
    }

    @Test
    void mergeThatWakesUpAfterAJoinStoresNoSegment() {
        settled("delete");
        LogSegment old = log.segments().get(2);
        join();

        assertThat(new MergeCommit(log.items(), log.partition).storeAfterReservation(old, new Random(1)))
                .isEmpty();

        assertThat(begins()).containsExactly(0L);
    }

    /** The caller commits what it gets back, and a reservation has no records. */
    @Test
    void mergeWhoseReservationWasReplacedGetsNoSegment() {
        LogSegment written = new LogSegment(0, 2, openSwapper().newObjectId(), 0, 0, List.of());
        Item other = LogSegment.reservation(0, openSwapper().newObjectId()).encode();
        FaultInjector calls = new FaultInjector()
                .beforeFirst(
                        call -> call.isFor(PartitionHead.key(log.partition)),
                        () -> log.items().put(LogSegment.key(log.partition, 0), other, List.of()));

        assertThat(new MergeCommit(log.items(calls), log.partition).storeAfterReservation(written, new Random(1)))
                .isEmpty();
    }

    @Test
    void segmentThatAnEarlierReleaseStoresLateIsRemoved() {
        settled("delete");
        LogSegment old = log.segments().get(2);
        join();

        log.items().put(LogSegment.key(log.partition, old.beginOffset()), old.encode(), List.of());

        assertSound("with the item");
        log.live(Duration.ofDays(1));
        assertThat(begins()).containsExactly(0L);
    }

    @Test
    void joinWhoseFirstSegmentIsRemovedKeepsTheOthers() {
        settled("delete");

        log.run(
                new FaultInjector().beforeFirst(PUT_SEGMENT, () -> {
                    log.deleteBefore(3);
                    log.run(Set.of(MaintenanceStepName.REMOVE));
                }),
                JOIN);

        assertThat(begins()).containsExactly(3L, 6L, 9L, 12L);
        join();
        assertThat(begins()).containsExactly(3L);
        assertSound("joined again");
    }

    @Test
    void swapWhoseFirstSegmentHasAnotherObjectKeepsTheOthers() {
        settled("delete");
        List<LogSegment> old = log.segments();
        SegmentSwapper swapper = openSwapper();
        LogSegment joined = swapper.copy(old, 0);
        log.items()
                .put(
                        LogSegment.key(log.partition, 0),
                        swapper.copy(old.subList(0, 1), 0).encode(),
                        List.of());

        assertThat(swapper.swap(old, joined, swapper.state())).isFalse();

        assertThat(log.existingOffsets()).hasSize(15);
    }

    private SegmentSwapper openSwapper() {
        return SegmentSwapper.open(
                log.items(),
                log.objects(),
                log.environment(),
                log.partition,
                log.topic.config().segmentCompression());
    }

    /** Without the item, a pass would write the items of segments directly, and no join would notice that. */
    @Test
    void passEndsIfAnotherRunStoresTheItemOfSwapsFirst() {
        log.append("k=old@1", "k=new@2");
        log.merge();
        FaultInjector calls = new FaultInjector()
                .beforeFirst(COMMIT, () -> assertThat(openSwapper().prepare()).isTrue());

        assertThat(log.run(calls, MaintenanceStepName.COMPACT).skipped()).hasSize(1);

        assertThat(calls.calls()).isNotEmpty().noneMatch(PUT_SEGMENT);
    }

    /** A restored table can have such a swap. */
    @Test
    void committedSwapWhoseObjectIsGoneReplacesNoSegment() {
        settled("delete");
        log.run(new FaultInjector().fail(PUT_SEGMENT), JOIN);
        log.objects()
                .delete(List.of(SwapItem.read(log.items(), log.partition)
                        .swap()
                        .orElseThrow()
                        .result()
                        .objectKey(log.partition)));

        openSwapper();

        assertThat(begins()).hasSize(5);
        assertThat(log.existingOffsets()).hasSize(15);
    }

    @Test
    void coveredSegmentsGoLowestFirstAndReadersPassThem() {
        settled("delete");

        log.run(new FaultInjector().lose(DELETE_SEGMENT, 2, FaultInjector.Loss.NO_EFFECT), JOIN);
        addSegments(5, 6);

        assertThat(begins()).containsExactly(0L, 6L, 9L, 12L, 15L);
        assertSound("half deleted");
    }

    @Test
    void walkBackwardsGivesNoOffsetTwice() {
        settled("delete");
        log.run(new FaultInjector().lose(DELETE_SEGMENT, 3, FaultInjector.Loss.NO_EFFECT), JOIN);
        Iterator<BatchByteRange> ranges = snapshot().batchRangesBackwards(0, 15, 100);

        assertThat(List.of(ranges.next(), ranges.next()))
                .extracting(BatchByteRange::baseOffset)
                .containsExactly(12L, 9L);
        assertThatThrownBy(ranges::next).isInstanceOf(StalePartitionHeadException.class);
    }

    private PartitionSnapshot snapshot() {
        return new PartitionReader(new PartitionHeadStore(log.items()), log.objects())
                .read(log.partition, Function.identity())
                .orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void readerWithAHeadFromBeforeATrimOrALongerJoinReadsItAgain(boolean trims) {
        log.setPolicy("delete");
        addSegments(0, 2);
        PartitionSnapshot old = snapshot();
        if (trims) {
            log.deleteBefore(1);
        } else {
            addSegments(2, 5);
        }
        settle();
        join();

        assertThatThrownBy(() -> old.batchRangesFrom(0).next()).isInstanceOf(StalePartitionHeadException.class);
        assertThatThrownBy(() -> old.batchRangesBackwards(0, 3, 1).next())
                .isInstanceOf(StalePartitionHeadException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"delete", "compact"})
    @Exhaustive
    void joinDuringAnotherRunOrAnAuditIsNoDamage(String policy) {
        for (int call = 1; call < 25; call++) {
            settled(policy);
            addSegments(5, 6);
            assertThat(log.run(
                                    new FaultInjector().beforeCall(call, this::join),
                                    MaintenanceStepName.COMPACT,
                                    MaintenanceStepName.ADD_PLACES)
                            .failed())
                    .as("call %d", call)
                    .isEmpty();

            settled(policy);
            FaultInjector faults = new FaultInjector().beforeCall(call, () -> {
                join();
                log.passes(Duration.ofDays(2));
                log.swept();
            });
            assertThat(new DataIntegrityAudit(log.objects(faults), log.items(faults), log.clock(), Runnable::run)
                            .run(TestAudits.EVERYTHING)
                            .findings())
                    .as("call %d", call)
                    .isEmpty();
        }
    }

    @Test
    void noJoinStartsWhileAPassIsUnfinished() {
        settled("compact");
        addSegments(5, 6);
        LimitedCompactionRunner passes = new LimitedCompactionRunner(log);
        passes.run(1);

        join();
        assertThat(begins()).hasSize(6);

        passes.runUntilIdle(1);
        join();
        assertThat(begins()).hasSize(2);
    }

    @Test
    void passThatIsOvertakenGoesOnAlthoughItHasLoweredTheDirtyRatio() {
        log.configure("min.cleanable.dirty.ratio", "0.5");
        replace("clean=" + "v".repeat(500) + "@1");
        for (String record : List.of("a=" + "v".repeat(999) + "@2", "b=old@3", "a=new@4", "b=new@5")) {
            log.append(record);
            log.merge();
        }
        // As the sweep does.
        Runnable renewRevision =
                () -> SwapItem.read(log.items(), log.partition).write(log.items(), log.partition, new Random(9));
        assertThat(log.run(new FaultInjector().beforeFirst(PUT_SEGMENT, renewRevision), MaintenanceStepName.COMPACT)
                        .skipped())
                .hasSize(1);

        log.compact();

        assertThat(log.existingOffsets()).containsExactly(0L, 3L, 4L);
    }

    @Test
    void mergeDoesNotMakeABacklogYounger() {
        log = empty();
        List.of("a=v@10", "b=v@50", "c=v@90").forEach(log::append);

        log.merge();

        assertThat(Stream.of(0, 1, 2)
                        .map(offset -> snapshot()
                                .ageAt(offset, Instant.ofEpochMilli(100))
                                .orElseThrow()
                                .toMillis()))
                .containsExactly(90L, 50L, 10L);
    }

    @Test
    void joinDoesNotMakeABacklogYounger() {
        settled("delete");
        join();

        assertThat(Stream.of(0, 7, 14)
                        .map(offset -> snapshot()
                                .ageAt(offset, Instant.ofEpochMilli(100))
                                .orElseThrow()
                                .toMillis()))
                .containsExactly(100L, 79L, 58L);
    }

    @Test
    void abortedTransactionStaysKnownUntilItsMarkerHasLeftTheSegment() {
        ProducerEpoch producer = new ProducerEpoch(7, (short) 0);
        log.appendIn(producer, "x=aborted@1");
        log.end(producer, false);
        replace("a=v@2");
        replace("b=v@3");
        log.append("c=v@4");
        log.merge();
        LimitedCompactionRunner passes = new LimitedCompactionRunner(log);

        log.run(new FaultInjector().fail(PUT_SEGMENT), MaintenanceStepName.COMPACT);
        assertThat(passes.abortedTransactionKeys()).hasSize(1);
        assertSound("committed");

        log.compact();
        assertThat(passes.abortedTransactionKeys()).isEmpty();
    }

    @Test
    void joinOfEmptySegmentsLeavesOneIndexEntryAndNoObject() {
        for (int i = 0; i < 6; i++) {
            replace("k=v@" + i);
        }
        settle();
        FaultInjector calls = new FaultInjector();

        log.run(calls, JOIN);

        assertThat(begins()).containsExactly(0L, 5L);
        assertThat(calls.calls()).isNotEmpty().noneMatch(StoreCall::isForObjects);
        assertThat(StoredBatchLocations.entries(log.items(), log.partition)).hasSize(2);
    }

    @Test
    void sweepKeepsTheObjectOfAStoppedSwapAndQueuesThePartition() {
        settled("delete");
        log.run(new FaultInjector().fail(PUT_SEGMENT), JOIN);
        LogSegment result =
                SwapItem.read(log.items(), log.partition).swap().orElseThrow().result();
        log.run(Set.of(MaintenanceStepName.ADD_PLACES));
        for (int shard = 0; shard < PartitionMaintenanceTask.SHARDS; shard++) {
            log.items()
                    .query(PartitionMaintenanceTask.due(shard, log.now().plus(Duration.ofDays(9)), 100))
                    .entries()
                    .forEach(entry -> log.items().delete(entry.key(), List.of()));
        }
        log.passes(Duration.ofDays(3));

        assertThat(log.swept().queueEntriesRestored()).isOne();

        assertThat(log.audit().orphanObjects()).isZero();
        log.live(Duration.ofHours(1));
        assertThat(log.segments()).containsExactly(result);
        assertSound("finished");
    }

    @Test
    void commitOfAFrozenJoinFailsOnceTheSweepHasChosenItsObject() {
        settled("delete");
        Runnable frozen = delay(COMMIT, 1, JOIN);
        log.passes(Duration.ofDays(3));
        log.swept();
        log.passes(Duration.ofDays(36));
        FaultInjector sweep = new FaultInjector()
                .beforeFirst(
                        call -> call.kind() == StoreCall.CallType.DELETE_OBJECTS
                                && log.keys("data/").isEmpty()
                                && call.key().contains("segments/"),
                        () -> {
                            frozen.run();
                            join();
                        });

        log.maintain(sweep, new MaintenanceRequest(Duration.ofMinutes(1), Set.of(MaintenanceStepName.SWEEP), Set.of()));

        assertThat(sweep.triggered()).isTrue();
        assertSound("swept");
    }

    /** As in the guide: the table goes back to a moment of the join, and the deleted objects come back from their versions. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Exhaustive
    void restoreToAnyMomentOfAJoinGivesAllRecords(boolean lacksNewObject) {
        for (int writes = 1; writes <= (lacksNewObject ? 2 : 8); writes++) {
            settled("delete");
            log.run(new FaultInjector().lose(StoreCall::isWrite, writes, FaultInjector.Loss.LOST_REPLY), JOIN);
            List<ItemQueryResult.ItemWithKey> backup = log.itemsOf(log.partition);
            Map<String, Bytes> versions = log.keys("segments/").stream()
                    .limit(lacksNewObject ? 5 : 6)
                    .collect(Collectors.toMap(
                            key -> key,
                            key -> log.objects().get(key, 0, 1 << 20).orElseThrow()));
            log.deleteBefore(4);
            log.live(Duration.ofDays(3));
            log.sweepAllOrphans();
            assertThat(versions.keySet()).isNotEmpty().noneMatch(log::exists);

            log.itemsOf(log.partition).forEach(entry -> log.items().delete(entry.key(), List.of()));
            backup.forEach(entry -> log.items().put(entry.key(), entry.item(), List.of()));
            versions.forEach(log.objects()::putIfAbsent);

            assertSound("restored");
            log.live(Duration.ofDays(2));
            assertThat(begins()).containsExactly(0L);
            assertThat(log.existingOffsets()).hasSize(15);
        }
    }

    @Test
    void damagedSegmentFailsOneRunAndStaysAsItIs() {
        settled("delete");
        log.objects().delete(List.of(log.segments().get(1).objectKey(log.partition)));

        assertThat(log.run(StoreInterceptor.NONE, JOIN).failed()).hasSize(1);

        addSegments(5, 9);
        settle();
        join();
        assertThat(begins()).containsExactly(0L, 3L, 6L, 9L, 12L, 15L);
    }
}
