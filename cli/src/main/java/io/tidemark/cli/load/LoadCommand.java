package io.tidemark.cli.load;

import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.ConnectionOptions;
import io.tidemark.cli.client.RegistryClient;
import io.tidemark.cli.input.FileBytes;
import io.tidemark.cli.input.InputException;
import io.tidemark.cli.input.InputOptions;
import io.tidemark.cli.input.InputSummary;
import io.tidemark.cli.input.Spool;
import io.tidemark.schemas.record.RecordPart;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code tidemark load}: checks all files, and then writes their records. */
@Command(
        name = "load",
        description = "write CSV, TSV, JSON or log files to a topic, keeping their timestamps",
        footer = {
            "The topic is created if necessary. Run the command again after a failure, or when a"
                    + " log file has grown. It then writes only the records that it has not loaded yet."
                    + " An export is the JSON lines that tidemark read prints.",
            "",
            "  tidemark load packages docs/sample/debian-packages.log",
            "  tidemark load orders orders.csv --time ordered_at --key customer --zone Europe/Berlin",
            "  tidemark load orders orders.jsonl --subject orders-value",
            "  tidemark load app /var/log/app.log --follow",
            "  kubectl logs --timestamps web-0 | tidemark load web -"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class LoadCommand implements Callable<Integer> {
    @Spec
    CommandSpec spec;

    @Parameters(index = "0", paramLabel = "TOPIC", description = "the topic to write to")
    String topicName;

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "FILE",
            description = "a file, which may be compressed with gzip, zstd or zip, or - for standard input")
    List<Path> files;

    @Mixin
    InputOptions input;

    @Option(
            names = "--subject",
            paramLabel = "SUBJECT",
            description =
                    "encode each JSON object, or the decoded value of an export, with the latest schema of this subject")
    Optional<String> subject = Optional.empty();

    @Option(
            names = "--key-subject",
            paramLabel = "SUBJECT",
            description = "encode the decoded key of an export with the latest schema of this subject")
    Optional<String> keySubject = Optional.empty();

    @Option(
            names = {"-p", "--partitions"},
            paramLabel = "N",
            description = "the number of partitions, if the topic is new")
    Optional<Integer> partitions = Optional.empty();

    @Option(
            names = "--keep-partitions",
            description = "write each record of an export from tidemark read to its original partition")
    boolean keepsPartitions;

    @Option(
            names = {"-f", "--follow"},
            description = "keep loading new lines, also across log rotations, until Ctrl-C")
    boolean follow;

    @Option(
            names = "--again",
            description = "load a file that is rejected because the topic already has some of its records."
                    + " This can create duplicates. The option also accepts an export whose schema IDs"
                    + " are unknown in this registry, or refer to different schemas")
    boolean again;

    @Option(
            names = "--equal-rows",
            paramLabel = "new|loaded",
            description = "if the file begins with the same rows as a file that was loaded earlier: write"
                    + " these rows again (new), or skip them (loaded). The command asks for this option"
                    + " if it cannot tell, which happens with --time now, or if the two files are in"
                    + " different directories")
    Optional<EqualRows> equalRows = Optional.empty();

    @Option(names = "--dry-run", description = "only validate the files, and print a summary of each")
    boolean dryRun;

    @Mixin
    ConnectionOptions connection;

    private final LoadClock clock;

    public LoadCommand() {
        this(LoadClock.real());
    }

    LoadCommand(LoadClock clock) {
        this.clock = clock;
    }

    @Override
    public Integer call() {
        if (files.stream().filter(SourceFile.STANDARD_INPUT::equals).count() > 1) {
            throw new ParameterException(spec.commandLine(), "standard input (-) can be read only once");
        }
        if (follow && hasSnapshots()) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--follow cannot be combined with both --equal-rows new and --time now,"
                            + " because it continues a file");
        }
        Report report =
                new Report(spec.commandLine().getOut(), spec.commandLine().getErr());
        Optional<ApiClient> api = dryRun ? Optional.empty() : Optional.of(connection.connect());
        // A dry run has no second pass, and a follower would hold the disk space forever.
        Spool spool = dryRun || follow ? Spool.none() : Spool.temporary();
        FirstPass firstPass = new FirstPass(
                follow ? input.followed() : input,
                schemas(api),
                again,
                new LoadHistory(),
                clock,
                report,
                spool,
                List.of());
        List<SourceFile> opened = new ArrayList<>();
        try (spool) {
            if (api.isEmpty()) {
                requireFit(checkAll(opened, firstPass), Integer.MAX_VALUE);
            } else if (follow) {
                follow(api.get(), opened, firstPass);
            } else {
                load(api.get(), opened, firstPass);
            }
        } finally {
            opened.forEach(SourceFile::close);
        }
        return ExitCode.OK;
    }

    /** A dry run connects only if it needs a schema. */
    private FileSchemas.OfCommand schemas(Optional<ApiClient> api) {
        Supplier<RegistryClient> registry = () -> api.map(ApiClient::registry).orElseGet(connection::connectToRegistry);
        Map<RecordPart, LoadSchemas> subjects = new EnumMap<>(RecordPart.class);
        subject.ifPresent(name -> subjects.put(RecordPart.VALUE, new LoadSchemas(registry.get(), name)));
        keySubject.ifPresent(name -> subjects.put(RecordPart.KEY, new LoadSchemas(registry.get(), name)));
        return new FileSchemas.OfCommand(subjects, new ExportedSchemaCheck(registry));
    }

    private void load(ApiClient api, List<SourceFile> opened, FirstPass withoutHistory) {
        Report report = withoutHistory.report();
        Optional<Loader> existing = TargetTopic.find(api, topicName).map(topic -> loader(api, topic, withoutHistory));
        FirstPass firstPass = existing.map(
                        loader -> withoutHistory.with(loader.checkpoints().history()))
                .orElse(withoutHistory);
        List<CheckedFile> checked = checkAll(opened, firstPass);
        Loader loader = existing.orElseGet(() -> loader(api, create(api, checked, report), firstPass));
        List<Optional<CheckpointComparison>> plans = checked.stream()
                .map(file -> Report.about(file.source().path(), () -> loader.plan(loader.identify(file))))
                .toList();
        for (int i = 0; i < checked.size(); i++) {
            CheckedFile file = checked.get(i);
            Optional<CheckpointComparison> plan = plans.get(i);
            Path path = file.source().path();
            // Without times, an earlier file of this command may have had the same rows.
            boolean hasTimes = file.hashes().first().hasOwnTime();
            CheckedFile own = hasTimes ? file : Report.about(path, () -> loader.identify(file));
            long written = Report.about(path, () -> write(loader, own, hasTimes ? plan : loader.plan(own), firstPass));
            loader.reportWritten(own, files.size() > 1, written);
        }
    }

    private boolean hasSnapshots() {
        return input.asksForNow() && equalRows.equals(Optional.of(EqualRows.NEW));
    }

    private static long write(
            Loader loader, CheckedFile file, Optional<CheckpointComparison> plan, FirstPass firstPass) {
        try {
            return loader.load(file, plan);
        } catch (Loader.UndecidedException e) {
            if (file.source().size() == file.bytes()) {
                throw e;
            }
            // Another run has seen more of this file, and is writing it.
            CheckedFile longer = firstPass.checkWholeLines(file.source());
            if (longer.bytes() == file.bytes()) {
                throw e;
            }
            return write(loader, longer, loader.plan(longer), firstPass);
        } catch (Loader.EqualRowsException
                | Loader.DoubledException
                | Partitioning.MixedException
                | TargetTopic.DeletedException e) {
            throw e;
        } catch (CommandFailure | FileBytes.ChangedException e) {
            throw new CommandFailure(
                    e.getMessage() + " Run the same command again to resume this load. No record is written twice.");
        }
    }

    /** Opens all files before it reads one, so that a rotation meanwhile does not change what the names mean. */
    private List<CheckedFile> checkAll(List<SourceFile> opened, FirstPass firstPass) {
        files.forEach(path -> opened.add(Report.about(path, () -> SourceFile.open(path))));
        List<CheckedFile> checked = new ArrayList<>();
        List<SourceFile> ordered = inOrder(opened);
        for (SourceFile file : ordered) {
            // A log is empty after its rotation. Any other load without a record is a mistake.
            boolean mayBeEmpty = !checked.isEmpty()
                    || !file.equals(ordered.getLast())
                    || opened.stream().anyMatch(any -> firstPass.history().knows(any.name()));
            Report.about(file.path(), () -> check(file, mayBeEmpty, firstPass.after(checked)))
                    .ifPresent(checked::add);
        }
        UndatedFiles.requireClearOrder(checked, firstPass.history());
        return checked;
    }

    private List<SourceFile> inOrder(List<SourceFile> sources) {
        return input.start().isEmpty()
                ? sources
                : sources.stream()
                        .sorted(Comparator.comparing(SourceFile::path, RotatedFiles.OLDEST_FIRST))
                        .toList();
    }

    private static Optional<CheckedFile> check(SourceFile file, boolean mayBeEmpty, FirstPass firstPass) {
        file.awaitCopy();
        try {
            CheckedFile checked = firstPass.check(file);
            firstPass.report().content(checked, checked.summary().badRows());
            return Optional.of(checked);
        } catch (InputException.NoRecords e) {
            if (!mayBeEmpty) {
                throw e;
            }
            firstPass.report().print(SourceFile.label(file.path()) + ": no records");
            return Optional.empty();
        } catch (InputException.NoTime e) {
            if (!file.isYoung() || file.isPipe() || !firstPass.history().knows(file.name())) {
                throw e;
            }
            firstPass
                    .report()
                    .warn(file.path(), e.getMessage() + " If this log has just started, a later load will write it.");
            return Optional.empty();
        }
    }

    private void follow(ApiClient api, List<SourceFile> opened, FirstPass firstPass) {
        List<Optional<SourceFile>> sources = files.stream()
                .map(path -> Report.about(path, () -> SourceFile.find(path)))
                .toList();
        sources.forEach(source -> source.ifPresent(opened::add));
        try (PipeDrain drain = new PipeDrain(opened, firstPass.report())) {
            follow(api, sources, firstPass, drain);
        }
    }

    /** Each file has a thread, because its parser waits for the next line. The first failure ends the command. */
    private void follow(ApiClient api, List<Optional<SourceFile>> sources, FirstPass firstPass, PipeDrain drain) {
        Report report = firstPass.report();
        List<SourceFile> opened = sources.stream().flatMap(Optional::stream).toList();
        TargetTopic topic = TargetTopic.find(api, topicName).orElseGet(() -> {
            requireKnownOrPresent(sources, new LoadHistory());
            return create(api, checkedSoFar(opened, firstPass), report);
        });
        if (opened.size() > 1 && input.start().isPresent()) {
            loadUndated(loader(api, topic, firstPass), opened, firstPass);
        }
        List<Loader> loaders =
                files.stream().map(_ -> loader(api, topic, firstPass)).toList();
        requireKnownOrPresent(sources, loaders.get(0).checkpoints().history());
        ExecutorService threads = Executors.newFixedThreadPool(files.size());
        try {
            List<CompletableFuture<Path>> running = new ArrayList<>();
            for (int i = 0; i < files.size(); i++) {
                Follower follower = new Follower(files.get(i), firstPass, loaders.get(i));
                Optional<SourceFile> source = sources.get(i);
                Path path = files.get(i);
                running.add(CompletableFuture.supplyAsync(
                        () -> Report.about(path, () -> {
                            follower.run(source);
                            drain.countStored();
                            return path;
                        }),
                        threads));
            }
            while (!running.isEmpty()) {
                CommandFailure.await(CompletableFuture.anyOf(running.toArray(CompletableFuture<?>[]::new)));
                running.removeIf(work -> work.isDone() && !work.isCompletedExceptionally());
            }
        } finally {
            threads.shutdownNow();
        }
    }

    /** A log that was loaded before can be missing for a moment of its rotation. Another missing file is a mistake. */
    private void requireKnownOrPresent(List<Optional<SourceFile>> sources, LoadHistory history) {
        for (int i = 0; i < files.size(); i++) {
            if (sources.get(i).isEmpty() && !history.knows(SourceFile.name(files.get(i)))) {
                throw new CommandFailure(files.get(i) + ": there is no such file.");
            }
        }
    }

    /** Returns the files that can be read already. The followers report the problems of the others. */
    private List<CheckedFile> checkedSoFar(List<SourceFile> sources, FirstPass firstPass) {
        List<CheckedFile> checked = new ArrayList<>();
        for (SourceFile file : inOrder(sources)) {
            try {
                checked.add(firstPass.after(checked).checkWholeLines(file));
            } catch (InputException | FileBytes.ChangedException _) {
                // Its follower looks at it again.
            }
        }
        UndatedFiles.requireClearOrder(checked, firstPass.history());
        return checked;
    }

    /**
     * Each follower sees only its own file. So the files get their dates here, and keep them through the checkpoints.
     */
    private void loadUndated(Loader loader, List<SourceFile> sources, FirstPass firstPass) {
        for (CheckedFile file :
                checkedSoFar(sources, firstPass.with(loader.checkpoints().history()))) {
            if (file.isUndated()) {
                long written = Report.about(file.source().path(), () -> loader.load(file, loader.plan(file)));
                firstPass.report().written(file, true, topicName, written);
            }
        }
    }

    private Loader loader(ApiClient api, TargetTopic topic, FirstPass pass) {
        return new Loader(
                api, topic, again || hasSnapshots(), equalRows, partitioning(), pass.schemas(), clock, pass.report());
    }

    private Partitioning partitioning() {
        return keepsPartitions ? Partitioning.AS_EXPORTED : Partitioning.BY_KEY;
    }

    private void requireFit(List<CheckedFile> checked, int partitionCount) {
        checked.forEach(file -> Report.about(file.source().path(), () -> {
            partitioning().requireFits(file.summary(), partitionCount);
            return file;
        }));
    }

    private TargetTopic create(ApiClient api, List<CheckedFile> checked, Report report) {
        requireFit(checked, partitions.orElse(Integer.MAX_VALUE));
        if (keepsPartitions && partitions.isEmpty()) {
            // An export does not show empty partitions, and their number decides where producers send a key.
            throw new CommandFailure("The topic " + topicName + " is new, so --keep-partitions requires --partitions."
                    + " Use the partition count of the exported topic.");
        }
        List<InputSummary> summaries =
                checked.stream().map(CheckedFile::summary).toList();
        // A copy is often named like its source, and an export does not say what that was.
        String hint = summaries.stream().anyMatch(InputSummary::isExport)
                ? ""
                : api.hints().newTopic(topicName);
        Map<String, String> configs = TargetTopic.configsFor(summaries, follow, clock.now());
        if (api.createTopic(topicName, partitions, configs)) {
            report.print("Created the topic " + topicName + ". Its retention is forever."
                    + (configs.containsKey(TargetTopic.FUTURE_LIMIT)
                            ? " It accepts any timestamp in the future."
                            : ""));
            if (!hint.isEmpty()) {
                spec.commandLine().getErr().println("tidemark: the topic " + topicName + " is new." + hint);
            }
        }
        return TargetTopic.find(api, topicName)
                .orElseThrow(() ->
                        new CommandFailure("The topic " + topicName + " is being deleted. Try again in a minute."));
    }
}
