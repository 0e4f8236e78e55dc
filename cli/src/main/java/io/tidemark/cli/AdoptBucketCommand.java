package io.tidemark.cli;

import io.tidemark.api.ProductionRuntimeEnvironment;
import io.tidemark.audit.AuditReport;
import io.tidemark.audit.AuditRule;
import io.tidemark.audit.AuditScope;
import io.tidemark.audit.DataIntegrityAudit;
import io.tidemark.cli.client.Confirmation;
import io.tidemark.cli.storage.StorageOptions;
import io.tidemark.cost.SharedUsage;
import io.tidemark.server.ItemAndObjectStores;
import io.tidemark.server.LogLevel;
import io.tidemark.server.LoggingSetup;
import io.tidemark.server.StartupException;
import io.tidemark.server.StorageBackend;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.sweep.BucketOwnership;
import java.io.PrintWriter;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command {@code tidemark adopt-bucket}: hands a bucket to a table, such as a restored one. */
@Command(
        name = "adopt-bucket",
        description = "hand the bucket to this table, such as after a restore",
        footer = {
            "Maintenance of this table then deletes the objects that only the other table uses, after 24 hours at the"
                    + " earliest. After a restore, first run `tidemark repair --from-table`, which does not work afterwards."
                    + " See docs/backup-and-restore.md.",
            "",
            "Example:",
            "  tidemark adopt-bucket --table orders-log-restored --bucket orders-log-1234"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class AdoptBucketCommand implements Callable<Integer> {
    @Spec
    CommandSpec spec;

    @Mixin
    StorageOptions storage;

    @Mixin
    Confirmation confirmation;

    @Option(
            names = "--force",
            description = "also if the table refers to no object of the bucket, so that all are deleted")
    boolean force;

    @Override
    public Integer call() {
        StorageBackend location = storage.location();
        if (location instanceof StorageBackend.Directory) {
            throw new ParameterException(
                    spec.commandLine(), "give --table and --bucket; a data directory has no bucket");
        }
        LoggingSetup.formatLines();
        LoggingSetup.setLevel(LogLevel.ERROR);
        RuntimeEnvironment environment = ProductionRuntimeEnvironment.create();
        try (ItemAndObjectStores stores = ItemAndObjectStores.open(location, environment)) {
            String table = stores.items().tableName().orElseThrow();
            BucketOwnership ownership = new BucketOwnership(stores.objects(), stores.items());
            String advice = "If this table was restored, first run `tidemark repair --from-table "
                    + ownership.otherOwnerName().orElse("OLD_TABLE") + "`, which does not work after the adoption.";
            if (!force && ownership.hasOnlyUnknownObjects()) {
                return fail("the table " + table + " refers to no object of this bucket, so its maintenance would"
                        + " delete them all. Check both names. " + advice + " To adopt anyway, add --force.");
            }
            findProblem(stores, environment).ifPresent(problem -> {
                spec.commandLine().getErr().println("Warning: " + problem + ". " + advice);
                confirmation.require(() -> "Hand the bucket to the table " + table + "?");
            });
            ownership.otherOwnerName().ifPresent(old -> warnOfServers(old, environment));
            ownership.adopt(environment);
            spec.commandLine().getOut().println("The bucket now belongs to the table " + table + ".");
            return ExitCode.OK;
        } catch (StartupException | RuntimeException e) {
            return fail(Optional.ofNullable(e.getMessage()).orElse(e.toString()));
        }
    }

    /** A server publishes its usage once a minute, and withdraws it when it stops. The old table need not exist. */
    private void warnOfServers(String old, RuntimeEnvironment env) {
        PrintWriter err = spec.commandLine().getErr();
        try (ItemAndObjectStores stores = ItemAndObjectStores.openTable(storage.locationOfOtherTable(old), env)) {
            if (!new SharedUsage(stores.items(), env.clock(), "").ofOthers().isEmpty()) {
                err.println("Warning: a server has used the table " + old + " in the last minutes. If it still runs,"
                        + " stop it now. Its writes do not reach the new table.");
            }
        } catch (StartupException | RuntimeException e) {
            err.println("Warning: cannot look for servers on the table " + old + ": " + e.getMessage());
        }
    }

    private static Optional<String> findProblem(ItemAndObjectStores stores, RuntimeEnvironment env) {
        try {
            AuditReport report = new DataIntegrityAudit(stores.objects(), stores.items(), env.clock(), env.executor())
                    .run(AuditScope.quick());
            return report.findings().stream().anyMatch(finding -> finding.rule() == AuditRule.OBJECT_IS_COMPLETE)
                    ? Optional.of("the table refers to missing objects")
                    : Optional.empty();
        } catch (RuntimeException e) {
            return Optional.of("the search for missing objects has failed: " + e.getMessage());
        }
    }

    private int fail(String reason) {
        spec.commandLine().getErr().println("tidemark: not adopted: " + reason);
        return ExitCode.SOFTWARE;
    }
}
