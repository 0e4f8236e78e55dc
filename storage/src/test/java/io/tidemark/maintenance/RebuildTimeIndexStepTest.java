package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.TimeIndexEntry;
import io.tidemark.partition.LogStartUpdateBuilder;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.InterceptedItemStore;
import io.tidemark.simulation.StoreCall;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.store.metered.StoreUsage;
import io.tidemark.sweep.SweepEnvironment;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests when maintenance rebuilds the time index, and how it continues an interrupted rebuild. Also tests when it
 * deletes old versions of the index.
 */
final class RebuildTimeIndexStepTest {
    private static final Duration FAR = Duration.ofDays(400);
    private static final int PARTS = 12;

    /**
     * Creates a log whose first page has the largest timestamp. The time index lists only pages with a new maximum
     * timestamp, so it skips all later pages. Deleting the first page therefore requires a rebuild.
     */
    private static LogWithStoreCallCounter logWithLargestTimestampFirst() {
        LogWithStoreCallCounter log = new LogWithStoreCallCounter(0, 0);
        log.page(SweepEnvironment.START.plus(FAR).toEpochMilli());
        for (int i = 0; i < PARTS; i++) {
            log.page(LogWithStoreCallCounter.timestampMs(i + 1));
        }
        return log;
    }

    private static LogWithStoreCallCounter logWithTwoLargestTimestampsFirst() {
        LogWithStoreCallCounter log = new LogWithStoreCallCounter(0, 0);
        log.page(SweepEnvironment.START.plus(FAR).toEpochMilli());
        log.page(SweepEnvironment.START.plus(FAR).toEpochMilli() - 1);
        for (int i = 2; i < PARTS; i++) {
            log.page(LogWithStoreCallCounter.timestampMs(i));
        }
        return log;
    }

    private static Clock clock(InstantSource source) {
        return source.withZone(ZoneOffset.UTC);
    }

    private static RebuildTimeIndexStep rebuild(LogWithStoreCallCounter log) {
        return new RebuildTimeIndexStep(log.items(), clock(log.env::now), false);
    }

    /** Runs a time index rebuild that times out after reading the given number of pages. */
    private static MaintenanceStepResult runWithTimeFor(LogWithStoreCallCounter log, int parts) {
        Instant end = log.env.now().plusSeconds(1);
        int[] readings = {0};
        // The rebuild reads the clock once at its start, and once before each page. So this clock returns the current
        // time for the first parts + 1 reads, and then returns the deadline.
        Clock clock = clock(() -> readings[0]++ > parts ? end : log.env.now());
        MaintenanceStepInput job =
                new MaintenanceStepInput(log.env.topic, log.env.partition, log.head(), log.env.now(), end);
        return new RebuildTimeIndexStep(log.items(), clock, false).run(job);
    }

    private static List<TimeIndexEntry> expected(int from, int parts, long fromOffset) {
        List<TimeIndexEntry> entries = new ArrayList<>();
        for (int part = from; part < parts; part++) {
            long before = part == from ? -1 : LogWithStoreCallCounter.timestampMs(part - 1);
            entries.add(new TimeIndexEntry(
                    LogWithStoreCallCounter.timestampMs(part),
                    LogWithStoreCallCounter.begin(part),
                    before,
                    fromOffset));
        }
        return entries;
    }

    @ParameterizedTest
    @CsvSource({"-1, false", "0, true", "1, true"})
    void timeIndexIsRebuiltIfLargestTimestampIsDeleted(int beyond, boolean due) {
        LogWithStoreCallCounter log = logWithLargestTimestampFirst();
        log.set(ItemUpdate.builder().set(PartitionHead.LOW, ItemValue.of(LogWithStoreCallCounter.begin(1) + beyond)));

        MaintenanceStepResult outcome = log.env.run(rebuild(log), log.head());

        assertThat(outcome instanceof MaintenanceStepResult.Done).isEqualTo(due);
        assertThat(log.head().timeIndex().indexVersion()).isEqualTo(due ? 2 : 1);
    }

    @Test
    void rebuildCreatesMissingTimeIndex() {
        LogWithStoreCallCounter log = new LogWithStoreCallCounter(5, 5);
        log.set(ItemUpdate.builder().set(PartitionHead.INDEX, ItemValue.of(0)));

        log.env.run(rebuild(log), log.head());

        assertThat(log.head().timeIndex())
                .isEqualTo(new PartitionHead.TimeIndexState(LogWithStoreCallCounter.timestampMs(9), 1, 0));
        assertThat(log.entries(1)).isEqualTo(expected(0, 10, 0));
    }

    /**
     * Moving the log start past the page with the largest timestamp triggers a rebuild of the time index. That page is
     * still stored afterwards, but must not trigger a second rebuild.
     */
    @Test
    void oneDeletionTriggersOnlyOneTimeIndexRebuild() {
        LogWithStoreCallCounter log = logWithLargestTimestampFirst();
        log.moveLogStart(1);
        log.env.run(rebuild(log), log.head());

        assertThat(log.env.run(rebuild(log), log.head())).isEqualTo(MaintenanceStepResult.idle());

        log.moveLogStart(2);
        assertThat(log.env.run(rebuild(log), log.head())).isEqualTo(MaintenanceStepResult.idle());
    }

    /**
     * Deleting the record with the largest timestamp triggers a rebuild of the time index. During that rebuild, this
     * test also deletes the record with the next largest timestamp. That requires a second rebuild.
     *
     * <p>Maintenance notices the second deletion only while that record's page is still stored. So the second rebuild
     * must start before the REMOVE step deletes the page.
     */
    @Test
    void timeIndexIsRebuiltAgainIfRecordsAreDeletedDuringRebuild() {
        LogWithStoreCallCounter log = logWithTwoLargestTimestampsFirst();
        log.moveLogStart(1);
        FaultInjector faults = new FaultInjector()
                .beforeFirst(call -> call.kind() == StoreCall.CallType.UPDATE, () -> log.moveLogStart(2));
        ItemStore items = new InterceptedItemStore(log.plain(), faults);

        SweepEnvironment env = log.env;
        new MaintenanceRunner(env.objects(), items, env.environment(), MaintenanceSettings.USUAL)
                .run(new MaintenanceRequest(
                        Duration.ofMinutes(1),
                        Set.of(MaintenanceStepName.REBUILD_INDEX, MaintenanceStepName.REMOVE),
                        Set.of(log.env.topic.name())));

        assertThat(log.head().timeIndex())
                .isEqualTo(new PartitionHead.TimeIndexState(
                        LogWithStoreCallCounter.timestampMs(PARTS - 1), 3, LogWithStoreCallCounter.begin(2)));
    }

    /**
     * Deleting the record with the largest timestamp normally triggers a rebuild, because later pages have no index
     * entries. After all records are deleted, no such pages remain, so no rebuild is needed.
     */
    @Test
    void deletingAllRecordsCausesNoTimeIndexRebuild() {
        LogWithStoreCallCounter log = logWithLargestTimestampFirst();
        log.set(LogStartUpdateBuilder.move(log.head(), log.head().offsets().high()));
        log.page(LogWithStoreCallCounter.timestampMs(1));
        log.page(LogWithStoreCallCounter.timestampMs(2));
        log.moveLogStart(PARTS + 2);

        assertThat(log.env.run(rebuild(log), log.head())).isEqualTo(MaintenanceStepResult.idle());

        log.moveLogStart(PARTS + 3);
        assertThat(log.env.run(rebuild(log), log.head())).isInstanceOf(MaintenanceStepResult.Done.class);
    }

    @Test
    void decidingWhetherToRebuildReadsOnlySegmentsAndPagesBelowLogStart() {
        LogWithStoreCallCounter log = new LogWithStoreCallCounter(150, 150);
        log.moveLogStart(4);

        assertThat(log.costOf(rebuild(log)).itemReads().returned()).isEqualTo(4);

        log.moveLogStart(153);
        assertThat(log.costOf(rebuild(log)).itemReads().returned()).isEqualTo(153);
    }

    @Test
    void rebuiltIndexListsEveryRemainingPageIfTimestampsIncrease() {
        LogWithStoreCallCounter log = logWithLargestTimestampFirst();
        log.moveLogStart(1);

        log.env.run(rebuild(log), log.head());

        assertThat(log.head().timeIndex())
                .isEqualTo(new PartitionHead.TimeIndexState(
                        LogWithStoreCallCounter.timestampMs(PARTS), 2, LogWithStoreCallCounter.begin(1)));
        assertThat(log.entries(2)).isEqualTo(expected(1, PARTS + 1, LogWithStoreCallCounter.begin(1)));
        assertThat(log.entries(1)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, PARTS - 1})
    void maintenanceResumesAnInterruptedTimeIndexRebuild(int parts) {
        LogWithStoreCallCounter log = logWithLargestTimestampFirst();
        log.moveLogStart(1);
        PartitionHead before = log.head();

        assertThat(runWithTimeFor(log, parts)).isInstanceOf(MaintenanceStepResult.Unfinished.class);
        assertThat(log.head())
                .as("an unfinished rebuild does not change the head")
                .isEqualTo(before);
        assertThat(log.entries(1)).hasSize(1);
        assertThat(log.entries(2)).isEqualTo(expected(1, parts + 1, LogWithStoreCallCounter.begin(1)));

        StoreUsage cost = log.costOf(rebuild(log));
        assertThat(cost.itemWrites().puts()).isEqualTo(parts < 2 ? PARTS : PARTS - parts);
        assertThat(log.entries(2)).isEqualTo(expected(1, PARTS + 1, LogWithStoreCallCounter.begin(1)));
        assertThat(log.entries(1)).isEmpty();
        assertThat(log.head().timeIndex())
                .isEqualTo(new PartitionHead.TimeIndexState(
                        LogWithStoreCallCounter.timestampMs(PARTS), 2, LogWithStoreCallCounter.begin(1)));
    }

    @Test
    void timeIndexRebuildCompletesDespiteRepeatedTimeouts() {
        LogWithStoreCallCounter log = logWithLargestTimestampFirst();
        log.moveLogStart(1);
        int runs = 0;
        // Each attempt times out after reading three pages. The next attempt begins by reading the last of them again,
        // so it advances by only two pages.
        while (runWithTimeFor(log, 3) instanceof MaintenanceStepResult.Unfinished) {
            runs++;
            assertThat(runs).isLessThan(PARTS);
        }

        assertThat(runs).isGreaterThan(2);
        assertThat(log.entries(2)).isEqualTo(expected(1, PARTS + 1, LogWithStoreCallCounter.begin(1)));
    }

    /**
     * An interrupted rebuild writes an index entry with a far future timestamp. Then the records of that entry are
     * deleted. Later attempts must skip that entry when they look for the place to resume.
     */
    @Test
    void resumedTimeIndexRebuildIgnoresTheEntryOfADeletedPage() {
        LogWithStoreCallCounter log = logWithTwoLargestTimestampsFirst();
        log.moveLogStart(1);
        runWithTimeFor(log, 1);
        log.moveLogStart(2);

        for (int runs = 0; runWithTimeFor(log, 3) instanceof MaintenanceStepResult.Unfinished; runs++) {
            assertThat(runs).isLessThan(PARTS);
        }

        assertThat(log.head().timeIndex().maxTimestampMs()).isEqualTo(LogWithStoreCallCounter.timestampMs(PARTS - 1));
        assertThat(log.entries(2)).containsAll(expected(2, PARTS, LogWithStoreCallCounter.begin(2)));
    }

    @Test
    void interruptedTimeIndexRebuildRestartsIfIndexedRecordsWereDeleted() {
        LogWithStoreCallCounter log = logWithLargestTimestampFirst();
        log.moveLogStart(1);
        runWithTimeFor(log, 2);
        log.moveLogStart(4);

        log.env.run(rebuild(log), log.head());

        assertThat(log.head().timeIndex())
                .isEqualTo(new PartitionHead.TimeIndexState(
                        LogWithStoreCallCounter.timestampMs(PARTS), 2, LogWithStoreCallCounter.begin(4)));
        assertThat(log.entries(2).subList(0, 2)).allMatch(left -> left.offset() < LogWithStoreCallCounter.begin(4));
        assertThat(log.entries(2).subList(2, PARTS - 1))
                .isEqualTo(expected(4, PARTS + 1, LogWithStoreCallCounter.begin(4)));

        log.env.run(new DeleteObsoletePagesAndSegmentsStep(log.items()), log.head());
        assertThat(log.entries(2))
                .as("entries after the removal")
                .isEqualTo(expected(4, PARTS + 1, LogWithStoreCallCounter.begin(4)));
    }

    /**
     * A rebuild is interrupted, and then all records are deleted. The next rebuild must ignore the entries that the
     * first one wrote. Otherwise it would index only new pages whose timestamps exceed those of the deleted records.
     */
    @Test
    void interruptedTimeIndexRebuildRestartsIfAllRecordsWereDeleted() {
        LogWithStoreCallCounter log = logWithLargestTimestampFirst();
        log.moveLogStart(1);
        runWithTimeFor(log, 2);
        log.set(LogStartUpdateBuilder.move(log.head(), log.head().offsets().high()));
        log.page(SweepEnvironment.START.plus(FAR).toEpochMilli());
        log.page(SweepEnvironment.START.toEpochMilli());
        log.moveLogStart(PARTS + 2);

        log.env.run(rebuild(log), log.head());

        assertThat(log.head().timeIndex())
                .isEqualTo(new PartitionHead.TimeIndexState(
                        SweepEnvironment.START.toEpochMilli(), 2, LogWithStoreCallCounter.begin(PARTS + 2)));
    }

    /** Crashed rebuilds can leave old versions of the time index behind. The next rebuild must delete them all. */
    @Test
    void rebuildDeletesAllOldVersionsOfTheTimeIndex() {
        LogWithStoreCallCounter log = logWithLargestTimestampFirst();
        log.moveLogStart(1);
        log.set(ItemUpdate.builder().set(PartitionHead.INDEX, ItemValue.of(10)));
        TimeIndexEntry left =
                new TimeIndexEntry(LogWithStoreCallCounter.timestampMs(3), LogWithStoreCallCounter.begin(3), -1, 0);
        for (long version : List.of(1L, 2L, 9L, 10L, 12L, 110L)) {
            log.put(version, left);
        }

        log.env.run(rebuild(log), log.head());

        assertThat(log.head().timeIndex().indexVersion()).isEqualTo(11);
        for (long version : List.of(1L, 2L, 9L, 10L)) {
            assertThat(log.entries(version)).as("version %d", version).isEmpty();
        }
        for (long version : List.of(12L, 110L)) {
            assertThat(log.entries(version)).as("version %d", version).containsExactly(left);
        }
        assertThat(log.entries(11)).isEqualTo(expected(1, PARTS + 1, LogWithStoreCallCounter.begin(1)));
    }

    @Test
    void resumedTimeIndexRebuildReadsOnlyNewPages() {
        LogWithStoreCallCounter log = new LogWithStoreCallCounter(150, 150);
        TimeIndexBuilder next = new TimeIndexBuilder(log.items(), log.env.partition, log.head());
        assertThat(next.extendTo(log.head(), () -> false)).isTrue();
        log.page(LogWithStoreCallCounter.timestampMs(300));
        log.page(LogWithStoreCallCounter.timestampMs(301));

        long returned = log.costOf(
                        () -> assertThat(next.extendTo(log.head(), () -> false)).isTrue())
                .itemReads()
                .returned();

        assertThat(returned).isEqualTo(2);
        assertThat(log.entries(2)).isEqualTo(expected(0, 302, 0));
    }
}
