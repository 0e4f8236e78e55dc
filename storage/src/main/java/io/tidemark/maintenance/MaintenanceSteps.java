package io.tidemark.maintenance;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The steps for partitions in one maintenance run, in their order. Only the merge works on several at once. */
record MaintenanceSteps(
        List<MaintenanceStep> beforeMerge, Optional<MergePagesStep> merge, List<MaintenanceStep> afterMerge) {

    /** Returns the requested steps and those that they need. An empty set requests all steps. */
    MaintenanceSteps only(Set<MaintenanceStepName> requested) {
        return new MaintenanceSteps(
                only(beforeMerge, requested),
                isNeeded(MaintenanceStepName.MERGE, requested) ? merge : Optional.empty(),
                only(afterMerge, requested));
    }

    private static List<MaintenanceStep> only(List<MaintenanceStep> steps, Set<MaintenanceStepName> requested) {
        return steps.stream().filter(step -> isNeeded(step.name(), requested)).toList();
    }

    private static boolean isNeeded(MaintenanceStepName step, Set<MaintenanceStepName> requested) {
        return requested.isEmpty()
                || requested.contains(step)
                || (step == MaintenanceStepName.REBUILD_INDEX
                        && requested.stream().anyMatch(MaintenanceStepName::waitsForIndex));
    }
}
