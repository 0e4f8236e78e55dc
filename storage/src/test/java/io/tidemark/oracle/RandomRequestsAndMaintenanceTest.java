package io.tidemark.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.ops.audit.DataIntegrityAudit;
import io.tidemark.ops.audit.TestAudits;
import io.tidemark.store.SeededTestRunner;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Sends random requests to Tidemark, and runs maintenance between them. Maintenance must not change any result. To
 * repeat a failed test, see {@link SeededTestRunner}.
 */
@Exhaustive
class RandomRequestsAndMaintenanceTest {
    @Test
    void maintenanceDoesNotChangeTheResultsOfRandomRequests() throws InterruptedException {
        List<LogWithRandomMaintenance> logs = new ArrayList<>();
        SeededTestRunner.forEach(10, 60, seed -> {
            List<DataIntegrityAudit> audits = new ArrayList<>();
            new RandomRequestsCheck(seed, TestStores.inMemory(), Optional.empty(), (stores, clock) -> {
                        LogWithRandomMaintenance log = LogWithRandomMaintenance.over(stores, clock, seed);
                        logs.add(log);
                        audits.add(new DataIntegrityAudit(stores.objects(), stores.items(), clock, Runnable::run));
                        return log;
                    })
                    .run();
            assertThat(audits.get(0).run(TestAudits.EVERYTHING).findings())
                    .as("audit, replay with -Dtidemark.seed=%d", seed)
                    .isEmpty();
        });
        assertThat(logs.stream().mapToInt(LogWithRandomMaintenance::merges).sum())
                .isPositive();
        assertThat(logs.stream()
                        .mapToLong(LogWithRandomMaintenance::objectsSwept)
                        .sum())
                .isPositive();
    }
}
