package io.tidemark.cli;

import io.tidemark.Log;
import io.tidemark.TidemarkServices;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.Confirmation;
import io.tidemark.cli.client.Progress;
import io.tidemark.layout.UnreadableItemException;
import io.tidemark.ops.audit.AuditReport;
import io.tidemark.ops.audit.AuditScope;
import io.tidemark.ops.audit.DataIntegrityAudit;
import io.tidemark.ops.migration.Migration;
import io.tidemark.ops.repair.LogRepair;
import io.tidemark.ops.repair.RepairPlan;
import io.tidemark.ops.repair.RevertedSettings;
import io.tidemark.server.ItemAndObjectStores;
import io.tidemark.server.StartupException;
import io.tidemark.store.ItemStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicId;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Repairs and audits a restored table, and tells the user what a cutover to it loses, and how to make it. */
record LogRestore(LiveDeployment live, String table, RestoreText text, RuntimeEnvironment environment) {
    private static final String TABLE_IN_TERRAFORM = "module.tidemark.aws_dynamodb_table.log";

    /** The last sweep that a restored table knows is always an old one, so its orphans are not late. */
    private static final AuditScope QUICK_WITH_ANY_ORPHANS = new AuditScope(false, ChronoUnit.CENTURIES.getDuration());

    void run(boolean givesUp, Confirmation confirmation) throws StartupException {
        try (ItemAndObjectStores restored = ItemAndObjectStores.open(live.beside(table), environment)) {
            if (!restored.objects().list("tables/", "", 1).isEmpty()) {
                text.say(
                        "iceberg",
                        "If you abandon the restore, delete the folder tables/NAME-NUMBER/ of each Iceberg table");
                text.say(
                        "",
                        "dropped since the restore time. If you cut over, delete those of the tables created since.");
                text.say("", "Nothing else deletes them. See docs/reference/recovery.md#folders-that-you-must-delete.");
            }
            // A sound table gets no write that would raise its layout.
            new Migration(restored.items(), environment).run(Migration.Mode.PACED, _ -> {});
            repair(restored, givesUp, confirmation);
            audit(restored);
            Log log = TidemarkServices.withDefaults(restored.objects(), restored.items(), environment)
                    .log();
            try (ItemAndObjectStores used = live.openTableInUse()) {
                inform(
                        "the topics",
                        () -> compare(
                                log,
                                TidemarkServices.withDefaults(used.objects(), used.items(), environment)
                                        .log()));
                CutoverText.of(RevertedSettings.of(restored.items(), used.items()))
                        .forEach(line -> text.say("reverts", line));
            }
        }
        live.laterOwner()
                .ifPresent(owner -> text.warn("the deployment now uses the table " + owner
                        + ". A second cutover also drops all records that were written since the first one."
                        + " That can be more than the list above shows, because it only compares the sizes"
                        + " of the two tables."));
        printNextSteps(live.requireOwnerIsPaused());
    }

    /** Unlike {@code tidemark repair}, it asks only about a loss: nobody uses the restored table yet. */
    private void repair(ItemAndObjectStores restored, boolean givesUp, Confirmation confirmation) {
        Optional<ItemStore> old = Optional.of(live.items())
                .filter(items -> LogRepair.haveSameHistory(restored.objects(), restored.items(), items));
        LogRepair repair = new LogRepair(restored.objects(), restored.items(), old, false, environment);
        LogRepair.Survey survey;
        try (Progress line = text.progress()) {
            survey = repair.survey(topic -> line.show(() -> "reading " + topic + " ..."));
        }
        text.out().print(RepairText.of(survey, old.map(_ -> live.table())));
        text.out().flush();
        List<RepairPlan> lossless =
                survey.plans().stream().filter(plan -> plan.losses().isEmpty()).toList();
        int withLosses = survey.plans().size() - lossless.size();
        if (withLosses > 0 && old.isEmpty()) {
            text.warn("the table " + live.table()
                    + " may still have these records. However, a repair can only read from a table"
                    + " that has owned the bucket continuously since the restore time."
                    + " See docs/backup-and-restore.md#restore-a-second-time.");
        }
        if (withLosses > 0 && givesUp) {
            confirmation.requireAlways(() -> RepairText.question(survey.plans()), "Nothing was given up.");
        }
        for (RepairPlan plan : givesUp ? survey.plans() : lossless) {
            repair.repair(plan);
            text.say("repaired", RepairText.nameOf(plan));
        }
        if (withLosses > 0 && !givesUp) {
            throw new CommandFailure(
                    "not restored: " + RepairText.count(withLosses, "partition") + " with lost records."
                            + " To accept the loss, add --give-up to the command that is printed under \"time\".");
        }
    }

    private void audit(ItemAndObjectStores restored) {
        AuditReport report = new DataIntegrityAudit(
                        restored.objects(), restored.items(), environment.clock(), environment.executor())
                .run(QUICK_WITH_ANY_ORPHANS);
        text.out().print(report.text());
        text.out().flush();
        if (!report.findings().isEmpty()) {
            throw new CommandFailure(
                    "not restored: the audit found errors in the table " + table + ". Do not cut over to it.");
        }
    }

    private void compare(Log restored, Log current) {
        Map<TopicId, Topic> currentTopics = new LinkedHashMap<>();
        current.topics().all().forEach(topic -> currentTopics.put(topic.id(), topic));
        boolean isFirst = live.laterOwner().isEmpty();
        text.say(
                "compared",
                "with the table " + live.tableInUse() + ". The cutover drops what was added to that table:");
        for (Topic topic : restored.topics().all()) {
            Optional<Topic> today = Optional.ofNullable(currentTopics.remove(topic.id()));
            if (today.isPresent()) {
                long end = endOf(restored, topic);
                inform(topic.name(), () -> sayDistance(topic, endOf(current, today.get()) - end));
            } else {
                text.say("returns", topic.name() + (isFirst ? ": was deleted since" : ": is not in that table"));
            }
        }
        for (Topic topic : currentTopics.values()) {
            String line = topic.name() + (isFirst ? ": is new, with " : ": is only in that table, with ");
            inform(
                    topic.name(),
                    () -> text.say(
                            isFirst ? "created" : "dropped", line + RepairText.count(endOf(current, topic), "offset")));
        }
    }

    /** Damage in the live table is a reason for a restore, so it must not end one. */
    private void inform(Object subject, Runnable lines) {
        try {
            lines.run();
        } catch (CommandFailure | UnreadableItemException e) {
            text.say("unknown", subject + " in the table " + live.tableInUse() + ": " + e.getMessage());
        }
    }

    private void sayDistance(Topic topic, long ahead) {
        if (ahead != 0) {
            text.say(ahead > 0 ? "ahead" : "behind", topic.name() + ": " + RepairText.count(Math.abs(ahead), "offset"));
        }
    }

    private static long endOf(Log log, Topic topic) {
        return SingleTopicRestore.offsetsOf(log, topic).stream()
                .mapToLong(offsets -> offsets.dropped().keptBetween(0, offsets.highWatermark()))
                .sum();
    }

    private void printNextSteps(Instant deadline) {
        String owner = live.tableInUse();
        text.say("next", "The deployment still uses " + owner + ". Finish these steps before " + deadline + ".");
        text.say("", "1. Inspect the restored log in the web UI of this server. Stop the server afterwards.");
        text.command(
                text.tidemark("local", table, "--maintenance-interval", "off", "--port", "8089", "--kafka-port", "0"));
        text.say("", "2. Cut over to the restored table. From then on, " + owner + " rejects all requests,");
        text.say("", "   so the API is down until terraform apply has finished in step 3.");
        text.command(text.tidemark("adopt-bucket", table));
        text.say("", "3. In the module block, set table_name = \"" + table + "\". Then run these commands in your");
        text.say(
                "",
                "   Terraform directory, with your own name for module.tidemark."
                        + " The plan must not replace a table.");
        text.command("terraform state rm " + TABLE_IN_TERRAFORM);
        text.command(RestoreText.shell(List.of("terraform", "import", TABLE_IN_TERRAFORM, table)));
        text.command("terraform apply");
        text.say(
                "",
                "4. Start your servers with the new table, and follow"
                        + " docs/backup-and-restore.md#after-the-cutover.");
        text.say("", "   " + RestoreText.PRODUCERS);
        text.say(
                "", "   If you use the IAM policy in docs/reference/recovery.md#permissions, add the new table to it.");
        text.say("", "5. Delete the old table when you no longer need it. Erasures do not remove values from it.");
        text.command(text.aws("update-table", owner, "--no-deletion-protection-enabled"));
        text.command(text.aws("delete-table", owner));
    }
}
