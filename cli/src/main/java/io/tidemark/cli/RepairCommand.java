package io.tidemark.cli;

import io.tidemark.api.ProductionRuntimeEnvironment;
import io.tidemark.cli.client.Confirmation;
import io.tidemark.cli.client.Progress;
import io.tidemark.cli.storage.StorageOptions;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceRunner;
import io.tidemark.maintenance.MaintenanceSettings;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.ops.repair.LogRepair;
import io.tidemark.ops.repair.RepairPlan;
import io.tidemark.server.ItemAndObjectStores;
import io.tidemark.server.LogLevel;
import io.tidemark.server.LoggingSetup;
import io.tidemark.server.StartupException;
import io.tidemark.server.StorageBackend;
import io.tidemark.store.ItemStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.sweep.BucketOwnership;
import io.tidemark.topic.TopicName;
import java.io.PrintWriter;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command {@code tidemark repair}: makes partitions readable again whose objects are missing or damaged. */
@Command(
        name = "repair",
        description = "make partitions with missing or damaged records readable again",
        footer = {
            "Reads all topics, shows what it would do, and asks for confirmation."
                    + " It can be interrupted and run again. After a restore, run it before adopt-bucket,"
                    + " and before any producer writes. See docs/reference/recovery.md.",
            "",
            "Examples:",
            "  tidemark repair --table restored --bucket orders-1234 --from-table orders",
            "  tidemark repair --data .tidemark --give-up",
            "",
            "Exit status: 0 if every partition can be read afterwards, otherwise 1."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class RepairCommand implements Callable<Integer> {
    /** The sweep of a directory spares younger objects, for the appends that are on their way. Here there are none. */
    private static final Duration SWEEP_AHEAD = Duration.ofSeconds(11);

    @Spec
    CommandSpec spec;

    @Mixin
    StorageOptions storage;

    @Mixin
    Confirmation confirmation;

    @Option(
            names = "--from-table",
            paramLabel = "TABLE",
            description = "recover missing records from this table, which is the one that --table was restored from")
    Optional<String> fromTable = Optional.empty();

    @Option(names = "--give-up", description = "accept the loss of records that cannot be recovered")
    boolean givesUp;

    @Option(
            names = "--force",
            description = "proceed even if there is no evidence that the bucket ever belonged to the table")
    boolean force;

    private final RuntimeEnvironment environment = ProductionRuntimeEnvironment.create();

    @Override
    public Integer call() {
        StorageBackend location = storage.location();
        Optional<StorageBackend> oldLocation = fromTable.map(storage::locationOfOtherTable);
        LoggingSetup.formatLines();
        LoggingSetup.setLevel(LogLevel.ERROR);
        try {
            if (oldLocation.isEmpty()) {
                return run(location, Optional.empty());
            }
            try (ItemAndObjectStores old = ItemAndObjectStores.openTable(oldLocation.get(), environment)) {
                return run(location, Optional.of(old.items()));
            }
        } catch (StartupException | RuntimeException e) {
            return fail(Optional.ofNullable(e.getMessage()).orElse(e.toString()));
        }
    }

    private int run(StorageBackend location, Optional<ItemStore> old) throws StartupException {
        PrintWriter out = spec.commandLine().getOut();
        Instant start = environment.clock().instant();
        LogRepair.Survey survey;
        List<String> damagedFiles;
        Optional<String> owner;
        // A directory keeps each of its bytes until the user has agreed.
        try (ItemAndObjectStores stores = ItemAndObjectStores.openReadOnly(location, environment);
                Progress line = new Progress(spec.commandLine().getErr())) {
            survey = new LogRepair(stores.objects(), stores.items(), old, force, environment)
                    .survey(topic -> line.show(() -> "reading " + topic + " ..."));
            damagedFiles = stores.findDamage();
            owner = new BucketOwnership(stores.objects(), stores.items()).otherOwnerName();
        }
        out.print(RepairText.of(survey, fromTable));
        boolean mayBeSaved = old.isEmpty() && survey.plans().stream().anyMatch(plan -> plan.lostRecords() > 0);
        if (mayBeSaved && owner.isPresent()) {
            out.printf(RepairText.OTHER_OWNER, owner.get());
        }
        List<RepairPlan> allowed = survey.plans().stream()
                .filter(plan -> givesUp || plan.losses().isEmpty())
                .toList();
        int withLosses = survey.plans().size() - allowed.size();
        boolean clearsFiles = withLosses == 0 && survey.problems().isEmpty() && !damagedFiles.isEmpty();
        if (!allowed.isEmpty() || clearsFiles) {
            out.flush();
            confirmation.requireAlways(() -> RepairText.question(allowed), "Nothing was changed.");
            try (ItemAndObjectStores stores = openForWriting(location)) {
                repair(stores, old, allowed, start);
                if (clearsFiles) {
                    deleteDamagedObjects(stores, survey.topics());
                    stores.embedded().ifPresent(store -> store.keptFiles().forEach(out::println));
                }
            }
        } else if (withLosses == 0 && survey.problems().isEmpty()) {
            out.println("There is nothing to repair.");
        }
        if (withLosses > 0) {
            return fail(
                    RepairText.count(withLosses, "partition") + " with lost records. To accept the loss, add --give-up."
                            + (old.isEmpty() && !(location instanceof StorageBackend.Directory)
                                    ? " If this table was restored, first try --from-table."
                                    : ""));
        }
        return survey.problems().isEmpty()
                ? ExitCode.OK
                : fail(RepairText.count(survey.problems().size(), "partition")
                        + " with missing or damaged items. Run `tidemark audit` to see what to do.");
    }

    /** A damaged directory would log the advice to run this command. */
    private ItemAndObjectStores openForWriting(StorageBackend location) throws StartupException {
        LoggingSetup.turnOff();
        try {
            return ItemAndObjectStores.open(location, environment);
        } finally {
            LoggingSetup.setLevel(LogLevel.ERROR);
        }
    }

    private void repair(ItemAndObjectStores stores, Optional<ItemStore> old, List<RepairPlan> plans, Instant start) {
        PrintWriter out = spec.commandLine().getOut();
        LogRepair repair = new LogRepair(stores.objects(), stores.items(), old, force, environment);
        for (RepairPlan plan : plans) {
            repair.repair(plan);
            out.println("repaired  " + RepairText.nameOf(plan));
            out.flush();
        }
        new BucketOwnership(stores.objects(), stores.items())
                .otherOwner()
                .ifPresent(owner -> out.print(RepairText.deadline(owner, start)));
    }

    /** The audit reports a damaged object in a shared file until a sweep has deleted it. */
    private void deleteDamagedObjects(ItemAndObjectStores stores, Set<TopicName> topics) {
        RuntimeEnvironment ahead = new RuntimeEnvironment(
                Clock.offset(environment.clock(), SWEEP_AHEAD),
                environment.random(),
                environment.sleeper(),
                environment.executor());
        MaintenanceSettings settings =
                new MaintenanceSettings(Duration.ofMinutes(1), Duration.ofHours(1), 1, /* isOnlyProcess= */ true);
        MaintenanceRunner runner = new MaintenanceRunner(stores.objects(), stores.items(), ahead, settings);
        Duration budget = MaintenanceRunner.MAX_RUN_TIME;
        // A page also keeps the objects below the log start, until it is merged.
        for (MaintenanceStepName step : List.of(MaintenanceStepName.SEAL, MaintenanceStepName.MERGE)) {
            runner.run(new MaintenanceRequest(budget, Set.of(step, MaintenanceStepName.REMOVE), topics));
            runner.run(new MaintenanceRequest(budget, Set.of(MaintenanceStepName.SWEEP), Set.of()));
            if (stores.findDamage().isEmpty()) {
                return;
            }
        }
        throw new IllegalStateException(
                "a file is still damaged. Check the free disk space, and try again in a minute.");
    }

    private int fail(String reason) {
        spec.commandLine().getOut().flush();
        spec.commandLine().getErr().println("tidemark: not repaired: " + reason);
        return ExitCode.SOFTWARE;
    }
}
