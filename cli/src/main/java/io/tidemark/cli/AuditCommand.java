package io.tidemark.cli;

import io.tidemark.api.ProductionRuntimeEnvironment;
import io.tidemark.cli.input.DurationConverter;
import io.tidemark.cli.storage.StorageOptions;
import io.tidemark.ops.audit.AuditReport;
import io.tidemark.ops.audit.AuditScope;
import io.tidemark.ops.audit.DataIntegrityAudit;
import io.tidemark.server.ItemAndObjectStores;
import io.tidemark.server.LogLevel;
import io.tidemark.server.LoggingSetup;
import io.tidemark.server.StartupException;
import io.tidemark.server.StorageBackend;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.embedded.DataDirectoryException;
import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command {@code tidemark audit}: checks the stored data and prints what is wrong. */
@Command(
        name = "audit",
        description = "check the integrity of the stored data, without changing it",
        footer = "Exit status: 0 if no errors were found, 1 if errors were found, 2 if the check failed.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class AuditCommand implements Callable<Integer> {
    private static final int STATUS_ERRORS_FOUND = 1;
    private static final int STATUS_CHECK_FAILED = 2;

    @Spec
    CommandSpec spec;

    @Mixin
    StorageOptions storage;

    @Option(
            names = "--deep",
            description = "read every byte of every batch (default: only check that each batch's object exists)")
    boolean deep;

    @Option(names = "--topic", paramLabel = "TOPIC", description = "check only this topic; may be repeated")
    List<String> topics = new ArrayList<>();

    @Option(
            names = "--garbage-days",
            paramLabel = "N",
            converter = Days.class,
            description = "report unreferenced objects that are older than N days, if maintenance has not"
                    + " started a sweep to delete them within that time. Also accepts a duration such as"
                    + " 36h (default 2)")
    Optional<Duration> garbageAge = Optional.empty();

    /**
     * Checks the data, prints the report and returns the exit status. If the check cannot be completed, prints one line
     * with the reason instead.
     */
    @Override
    public Integer call() {
        AuditScope scope = scope();
        StorageBackend location = storage.location();
        LoggingSetup.formatLines();
        LoggingSetup.setLevel(LogLevel.ERROR);
        try {
            AuditReport report = audit(location, scope);
            spec.commandLine().getOut().print(report.text());
            return report.findings().isEmpty() ? ExitCode.OK : STATUS_ERRORS_FOUND;
        } catch (StartupException | RuntimeException e) {
            spec.commandLine()
                    .getErr()
                    .println("tidemark: not audited: "
                            + Optional.ofNullable(e.getMessage()).orElse(e.toString()));
            return STATUS_CHECK_FAILED;
        }
    }

    AuditScope scope() {
        try {
            return new AuditScope(
                    deep,
                    garbageAge.orElse(AuditScope.DEFAULT_MAX_ORPHAN_AGE),
                    topics.stream().map(TopicName::new).collect(Collectors.toSet()));
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
    }

    private AuditReport audit(StorageBackend location, AuditScope scope) throws StartupException {
        RuntimeEnvironment environment = ProductionRuntimeEnvironment.create();
        try (ItemAndObjectStores stores = ItemAndObjectStores.openReadOnly(location, environment)) {
            stores.checkLayout(environment);
            AuditReport report = new DataIntegrityAudit(
                            stores.objects(), stores.items(), environment.clock(), environment.executor())
                    .run(scope);
            stores.embedded()
                    .ifPresent(store ->
                            store.keptFiles().forEach(spec.commandLine().getOut()::println));
            return scope.topics().isEmpty() ? report.withDamagedFiles(stores.findDamage()) : report;
        } catch (StartupException e) {
            if (e.getCause() instanceof DataDirectoryException refusal && refusal.isDamage()) {
                return AuditReport.NOTHING_CHECKED.withDamagedFiles(List.of(String.valueOf(refusal.getMessage())));
            }
            throw e;
        }
    }

    static final class Days extends DurationConverter {
        Days() {
            super(
                    Optional.of(ChronoUnit.DAYS),
                    Duration.ofDays(1),
                    Duration.ofDays(365),
                    "is not a time from 1d to 365d");
        }
    }
}
