package io.tidemark.cli.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.cli.CommandResult;
import io.tidemark.cli.client.UnreliableProxy;
import io.tidemark.cli.client.UnreliableProxy.Fate;
import io.tidemark.client.NewRecord;
import io.tidemark.client.Tidemark;
import io.tidemark.client.Topic;
import io.tidemark.testing.TidemarkServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which records the typed times of a command select. In a command, _ stands for a space. */
class TypedRangesIT {
    private static final Instant DAY = Instant.parse("2024-05-01T00:00:00Z");

    @AutoClose
    private static final TidemarkServer SERVER = TidemarkServer.start();

    /** Each value is the hour of its record. */
    @BeforeAll
    static void createTopics() {
        try (Tidemark client = Tidemark.builder().url(SERVER.url().toString()).connect()) {
            Topic hours = client.topic("hours");
            hours.create(2, "forever");
            hours.writeAll(IntStream.range(0, 48).mapToObj(hour -> at(hour).partition(hour % 2)));
            Topic mixed = client.topic("mixed");
            mixed.create(2, "forever");
            mixed.writeAll(Stream.of(at(30), at(2), at(40)).map(record -> record.partition(0)));
            mixed.writeAll(Stream.of(at(20), at(21)).map(record -> record.partition(1)));
            run("topics create states retention.ms=-1 cleanup.policy=compact min.compaction.lag.ms=36500d");
            client.topic("states").writeAll(Stream.of(at(30), at(2)).map(record -> record.key("k")));
        }
    }

    private static NewRecord at(int hour) {
        return NewRecord.of(Integer.toString(hour)).time(DAY.plusSeconds(3_600L * hour));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        --from=2024-05-01_16:00_Asia/Tokyo --to=17:00                   | 7  | 1
        --from=2024-05-02_07:00_Asia/Tokyo --to=9:00_am                 | 22 | 2
        --from=2024-05-01T16:00+09:00 --to=17:00                        | 7  | 1
        --from=2024-05-01_16:00_-0700 --to=18:00                        | 23 | 2
        --from=2024-05-02_Asia/Tokyo --to=03:00                         | 15 | 3
        --from=2024-05_America/Lima --to=03:00                          | 5  | 3
        --from=2024-05-01_16:00_Asia/Tokyo --to=17:00_UTC               | 7  | 10
        --from=2024-05-01_16:00_Asia/Tokyo --to=17:00 --zone=Asia/Dubai | 7  | 6
        """)
    void endThatTakesTheDayOfTheStartAlsoTakesItsZone(String times, int firstHour, int hours) {
        String[] expected = IntStream.range(firstHour, firstHour + hours)
                .mapToObj(Integer::toString)
                .toArray(String[]::new);
        String span = times.replace("--from=", "-o @").replace(" --to=", ":");

        assertThat(run("read hours --format=value " + times).out().lines()).containsExactly(expected);
        assertThat(run("read hours --format=value " + span).out().lines()).containsExactly(expected);
        assertThat(run("histogram hours --buckets=1 " + times).out()).contains("\"at_most\":" + hours);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        mixed --from=2024-05-01T01:00Z -n 1                   | 2        | 2
        mixed -o @2024-05-01T01:00Z -n 1 --partition=0        | 2        | 2
        mixed --from=2024-05-01T01:00Z -n 1 --order=partition | 30       | 1
        mixed --from=2024-05-01T01:00Z -n 1 --follow          | 20       | 1
        mixed --from=2024-05-01T03:00Z -n 1                   | 20       | 2
        mixed --from=2024-05-01T01:00Z -n 1 --grep=0          | 20       | 2
        mixed --from=2024-05-01T01:00Z -n 2                   | 2 20     | 2
        mixed --from=2024-05-01T01:00Z -n 9                   | 2 20 21 30 40 | 1
        mixed --newest -n 3                                   | 40 30 21 | 2
        mixed --newest -n 1 --to=2024-05-02T07:00Z            | 30       | 2
        mixed -n 1                                            | 20       | 1
        hours --from=2024-05-01T00:30Z -n 1                   | 1        | 2
        hours --from=2024-05-01T01:00Z -n 1                   | 1        | 1
        hours --newest -n 2                                   | 47 46    | 2
        states --newest -n 1 --key=k                          | 2        | 1
        states --newest -n 2                                  | 2 30     | 1
        """)
    void limitTakesTheFirstOrNewestRecordsByTimestamp(String words, String values, int requests) throws IOException {
        try (UnreliableProxy proxy = new UnreliableProxy(SERVER.url().toString(), _ -> Fate.FORWARD)) {
            AtomicInteger reads = new AtomicInteger();
            proxy.refuse(500, request -> request.contains("/records") && reads.incrementAndGet() < 0);

            CommandResult result = run("read --format=value " + words, proxy.url());

            assertThat(result.status()).isZero();
            assertThat(result.out().lines()).containsExactly(values.split(" ", -1));
            assertThat(reads).hasValue(requests);
            assertThat(result.err()).isEmpty();
        }
    }

    @Test
    void laterRunOfACursorFileDoesNotTakeItsPrintedRecordsForDisorder(@TempDir Path directory) {
        Export export = new Export(directory, "hours", SERVER.url().toString(), "hours");
        export.run("--from=2024-05-01T00:30Z", "--limit=1", "--format=value");

        assertThat(export.run("--from=2024-05-01T00:30Z", "--limit=1", "--format=value"))
                .isEqualTo(new CommandResult(0, "1\n2\n", ""));
    }

    @ParameterizedTest
    @Exhaustive
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        read hours --from '2024-05-01 16:00' --to 17:00            | 1
        read hours -o '@2024-05-01 16:00:1h'                       | 1
        read hours --format table                                  | 1
        histogram hours --by day                                   | 1
        topics trim hours --before 2024-05-01 --dry-run            | 1
        load other local.csv local.csv --dry-run                   | 1
        read hours --from '2024-05-01 16:00' --zone Europe/Berlin  | 0
        read hours --from '2024-05-01 16:00 UTC' --to 17:00        | 0
        read hours -o @1714521600:-1h                              | 0
        load other local.csv --dry-run --zone Europe/Berlin        | 0
        load other zoned.csv --dry-run                             | 0
        """)
    void rulesInTzAreRefusedIfTheCommandNeedsTheZone(String command, int status, @TempDir Path directory)
            throws IOException, InterruptedException {
        Files.writeString(directory.resolve("local.csv"), "time,n\n2024-05-01 16:00,1\n");
        Files.writeString(directory.resolve("zoned.csv"), "time,n\n2024-05-01T16:00Z,1\n");

        CommandResult result = CommandProcess.run(
                directory, SERVER.url().toString(), "TZ=CET-1CEST,M3.5.0,M10.5.0/3 tidemark " + command);

        assertThat(result.status()).as(result.err()).isEqualTo(status);
        assertThat(result.err().lines().filter(line -> line.contains("TZ") && line.contains("--zone")))
                .hasSize(status);
    }

    @ParameterizedTest
    @Exhaustive
    @CsvSource({":$PWD/localtime, 14:00", "GMT+2, 18:00"})
    void tzWithAFileOrAPosixOffsetIsReadAsOtherProgramsReadIt(String zone, String inUtc, @TempDir Path directory)
            throws IOException, InterruptedException {
        Files.createSymbolicLink(directory.resolve("localtime"), Path.of("/usr/share/zoneinfo/Europe/Berlin"));
        Files.writeString(directory.resolve("local.csv"), "time,n\n2024-05-01 16:00,1\n");

        CommandResult result = CommandProcess.run(
                directory, SERVER.url().toString(), "TZ=" + zone + " tidemark load other local.csv --dry-run");

        assertThat(result.out()).as(result.err()).contains("from 2024-05-01T" + inUtc);
    }

    @ParameterizedTest
    @Exhaustive
    @ValueSource(strings = {"Europe/Berln", "CET-1CEST", "Etc/GMT+15"})
    void tzThatJavaWouldMisreadStoresNothing(String zone, @TempDir Path directory)
            throws IOException, InterruptedException {
        CommandResult result = CommandProcess.run(
                directory,
                SERVER.url().toString(),
                "TZ=" + zone + " tidemark write unwritten a --time '2024-05-01 16:00'");

        assertThat(result.status()).isEqualTo(1);
        assertThat(result.err()).contains("TZ is " + zone, "--zone");
        assertThat(run("topics describe unwritten").status()).isEqualTo(1);
    }

    @ParameterizedTest
    @Exhaustive
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        UTC          | --from '2024-05-01 09:00' --to '10:00 America/New_York'              | --from has no time zone
        UTC          | --from '2024-05-01 09:00 Asia/Tokyo' --to '2024-05-01 10:00'         | --to has no time zone
        UTC          | --from '2024-05-01 09:00 Asia/Tokyo' --to 10:00                      |
        UTC          | --from '2024-05-01 09:00 Asia/Tokyo' --to now                        |
        UTC          | --from '2024-05-01 09:00 Asia/Tokyo' --to 2024-05-02 --zone UTC      |
        Europe/Oslo  | --from 2024-01-01 --to 2024-05-01T10:00+02:00                        |
        Europe/Oslo  | --from 2024-01-01 --to 1779235200                                    |
        Europe/Oslo  | --from 1700000000000 --to 2024-05-01                                 |
        Europe/Oslo  | --from -3650d --to 2024-05-01T10:00Z                                 |
        Europe/Oslo  | --from 2024-01-01T00:00Z --to 1779235200                             |
        JST-9        | --from 2024-05-01                                                    |
        UTC0         | --from 2024-05-01                                                    |
        GMT          | --from 2024-05-01                                                    |
        """)
    void endWithoutAZoneIsRefusedBesideAnEndInAnotherZone(
            String zone, String range, @Nullable String refusal, @TempDir Path directory)
            throws IOException, InterruptedException {
        CommandResult result =
                CommandProcess.run(directory, SERVER.url().toString(), "TZ=" + zone + " tidemark read hours " + range);

        assertThat(result.status()).as(result.err()).isEqualTo(refusal == null ? 0 : 2);
        if (refusal == null) {
            assertThat(result.err()).isEmpty();
        } else {
            assertThat(result.err()).containsOnlyOnce(refusal).contains("--zone");
            assertThat(result.out()).isEmpty();
        }
    }

    private static CommandResult run(String line) {
        return run(line, SERVER.url().toString());
    }

    private static CommandResult run(String line, String url) {
        String[] words = (line + " --url=" + url).split(" +", -1);
        return CommandResult.of(
                words[0],
                Stream.of(words).skip(1).map(word -> word.replace('_', ' ')).toArray(String[]::new));
    }
}
