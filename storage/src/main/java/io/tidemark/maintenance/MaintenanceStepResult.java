package io.tidemark.maintenance;

import io.tidemark.layout.PartitionHead;
import java.time.Instant;
import java.util.Optional;

/** Result of {@link MaintenanceStep#run}, which does one maintenance step for one partition. */
sealed interface MaintenanceStepResult {

    /**
     * The maintenance step had nothing to do.
     *
     * @param next when to run the step again, if known
     * @param unmergedSince since when pages have been waiting to be merged; set only by {@link MergePagesStep}
     */
    record Idle(Optional<Instant> next, Optional<Instant> unmergedSince) implements MaintenanceStepResult {
        Idle(Optional<Instant> next) {
            this(next, Optional.empty());
        }
    }

    /**
     * The maintenance step has committed a change.
     *
     * @param head the partition's head after the change
     * @param more whether the step may have more work, and must run again
     */
    record Done(PartitionHead head, boolean more) implements MaintenanceStepResult {}

    /**
     * The maintenance step changed nothing, because another run or a client changed the same data first. The next run
     * tries again.
     */
    record Skipped(String reason) implements MaintenanceStepResult {}

    /** The step waits until the topic's table has copied more records. */
    record Held() implements MaintenanceStepResult {}

    /** The step has thrown an exception for this partition. The next run tries again. */
    record Failed(RuntimeException cause) implements MaintenanceStepResult {}

    /** The maintenance run reached its deadline during this step. The next run resumes the step. */
    record Unfinished() implements MaintenanceStepResult {
        static final Unfinished INSTANCE = new Unfinished();
    }

    static MaintenanceStepResult idle() {
        return new Idle(Optional.empty());
    }

    static MaintenanceStepResult idleUntil(Instant next) {
        return new Idle(Optional.of(next));
    }
}
