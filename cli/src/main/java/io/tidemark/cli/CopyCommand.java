package io.tidemark.cli;

import io.tidemark.api.ProductionRuntimeEnvironment;
import io.tidemark.cli.client.Confirmation;
import io.tidemark.cli.client.Progress;
import io.tidemark.cli.client.Terminal;
import io.tidemark.cli.storage.StorageOptions;
import io.tidemark.cli.storage.TargetOptions;
import io.tidemark.ops.copy.LogCopy;
import io.tidemark.server.ItemAndObjectStores;
import io.tidemark.server.LogLevel;
import io.tidemark.server.LoggingSetup;
import io.tidemark.server.StartupException;
import io.tidemark.server.StorageBackend;
import io.tidemark.store.RuntimeEnvironment;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command {@code tidemark copy}: copies a whole log between directories and deployments. */
@Command(
        name = "copy",
        description = "copy a deployment or a data directory to an empty one; can be interrupted and resumed",
        footer = {
            "The source must not change during the copy. See docs/copy.md, which also shows how to"
                    + " copy a single topic.",
            "",
            "  tidemark copy --data .tidemark --to-table orders-log --to-bucket orders-log-1234",
            "  tidemark copy --table orders-log-restored --bucket orders-log-1234 --to-data backup/",
            "",
            "Exit status: 0 if everything was copied and the audit of the copy found no errors, otherwise 1."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class CopyCommand implements Callable<Integer> {
    private static final String ERASING = "An erasure is still in progress, so the copy could contain erased data."
            + " Only the maintenance of a running log removes that data, usually by %s, or later if"
            + " delete.retention.ms is high. It remains in a restored table, and in the directory of a"
            + " stopped server.";
    private static final int BAR_WIDTH = 30;
    private static final Pattern PLAIN_WORD = Pattern.compile("[\\w.-]+");

    @Spec
    CommandSpec spec;

    @Mixin
    StorageOptions source;

    @Mixin
    TargetOptions target;

    @Mixin
    Confirmation confirmation;

    @Option(names = "--deep", description = "read every byte of the copy in the final audit")
    boolean deep;

    @Override
    public Integer call() {
        StorageBackend from = source.location();
        StorageBackend to = target.location();
        if (isInside(to, from)) {
            throw new ParameterException(spec.commandLine(), "the target must be outside the source");
        }
        LoggingSetup.formatLines();
        LoggingSetup.setLevel(LogLevel.ERROR);
        try {
            LogCopy.Summary summary = copy(from, to);
            print(summary, to, spec.commandLine().getOut());
            return summary.audit().findings().isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
        } catch (StartupException | RuntimeException e) {
            spec.commandLine()
                    .getErr()
                    .println("tidemark: not copied: "
                            + Optional.ofNullable(e.getMessage()).orElse(e.toString()));
            return ExitCode.SOFTWARE;
        }
    }

    private static boolean isInside(StorageBackend to, StorageBackend from) {
        if (from instanceof StorageBackend.Directory outer && to instanceof StorageBackend.Directory inner) {
            Path source = outer.path().toAbsolutePath().normalize();
            return inner.path().toAbsolutePath().normalize().startsWith(source);
        }
        return from.equals(to);
    }

    private LogCopy.Summary copy(StorageBackend from, StorageBackend to) throws StartupException {
        RuntimeEnvironment environment = ProductionRuntimeEnvironment.create();
        try (ItemAndObjectStores read = ItemAndObjectStores.openReadOnly(from, environment)) {
            read.checkLayout(environment);
            try (ItemAndObjectStores written = ItemAndObjectStores.openForCopy(to, environment);
                    Progress line = new Progress(spec.commandLine().getErr())) {
                written.checkLayout(environment);
                return new LogCopy(
                                new LogCopy.Stores(read.objects(), read.items(), ""),
                                new LogCopy.Stores(written.objects(), written.items(), target.bucket()),
                                environment,
                                (step, total) -> bar(line, step, total))
                        .run(deep, until -> {
                            // The maintenance of a deployment removes the bytes, but no server runs on a backup.
                            if (to instanceof StorageBackend.Directory) {
                                line.clear();
                                confirmation.requireConfirmation(ERASING.formatted(until), "Copy now?");
                            }
                        });
            }
        }
    }

    private static LongConsumer bar(Progress line, String step, long total) {
        AtomicLong done = new AtomicLong();
        return amount -> {
            synchronized (done) {
                long percent = Math.min(100, 100 * done.addAndGet(amount) / Math.max(1, total));
                int filled = (int) (BAR_WIDTH * percent / 100);
                line.show(() -> total == 0
                        ? step + " ..."
                        : "[%s%s] %3d%% of the %s"
                                .formatted("#".repeat(filled), " ".repeat(BAR_WIDTH - filled), percent, step));
            }
        };
    }

    private static void print(LogCopy.Summary summary, StorageBackend to, PrintWriter out) {
        out.printf(
                "copied    %,d topics, %,d items, %,d objects, %,d bytes%n",
                summary.topics(), summary.items(), summary.objects(), summary.bytes());
        out.print(summary.audit().text());
        if (!summary.nextCommands().isEmpty()) {
            out.println("""

                Subscriptions and queue functions are paused, and Iceberg tables are disabled. A server invokes
                URLs and a deployment invokes ARNs, so change the functions first if necessary. An Iceberg table
                is rebuilt from the records that are still in the log. Once the source has stopped permanently,
                run these commands with the target's --url:""");
            summary.nextCommands()
                    .forEach(command -> out.println(
                            (command.isPausedInSource() ? "  # paused in the source too: tidemark " : "  tidemark ")
                                    + Terminal.safe(forShell(command.words()))));
        }
        if (!(to instanceof StorageBackend.Directory)) {
            out.println("\nUsers, ACLs and quotas apply only to servers: API Gateway ignores ACLs.");
        }
    }

    private static String forShell(List<String> words) {
        List<String> quoted = words.stream()
                .map(word -> PLAIN_WORD.matcher(word).matches() ? word : "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.toCollection(ArrayList::new));
        if (words.stream().anyMatch(word -> word.startsWith("-"))) {
            quoted.add(2, "--");
        }
        return String.join(" ", quoted);
    }
}
