package io.tidemark.cli;

import io.tidemark.layout.ErasureRecord;
import io.tidemark.ops.repair.ErasurePlan;
import io.tidemark.topic.TopicName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Tells the user which erasures a cutover repeats, and which ones it cannot repeat. */
record ErasurePlanText(ErasurePlan plan) {
    /** Returns a sentence with the number of repeated erasures. Each key counts once for each of its topics. */
    String count() {
        int total = plan.keysByTopic().values().stream().reduce(0, Integer::sum);
        String topics = plan.keysByTopic().entrySet().stream()
                .map(entry -> entry.getValue() + " in " + entry.getKey())
                .collect(Collectors.joining(", ", ": ", ""));
        return "The restore repeats " + RepairText.count(total, "erasure") + " made after the backup"
                + (total == 0 ? "" : topics) + ".";
    }

    /** Returns a warning if the restore can bring back erased records, and empty otherwise. */
    Optional<String> risk() {
        if (plan.isComplete()) {
            return Optional.empty();
        }
        List<String> reasons = new ArrayList<>();
        if (plan.isReplacedLogUnknown()) {
            reasons.add("The log that was last in service no longer exists, so its erasures are unknown.");
        }
        if (plan.isBackupTooOld()) {
            reasons.add("The backup is older than " + ErasureRecord.RETENTION.toDays()
                    + " days, and erasures are recorded only for that long.");
        } else if (!plan.unrecorded().isEmpty()) {
            reasons.add("These topics may have had unrecorded erasures since the backup: "
                    + plan.unrecorded().stream().map(TopicName::value).collect(Collectors.joining(", "))
                    + ". Release 0.12.0 does not record erasures, and an interrupted request is not recorded either.");
        }
        return Optional.of(String.join(" ", reasons)
                + " The restore brings back the records that those erasures removed, so you must"
                + " erase those keys again.");
    }
}
