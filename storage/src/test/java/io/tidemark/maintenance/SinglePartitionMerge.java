package io.tidemark.maintenance;

import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.ItemStore;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/** Runs the merge for a group of one partition, like any other step. Throws the partition's failure. */
final class SinglePartitionMerge implements MaintenanceStep {
    private final MergePagesStep merge;

    SinglePartitionMerge(TestEnvironment env) {
        this(env, env.items(), MaintenanceSettings.USUAL.mergeMaxAge());
    }

    SinglePartitionMerge(TestEnvironment env, ItemStore items, Duration maxAge) {
        this.merge = new MergePagesStep(items, env.objects(), env.environment(), maxAge, new MergeLimits(1 << 28, 1));
    }

    @Override
    public MaintenanceStepName name() {
        return MaintenanceStepName.MERGE;
    }

    @Override
    public MaintenanceStepResult run(MaintenanceStepInput job) {
        MaintenanceStepResult result =
                merge.run(List.of(job), Long.MAX_VALUE).byPartition().get(job.partition());
        if (result instanceof MaintenanceStepResult.Failed failed) {
            throw failed.cause();
        }
        return Objects.requireNonNull(result);
    }
}
