package io.tidemark.cli;

import io.tidemark.api.json.ConfigWords;
import io.tidemark.cli.client.Terminal;
import io.tidemark.ops.repair.Cutover.CarriedOffsets;
import io.tidemark.ops.repair.RevertedSettings;
import io.tidemark.ops.repair.RevertedSettings.ConfigChange;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes how a cutover affects subscriptions, queues, topic configs and consumer groups. It mentions only the things
 * that change.
 */
final class CutoverText {
    private CutoverText() {}

    static List<String> of(RevertedSettings reverted) {
        List<String> lines = new ArrayList<>();
        if (!reverted.subscriptions().isEmpty()) {
            lines.add("The restore drops these subscriptions: "
                    + list(reverted.subscriptions().stream()
                            .map(dropped -> dropped.name() + " on " + dropped.topic())));
        }
        if (!reverted.queues().isEmpty()) {
            lines.add("The restore drops these queues: "
                    + list(reverted.queues().stream().map(dropped -> dropped.group() + " on " + dropped.topic())));
        }
        if (!lines.isEmpty()) {
            lines.add("Recreate them before producers write again, or they will skip the records that are"
                    + " written until then.");
        }
        if (!reverted.configs().isEmpty()) {
            lines.add("The restore changes these topic configs:");
            reverted.configs().forEach(change -> lines.add("  " + describe(change)));
            lines.add("A lower retention or a different cleanup policy deletes data as soon as maintenance"
                    + " runs. To prevent that, see docs/backup-and-restore.md#after-the-cutover.");
        }
        return lines.stream().map(Terminal::safe).toList();
    }

    private static String describe(ConfigChange change) {
        return change.topic() + ": " + change.name() + " from " + ConfigWords.of(change.name(), change.current())
                + " to " + ConfigWords.of(change.name(), change.restored());
    }

    static List<String> of(CarriedOffsets offsets) {
        List<String> lines = new ArrayList<>();
        if (!offsets.groups().isEmpty()) {
            lines.add(Terminal.safe("These consumer groups keep committed offsets that are not in the backup: "
                    + list(offsets.groups().stream())));
        }
        if (!offsets.isComplete()) {
            lines.add("Consumer groups that are newer than the backup may have lost their offsets, and would skip new"
                    + " records. Before producers write, stop the consumers of each such group, and run:");
            lines.add("  tidemark groups seek GROUP TOPIC --to latest");
        }
        return lines;
    }

    private static String list(Stream<String> names) {
        return names.sorted().collect(Collectors.joining(", ", "", "."));
    }
}
