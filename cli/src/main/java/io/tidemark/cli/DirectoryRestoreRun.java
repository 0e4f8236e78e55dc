package io.tidemark.cli;

import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.Confirmation;
import io.tidemark.ops.repair.Cutover;
import io.tidemark.ops.repair.ErasurePlan;
import io.tidemark.ops.repair.ReplacedLog;
import io.tidemark.ops.repair.RevertedSettings;
import io.tidemark.server.ItemAndObjectStores;
import io.tidemark.server.StartupException;
import io.tidemark.server.StorageBackend;
import io.tidemark.store.ItemStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.embedded.DirectoryRestore;
import io.tidemark.store.embedded.EmbeddedStore;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Runs {@code tidemark restore --data}: previews the restore, asks for confirmation, restores the directory, and
 * reports the result.
 */
record DirectoryRestoreRun(Path data, Path backup, PrintWriter out, RuntimeEnvironment environment) {
    private record Preview(ReplacedLog.Kind replaced, ErasurePlanText erasures, RevertedSettings reverted) {}

    void run(Confirmation confirmation) throws IOException {
        String missingDirectoryNote = Files.notExists(data) ? "The directory " + data + " did not exist. " : "";
        Preview preview = DirectoryRestore.inspect(data, backup, environment.clock(), this::preview);
        out.println(preview.erasures().count());
        CutoverText.of(preview.reverted()).forEach(out::println);
        out.flush();
        String prompt = "Replace the data in " + data + " with " + backup + "?";
        Optional<String> risk = preview.erasures().risk();
        String mismatch = describeMismatch(preview.replaced());
        if (risk.isPresent() || !mismatch.isEmpty()) {
            confirmation.requireConfirmation((missingDirectoryNote + mismatch + risk.orElse("")).strip(), prompt);
        } else {
            confirmation.require(() -> prompt);
        }
        List<String> effects = new ArrayList<>();
        Optional<Path> replaced = DirectoryRestore.run(
                data, backup, environment.clock(), (copy, old) -> effects.addAll(describe(prepare(copy, old))));
        out.println(missingDirectoryNote + "Restored " + data + " from " + backup + ".");
        effects.forEach(out::println);
        replaced.ifPresent(old -> out.println("The previous data is in " + old
                + ". Erasures do not apply to it, so delete it once you no longer need it. To roll back:\n  "
                + RestoreText.shell(
                        List.of("tidemark", "restore", "--data", data.toString(), "--from", old.toString()))));
    }

    private Preview preview(ItemStore restored, Optional<ItemStore> old) {
        ReplacedLog replaced = ReplacedLog.of(restored, old);
        ErasurePlan plan =
                ErasurePlan.of(restored, replaced, environment.clock().instant());
        RevertedSettings reverted =
                old.map(items -> RevertedSettings.of(restored, items)).orElse(RevertedSettings.NONE);
        return new Preview(replaced.kind(), new ErasurePlanText(plan), reverted);
    }

    /** Returns why the backup may be the wrong one for this directory, or an empty string if it looks right. */
    private static String describeMismatch(ReplacedLog.Kind replaced) {
        return switch (replaced) {
            case UNRELATED -> "The backup belongs to a different log: it has no topic in common with the directory. ";
            case OUTDATED -> "The directory is older than the backup. ";
            case CURRENT, GONE -> "";
        };
    }

    private Cutover.Outcome prepare(Path copy, Optional<EmbeddedStore> old) {
        try (ItemAndObjectStores stores = ItemAndObjectStores.open(new StorageBackend.Directory(copy), environment)) {
            Cutover log = new Cutover(stores.objects(), stores.items(), environment);
            if (log.lacksObjects()) {
                throw new CommandFailure("not restored: objects are missing from the backup."
                        + " Run `tidemark repair --data` on a copy of it.");
            }
            return log.follow(old.map(store -> new Cutover.Replaced(store.objects(), store.items())));
        } catch (StartupException e) {
            throw new CommandFailure("not restored: the copy of the backup cannot be opened: " + e.getMessage());
        }
    }

    private static List<String> describe(Cutover.Outcome outcome) {
        List<String> lines = new ArrayList<>();
        lines.add(outcome.dropped()
                .map(count -> "Dropped " + RepairText.count(count, "record")
                        + " (counted by offsets) that the previous data had and the backup does not.")
                .orElse("The previous data is missing, damaged or older than the backup, so the dropped"
                        + " records cannot be counted."));
        if (!outcome.droppedTopics().isEmpty()) {
            lines.add("Dropped these topics, with their tables: " + String.join(", ", outcome.droppedTopics()) + ".");
        }
        lines.add("Users, passwords and ACLs come from the "
                + (outcome.usersMatchOldLog() ? "previous data." : "backup."));
        lines.add(
                outcome.jumpedPartitions() == 0
                        ? "No offsets have jumped: each partition continues at or just above its"
                                + " previous end offset."
                        : "Offsets have jumped in " + RepairText.count(outcome.jumpedPartitions(), "partition")
                                + " whose previous end offset is unknown.");
        lines.addAll(CutoverText.of(outcome.groupOffsets()));
        new ErasurePlanText(outcome.erasures()).risk().ifPresent(lines::add);
        lines.add(
                RestoreText.PRODUCERS + " Then follow the checklist in docs/backup-and-restore.md#after-the-cutover.");
        return lines;
    }
}
