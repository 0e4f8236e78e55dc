package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.tidemark.sweep.SweepEnvironment;
import io.tidemark.topic.Topic;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class MaintenanceSettingsTest {
    private static final Duration MILLI = Duration.ofMillis(1);
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration MONTH = Duration.ofDays(30);
    private static final Duration BUDGET = Duration.ofMinutes(5);

    @Test
    void maintenanceSettingsOutsideLimitsAreRejected() {
        assertThat(new MaintenanceSettings(Duration.ofMinutes(1), HOUR, 1).sweepGrace())
                .isEqualTo(HOUR);
        assertThat(new MaintenanceSettings(MONTH, MONTH, 16).mergeMaxAge()).isEqualTo(MONTH);
        assertRefused(Duration.ofMinutes(1).minus(MILLI), HOUR, 1, "merge.max.age is PT59.999S");
        assertRefused(MONTH.plus(MILLI), HOUR, 1, "merge.max.age is PT720H0.001S");
        assertRefused(HOUR, HOUR.minus(MILLI), 1, "sweep grace is PT59M59.999S");
        assertRefused(HOUR, MONTH.plus(MILLI), 1, "sweep grace is PT720H0.001S");
        assertRefused(HOUR, HOUR, 0, "the number of parallel partitions is 0");
        assertRefused(HOUR, HOUR, 17, "the number of parallel partitions is 17");
    }

    private static void assertRefused(Duration mergeMaxAge, Duration sweepGrace, int parallel, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new MaintenanceSettings(mergeMaxAge, sweepGrace, parallel))
                .withMessageStartingWith(message);
    }

    @Test
    void pagesAreMergedAtTheConfiguredMaximumAge() {
        SweepEnvironment env = new SweepEnvironment(29);
        Topic topic = env.create("orders", 1);
        for (int i = 0; i < 16; i++) {
            env.append(topic, 0, 5);
        }
        MaintenanceSettings settings = new MaintenanceSettings(Duration.ofHours(3), HOUR, 1);

        env.passes(Duration.ofHours(3).minus(MILLI));
        assertThat(run(env, settings, MaintenanceStepName.MERGE).done()).isEmpty();
        env.passes(MILLI);
        assertThat(run(env, settings, MaintenanceStepName.MERGE).done()).containsEntry(MaintenanceStepName.MERGE, 1);
    }

    @Test
    void orphanObjectsAreDeletedAfterTheConfiguredGracePeriod() {
        SweepEnvironment env = new SweepEnvironment(31);
        env.create("orders", 1);
        String garbage = env.smallGarbage(Duration.ofHours(5));
        MaintenanceSettings settings = new MaintenanceSettings(HOUR, Duration.ofHours(5), 1);

        run(env, settings, MaintenanceStepName.SWEEP);
        assertThat(env.exists(garbage)).isTrue();
        env.passes(MILLI);
        run(env, settings, MaintenanceStepName.SWEEP);
        assertThat(env.exists(garbage)).isFalse();
    }

    private static MaintenanceReport run(SweepEnvironment env, MaintenanceSettings settings, MaintenanceStepName step) {
        return new MaintenanceRunner(env.objects(), env.items(), env.environment(), settings)
                .run(new MaintenanceRequest(BUDGET, Set.of(step), Set.of()));
    }
}
