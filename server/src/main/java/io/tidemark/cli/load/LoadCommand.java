package io.tidemark.cli.load;

import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.CommandFailure;
import io.tidemark.cli.client.ConnectionOptions;
import io.tidemark.cli.client.Progress;
import io.tidemark.cli.client.Terminal;
import io.tidemark.cli.input.FileBytes;
import io.tidemark.cli.input.InputException;
import io.tidemark.cli.input.InputFile;
import io.tidemark.cli.input.InputOptions;
import io.tidemark.cli.input.InputSummary;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code tidemark load}: checks all files, and then writes their records. */
@Command(
        name = "load",
        description = "write CSV, TSV, JSON or log files to a topic, with their own times",
        footer = {
            "It creates the topic if necessary. Run it again after a failure: it writes no record twice.",
            "",
            "  tidemark load packages docs/sample/debian-packages.log",
            "  tidemark load orders orders.csv --time ordered_at --key customer --zone Europe/Berlin"
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class LoadCommand implements Callable<Integer> {
    /** A request to the API can have 4.5 MB of binary data. */
    private static final long MAX_RECORD_BYTES = 4_400_000;

    @Spec
    CommandSpec spec;

    @Parameters(index = "0", paramLabel = "TOPIC", description = "the topic to write to")
    String topicName;

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "FILE",
            description = "a file, which may be packed with gzip")
    List<Path> files;

    @Mixin
    InputOptions input;

    @Option(names = "--partitions", paramLabel = "N", description = "the number of partitions, if the topic is new")
    Optional<Integer> partitions = Optional.empty();

    @Option(names = "--again", description = "load a file although one with this name and other records was loaded")
    boolean again;

    @Option(names = "--dry-run", description = "only check the files, and print what they contain")
    boolean dryRun;

    @Mixin
    ConnectionOptions connection;

    private final Clock clock = Clock.system(ZoneId.systemDefault());

    private record Checked(Path path, InputFile content) {
        String name() {
            return String.valueOf(path.getFileName());
        }

        String fingerprint() {
            return content.summary().fingerprint();
        }
    }

    @Override
    public Integer call() {
        Optional<ApiClient> api = dryRun ? Optional.empty() : Optional.of(connection.connect());
        List<Checked> checked =
                files.stream().map(file -> about(file, () -> check(file))).toList();
        api.ifPresent(client -> load(client, checked));
        return ExitCode.OK;
    }

    private Checked check(Path path) {
        InputFile file;
        try (Progress progress = new Progress(spec.commandLine().getErr())) {
            file = InputFile.check(
                    bytes(path), input, clock, record -> progress.show(() -> "checking line " + record.line()));
        }
        InputSummary summary = file.summary();
        if (summary.largestRecordBytes() > MAX_RECORD_BYTES) {
            throw new InputException(
                    summary.largestRecordLine(), "the record has more than 4.4 MB. Write it with a Kafka client.");
        }
        print(path + ": " + summary.format().name().toLowerCase(Locale.ROOT) + ", " + count(summary.records())
                + " from " + Instant.ofEpochMilli(summary.minTimestampMs()) + " to "
                + Instant.ofEpochMilli(summary.maxTimestampMs()));
        print("  " + String.join("; ", summary.notes()));
        return new Checked(path, file);
    }

    private static FileBytes bytes(Path path) {
        if (!Files.isRegularFile(path)) {
            throw new InputException(Files.exists(path) ? "this is not a regular file." : "there is no such file.");
        }
        try {
            FileChannel file = FileChannel.open(path);
            return new FileBytes(String.valueOf(path.getFileName()), file, file.size());
        } catch (IOException e) {
            throw new InputException("the file cannot be read: " + e);
        }
    }

    private void load(ApiClient api, List<Checked> checked) {
        TargetTopic topic = TargetTopic.find(api, topicName).orElseGet(() -> create(api, checked));
        LoadNotes notes = new LoadNotes(api, topic);
        checked.stream()
                .filter(file -> !notes.isFinished(file.fingerprint()))
                .forEach(file -> about(file.path(), () -> {
                    if (!again && notes.knowsOtherContent(file.name(), file.fingerprint())) {
                        throw new CommandFailure(
                                "A file with this name was loaded into " + topicName + " with other content or"
                                        + " options. Nothing was written. With --again, all its records are added, also those that are there.");
                    }
                    topic.requireKeeps(file.content().summary(), clock.instant());
                    return file;
                }));
        for (Checked file : checked) {
            long written =
                    notes.isFinished(file.fingerprint()) ? 0 : about(file.path(), () -> write(api, topic, notes, file));
            long known = file.content().summary().records() - written;
            print((checked.size() == 1 ? "" : file.path() + ": ") + "Wrote " + count(written) + " to " + topicName + "."
                    + (known == 0 ? "" : " Already loaded: " + count(known) + "."));
        }
    }

    private TargetTopic create(ApiClient api, List<Checked> checked) {
        List<InputSummary> summaries =
                checked.stream().map(file -> file.content().summary()).toList();
        if (api.createTopic(topicName, partitions, TargetTopic.configsFor(summaries, clock.instant()))) {
            print("Created the topic " + topicName + ". It keeps records of any age.");
        }
        return TargetTopic.find(api, topicName)
                .orElseThrow(() ->
                        new CommandFailure("The topic " + topicName + " is being deleted. Try again in a minute."));
    }

    private long write(ApiClient api, TargetTopic topic, LoadNotes notes, Checked file) {
        long total = file.content().summary().records();
        try (BatchSender sender = new BatchSender(api, topic, notes.begin(file.name(), file.fingerprint()), clock);
                Progress progress = new Progress(spec.commandLine().getErr())) {
            file.content().read(record -> {
                sender.add(record);
                progress.show(() -> "writing " + count(total) + ": " + sender.records() * 100 / total + " %");
            });
            long written = sender.finish();
            notes.finish(file.fingerprint());
            return written;
        } catch (CommandFailure e) {
            throw new CommandFailure(
                    e.getMessage() + " The same command continues this load, and writes no record twice.");
        }
    }

    /** Adds the name of the file to a failure. */
    private static <T> T about(Path file, Supplier<T> step) {
        try {
            return step.get();
        } catch (InputException | FileBytes.ChangedException | CommandFailure e) {
            throw new CommandFailure(file + ": " + e.getMessage());
        }
    }

    private static String count(long records) {
        return String.format(Locale.ROOT, records == 1 ? "%,d record" : "%,d records", records);
    }

    private void print(String line) {
        spec.commandLine().getOut().println(Terminal.safe(line));
    }
}
