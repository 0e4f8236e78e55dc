package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Nightly;
import io.tidemark.TestProcess;
import io.tidemark.partition.SizeRoutingObjectStore;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.Waits;
import io.tidemark.store.RuntimeEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Computes the table "Maintenance" of docs/reference/limits.md from simulated waits, and checks that it promises no more. */
@Isolated
@Nightly
final class MaintenanceCapacityTest {
    private static final int PARTITIONS = PartitionMaintenanceRunner.GROUP_SIZE;
    private static final int APPENDS = 63 * SharedObjectEnvironment.PAGE;

    /** A later write, lookup or fetch in docs/reference/benchmarks.md takes about this for each call. */
    private static final double CPU_SECONDS_PER_CALL = 0.003;

    private static final double SECONDS_FOR_PARTITIONS = 672;

    @Test
    void manualPromisesNoMoreThanARunCanDo() throws IOException {
        double visit = secondsOfRun(PARTITIONS, 1_000, 10, Duration.ofMinutes(20)) / PARTITIONS;
        double append = secondsOfRun(PARTITIONS, 1_000, APPENDS, Duration.ofDays(2)) / PARTITIONS / APPENDS;
        double megabyte = SimulatedFunctions.mergeMsPerMb(MaintenanceAtScaleTest.CPU_MS_PER_MB) / 1e3;
        String manual = Files.readString(Path.of("../docs/reference/limits.md")).replace(",", "");

        for (int minutes : List.of(1, 10, 15, 30, 60)) {
            // Runs that overlap share the work.
            double share = Math.min(10.0 / Math.min(10, minutes), SECONDS_FOR_PARTITIONS / (60 * minutes));
            // Each ten minutes add a queue entry. Two deletes of them take 6 ms.
            double visits = visit / (60 * Math.max(10, minutes)) + (0.003 + CPU_SECONDS_PER_CALL) / 600;
            List<Double> limits = List.of(share / (visits + append / 60), share / (visits + append), share / megabyte);
            Matcher row = Pattern.compile(" " + minutes + " minute[a-z ]* . (\\d+) . (\\d+) . (\\d+)")
                    .matcher(manual);
            assertThat(row.find()).isTrue();
            for (int i = 0; i < limits.size(); i++) {
                assertThat(Double.parseDouble(row.group(i + 1)))
                        .as("%d minutes: %s", minutes, limits)
                        .isBetween(limits.get(i) / 2, limits.get(i));
            }
        }
    }

    private static double secondsOfRun(int partitions, int valueBytes, int appends, Duration later) {
        SharedObjectEnvironment env = new SharedObjectEnvironment(partitions, valueBytes);
        env.write(appends);
        env.passes(later);
        env.swept();
        Waits waits = new Waits();
        InstantSource time = () -> env.now().plus(waits.elapsed());
        FaultInjector calls = new FaultInjector();
        StoreInterceptor counted = calls.before(waits);
        TestProcess process = new TestProcess(
                SizeRoutingObjectStore.through(env.objects(counted), env.items(counted), waits),
                env.items(counted),
                new RuntimeEnvironment(
                        time.withZone(ZoneOffset.UTC), env.environment().random(), waits::pass, waits));
        Waits.Count count = waits.count(
                () -> assertThat(process.maintain(SharedObjectEnvironment.DUE).partitionsVisited())
                        .isEqualTo(partitions));
        assertThat(env.merged()).containsOnly(later.toDays() > 0 ? appends : 0);
        return count.time().toMillis() / 1e3 + calls.count() * CPU_SECONDS_PER_CALL;
    }
}
