package io.tidemark.server;

import io.tidemark.api.ProductionRuntimeEnvironment;
import io.tidemark.audit.AuditReport;
import io.tidemark.audit.DataIntegrityAudit;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.embedded.EmbeddedStore;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The command {@code tidemark audit}: checks the stored data and prints what is wrong. */
public final class AuditCommand {
    static final int STATUS_ERRORS_FOUND = 1;
    static final int STATUS_CHECK_FAILED = 2;

    private AuditCommand() {}

    public static void main(String[] arguments) {
        LoggingSetup.formatLines();
        LoggingSetup.setLevel(LogLevel.ERROR);
        int status = run(List.of(arguments), System.out, System.err);
        if (status != 0) {
            System.exit(status);
        }
    }

    /** Runs the command and returns its exit status. */
    static int run(List<String> arguments, PrintStream out, PrintStream err) {
        Optional<AuditOptions> options;
        try {
            options = AuditOptions.parse(arguments);
        } catch (IllegalArgumentException e) {
            err.println("tidemark: " + e.getMessage());
            err.print(AuditOptions.USAGE);
            return STATUS_CHECK_FAILED;
        }
        if (options.isEmpty()) {
            out.print(AuditOptions.USAGE);
            return 0;
        }
        return check(options.get(), out, err);
    }

    /**
     * Checks the data, prints the report and returns the exit status. If the check cannot be completed, prints one line
     * with the reason instead.
     */
    private static int check(AuditOptions options, PrintStream out, PrintStream err) {
        try {
            AuditReport report = audit(options);
            out.print(AuditReportFormatter.of(report));
            return report.findings().isEmpty() ? 0 : STATUS_ERRORS_FOUND;
        } catch (StartupException | RuntimeException e) {
            err.println("tidemark: not audited: "
                    + Optional.ofNullable(e.getMessage()).orElse(e.toString()));
            return STATUS_CHECK_FAILED;
        }
    }

    private static AuditReport audit(AuditOptions options) throws StartupException {
        if (options.location() instanceof StorageBackend.Directory directory) {
            checkExists(directory.path());
        }
        RuntimeEnvironment environment = ProductionRuntimeEnvironment.create();
        try (ItemAndObjectStores stores = ItemAndObjectStores.open(options.location(), environment)) {
            return new DataIntegrityAudit(stores.objects(), stores.items(), environment.clock()).run(options.scope());
        }
    }

    /**
     * Throws an exception if the data directory does not exist. Without this check, opening the store would create an
     * empty one.
     */
    private static void checkExists(Path directory) throws StartupException {
        if (!EmbeddedStore.isIn(directory)) {
            throw new StartupException("there is no data directory " + directory);
        }
    }
}
