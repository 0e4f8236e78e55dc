package io.tidemark.ops.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.layout.TableIdItem;
import io.tidemark.maintenance.MaintenanceReport;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.ops.audit.DataIntegrityAudit;
import io.tidemark.ops.audit.TestAudits;
import io.tidemark.simulation.ManualClock;
import io.tidemark.store.ItemStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.sweep.BucketOwnership;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Goes on with the adoption and the pause of release 0.11.0. The expected values are those in {@code WriteRelease0110}. */
final class ReleasedRestoreTest {
    @AutoClose
    private final EmbeddedStore store;

    private final ItemStore table;
    private final ManualClock clock;
    private final TestProcess log;

    ReleasedRestoreTest(@TempDir Path directory) throws IOException {
        ReleasedSample.ofRelease("0.11.0", directory);
        store = EmbeddedStore.open(directory.resolve("restored"));
        table = ReleasedDeploymentTest.asTable(store.items(), "orders-restored");
        clock = new ManualClock(Long.parseLong(Files.readString(directory.resolve("deployment-time.txt"))));
        log = new TestProcess(
                store.objects(), table, new RuntimeEnvironment(clock, new Random(11), _ -> {}, Runnable::run));
    }

    @Test
    void bucketBelongsToTheRestoredTableSinceItsAdoption() {
        assertThat(TableIdItem.readAdoption(table)).contains(clock.instant());
        assertThat(new BucketOwnership(store.objects(), table).otherOwner()).isEmpty();
        assertThat(new BucketOwnership(store.objects(), ReleasedDeploymentTest.asTable(store.items(), "orders-log"))
                        .otherOwner())
                .contains("the table orders-restored");
    }

    @Test
    void maintenanceWaitsForThreeDaysAndThenGoesOn() {
        assertThat(maintainAfter(Duration.ofDays(3).minusMinutes(1)).done()).isEmpty();

        assertThat(maintainAfter(Duration.ofMinutes(2)).done()).containsKey(MaintenanceStepName.SEAL);

        ReleasedDeploymentTest.assertRecordsAreIn(log);
        assertThat(new DataIntegrityAudit(store.objects(), table, clock, Runnable::run)
                        .run(TestAudits.EVERYTHING)
                        .findings())
                .isEmpty();
    }

    private MaintenanceReport maintainAfter(Duration time) {
        clock.advance(time);
        MaintenanceReport report = log.maintain(MaintenanceRequest.due(Duration.ofMinutes(1)));
        assertThat(report.failed()).isEmpty();
        return report;
    }
}
