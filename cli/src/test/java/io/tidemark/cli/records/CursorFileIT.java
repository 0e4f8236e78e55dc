package io.tidemark.cli.records;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.cli.CommandResult;
import io.tidemark.cli.client.UnreliableProxy;
import io.tidemark.cli.client.UnreliableProxy.Fate;
import io.tidemark.client.NewRecord;
import io.tidemark.client.Tidemark;
import io.tidemark.client.Topic;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.testing.TidemarkServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code read --cursor-file} when its output is a file. All 600 records of the topic fit into the first page. */
class CursorFileIT {
    private static final String VALUES = "--format=value";

    /** A value has 100 bytes with its last line end. So this is room for 250 values and a half. */
    private static final int CAPACITY = 25_050;

    @AutoClose
    private static final TidemarkServer SERVER = TidemarkServer.start();

    @AutoClose
    private static final Tidemark CLIENT =
            Tidemark.builder().url(SERVER.url().toString()).connect();

    private final String topic = "orders-" + UUID.randomUUID();

    @TempDir
    Path directory;

    private Export export;

    @BeforeEach
    void createTopic() {
        Topic created = CLIENT.topic(topic);
        created.create(1, "forever");
        created.writeAll(
                IntStream.range(0, 600).mapToObj("%049d\n%<049d"::formatted).toList());
        export = new Export(directory, "orders", SERVER.url().toString(), topic);
    }

    @ParameterizedTest
    @CsvSource({
        "250, 485, the offsets 200 to 484 were deleted",
        "50, 2, the offsets 0 to 1 were deleted",
        "250, 201, offset 200 was deleted"
    })
    void trimAfterAStopInsideTheFirstPageFailsAndNamesTheLastDeletedOffset(int fitting, int firstKept, String loss) {
        export.runWithCapacityFor(fitting * 100L, VALUES);
        command("topics", "trim", topic, "--yes", "--offset=" + firstKept);

        CommandResult next = export.run(VALUES);

        assertThat(next.status()).isEqualTo(1);
        assertThat(next.err()).contains("partition 0: " + loss);
        assertThat(next.out()).endsWith(command("read", topic, VALUES));
    }

    @Test
    void newTopicAfterAStopInsideTheFirstPageIsRefused() {
        String printed = export.runWithCapacityFor(CAPACITY, VALUES).out();
        command("topics", "delete", topic, "--yes");
        createTopic();

        CommandResult next = export.run(VALUES);

        assertThat(next.status()).isEqualTo(1);
        assertThat(next.err())
                .contains("deleted and recreated", "Delete this file to start again, with a new output file");
        assertThat(next.out()).isEqualTo(printed);
    }

    @Test
    void trimOfAPartitionThatWasAddedAfterTheLastRunFails() {
        export.run(VALUES);
        command("topics", "configure", topic, "--partitions=2", "--yes");
        CLIENT.topic(topic)
                .writeAll(Stream.of("a", "b", "c")
                        .map(value -> NewRecord.of(value).partition(1)));
        command("topics", "trim", topic, "--yes", "--partition=1", "--offset=2");

        CommandResult next = export.run(VALUES);

        assertThat(next.status()).isEqualTo(1);
        assertThat(next.err()).contains("partition 1: the offsets 0 to 1 were deleted");
        assertThat(next.out()).endsWith("599\nc\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--to=now", "--to=-1ms"})
    void finishedReadFailsEachNightIfItsEndHasMoved(String end) {
        CommandResult first = export.run(end);

        for (int night = 2; night <= 3; night++) {
            CommandResult later = export.run(end);

            assertThat(later.status()).isEqualTo(1);
            assertThat(later.out()).isEqualTo(first.out());
            assertThat(later.err()).contains("--to now means", "omit --to");
        }
        assertThat(first.status()).isZero();
        assertThat(first.err()).isEmpty();
    }

    @Test
    void exportContinuesWithAnotherParseAndSaysThatUnparsedRecordsAreBehindIt() {
        command("write", topic, "level=error");
        command("write", topic, "10:00 level=error");
        CommandResult first = export.run("--where=level=error", VALUES);
        command("write", topic, "10:01 level=error");

        CommandResult next = export.run("--where=level=error", VALUES, "--parse=<_> <*logfmt>");

        assertThat(next).isEqualTo(new CommandResult(0, "level=error\n10:01 level=error\n", ""));
        assertThat(first.status()).isOne();
        assertThat(first.err()).contains("--parse", "a later run does not print them");
    }

    @Test
    void readWhoseEndIsAheadGoesOn() {
        export.run("--to=2099-01-01T00:00Z", VALUES);

        for (String value : new String[] {"a", "b"}) {
            command("write", topic, value);

            assertThat(export.run("--to=2099-01-01T00:00Z", VALUES))
                    .isEqualTo(new CommandResult(0, command("read", topic, VALUES), ""));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--format=jsonl", "--format=csv", VALUES})
    void fullDiskLeavesWholeRecordsAndWhatTheFileHadBefore(String format) throws IOException {
        Files.writeString(export.out(), "before\n");

        CommandResult inFirstLine = export.runWithCapacityFor(10, format);
        CommandResult later = export.runWithCapacityFor(2 * CAPACITY, format);
        CommandResult last = export.run(format);

        assertThat(inFirstLine)
                .isEqualTo(new CommandResult(
                        1, "before\n", "tidemark: The output cannot be written: No space left on device\n"));
        assertThat(later.status()).isEqualTo(1);
        assertThat(later.out()).hasSizeGreaterThan(CAPACITY).endsWith("\n");
        assertThat(last).isEqualTo(new CommandResult(0, "before\n" + command("read", topic, format), ""));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void outputThatEndsInsideALineIsRefusedAndStaysAsItIs(boolean hasRunBefore) throws IOException {
        String whole =
                export.runWithCapacityFor(hasRunBefore ? CAPACITY : 0, VALUES).out();
        if (!hasRunBefore) {
            Files.delete(export.cursor());
        }
        Files.writeString(export.out(), "half", APPEND);

        CommandResult refused = export.run(VALUES);
        Files.writeString(export.out(), whole);

        assertThat(refused.status()).isEqualTo(1);
        assertThat(refused.out()).isEqualTo(whole + "half");
        assertThat(refused.err()).contains("ends in the middle of a line", "Delete");
        assertThat(export.run(VALUES)).isEqualTo(new CommandResult(0, command("read", topic, VALUES), ""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a line of another program\n"})
    void cursorFileThatCannotBeSavedTakesBackOnlyItsOwnUnsavedRecords(String other) throws IOException {
        Path obstacle = directory.resolve("orders.cursor.new");
        try (UnreliableProxy proxy = new UnreliableProxy(export.url(), _ -> Fate.FORWARD)) {
            proxy.rewrite(text -> text.replaceAll("\"limit\":\\d+", "\"limit\":300"));
            proxy.refuse(403, request -> request.contains("page_token") && blockAfterFirstPage(obstacle, other));

            CommandResult failed = new Export(directory, "orders", proxy.url(), topic).run(VALUES, "--parallel=1");

            assertThat(failed.status()).isEqualTo(1);
            assertThat(failed.err()).contains("orders.cursor cannot be used");
            assertThat(failed.out()).endsWith(other);
        }
        Files.delete(obstacle);
        if (other.isEmpty()) {
            assertThat(export.run(VALUES).out()).isEqualTo(command("read", topic, VALUES));
        }
    }

    /** A directory in the place of the next cursor file stands for a full disk. Refuses no request. */
    private boolean blockAfterFirstPage(Path obstacle, String otherOutput) {
        try {
            ConditionWaiter.holds(
                    "the first page is printed", () -> export.out().toFile().length() == 30_000);
            Files.writeString(export.out(), otherOutput, APPEND);
            Files.createDirectory(obstacle);
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"orders.cursor", "orders.cursor.new", "orders.cursor.lock"})
    void outputThatIsAFileOfTheCursorIsRefused(String name) throws IOException {
        Files.createSymbolicLink(export.out(), Files.createFile(directory.resolve(name)));

        CommandResult refused = export.run(VALUES);

        assertThat(refused.status()).isEqualTo(1);
        assertThat(refused.out()).isEmpty();
        assertThat(refused.err()).contains("The output is redirected to the cursor file");
    }

    @Test
    void emptyCursorFileBeginsOnlyAnEmptyOutput() throws IOException {
        Files.createFile(export.cursor());
        CommandResult first = export.run(VALUES);
        Files.writeString(export.cursor(), "");

        CommandResult second = export.run(VALUES);

        assertThat(first).isEqualTo(new CommandResult(0, command("read", topic, VALUES), ""));
        assertThat(second.status()).isEqualTo(1);
        assertThat(second.out()).isEqualTo(first.out());
        assertThat(second.err()).contains("orders.cursor is empty, but the output file is not");
    }

    @Test
    @Exhaustive
    void processWhoseFileCannotGrowCutsItBack() throws IOException, InterruptedException {
        String read = "tidemark read " + topic + " --format csv --cursor-file orders.cursor >> orders.out";

        CommandResult failed = CommandProcess.run(directory, export.url(), "ulimit -f 40; " + read);

        assertThat(failed.status()).isEqualTo(1);
        assertThat(failed.err()).contains("The output cannot be written");
        assertThat(Files.readString(export.out())).hasLineCount(1 + 2 * 200);
        assertThat(export.run("--format=csv").out()).isEqualTo(command("read", topic, "--format=csv"));
    }

    @Test
    @Exhaustive
    void pipeIsRefusedBeforeAnythingIsRead() throws IOException, InterruptedException {
        CommandResult piped = CommandProcess.run(
                directory, export.url(), "tidemark read " + topic + " --cursor-file orders.cursor | cat");

        assertThat(piped.status()).isEqualTo(1);
        assertThat(piped.out()).isEmpty();
        assertThat(piped.err()).contains("cannot be used with a pipe", "sh -c '", ">> FILE'");
        assertThat(export.cursor()).doesNotExist();
    }

    private static String command(String name, String... words) {
        CommandResult result = CommandResult.of(
                name,
                Stream.concat(Stream.of(words), Stream.of("--url=" + SERVER.url()))
                        .toArray(String[]::new));
        assertThat(result.status()).as(result.err()).isZero();
        return result.out();
    }
}
