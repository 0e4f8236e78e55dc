package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.layout.PartitionHead;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ItemUpdate;
import io.tidemark.sweep.SweepEnvironment;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;

/** Test environment with one partition, whose head item a test can change directly. */
final class OnePartitionEnvironment extends SweepEnvironment {
    final Topic topic = create("orders", 1);
    final PartitionId partition = topic.partition(0);

    OnePartitionEnvironment(long seed) {
        super(seed);
    }

    PartitionHead head() {
        return head(partition);
    }

    void update(ItemUpdate.Builder update) {
        assertThat(items().update(PartitionHead.key(partition), update.build()))
                .isInstanceOf(ConditionalWriteResult.Applied.class);
    }

    /** Runs the maintenance step once with the given partition head, which may be stale. */
    MaintenanceStepResult run(MaintenanceStep step, PartitionHead seen) {
        return step.run(
                new MaintenanceStepInput(topic, partition, seen, now(), now().plus(MaintenanceRunner.MAX_RUN_TIME)));
    }

    /** Repeats the maintenance step until it has nothing left to do, and returns its last outcome. */
    MaintenanceStepResult runAll(MaintenanceStep step) {
        MaintenanceStepResult outcome = run(step, head());
        while (outcome instanceof MaintenanceStepResult.Done) {
            outcome = run(step, head());
        }
        return outcome;
    }
}
