package io.tidemark.maintenance;

/** One kind of maintenance for partitions, for example {@link RetentionStep}. Thread-safe. */
interface MaintenanceStep {

    MaintenanceStepName name();

    /** Does a bounded amount of work on one partition, if any is needed. The result says whether work remains. */
    MaintenanceStepResult run(MaintenanceStepInput job);
}
