package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.store.SeededTestRunner;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that maintenance preserves concurrent changes to a partition, and later completes any work that it had to skip.
 * The changes are injected between the store calls of maintenance.
 */
final class ConcurrentChangeDuringMaintenanceTest {
    /** What another process does to the partition while the maintenance run is active. */
    @SuppressWarnings("ImmutableEnumChecker") // the lambdas have no state
    enum ChangeDuringMaintenance {
        APPEND(maintained -> maintained.append(maintained.now().toEpochMilli())),
        APPEND_AN_OLDER_TIME(maintained -> maintained.append(7)),
        SEAL(maintained -> {
            for (int i = 0; i < 16; i++) {
                maintained.append(maintained.now().toEpochMilli() + i % 3);
            }
        }),
        DELETE_SOME(maintained -> maintained.deleteBefore(35)),
        DELETE_ALL(maintained -> maintained.deleteBefore(maintained.offsets().high())),
        DELETE_ALL_AND_REFILL(maintained -> {
            maintained.deleteBefore(maintained.offsets().high());
            for (int i = 0; i < 20; i++) {
                maintained.append(1_000 + i);
            }
        }),
        ANOTHER_RUN(maintained -> maintained.runDue(StoreInterceptor.NONE));

        private final Consumer<PendingMaintenanceEnvironment> action;

        ChangeDuringMaintenance(Consumer<PendingMaintenanceEnvironment> action) {
            this.action = action;
        }
    }

    @ParameterizedTest
    @EnumSource(ChangeDuringMaintenance.class)
    @Exhaustive
    void maintenancePreservesConcurrentChanges(ChangeDuringMaintenance change) {
        int calls = MaintenanceCrashTest.countCallsOfRun();
        for (int at = 1; at <= calls; at += SeededTestRunner.CALL_STEP) {
            String where = change + " before call " + at + " of " + calls;
            PendingMaintenanceEnvironment maintained = new PendingMaintenanceEnvironment(at);
            int atCall = at;
            FaultInjector watched = new FaultInjector();
            watched.beforeCall(atCall, () -> {
                change.action.accept(maintained);
            });

            MaintenanceReport report = maintained.runDue(watched);

            assertThat(report.failed()).as(where).isEmpty();
            maintained.assertConsistent(where);
            maintained.assertAllWorkCompleted(where);
        }
    }

    /**
     * Concurrent appends must not cause write conflicts that make maintenance skip a step. Only sealing (moving the
     * tail into a page) may be skipped, because an append can seal the tail first.
     */
    @ParameterizedTest
    @EnumSource(
            value = ChangeDuringMaintenance.class,
            names = {"APPEND", "APPEND_AN_OLDER_TIME"})
    void concurrentAppendsDoNotBlockMaintenance(ChangeDuringMaintenance change) {
        PendingMaintenanceEnvironment maintained = new PendingMaintenanceEnvironment(5);
        FaultInjector watched = new FaultInjector();
        watched.beforeEach((_, number) -> {
            if (number % 3 == 0) {
                change.action.accept(maintained);
            }
        });

        MaintenanceReport report = maintained.runDue(watched);

        assertThat(report.skipped())
                .filteredOn(incident -> !incident.step().equals(Optional.of(MaintenanceStepName.SEAL)))
                .isEmpty();
        assertThat(report.failed()).isEmpty();
        maintained.assertConsistent("appends all the while");
    }
}
