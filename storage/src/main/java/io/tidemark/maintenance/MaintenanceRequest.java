package io.tidemark.maintenance;

import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.util.Set;

/**
 * Request for a maintenance run.
 *
 * @param budget how long the run may start new work. The maximum is {@link MaintenanceRunner#MAX_RUN_TIME} minus one
 *     minute.
 * @param steps the steps to run; if empty, all steps run
 * @param topics topics to maintain now, regardless of their schedule and of the age of their tails; if empty, the run
 *     follows the maintenance queue
 */
public record MaintenanceRequest(Duration budget, Set<MaintenanceStepName> steps, Set<TopicName> topics) {
    public MaintenanceRequest {
        steps = Set.copyOf(steps);
        topics = Set.copyOf(topics);
    }

    /** Returns whether this is a request for scheduled maintenance. Such a request selects no steps and no topics. */
    boolean isScheduled() {
        return steps.isEmpty() && topics.isEmpty();
    }

    boolean includes(MaintenanceStepName step) {
        return steps.isEmpty() || steps.contains(step);
    }

    /** Returns a request for regular, scheduled maintenance. */
    public static MaintenanceRequest due(Duration budget) {
        return new MaintenanceRequest(budget, Set.of(), Set.of());
    }
}
