package io.tidemark.server;

import io.tidemark.admin.TopicAdmin;
import io.tidemark.maintenance.MaintenanceReport;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceRunner;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.topic.Topic;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;

/** Maintains all topics now, for a test that then looks at the result. */
record ImmediateMaintenance(MaintenanceRunner maintenance, TopicAdmin topicAdmin, RuntimeEnvironment environment) {
    /** A step is skipped if an append has sealed the same tail meanwhile. The next run then does the rest. */
    private static final int MAX_RUNS = 10;

    /** Longer than the smallest {@code segment.ms} and {@code max.compaction.lag.ms}, which a quick test would not outlast. */
    private static final Duration PAUSE = Duration.ofMillis(2);

    /** @throws IllegalStateException if a step fails */
    void run() {
        environment.sleeper().sleep(PAUSE);
        for (int run = 0; run < MAX_RUNS; run++) {
            MaintenanceReport report = maintenance.run(new MaintenanceRequest(
                    MaintenanceRunner.MAX_RUN_TIME,
                    Set.of(),
                    topicAdmin.all().stream().map(Topic::name).collect(Collectors.toSet())));
            if (!report.failed().isEmpty()) {
                throw new IllegalStateException("Maintenance failed: " + report.failed());
            }
            if (report.skipped().isEmpty() && report.leftDue() == 0) {
                return;
            }
        }
    }
}
