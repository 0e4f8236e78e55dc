package io.tidemark.maintenance;

import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.util.Set;

/**
 * Request for a maintenance run.
 *
 * @param budget after this time, the run starts no new work; at most one minute less than
 *     {@link MaintenanceRunner#MAX_RUN_TIME}
 * @param steps the steps to run; if empty, all steps run
 * @param topics the run handles all partitions of these topics, even if they are not due; if empty, it handles
 *     everything that is due
 */
public record MaintenanceRequest(Duration budget, Set<MaintenanceStepName> steps, Set<TopicName> topics) {
    public MaintenanceRequest {
        steps = Set.copyOf(steps);
        topics = Set.copyOf(topics);
    }

    /** Returns whether this request comes from the scheduler. A request from an operator names steps or topics. */
    boolean isScheduled() {
        return steps.isEmpty() && topics.isEmpty();
    }

    /** Returns the request of a scheduled run: all steps, for everything that is due. */
    public static MaintenanceRequest due(Duration budget) {
        return new MaintenanceRequest(budget, Set.of(), Set.of());
    }
}
