package io.tidemark.cli;

import io.tidemark.ops.repair.LogRepair;
import io.tidemark.ops.repair.RepairPlan;
import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What {@code tidemark repair} prints. */
final class RepairText {
    static final String OTHER_OWNER = "Warning: the bucket belongs to the table %1$s, which may have these records."
            + " First try --from-table %1$s. If that is refused, see docs/backup-and-restore.md#restore-a-second-time.%n";
    private static final String INDENT = " ".repeat(10);

    private RepairText() {}

    static String of(LogRepair.Survey survey, Optional<String> oldTable) {
        List<String> lines = new ArrayList<>(List.of("checked   " + count(survey.partitions(), "partition")));
        for (RepairPlan plan : survey.plans()) {
            String recovered = oldTable.map(
                            table -> count(plan.recoveredRecords(), "record") + " found in the table " + table + ", ")
                    .orElse("");
            lines.add("damaged   " + nameOf(plan) + ": " + recovered + count(plan.lostRecords(), "record") + " lost");
            plan.losses().forEach(loss -> lines.add(INDENT + "lost: " + describe(loss)));
            plan.lostObjects().forEach(key -> lines.add(INDENT + "missing or damaged: object " + key));
            if (!plan.failedErasures().isEmpty()) {
                lines.add(INDENT + "Warning: some erasures will fail, because their tombstones at the offsets "
                        + plan.failedErasures() + " are lost. Run `tidemark erase` again for their keys.");
            }
            if (!plan.losses().isEmpty() && plan.topic().config().isCompacted()) {
                lines.add(INDENT + "Warning: the topic is compacted. Keys may be missing, have older values, or"
                        + " reappear after they were deleted.");
            }
        }
        survey.problems().forEach(problem -> lines.add("no repair " + problem));
        survey.topics().stream().sorted().forEach(topic -> addSum(topic, survey.plans(), lines));
        return String.join(System.lineSeparator(), lines) + System.lineSeparator();
    }

    private static void addSum(TopicName topic, List<RepairPlan> all, List<String> lines) {
        List<RepairPlan> plans =
                all.stream().filter(plan -> plan.topic().name().equals(topic)).toList();
        String lost = count(plans.stream().mapToLong(RepairPlan::lostRecords).sum(), "record") + " lost";
        plans.stream()
                .flatMap(plan -> plan.losses().stream())
                .reduce(RepairPlan.Loss::through)
                .ifPresent(sum -> lines.add("in all    " + topic + ": " + withTimes(lost, sum)));
    }

    private static String describe(RepairPlan.Loss loss) {
        return loss.firstOffset() == loss.lastOffset()
                ? withTimes("offset " + loss.firstOffset(), loss)
                : withTimes("offsets " + loss.firstOffset() + " to " + loss.lastOffset(), loss);
    }

    private static String withTimes(String text, RepairPlan.Loss loss) {
        String from = loss.minTimestampMs() < 0 ? "up" : "from " + Instant.ofEpochMilli(loss.minTimestampMs());
        String times = "with times " + from + " to " + Instant.ofEpochMilli(loss.maxTimestampMs());
        return text + ", " + (loss.maxTimestampMs() < 0 ? "without times" : times);
    }

    static String question(List<RepairPlan> plans) {
        long lost = plans.stream().mapToLong(RepairPlan::lostRecords).sum();
        return plans.isEmpty()
                ? "Some files contain damaged objects that no record refers to. Delete these objects?"
                : "Repair " + count(plans.size(), "partition")
                        + (lost == 0 ? "?" : ", and permanently give up " + count(lost, "record") + "?");
    }

    static String deadline(String owner, Instant start) {
        return ("The bucket belongs to %s, whose maintenance deletes objects that this table needs."
                        + " Keep that maintenance paused.%nAdopt the bucket, or copy or read this table, within 24"
                        + " hours: before %s.%n")
                .formatted(owner, start.plus(Duration.ofHours(24)).truncatedTo(ChronoUnit.MINUTES));
    }

    static String nameOf(RepairPlan plan) {
        return plan.topic().name() + "-" + plan.partition().partition();
    }

    static String count(long number, String noun) {
        return "%,d %s%s".formatted(number, noun, number == 1 ? "" : "s");
    }
}
