package io.tidemark.cli;

import io.tidemark.api.ProductionRuntimeEnvironment;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.Confirmation;
import io.tidemark.cli.client.Progress;
import io.tidemark.cli.client.ZoneOption;
import io.tidemark.cli.storage.StorageOptions;
import io.tidemark.ops.repair.TableRestore;
import io.tidemark.server.ItemAndObjectStores;
import io.tidemark.server.LogLevel;
import io.tidemark.server.LoggingSetup;
import io.tidemark.server.StartupException;
import io.tidemark.server.StorageBackend;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.aws.AwsSettings;
import io.tidemark.store.aws.AwsStores;
import io.tidemark.topic.TopicName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The command {@code tidemark restore}: pauses maintenance, and restores the table of a deployment under a new name.
 * Then {@link LogRestore} prepares the cutover to that table, or {@link SingleTopicRestore} reads one topic from it.
 *
 * <p>It stores nothing about its progress. Each step finds out what is left to do, so a second run continues the first.
 */
@Command(
        name = "restore",
        description = "restore all topics or a single topic to an earlier time, or restore a backup",
        footer = {
            "On AWS, the command first pauses maintenance for three days, so that old objects stay"
                    + " in the bucket. Without --time, it does nothing else."
                    + " It does not change any live records or delete any table, and it prints the remaining"
                    + " steps. It can be interrupted and run again. See docs/backup-and-restore.md.",
            "",
            "Examples:",
            "  tidemark restore --table log --bucket log-1234",
            "  tidemark restore --table log --bucket log-1234 --time '2026-11-30 08:00'",
            "  tidemark restore --table log --bucket log-1234 --time -2h --topic payments --output p.jsonl",
            "  tidemark restore --table log --bucket log-1234 --resume-maintenance",
            "  tidemark restore --data /var/lib/tidemark --from /backup/tidemark-2026-11-30"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class RestoreCommand implements Callable<Integer> {
    @Spec
    CommandSpec spec;

    @Mixin
    StorageOptions storage;

    @Option(
            names = "--time",
            paramLabel = "TIME",
            description = "the time to restore to, shortly before the mistake, such as '2026-11-30 08:00' or -2h")
    Optional<String> typedTime = Optional.empty();

    @Option(names = "--give-up", description = "accept the loss of records that cannot be recovered")
    boolean givesUp;

    @Mixin
    Confirmation confirmation;

    @Option(
            names = "--topic",
            paramLabel = "TOPIC",
            description =
                    "restore only this topic, by saving the committed records that it had at that time to --output")
    Optional<String> topic = Optional.empty();

    @Option(
            names = "--key",
            paramLabel = "KEY",
            description = "save only the records with this key, matched as in tidemark read")
    Optional<String> key = Optional.empty();

    @Option(names = "--output", paramLabel = "FILE", description = "the file to create for the records of --topic")
    Optional<Path> output = Optional.empty();

    @Option(names = "--resume-maintenance", description = "end the maintenance pause")
    boolean resumes;

    @Option(names = "--from", paramLabel = "BACKUP", description = "replace the data directory with this backup")
    Optional<Path> backup = Optional.empty();

    @Mixin
    ZoneOption times;

    private final RuntimeEnvironment environment = ProductionRuntimeEnvironment.create();

    @Override
    public Integer call() throws StartupException {
        LoggingSetup.formatLines();
        LoggingSetup.setLevel(LogLevel.ERROR);
        if (backup.isPresent()) {
            restoreDirectory(backup.get());
            return ExitCode.OK;
        }
        AwsSettings settings = checkOptions();
        RestoreText text =
                new RestoreText(spec.commandLine().getOut(), spec.commandLine().getErr(), settings);
        try (LiveDeployment live = new LiveDeployment(storage, text, environment)) {
            if (resumes) {
                live.resumeMaintenance();
                return ExitCode.OK;
            }
            live.pauseMaintenance();
            if (typedTime.isEmpty()) {
                live.requireOwnerIsPaused();
            } else {
                restore(live, times.parse("--time", typedTime.get()).truncatedTo(ChronoUnit.SECONDS), text);
            }
            return ExitCode.OK;
        } catch (StartupException e) {
            if (AwsStores.isMissingTable(e)) {
                throw new CommandFailure(
                        e.getMessage() + " If you have deleted " + settings.table() + ", AWS keeps only the backup "
                                + settings.table()
                                + "$DeletedTableBackup, for 35 days. See docs/reference/recovery.md#if-the-live-table-is-deleted.");
            }
            throw e;
        } catch (ParameterException | CommandFailure e) {
            throw e;
        } catch (IOException e) {
            throw new CommandFailure("The output cannot be written: " + e);
        } catch (RuntimeException e) {
            throw new CommandFailure(Optional.ofNullable(e.getMessage()).orElse(e.toString()));
        }
    }

    private void restoreDirectory(Path from) throws StartupException {
        boolean isAlone = Stream.of(typedTime, topic, key, output).allMatch(Optional::isEmpty) && !givesUp && !resumes;
        if (!(storage.isGiven() && isAlone && storage.location() instanceof StorageBackend.Directory directory)) {
            throw new ParameterException(
                    spec.commandLine(), "--from requires --data, and accepts no other option except --yes");
        }
        ItemAndObjectStores.checkExists(new StorageBackend.Directory(from));
        Path data = directory.path();
        try {
            require(
                    Files.notExists(data) || !Files.isSameFile(from, data),
                    "--from and --data must be different directories");
            new DirectoryRestoreRun(data, from, spec.commandLine().getOut(), environment).run(confirmation);
        } catch (ParameterException | CommandFailure e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            throw new CommandFailure("not restored: " + (e instanceof IOException ? e : e.getMessage()));
        }
    }

    private AwsSettings checkOptions() {
        AwsSettings settings = storage.location()
                .awsSettings()
                .orElseThrow(() -> new ParameterException(
                        spec.commandLine(),
                        "specify --table and --bucket. For a data directory, specify" + " --data and --from. See"
                                + " docs/backup-and-restore.md#back-up-a-data-directory"));
        // DynamoDB also takes an ARN. But maintenance obeys only a pause with the name of its table.
        require(settings.table().matches("[\\w.-]{3,255}"), "--table must be a table name, not an ARN");
        require(!resumes || typedTime.isEmpty(), "--resume-maintenance cannot be combined with --time");
        require(topic.isPresent() == output.isPresent(), "--topic and --output must be given together");
        require(
                output.filter(file -> file.toString().endsWith(".gz")).isEmpty(),
                "--output is not compressed, so its name must not end with .gz");
        require(key.isEmpty() || topic.isPresent(), "--key needs --topic");
        require(typedTime.isPresent() || (topic.isEmpty() && !givesUp), "--topic and --give-up need --time");
        require(
                topic.isEmpty() || !givesUp,
                "--give-up applies only to a full restore, so it cannot be combined with --topic");
        try {
            topic.ifPresent(TopicName::new);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
        return settings;
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new ParameterException(spec.commandLine(), otherwise);
        }
    }

    private void restore(LiveDeployment live, Instant time, RestoreText text) throws StartupException, IOException {
        TableRestore restore = new TableRestore(live.table(), topic.isPresent() ? "rescue" : "restored", time);
        text.say("time", time + ". If this command is interrupted, resume it with:");
        text.command(repetition(time, text));
        live.bringBackMarks(time);
        live.requireOwnBucket();
        live.requireNeverOwner(restore.newTable());
        live.requireOwnerIsPaused();
        if (topic.isEmpty()) {
            restoreStores(live, restore, text);
            new LogRestore(live, restore.newTable(), text, environment).run(givesUp, confirmation);
            return;
        }
        // A wrong file name must not show only after hours.
        try (TopicRestoreFile file = TopicRestoreFile.create(output.orElseThrow())) {
            restoreStores(live, restore, text);
            new SingleTopicRestore(live, restore.newTable(), text, environment)
                    .run(new TopicName(topic.get()), key, file);
        }
    }

    /** Returns this command with a time that does not move. */
    private String repetition(Instant time, RestoreText text) {
        List<String> options = new ArrayList<>(List.of("--time", time.toString()));
        topic.ifPresent(name -> options.addAll(List.of("--topic", name)));
        key.ifPresent(wanted -> options.addAll(List.of("--key", wanted)));
        output.ifPresent(file -> options.addAll(List.of("--output", file.toString())));
        if (givesUp) {
            options.add("--give-up");
        }
        return text.tidemark("restore", text.table(), options.toArray(String[]::new));
    }

    private void restoreStores(LiveDeployment live, TableRestore restore, RestoreText text) {
        Instant start = environment.clock().instant();
        Set<TableRestore.Wait> announced = EnumSet.noneOf(TableRestore.Wait.class);
        try (Progress line = text.progress()) {
            restore.run(live.backups(), environment, wait -> {
                if (announced.add(wait)) {
                    line.clear();
                    text.say(
                            "waiting",
                            wait == TableRestore.Wait.BACKUP
                                    ? "DynamoDB's backups are about five minutes behind."
                                    : "DynamoDB is creating " + restore.newTable()
                                            + ". This takes anywhere from minutes to hours.");
                }
                Duration waited = Duration.between(start, environment.clock().instant());
                line.show(() -> "waited %d:%02d ...".formatted(waited.toMinutes(), waited.toSecondsPart()));
            });
            line.clear();
            text.say("table", restore.newTable() + " is ready. To delete it when you no longer need it:");
            text.command(text.aws("delete-table", restore.newTable()));
            LongConsumer show = n -> line.show(() -> "removed " + RepairText.count(n, "delete marker") + " ...");
            // A single-topic restore reads no file of an Iceberg table, and nothing would delete those of a dropped
            // table again.
            Optional<Long> removed =
                    restore.bringBackObjects(live.backups(), topic.isEmpty(), environment.executor(), show);
            line.clear();
            text.say(
                    "bucket",
                    removed.map(count -> "removed " + RepairText.count(count, "delete marker"))
                            .orElse("has no versioning, so deleted objects cannot be recovered"));
            if (removed.orElse(0L) > 0) {
                text.say(
                        "",
                        "Erased records may be back. When they are deleted again, bucket_noncurrent_days"
                                + " starts over.");
            }
        }
    }
}
