package io.tidemark.maintenance;

import static io.tidemark.maintenance.SharedObjectEnvironment.PAGE;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.layout.SweepClaim;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.InterceptedItemStore;
import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.YoungTable;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException.Kind;
import io.tidemark.sweep.OrphanSweepResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests maintenance against a table that throttles, in simulated time. */
final class MaintenanceOfYoungTableTest {
    private static final Duration OLD = Duration.ofHours(25);

    /** One write every two seconds for a day. */
    private static final int DAY_OF_WRITES = 43_200;

    /** A batch with a value of this size has about 200 bytes. */
    private static final int SMALL = 130;

    /** A topic with one partition, and one maintenance process whose pauses move the clock. */
    private static final class Installation {
        final SharedObjectEnvironment env;
        final YoungTable table;
        final FaultInjector calls = new FaultInjector().withCause(Kind.THROTTLED);
        final List<Duration> pauses = new ArrayList<>();
        private final MaintenanceRunner runner;

        Installation(int valueBytes, int writes) {
            this(valueBytes, writes, MaintenanceSettings.USUAL);
        }

        Installation(int valueBytes, int writes, MaintenanceSettings settings) {
            env = new SharedObjectEnvironment(1, valueBytes);
            env.write(writes);
            env.passes(OLD);
            table = new YoungTable(env.items(), env.clock());
            RuntimeEnvironment.Sleeper sleeper = pause -> {
                pauses.add(pause);
                env.passes(pause);
            };
            runner = new MaintenanceRunner(
                    env.objects(StoreInterceptor.NONE),
                    new InterceptedItemStore(table, calls),
                    new RuntimeEnvironment(env.clock(), env.environment().random(), sleeper, Runnable::run),
                    settings);
        }

        MaintenanceReport run() {
            return run(SharedObjectEnvironment.DUE);
        }

        /** Runs maintenance, which must not fail, and waits for the time of the next run. */
        MaintenanceReport run(MaintenanceRequest request) {
            MaintenanceReport report = runner.run(request);
            assertThat(report.failed()).isEmpty();
            env.passes(Duration.ofMinutes(1));
            return report;
        }

        void assertMergedAndSwept(int writes) {
            assertThat(env.merged()).containsExactly(writes);
            assertThat(env.keys("data/")).isEmpty();
            env.assertAllRecordsAreReadable("merged and swept");
        }
    }

    @Test
    @Exhaustive
    @Nightly
    void dayOfSmallWritesIsMergedAndSweptInOneRunWithoutThrottling() {
        Installation day = new Installation(SMALL, DAY_OF_WRITES);

        MaintenanceReport report = day.run();

        assertThat(day.table.throttled()).isZero();
        assertThat(report.leftDue()).isZero();
        assertThat(report.done()).containsEntry(MaintenanceStepName.MERGE, 6);
        assertThat(report.swept().map(OrphanSweepResult::objectsDeleted)).contains((long) DAY_OF_WRITES);
        assertThat(SharedObjectEnvironment.batchReads(day.calls)).isBetween(432L, 432L + 6);
        // Each object is read once and deleted once. So are the pages, their index entries, and the queue entries
        // for every ten minutes.
        assertThat(day.table.readUnits()).isBetween((long) DAY_OF_WRITES, DAY_OF_WRITES * 11L / 10);
        assertThat(day.table.writeUnits()).isLessThan(DAY_OF_WRITES + 2 * DAY_OF_WRITES / PAGE + 144 + 100);
        day.assertMergedAndSwept(DAY_OF_WRITES);
    }

    @Test
    void runOnATableWithFixedCapacityKeepsToItsShareAndFinishes() {
        int capacity = 8;
        Installation small = new Installation(SMALL, 40 * PAGE, MaintenanceSettings.USUAL.withCapacity(capacity, 400));

        small.run();

        // The share of 2 units a second has saved 600 units. It rises by less than a half in the time that it needs for
        // the rest.
        long waitedFor = small.table.writeUnits() - 600;
        Duration paused = small.pauses.stream().reduce(Duration.ZERO, Duration::plus);
        assertThat(waitedFor).isGreaterThan(100);
        assertThat(paused.toSeconds()).isBetween(waitedFor / 3, waitedFor / 2 + 2);
        small.assertMergedAndSwept(40 * PAGE);
    }

    @Test
    void sweepOfLargeItemsLeavesHalfOfAPartitionToClients() {
        Installation large = new Installation(3_800, 100 * PAGE);
        large.table.shareWithOthers(0.5);

        large.run();

        assertThat(large.table.throttled()).isZero();
        large.assertMergedAndSwept(100 * PAGE);
    }

    @Test
    @Exhaustive
    void maintenanceSlowsDownAndFinishesIfClientsUseMostUnits() {
        Installation busy = new Installation(SMALL, 200 * PAGE);
        busy.table.shareWithOthers(0.95);

        busy.run();

        assertThat(busy.table.throttled()).isBetween(1L, 200L);
        busy.assertMergedAndSwept(200 * PAGE);
    }

    @Test
    void throttledCallIsRepeatedAfterGrowingPausesAndThenLeftToTheNextRun() {
        Installation throttled = new Installation(SMALL, PAGE);
        throttled.calls.fail(call -> call.key().contains(" S#") && call.kind() == CallType.PUT);

        MaintenanceReport report = throttled.run();

        assertThat(report.leftDue()).isEqualTo(1);
        List<Duration> pauses = throttled.pauses.subList(0, PacedItemStore.MAX_ATTEMPTS - 1);
        assertThat(pauses).isSorted().doesNotHaveDuplicates();
        assertThat(pauses.get(6)).isBetween(Duration.ofMillis(1_600), Duration.ofMillis(3_200));
        throttled.calls.heal();
        assertThat(throttled.run().done()).containsEntry(MaintenanceStepName.MERGE, 1);
    }

    @Test
    @Exhaustive
    void throttlingFromAnyCallOnFailsNothingAndTheNextRunsFinish() {
        Installation dry = new Installation(SMALL, PAGE);
        dry.run();
        for (int at = 1; at <= dry.calls.count(); at++) {
            Installation throttled = new Installation(SMALL, PAGE);
            throttled.calls.beforeCall(at, () -> throttled.table.exhaustFor(Duration.ofMinutes(10)));
            throttled.run();

            throttled.env.passes(MaintenanceRunner.MAX_RUN_TIME);
            throttled.run();

            assertThat(throttled.env.merged()).as("call %d", at).containsExactly(PAGE);
            throttled.env.passes(OLD);
            throttled.run();
            throttled.assertMergedAndSwept(PAGE);
        }
    }

    @Test
    @Exhaustive
    void throttledSweepContinuesAtItsCursorInTheNextRun() {
        int writes = 200 * PAGE;
        Installation throttled = new Installation(SMALL, writes);
        throttled.calls.beforeFirst(
                call -> call.kind() == CallType.DELETE_OBJECTS && call.key().startsWith("D#12 "),
                () -> throttled.table.exhaustFor(Duration.ofMinutes(4)));

        OrphanSweepResult first = throttled.run().swept().orElseThrow();
        // The run could not give up its claim either.
        throttled.env.passes(SweepClaim.TIME);
        OrphanSweepResult second = throttled.run().swept().orElseThrow();

        assertThat(first.finished()).isFalse();
        assertThat(first.objectsDeleted()).isEqualTo(2_000);
        assertThat(second.finished()).isTrue();
        assertThat(second.cursor().begunAt()).isEqualTo(first.cursor().begunAt());
        throttled.assertMergedAndSwept(writes);
    }

    @Test
    @Exhaustive
    void purgeIsPacedAndContinuesWhenItsTimeIsOver() {
        Installation deleted = new Installation(20, 600 * PAGE);
        SharedObjectEnvironment.value(deleted.env.process().topics().delete(deleted.env.topic.name()));
        MaintenanceRequest brief =
                new MaintenanceRequest(Duration.ofSeconds(2), Set.of(MaintenanceStepName.PURGE), Set.of());

        assertThat(deleted.run(brief).done()).isEmpty();
        assertThat(deleted.run(brief).done()).containsEntry(MaintenanceStepName.PURGE, 1);

        assertThat(deleted.table.throttled()).isZero();
        assertThat(deleted.table.writeUnits())
                .as("600 pages, their index entries, and 33 queue entries")
                .isBetween(1_233L, 1_240L);
        assertThat(deleted.env.itemsOf(deleted.env.topic.partition(0))).isEmpty();
    }
}
