package io.tidemark.maintenance;

import java.time.Instant;
import java.util.Optional;

/** One kind of maintenance for partitions, for example {@link RetentionStep}. Thread-safe. */
interface MaintenanceStep {

    MaintenanceStepName name();

    /** Does a bounded amount of work on one partition, if any is needed. The result says whether work remains. */
    MaintenanceStepResult run(MaintenanceStepInput job);

    /** Is asked when the step has run out of time. Returns since when work has been due that it has not even begun. */
    default Optional<Instant> behindSince(MaintenanceStepInput job) {
        return Optional.empty();
    }
}
