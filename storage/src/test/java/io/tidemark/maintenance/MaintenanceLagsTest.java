package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.store.StoreUnavailableException.Effect;
import io.tidemark.sweep.SweepEnvironment;
import io.tidemark.topic.Topic;
import java.time.Duration;
import java.util.Set;
import java.util.logging.Level;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests two metrics of maintenance: the time since its previous run, and the age of the oldest unmerged batch. */
@Isolated("captures the log")
final class MaintenanceLagsTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Duration HOUR = Duration.ofHours(1);

    private final SweepEnvironment env = new SweepEnvironment(41);
    private final MaintenanceRunner maintenance = maintenance(StoreInterceptor.NONE);

    private MaintenanceRunner maintenance(StoreInterceptor faults) {
        return new MaintenanceRunner(env.objects(), env.items(faults), env.environment(), MaintenanceSettings.USUAL);
    }

    private static MaintenanceReport.Lags tick(MaintenanceRunner maintenance) {
        MaintenanceReport report = maintenance.run(MaintenanceRequest.due(MINUTE));
        assertThat(report.failed()).isEmpty();
        return report.lags();
    }

    @Test
    void timeSinceLastMaintenanceIsExactIfTheProcessKeepsRunning() {
        assertThat(tick(maintenance).sinceLastRun()).isEmpty();
        env.passes(MINUTE);
        assertThat(tick(maintenance).sinceLastRun()).contains(MINUTE);
        env.passes(HOUR);
        assertThat(tick(maintenance).sinceLastRun()).contains(HOUR);
    }

    @Test
    void timeSinceLastMaintenanceIsApproximateAfterRestart() {
        tick(maintenance);
        for (int i = 0; i < 9; i++) {
            env.passes(MINUTE);
            tick(maintenance);
        }
        env.passes(HOUR);
        assertThat(tick(maintenance(StoreInterceptor.NONE)).sinceLastRun()).contains(HOUR.plus(MINUTE.multipliedBy(9)));

        env.passes(HOUR);
        assertThat(tick(maintenance(StoreInterceptor.NONE)).sinceLastRun()).contains(HOUR);
    }

    @Test
    void startTimeOfMaintenanceIsStoredOnlyEveryTenMinutes() {
        FaultInjector counted = new FaultInjector();
        MaintenanceRunner metered = maintenance(counted);
        for (int minute = 0; minute <= 20; minute++) {
            tick(metered);
            env.passes(MINUTE);
        }

        assertThat(counted.calls())
                .filteredOn(new StoreCall(StoreCall.CallType.PUT, "N run")::equals)
                .hasSize(3);
        assertThat(counted.calls())
                .filteredOn(new StoreCall(StoreCall.CallType.GET, "N run")::equals)
                .hasSize(1);
    }

    @Test
    void manualMaintenanceDoesNotResetTimeSinceLastScheduledRun() {
        tick(maintenance);
        env.passes(MINUTE);
        assertThat(maintenance
                        .run(new MaintenanceRequest(MINUTE, Set.of(MaintenanceStepName.SEAL), Set.of()))
                        .lags()
                        .sinceLastRun())
                .isEmpty();
        env.passes(MINUTE);
        assertThat(tick(maintenance).sinceLastRun()).contains(MINUTE.multipliedBy(2));
    }

    @Test
    void maintenanceContinuesIfStartTimeOfLastRunCannotBeRead() {
        MaintenanceRunner failing = maintenance(new FaultInjector().beforeEach((call, _) -> {
            if (call.key().equals("N run")) {
                throw new StoreUnavailableException(Effect.NONE, "down");
            }
        }));
        try (CapturedLogMessages log = new CapturedLogMessages()) {
            assertThat(tick(failing).sinceLastRun()).isEmpty();
            env.passes(MINUTE);
            assertThat(tick(failing).sinceLastRun()).contains(MINUTE);
            assertThat(log.lines(Level.WARNING)).isNotEmpty();
        }
    }

    @Test
    void maintenanceReportsTheAgeOfTheOldestUnmergedBatch() {
        Topic topic = env.create("orders", 2);
        for (int partition = 0; partition < 2; partition++) {
            for (int i = 0; i < 16; i++) {
                env.append(topic, partition, 5);
            }
            env.passes(HOUR);
        }

        assertThat(tick(maintenance).merge()).contains(HOUR.multipliedBy(2));

        env.passes(Duration.ofHours(25));
        assertThat(tick(maintenance).merge()).as("everything is merged").isEmpty();
    }
}
