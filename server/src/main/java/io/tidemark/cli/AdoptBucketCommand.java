package io.tidemark.cli;

import io.tidemark.api.ProductionRuntimeEnvironment;
import io.tidemark.cli.storage.StorageOptions;
import io.tidemark.server.ItemAndObjectStores;
import io.tidemark.server.LogLevel;
import io.tidemark.server.LoggingSetup;
import io.tidemark.server.StartupException;
import io.tidemark.server.StorageBackend;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.sweep.BucketOwnership;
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
            if (!force && ownership.hasOnlyUnknownObjects()) {
                return fail(
                        "the table " + table + " refers to no object of this bucket, so its maintenance would delete"
                                + " them all. Check both names. If they are right, add --force.");
            }
            ownership.adopt(environment);
            spec.commandLine().getOut().println("The bucket now belongs to the table " + table + ".");
            return ExitCode.OK;
        } catch (StartupException | RuntimeException e) {
            return fail(Optional.ofNullable(e.getMessage()).orElse(e.toString()));
        }
    }

    private int fail(String reason) {
        spec.commandLine().getErr().println("tidemark: not adopted: " + reason);
        return ExitCode.SOFTWARE;
    }
}
