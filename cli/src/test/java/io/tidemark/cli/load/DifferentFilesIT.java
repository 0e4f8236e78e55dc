package io.tidemark.cli.load;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.cli.CommandResult;
import io.tidemark.cli.client.UnreliableProxy.Fate;
import io.tidemark.testing.TidemarkServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Files that only resemble each other are loaded in full, or refused. */
@Exhaustive
class DifferentFilesIT {
    private static final String NOW = "--time=now";
    private static final String NEW = "--equal-rows=new";
    private static final String DAY = "2024-03-09 ";
    private static final String TWO_ROWS = "item,count\na,1\nb,2\n";
    private static final String THREE_ROWS = TWO_ROWS + "c,3\n";

    @AutoClose
    private static final TidemarkServer SERVER = TidemarkServer.start();

    @TempDir
    Path directory;

    private LoadRig rig;

    @BeforeEach
    void createTopic() {
        rig = new LoadRig(SERVER.url(), directory, 1);
    }

    @ParameterizedTest
    @CsvSource({"web, web-2, 1", "web, web_2.gz, 1", "web, web.2, 2", "web, web-20240309, 2", "web.log, web.log-2, 2"})
    @Nightly
    void followerTakesOnlyARotationForAPartOfItsLog(String log, String neighbour, int records) {
        rig.append(log, "2024-03-09 08:15:00 a\n");
        rig.append(neighbour, "2024-03-09 08:15:01 b\n");

        rig.follow(pause -> pause < 3, log);

        assertThat(rig.values()).hasSize(records);
    }

    @Test
    @Nightly
    void filesWithOneNameAndEqualTimesInTwoDirectoriesAreBothLoaded() throws IOException {
        for (String city : List.of("oslo", "lisbon")) {
            Files.createDirectory(rig.path(city));
            rig.append(city + "/day.csv", "t,v\n2024-03-09 08:00," + city + "\n2024-03-09 09:00,0");

            assertThat(rig.load(city + "/day.csv").err()).isEmpty();
        }
        rig.overwrite("oslo/day.csv", "t,v,w\n2024-03-09 08:00,oslo,1\n2024-03-09 09:00,0,1\n");

        assertThat(rig.load("oslo/day.csv").err()).contains("--again");
        assertThat(rig.values()).hasSize(4);
    }

    @ParameterizedTest
    @ValueSource(strings = {"stock.csv", "stock-2024-03-1%d.csv", "stock-2024-03-1%d.log"})
    @Nightly
    void snapshotThatBeginsLikeAnotherIsRefusedUntilItsRowsAreCalledNew(String names) {
        rig.overwrite(names.replace("%d", "0"), TWO_ROWS);
        rig.load(names.replace("%d", "0"), NOW, "--format=csv");
        List<String> days = List.of(THREE_ROWS, TWO_ROWS, "item,count\na,1\n");

        for (int day = 0; day < days.size(); day++) {
            String name = names.replace("%d", String.valueOf(day + 1));
            rig.overwrite(name, days.get(day));

            assertThat(rig.load(name, NOW, "--format=csv", "--again").err())
                    .contains("Nothing was written", "--equal-rows");
            assertThat(rig.load(name, NOW, "--format=csv", NEW).out()).doesNotContain("Already loaded");
            assertThat(rig.load(name, NOW, "--format=csv", NEW).out()).contains("Wrote 0 records");
        }

        assertThat(rig.values()).hasSize(2 + 3 + 2 + 1);
    }

    @ParameterizedTest
    @CsvSource({
        "stock.csv, --equal-rows=loaded, false",
        "stock.csv, --equal-rows=loaded, true",
        "stock.csv, --follow, true",
        "stock.log, --key=item, true"
    })
    void snapshotIsNotContinuedAsAnEarlierFileThatItBeginsWith(String name, String option, boolean grows) {
        rig.overwrite(name, TWO_ROWS);
        rig.load(name, NOW, "--format=csv", "--key=item", NEW);
        rig.overwrite(name, THREE_ROWS);
        rig.load(name, NOW, "--format=csv", "--key=item", NEW);
        if (grows) {
            rig.overwrite(name, THREE_ROWS + "d,4\n");
        }
        String[] arguments = Stream.of(name, NOW, "--format=csv", "--key=item", option)
                .filter(argument -> !argument.equals("--follow"))
                .distinct()
                .toArray(String[]::new);

        CommandResult refused =
                option.equals("--follow") ? rig.follow(pause -> pause < 3, arguments) : rig.load(arguments);

        assertThat(refused.status()).isOne();
        assertThat(refused.err()).contains("as a snapshot", "1 record would", "--equal-rows new", "--again");
        assertThat(rig.values()).hasSize(2 + 3);

        rig.load(name, NOW, "--format=csv", "--key=item", "--equal-rows=loaded", "--again");
        rig.append(name, "e,5\n");
        assertThat(rig.load(name, NOW, "--format=csv", "--key=item", "--equal-rows=loaded")
                        .out())
                .contains("Wrote 1 record");
    }

    @Test
    void equalSnapshotsInOneCommandAreEachWrittenOnce() {
        rig.append("a.csv", TWO_ROWS);
        rig.append("b.csv", TWO_ROWS);

        assertThat(rig.load("a.csv", "b.csv", NOW).err()).contains("b.csv", "--equal-rows");
        rig.load("a.csv", "b.csv", NOW, NEW);
        rig.load("b.csv", "a.csv", NOW, NEW);

        assertThat(rig.values()).hasSize(4);
    }

    @Test
    @Nightly
    void snapshotThatStopsAtAnyRequestIsCompleted() {
        for (int moment = 5, status = 1; status != 0; moment += 2) {
            createTopic();
            rig.append("a.csv", TWO_ROWS);
            rig.load("a.csv", NOW);
            rig.append("b.csv", THREE_ROWS);
            int chosen = moment;

            status = rig.load(request -> request == chosen ? Fate.FAIL_AFTER : Fate.FORWARD, "b.csv", NOW, NEW)
                    .status();
            rig.load("b.csv", NOW, NEW);

            assertThat(rig.values()).as("request %d", moment).hasSize(5);
        }
    }

    @Test
    @Nightly
    void equalSnapshotsFromAPipeAreNotTheSameFile() {
        pipe(NOW);

        assertThat(pipe(NOW).err()).contains("--equal-rows");
        pipe(NOW, NEW);
        pipe(NOW, NEW);
        assertThat(rig.values()).hasSize(6);
    }

    @Test
    @Nightly
    void tableWithoutTimesThatWasContinuedOnceGoesOnAlsoInItsNextFile() {
        rig.append("a.csv", TWO_ROWS);
        rig.load("a.csv", NOW);
        rig.append("a.csv", "c,3\n");

        assertThat(rig.load("a.csv", NOW, "--equal-rows=loaded").out()).contains("Wrote 1 record");
        rig.append("a.csv", "d,4\n");
        assertThat(rig.load("a.csv", NOW).out()).contains("Wrote 1 record");
        rig.overwrite("a.csv", "item,count\nx,1\n");
        rig.load("a.csv", NOW);
        rig.append("a.csv", "y,2\n");
        assertThat(rig.load("a.csv", NOW).out()).contains("Wrote 1 record");
    }

    @Test
    @Nightly
    void logWithoutTimesIsContinuedAfterItsRotation() {
        rig.append("app.log", "a\n");
        rig.load("app.log", NOW);
        rig.append("app.log", "b\n");
        rig.rename("app.log", "app.log.1");

        assertThat(rig.load("app.log.1", NOW).err()).isEmpty();
        assertThat(rig.values()).containsExactly("a", "b");
    }

    @ParameterizedTest
    @CsvSource({"a.jsonl, jsonl", "a.json, jsonl", "a.txt, log"})
    @Nightly
    void longerSnapshotOfLinesIsRefusedUntilItsRowsAreCalledNew(String name, String format) {
        rig.append(name, "{\"id\":1}\n");
        rig.load(name, NOW, "--format=" + format);
        rig.overwrite(name, "{\"id\":1}\n{\"id\":2}\n");

        assertThat(rig.load(name, NOW, "--format=" + format).err()).contains("--equal-rows");
        assertThat(rig.load(name, NOW, "--format=" + format, NEW).out()).contains("Wrote 2 records");
    }

    @ParameterizedTest
    @CsvSource({
        "'2024-03-09 ', --zone=UTC, 1",
        "'2024-03-09 ', --zone=UTC, 2",
        "'2024-03-09 ', --zone=UTC, 3",
        "'', --date=2024-03-09, 3",
        "'', --time=now, 3"
    })
    @Nightly
    void logOfAnotherDirectoryThatBeginsAlikeNeedsTheOptionOnce(String date, String option, int lines) {
        appendIn("oslo/rain.log", hours(date, 0, 2));
        rig.load("oslo/rain.log", option);
        appendIn("lisbon/rain.log", hours(date, 0, lines));

        assertThat(rig.load("lisbon/rain.log", option).err()).contains("another directory", "--equal-rows");
        assertThat(rig.load("lisbon/rain.log", option, NEW).out()).doesNotContain("Already loaded");
        rig.age();
        appendIn("oslo/rain.log", hours(date, 2, 5));
        rig.load("oslo/rain.log", option);
        appendIn("lisbon/rain.log", hours(date, lines, 5));
        rig.rename("lisbon/rain.log", "lisbon/rain.log.1");

        assertThat(rig.load("lisbon/rain.log.1", option).err()).isEmpty();
        assertThat(rig.values()).hasSize(10);
    }

    @Test
    @Nightly
    void equalFilesOfTwoDirectoriesInOneCommandAreEachWrittenOnce() {
        appendIn("oslo/day.csv", "t,v\n2024-03-09 08:00,0\n");
        appendIn("lisbon/day.csv", "t,v\n2024-03-09 08:00,0\n");

        assertThat(rig.load("oslo/day.csv", "lisbon/day.csv").err())
                .contains("lisbon", "--equal-rows")
                .doesNotContain("the same command");
        rig.load("oslo/day.csv", "lisbon/day.csv", NEW);
        appendIn("lisbon/day.csv", "2024-03-09 09:00,0\n");
        rig.load("lisbon/day.csv", "oslo/day.csv", NEW);

        assertThat(rig.values()).hasSize(3);
    }

    @Test
    @Nightly
    void rivalOfAnotherDirectoryAtAnyRequestTakesNoRows() {
        for (int moment = 1; moment < 12; moment++) {
            createTopic();
            appendIn("a/app.log", hours(DAY, 0, 2));
            appendIn("b/app.log", hours(DAY, 0, 2));
            int chosen = moment;

            rig.load(
                    request -> {
                        if (request == chosen) {
                            rig.load("b/app.log", NEW);
                        }
                        return Fate.FORWARD;
                    },
                    "a/app.log",
                    NEW);

            assertThat(rig.values()).as("request %d", moment).hasSize(4);
        }
    }

    @Test
    @Nightly
    void movedLogNeedsTheOptionOnce() {
        appendIn("a/app.log", hours(DAY, 0, 2));
        rig.load("a/app.log");
        rig.rename("a", "b");

        assertThat(rig.load("b/app.log", "--equal-rows=loaded").out()).contains("Wrote 0 records");
        appendIn("b/app.log", hours(DAY, 2, 3));
        assertThat(rig.load("b/app.log").out()).contains("Wrote 1 record");
    }

    @Test
    @Nightly
    void logThatIsRotatedIntoAnotherDirectoryIsContinued() {
        rig.append("app.log", hours(DAY, 0, 2));
        rig.load("app.log");
        appendIn("old/app.log.1", hours(DAY, 0, 3));

        assertThat(rig.load("old/app.log.1").out()).contains("Wrote 1 record");
    }

    @Test
    @Nightly
    void runningFollowerKeepsTheLinesThatAnotherDirectoryHasToo() {
        appendIn("a/app.log", hours(DAY, 1, 2));
        rig.load("a/app.log");
        appendIn("b/app.log", hours(DAY, 0, 1));

        rig.follow(
                pause -> {
                    if (pause == 2) {
                        rig.overwrite("b/app.log", hours(DAY, 1, 2));
                    } else if (pause == 20) {
                        rig.append("b/app.log", hours(DAY, 2, 3));
                    }
                    return pause < 40;
                },
                "b/app.log");

        assertThat(rig.load("b/app.log").out()).contains("Wrote 0 records");
        assertThat(rig.values()).hasSize(4);
    }

    @Test
    @Nightly
    void growthOfATableSaysNothingAboutItsNamesakeInAnotherDirectory() {
        appendIn("a/stock.csv", "item,count\nx,1\n");
        appendIn("b/stock.csv", TWO_ROWS);
        rig.load("a/stock.csv", "b/stock.csv", NOW);
        appendIn("a/stock.csv", "y,2\n");
        rig.load("a/stock.csv", NOW, "--equal-rows=loaded");
        rig.overwrite("b/stock.csv", THREE_ROWS);

        assertThat(rig.load("b/stock.csv", NOW).err()).contains("--equal-rows");
    }

    @Test
    @Nightly
    void jsonLinesWithoutTimesMayGrowButNotShrink() {
        rig.append("a.jsonl", "{\"id\":1}\n");
        rig.load("a.jsonl", NOW);
        rig.append("a.jsonl", "{\"id\":2}\n");
        rig.load("a.jsonl", NOW, "--equal-rows=loaded");
        rig.append("a.jsonl", "{\"id\":3}\n");
        assertThat(rig.load("a.jsonl", NOW).out()).contains("Wrote 1 record");
        rig.overwrite("a.jsonl", "{\"id\":1}\n");

        assertThat(rig.load("a.jsonl", NOW).err()).contains("--equal-rows");
    }

    @ParameterizedTest
    @CsvSource({"app.log, false", "app.log.1, false", "app.log.1, true"})
    @Nightly
    void logWhoseObjectsAnEarlierReleaseHasJoinedIsNotWrittenAgain(String laterName, boolean follows) {
        String joined = "starting\n" + withTime(1) + withLateTime(2);
        rig.append("app.log", "starting\n" + withTime(1));
        rig.loadAsEarlierReleases("app.log");
        rig.append("app.log", withLateTime(2));
        rig.loadAsEarlierReleases("app.log");
        assertThat(rig.load("app.log").out()).contains("Wrote 0 records");
        rig.append("app.log", withTime(3));
        rig.rename("app.log", laterName);

        CommandResult result = follows ? rig.follow(pause -> pause < 3, laterName) : rig.load(laterName);

        assertThat(result.out()).contains("1 record to", "as in release 0.5.0");
        assertThat(String.join("\n", rig.values()) + "\n").isEqualTo(joined + withTime(3));
    }

    @Test
    @Nightly
    void logOfAnEarlierReleaseWithoutAJoinedObjectGoesOnWithARecordForEach() {
        rig.append("app.log", "starting\n" + withTime(1));
        rig.loadAsEarlierReleases("app.log");

        for (int second = 2; second <= 3; second++) {
            rig.append("app.log", withLateTime(second) + withLateTime(second));
            assertThat(rig.load("app.log").out()).contains("Wrote 2 records");
        }
        assertThat(rig.values()).hasSize(5);
    }

    @ParameterizedTest
    @CsvSource({"--time=sent", "--other-times=split"})
    @Nightly
    void optionThatSettlesADoubtDoesNotRepeatWhatAnEarlierReleaseHasJoined(String option) {
        String joined = "2024-03-09T08:15:00Z a\n{\"sent\":\"2024-03-09T08:30:00Z\"}";
        rig.append("app.log", joined + "\n");
        rig.loadAsEarlierReleases("app.log");
        rig.append("app.log", "2024-03-09T08:45:00Z b\n");
        assertThat(rig.load("app.log").err()).contains("--other-times split");

        assertThat(rig.load("app.log", option).out()).contains("as in release 0.5.0");

        assertThat(rig.values()).containsExactly(joined, "2024-03-09T08:45:00Z b");
    }

    @Test
    void changedSnapshotIsRefusedWithTheOptionThatLoadsIt() {
        rig.append("stock.csv", "item,count\ntea,5\nrice,2\n");
        rig.load("stock.csv", NOW);
        rig.overwrite("stock.csv", "item,count\ntea,4\nrice,2\n");

        assertThat(rig.load("stock.csv", NOW).err()).contains("A file with this name", "--equal-rows new");

        assertThat(rig.load("stock.csv", NOW, "--equal-rows=new").out()).contains("Wrote 2 records");
        assertThat(rig.load("stock.csv", NOW, "--equal-rows=new").out()).contains("Wrote 0 records");
    }

    private static String withTime(int second) {
        return "{\"time\":\"2024-03-09T08:15:0" + second + "Z\"}\n";
    }

    private static String withLateTime(int second) {
        return "{\"a\":{},\"time\":\"2024-03-09T08:15:0" + second + "Z\"}\n";
    }

    private void appendIn(String path, String text) {
        LoadRig.io(() -> Files.createDirectories(rig.path(path).resolveSibling("")));
        rig.append(path, text);
    }

    private static String hours(String date, int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(hour -> date + "1" + hour + ":00:00 dry\n")
                .collect(Collectors.joining());
    }

    private CommandResult pipe(String... options) {
        String[] arguments = ("- " + String.join(" ", options)).split(" ", -1);
        return CommandResult.withInput(TWO_ROWS.getBytes(UTF_8), () -> rig.load(arguments));
    }
}
