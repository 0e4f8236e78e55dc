package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.store.RuntimeEnvironment;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that maintenance writes to no partition after its time limit. The test freezes the process at different points,
 * and resumes it after the limit.
 */
@Exhaustive
final class ExpiredMaintenanceRunTest {
    private static final Duration TOO_LONG = MaintenanceRunner.MAX_RUN_TIME.plusMillis(1);
    private static final Set<MaintenanceStepName> ON_PARTITIONS =
            EnumSet.complementOf(EnumSet.of(MaintenanceStepName.SWEEP, MaintenanceStepName.PURGE));

    @ParameterizedTest
    @EnumSource(MaintenanceStepConflict.class)
    void maintenanceStopsWritingToPartitionsAfterItsTimeLimit(MaintenanceStepConflict conflict) {
        Paused whole = new Paused(conflict, Integer.MAX_VALUE);
        assertThat(whole.run().done()).containsEntry(conflict.step, ConcurrentChangeEnvironment.PARTITIONS);
        // Each iteration freezes a new maintenance run at a different clock read. Read 1 only sets the start time, so
        // begin with read 2. All partitions are handled alike, so the reads for the first partition are enough. Their
        // number is an estimate, so test 4 more.
        int last = whole.readings / ConcurrentChangeEnvironment.PARTITIONS + 4;
        int tooLate = 0;
        for (int at = 2; at <= last; at++) {
            String where = conflict + ", a pause at reading " + at + " of the clock";
            Paused paused = new Paused(conflict, at);

            MaintenanceReport report = paused.run();

            assertThat(paused.writtenTooLate).as(where).isEmpty();
            assertThat(report.failed()).as(where).isEmpty();
            assertThat(report.skipped()).as(where).isEmpty();
            assertThat(report.leftDue()).as(where).isLessThanOrEqualTo(ConcurrentChangeEnvironment.PARTITIONS);
            tooLate += report.done().getOrDefault(conflict.step, 0) < ConcurrentChangeEnvironment.PARTITIONS ? 1 : 0;
            paused.assertNextRunsCompleteTheWork(where);
        }
        assertThat(tooLate).as("pauses that prevented the commit").isPositive();
    }

    /**
     * Simulates a process that freezes until the maintenance time limit has passed. If {@code pauseAt} is 3, the
     * process freezes when it reads the clock for the third time. Not thread-safe.
     */
    private static final class Paused extends Clock implements StoreInterceptor {
        private final MaintenanceStepConflict conflict;
        private final ConcurrentChangeEnvironment env;
        private final int pauseAt;
        private final List<StoreCall> writtenTooLate = new ArrayList<>();
        private int readings;

        Paused(MaintenanceStepConflict conflict, int pauseAt) {
            this.conflict = conflict;
            this.env = conflict.prepared();
            this.pauseAt = pauseAt;
        }

        MaintenanceReport run() {
            RuntimeEnvironment usual = env.environment();
            return new MaintenanceRunner(
                            env.objects(this),
                            env.items(this),
                            new RuntimeEnvironment(this, usual.random(), usual.sleeper(), usual.executor()),
                            MaintenanceSettings.USUAL)
                    .run(new MaintenanceRequest(MaintenanceRunner.MAX_RUN_TIME, ON_PARTITIONS, Set.of()));
        }

        /** Checks that the partitions are still in the maintenance queue, so that later runs complete the work. */
        void assertNextRunsCompleteTheWork(String where) {
            env.assertConsistent(where);
            for (Duration time : List.of(Duration.ZERO, Duration.ofHours(25), Duration.ofHours(25))) {
                env.passes(time);
                MaintenanceReport report = env.runDue(StoreInterceptor.NONE);
                assertThat(report.skipped()).as(where).isEmpty();
                assertThat(report.failed()).as(where).isEmpty();
            }
            assertThat(conflict.isDone(env)).as(where).isTrue();
            env.assertConsistent(where + ", and what came next");
        }

        @Override
        public Instant instant() {
            readings++;
            if (readings == pauseAt) {
                env.passes(TOO_LONG);
            }
            return env.now();
        }

        @Override
        public <T> T intercept(StoreCall call, Supplier<T> action) {
            if (readings >= pauseAt && call.isWrite() && call.key().startsWith("P#")) {
                writtenTooLate.add(call);
            }
            return action.get();
        }

        @Override
        public ZoneId getZone() {
            return ZoneOffset.UTC;
        }

        @Override
        public Clock withZone(ZoneId zone) {
            return this;
        }
    }
}
