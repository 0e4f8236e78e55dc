package io.tidemark.cli;

import io.tidemark.api.ProductionRuntimeEnvironment;
import io.tidemark.cli.storage.StorageOptions;
import io.tidemark.ops.migration.Migration;
import io.tidemark.server.ItemAndObjectStores;
import io.tidemark.server.LogLevel;
import io.tidemark.server.LoggingSetup;
import io.tidemark.server.StartupException;
import io.tidemark.server.StorageBackend;
import io.tidemark.store.RuntimeEnvironment;
import java.io.PrintWriter;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command {@code tidemark migrate}: brings the stored data of an earlier release to the newest layout. */
@Command(
        name = "migrate",
        description = "convert the stored data of an earlier release; can be interrupted and resumed",
        footer = {
            "The layout is the version of the storage format, and --dry-run shows that of"
                    + " your data. Only layout 1 requires this command. Layouts 2, 3 and 4 are upgraded"
                    + " automatically, before a process first writes. Stop all functions and servers of"
                    + " the earlier release before you run the command. See docs/upgrading.md.",
            "",
            "Exit status: 0 if the data is converted, 1 if it is not."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class MigrateCommand implements Callable<Integer> {
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(2);

    @Spec
    CommandSpec spec;

    @Mixin
    StorageOptions storage;

    @Option(names = "--dry-run", description = "show what would be converted, without changing anything")
    boolean dryRun;

    @Override
    public Integer call() {
        StorageBackend location = storage.location();
        LoggingSetup.formatLines();
        LoggingSetup.setLevel(LogLevel.ERROR);
        PrintWriter out = spec.commandLine().getOut();
        PrintWriter err = spec.commandLine().getErr();
        RuntimeEnvironment environment = ProductionRuntimeEnvironment.create();
        try (ItemAndObjectStores stores = dryRun
                ? ItemAndObjectStores.openReadOnly(location, environment)
                : ItemAndObjectStores.openForMigration(location, environment)) {
            stores.copyOfItemFiles().ifPresent(copy -> out.println("Copied the item files to " + copy + "."));
            Migration migration = new Migration(stores.items(), environment);
            if (!migration.hasTopics()) {
                err.println("tidemark: warning: this log has no topics. Check the name of the table or directory.");
            }
            Migration.Result result = migration.run(mode(location), new ProgressLines(environment.clock(), err));
            result.damaged().forEach(problem -> err.println("tidemark: " + problem));
            out.println(summary(result));
            return result.damaged().isEmpty() ? ExitCode.OK : ExitCode.SOFTWARE;
        } catch (StartupException | RuntimeException e) {
            err.println("tidemark: " + (dryRun ? "cannot check the layout: " : "not migrated: ")
                    + Optional.ofNullable(e.getMessage()).orElse(e.toString()));
            return ExitCode.SOFTWARE;
        }
    }

    private Migration.Mode mode(StorageBackend location) {
        if (dryRun) {
            return Migration.Mode.DRY_RUN;
        }
        return location instanceof StorageBackend.Directory ? Migration.Mode.UNPACED : Migration.Mode.PACED;
    }

    private String summary(Migration.Result result) {
        if (result.from() == Migration.NEWEST_LAYOUT) {
            return "The data has layout " + result.from() + ", the newest. There is nothing to do.";
        }
        String layouts = "layout " + result.from() + " to layout " + Migration.NEWEST_LAYOUT;
        return dryRun
                ? "Would migrate from " + layouts + ", and convert " + result.items() + " items. Nothing was changed."
                : "Migrated from " + layouts + ", and converted " + result.items() + " items.";
    }

    /** Prints the first progress, and then one line per interval. */
    private static final class ProgressLines implements Consumer<Migration.Progress> {
        private final Clock clock;
        private final PrintWriter err;
        private Instant next = Instant.MIN;

        ProgressLines(Clock clock, PrintWriter err) {
            this.clock = clock;
            this.err = err;
        }

        @Override
        public void accept(Migration.Progress progress) {
            if (!clock.instant().isBefore(next)) {
                next = clock.instant().plus(PROGRESS_INTERVAL);
                err.println(progress.items() + " items so far, at " + progress.subject());
                err.flush();
            }
        }
    }
}
