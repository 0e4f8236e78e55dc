package io.tidemark.cli;

import io.tidemark.api.ProductionRuntimeEnvironment;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.Confirmation;
import io.tidemark.cli.storage.StorageOptions;
import io.tidemark.layout.TableIdItem;
import io.tidemark.ops.repair.Cutover;
import io.tidemark.ops.repair.LogRepair;
import io.tidemark.ops.repair.TableRestore;
import io.tidemark.server.ItemAndObjectStores;
import io.tidemark.server.LogLevel;
import io.tidemark.server.LoggingSetup;
import io.tidemark.server.StartupException;
import io.tidemark.server.StorageBackend;
import io.tidemark.store.ItemStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.aws.AwsStores;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command {@code tidemark adopt-bucket}, which transfers a bucket to a DynamoDB table, such as a restored one. */
@Command(
        name = "adopt-bucket",
        description = "transfer the S3 bucket to a restored DynamoDB table, and retire the old table",
        footer = {
            "This is the cutover that completes a restore. The old table then rejects all"
                    + " requests, and new records get offsets that the old table never used. Maintenance"
                    + " deletes the objects that only the old table refers to after 24"
                    + " hours at the earliest. If the command is interrupted, run it again."
                    + " To roll back, run it for the old table. See docs/backup-and-restore.md.",
            "",
            "Example:",
            "  tidemark adopt-bucket --table orders-log-restored --bucket orders-log-1234"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class AdoptBucketCommand implements Callable<Integer> {
    /**
     * Matches the name of a restored table, as {@code tidemark restore} creates it or as the manual suggests it. The
     * first group is the name of the original table.
     */
    private static final Pattern RESTORED_NAME = Pattern.compile("(.{3,})-restored(-\\d{8}T\\d{6}Z)?");

    @Spec
    CommandSpec spec;

    @Mixin
    StorageOptions storage;

    @Mixin
    Confirmation confirmation;

    @Option(
            names = "--force",
            description = "proceed even if the old table is unknown, or if this table refers to none of the"
                    + " bucket's objects")
    boolean force;

    @Override
    public Integer call() {
        StorageBackend location = storage.location();
        if (location instanceof StorageBackend.Directory) {
            throw new ParameterException(
                    spec.commandLine(), "specify --table and --bucket; a data directory has no bucket");
        }
        LoggingSetup.formatLines();
        LoggingSetup.setLevel(LogLevel.ERROR);
        RuntimeEnvironment environment = ProductionRuntimeEnvironment.create();
        PrintWriter out = spec.commandLine().getOut();
        RestoreText text = new RestoreText(
                out, spec.commandLine().getErr(), location.awsSettings().orElseThrow());
        try (ItemAndObjectStores stores = ItemAndObjectStores.openForMigration(location, environment)) {
            Cutover log = new Cutover(stores.objects(), stores.items(), environment);
            stores.checkLayout(environment);
            if (log.ownership().isOwner()) {
                adopt(log, Optional.empty());
            } else {
                takeOver(log, stores, text, environment);
            }
            out.println("The bucket now belongs to the table " + text.table() + ".");
            return ExitCode.OK;
        } catch (StartupException | RuntimeException e) {
            return fail(Optional.ofNullable(e.getMessage()).orElse(e.toString()));
        }
    }

    private void takeOver(Cutover log, ItemAndObjectStores stores, RestoreText text, RuntimeEnvironment environment)
            throws StartupException {
        boolean isOwnerUnknown = log.ownership().mayHaveUnknownOwner();
        Optional<String> owner =
                isOwnerUnknown ? originalTableOf(text.table()) : log.ownership().otherOwnerName();
        try (AwsStores old = owner.isPresent() ? openUnlessDeleted(owner.get(), environment) : null) {
            Optional<ItemStore> oldTable = Optional.ofNullable(old).map(AwsStores::items);
            Optional<String> otherBucketOfOldTable = oldTable.flatMap(table -> otherBucket(table, stores));
            Optional<ItemStore> replaced =
                    otherBucketOfOldTable.isEmpty() ? oldTable.filter(log::replaces) : Optional.empty();
            requireObjects(log, stores, text, replaced);
            if (isOwnerUnknown && replaced.isEmpty() && otherBucketOfOldTable.isEmpty() && !force) {
                throw unknownOwner();
            }
            ErasurePlanText erasures = new ErasurePlanText(log.planErasures(replaced));
            PrintWriter out = text.out();
            out.println(erasures.count());
            replaced.ifPresent(
                    table -> CutoverText.of(log.revertedSettings(table)).forEach(out::println));
            out.flush();
            confirm(log, stores, text.table(), replaced, erasures.risk());
            adopt(log, replaced).ifPresent(outcome -> {
                CutoverText.of(outcome.groupOffsets()).forEach(out::println);
                new ErasurePlanText(outcome.erasures()).risk().ifPresent(out::println);
            });
            if (replaced.isPresent()) {
                out.println("The table " + owner.orElseThrow() + " is retired.");
            } else if (otherBucketOfOldTable.isPresent()) {
                out.println("The table " + owner.orElseThrow() + " uses the bucket "
                        + otherBucketOfOldTable.orElseThrow() + ", so it stays in service.");
            } else if (isOwnerUnknown) {
                out.println("No table was retired, because the bucket does not record which table used it.");
            }
        }
    }

    private static Optional<String> originalTableOf(String restoredTable) {
        Matcher name = RESTORED_NAME.matcher(restoredTable);
        return name.matches() ? Optional.of(name.group(1)) : Optional.empty();
    }

    private static CommandFailure unknownOwner() {
        return new CommandFailure("the bucket does not record which table uses it, so that table cannot be retired,"
                + " and would keep acknowledging writes. If maintenance has never run on the old"
                + " table, run it once to mark the bucket. Otherwise, stop all servers and functions"
                + " that use the old table, and add --force.");
    }

    /**
     * Returns null if the table has been deleted. Any other failure must stop the command, because a table that cannot
     * be opened cannot be retired, and may still accept writes.
     */
    private @Nullable AwsStores openUnlessDeleted(String table, RuntimeEnvironment environment)
            throws StartupException {
        try {
            return ItemAndObjectStores.connect(
                    storage.locationOfOtherTable(table), environment, AwsStores::checkTableAccess);
        } catch (StartupException e) {
            if (AwsStores.isMissingTable(e)) {
                return null;
            }
            throw e;
        }
    }

    /**
     * Asks for confirmation on a terminal. A script needs {@code --yes} only if the cutover may harm a table that uses
     * a different bucket, or may bring back erased records.
     */
    private void confirm(
            Cutover log,
            ItemAndObjectStores stores,
            String table,
            Optional<ItemStore> old,
            Optional<String> erasureRisk) {
        String prompt = "Cut over to the table " + table + ", and drop all data that it does not contain?";
        String effect = old.flatMap(ItemStore::tableName)
                .map(name -> "The table " + name + " will reject all requests. ")
                .orElse("");
        List<String> risks = new ArrayList<>();
        Optional<String> ownBucket = otherBucket(stores.items(), stores);
        boolean hasOwnedThisBucket = log.ownership().readAllMarks().stream()
                .anyMatch(mark -> mark.tableName().equals(table));
        if (ownBucket.isPresent() && hasOwnedThisBucket) {
            risks.add(table + " uses the bucket " + ownBucket.get() + ", and would lose it.");
        } else if (old.isPresent() && TableIdItem.readBucket(old.get()).isEmpty()) {
            risks.add("This bucket may be only a copy of that table's bucket."
                    + " This cannot be verified until maintenance of this release has run on that table.");
        }
        erasureRisk.ifPresent(risks::add);
        if (risks.isEmpty()) {
            confirmation.require(() -> effect + prompt);
        } else {
            confirmation.requireConfirmation(effect + String.join(" ", risks), prompt);
        }
    }

    /** Returns the bucket that the table has recorded as its own, unless that is the bucket that is being adopted. */
    private static Optional<String> otherBucket(ItemStore table, ItemAndObjectStores stores) {
        return TableIdItem.readBucket(table)
                .filter(name -> !stores.objects().bucketName().equals(Optional.of(name)));
    }

    private void requireObjects(Cutover log, ItemAndObjectStores stores, RestoreText text, Optional<ItemStore> old) {
        if (log.lacksObjects()) {
            throw new CommandFailure("the table " + text.table() + " refers to missing objects. Check the bucket name."
                    + " If it is correct, repair the table first:\n  " + repairCommand(log, stores, text, old));
        }
        if (!force && log.ownership().hasOnlyUnknownObjects()) {
            throw new CommandFailure("the table " + text.table()
                    + " does not refer to any object in this bucket, so its maintenance would delete"
                    + " them all. Check both names. To adopt anyway, add --force.");
        }
    }

    private static String repairCommand(
            Cutover log, ItemAndObjectStores stores, RestoreText text, Optional<ItemStore> old) {
        if (old.isEmpty()) {
            return text.tidemark("repair", text.table());
        }
        Optional<TableRestore> restore = log.ownership().readAllMarks().stream()
                .flatMap(mark -> TableRestore.ofNewTable(text.table(), mark.tableName(), "restored").stream())
                .findFirst();
        if (restore.isPresent()) {
            return text.tidemark(
                    "restore",
                    restore.get().table(),
                    "--time",
                    restore.get().time().toString());
        }
        if (LogRepair.haveSameHistory(stores.objects(), stores.items(), old.get())) {
            return text.tidemark(
                    "repair",
                    text.table(),
                    "--from-table",
                    old.get().tableName().orElseThrow());
        }
        return text.tidemark("repair", text.table());
    }

    private static Optional<Cutover.Outcome> adopt(Cutover log, Optional<ItemStore> old) {
        try {
            return log.adopt(old);
        } catch (RuntimeException e) {
            throw new CommandFailure(e.getMessage() + "\nBoth tables may now reject all requests."
                    + " Run the command again, or roll back by running it for the old table.");
        }
    }

    private int fail(String reason) {
        spec.commandLine().getErr().println("tidemark: not adopted: " + reason);
        return ExitCode.SOFTWARE;
    }
}
