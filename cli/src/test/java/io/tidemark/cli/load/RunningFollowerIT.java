package io.tidemark.cli.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.cli.CommandResult;
import io.tidemark.testing.TidemarkServer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A followed log goes on as it began, whatever its later lines look like. */
@Exhaustive
@Nightly
class RunningFollowerIT {
    private static final String LOG = "app.log";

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
    @ValueSource(
            strings = {
                "24/03/09 was the day",
                "2024-03-08 07:28:00 ann",
                "08:15:03 b",
                "2024-02-30T00:00:00Z x",
                "03/04/2024",
                "25/03/2024 is the day",
                "2024-04-03",
                "03/04/2024 10:00 INFO due"
            })
    void lineThatLooksLikeADateJoinsItsRecordAlsoAfterARestartAndARotation(String odd) {
        rig.append(LOG, line(1) + "\n");

        CommandResult first = followWhile(() -> rig.append(LOG, line(2) + "\n" + odd + "\n"));
        rig.append(LOG, line(3) + "\n");
        followWhile(() -> {
            rig.rename(LOG, "app.log.1");
            rig.append(LOG, line(4) + "\n" + odd + "\n");
        });

        assertThat(first.err()).contains("line 3", "is stored anyway").endsWith("killed");
        assertThat(rig.values()).containsExactly(line(1), line(2) + "\n" + odd, line(3), line(4) + "\n" + odd);
    }

    @Test
    void secondTimeFieldIsIgnoredAlsoInTheFirstLineOfALaterFile() {
        rig.append(LOG, json(1, false));

        CommandResult first = followWhile(() -> rig.append(LOG, json(2, true)));
        rig.overwrite(LOG, json(3, true));
        CommandResult second = followWhile(() -> rig.overwrite(LOG, json(4, true) + json(5, false)));

        assertThat(List.of(first.err(), second.err())).allMatch(text -> text.contains("\"since\""));
        assertThat(times()).containsExactly(time(1), time(2), time(3), time(4), time(5));
    }

    @Test
    void firstLinesDecideIfTheyArriveTogetherWithAnOddOne() {
        rig.append(LOG, "");

        followWhile(() -> rig.append(LOG, json(1, false) + json(2, true).repeat(300)));

        assertThat(times()).hasSize(301).containsOnly(time(1), time(2));
    }

    @Test
    void twoTimesInTheVeryFirstLineEndTheCommand() {
        rig.append(LOG, json(1, true));

        assertThat(followWhile(() -> {}).err()).endsWith("Choose one with --time.");
    }

    @Test
    void rotatedFileThatWasLoadedWithoutTheDecisionIsNotWrittenAgain() {
        rig.append(LOG, line(1) + "\n2024-03-10 midnight\n");
        rig.load(LOG);
        rig.rename(LOG, "app.log.1");
        rig.append(LOG, line(2) + "\n");
        rig.load(LOG);

        followWhile(() -> {});

        assertThat(rig.values()).hasSize(3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"03/04/2024\n05/06/2024\n", "2024-04-03\n2024-04-04\n", "03/04/2024 10:00 due\n"})
    void datesAtTheStartOfALaterFileDoNotChooseItsFormat(String odd) {
        rig.append(LOG, line(1) + "\n");

        followWhile(() -> rig.overwrite(LOG, odd + line(2) + "\n"));

        assertThat(rig.values()).containsExactly(line(1), odd + line(2));
        assertThat(times()).containsExactly(time(1), time(2));
    }

    @Test
    void dateAloneBeginsARecordIfOneOfTheFirstLinesDid() {
        rig.append(LOG, line(1) + "\n2024-03-10 midnight\n");

        followWhile(() -> rig.append(LOG, "2024-03-11 midnight\n"));
        followWhile(() -> rig.append(LOG, "2024-03-12 midnight\n"));

        assertThat(times()).map(time -> time.substring(8, 10)).containsExactly("09", "10", "11", "12");
    }

    @ParameterizedTest
    @ValueSource(strings = {LOG, "a.csv"})
    void dateWithAnOpenOrderWaitsForOneThatShowsIt(String file) {
        rig.append(file, "t,v\n3/3/2024 08:00,a\n");

        CommandResult waiting = followWhile(file, () -> rig.append(file, "3/4/2024 08:00,b\n"));
        followWhile(file, () -> rig.append(file, "3/13/2024 08:00,c\n"));

        assertThat(waiting.err()).contains("the order of day and month is ambiguous");
        assertThat(times()).map(time -> time.substring(5, 10)).containsExactly("03-03", "03-04", "03-13");
    }

    @ParameterizedTest
    @ValueSource(strings = {"12/13/2024", "13/12/2024"})
    void appendedDateSettlesAnOpenOrder(String date) {
        rig.append(LOG, "12/12/2024 08:00 a\n");

        followWhile(() -> rig.append(LOG, date + " 08:00 b\n"));

        assertThat(times()).containsExactly("2024-12-12T08:00:00Z", "2024-12-13T08:00:00Z");
    }

    @Test
    void zoneThatOnlyLaterLinesHaveGetsAWarning() {
        rig.append(LOG, "2024-03-09 08:15:00 a\n");

        CommandResult result = followWhile(() -> rig.append(LOG, "2024-03-09 11:15:01 +03 b\n".repeat(2)));

        assertThat(result.err())
                .contains("may be its time zone", "is stored anyway")
                .endsWith("killed");
    }

    @Test
    void orderOfDayAndMonthHoldsForTheNextFile() {
        rig.append(LOG, "3/31/2024 08:00 a\n");

        followWhile(() -> rig.overwrite(LOG, "4/1/2024 08:00 b\n"));

        assertThat(times()).containsExactly("2024-03-31T08:00:00Z", "2024-04-01T08:00:00Z");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"soon,3", "2024-03-10,3,4", "2024-03-10,\"3\"4", "2024-03-10,\u00ff", "2024-03-10 08:00 IST,3"})
    void badRowEndsTheFollowerAlsoAfterARestartUntilItIsSkipped(String bad) {
        rig.append("a.csv", "t,v\n2024-03-09,\"1\r1\"\r\n");

        CommandResult first =
                followWhile("a.csv", () -> rig.append("a.csv", (bad + "\n2024-03-11,2\n").getBytes(ISO_8859_1)));
        CommandResult second = followWhile("a.csv", () -> {});
        assertThat(List.of(first.err(), second.err()))
                .allMatch(text -> text.matches("(?s).*line [34].*") && !text.endsWith("killed"));
        assertThat(times()).hasSize(1);

        assertThat(followWhile("a.csv", () -> rig.append("a.csv", "2024-03-12,3\n"), "--skip-bad")
                        .err())
                .contains("line 4")
                .endsWith("killed");
        assertThat(times()).map(time -> time.substring(8, 10)).containsExactly("09", "11", "12");
    }

    @Test
    void fileWithOnlyABadRowDoesNotEndAFollowerThatSkipsThem() {
        rig.append(LOG, json(1, false));

        CommandResult result = rig.follow(
                pause -> {
                    if (pause % 20 == 2 && pause < 50) {
                        rig.rename(LOG, "moved-" + pause);
                        rig.append(LOG, pause == 2 ? "{\"at\":\"soon\"}\n" : "{cut\n" + json(pause / 10, false));
                    }
                    return pause < 80;
                },
                LOG,
                "--skip-bad");

        assertThat(result.err())
                .contains("no valid rows", "skipped bad rows: 1")
                .endsWith("killed");
        assertThat(times()).containsExactly(time(1), time(2), time(4));
    }

    @ParameterizedTest
    @CsvSource({
        "2024-03-31, 02:10 02:20 03:30, 00:10 00:20 01:30",
        "2024-10-27, 02:10 02:20 03:30, 00:10 00:20 02:30",
        "2024-10-27, 02:50 02:10 02:05, 00:50 01:10 01:05"
    })
    void changeOfTheClocksIsOnlyAWarningAlsoAfterARestart(String day, String local, String inUtc) {
        rig.append(LOG, day + " 01:00:00 a\n");
        StringBuilder warnings = new StringBuilder();

        for (String time : local.split(" ", -1)) {
            warnings.append(
                    followWhile(LOG, () -> rig.append(LOG, day + " " + time + ":00 b\n"), "--zone=Europe/Berlin")
                            .err());
        }

        assertThat(warnings).contains("the clocks changed", "is stored anyway").endsWith("killed");
        assertThat(times().stream().skip(1).map(time -> time.substring(11, 16))).containsExactly(inUtc.split(" ", -1));
    }

    /** Release 0.10.0 has stored these times. With other ones, its followers would write their records again. */
    @Test
    void dateWithoutAMidnightKeepsItsTimeAfterARestartAndARotation() {
        String zone = "--zone=America/Santiago";
        rig.append("a.csv", "day,v\n2024-09-07,a\n");

        followWhile("a.csv", () -> rig.append("a.csv", "2024-09-08,b\n"), zone);
        followWhile("a.csv", () -> rig.append("a.csv", "2024-09-09,c\n"), zone);
        rig.rename("a.csv", "a.csv.1");
        rig.append("a.csv", "day,v\n2024-09-10,d\n");
        followWhile("a.csv", () -> {}, zone);

        assertThat(times())
                .containsExactly(
                        "2024-09-07T04:00:00Z", "2024-09-08T03:00:00Z", "2024-09-09T03:00:00Z", "2024-09-10T03:00:00Z");
    }

    @Test
    void timesThatStayUnclearEndTheCommand() {
        rig.append(LOG, "Nov 30 08:00:00 a\n");

        CommandResult result = rig.follow(
                pause -> {
                    rig.append(LOG, "Feb  1 08:00:00 b\n");
                    return pause < 40;
                },
                LOG,
                "--year=2023");

        assertThat(result.err()).endsWith("load each part with its own --year.");
    }

    private CommandResult followWhile(Runnable change) {
        return followWhile(LOG, change);
    }

    private CommandResult followWhile(String file, Runnable change, String... options) {
        return rig.follow(
                pause -> {
                    if (pause == 2) {
                        change.run();
                    }
                    return pause < 40;
                },
                Stream.concat(Stream.of(file), Stream.of(options)).toArray(String[]::new));
    }

    private static String time(int second) {
        return "2024-03-09T08:15:0" + second + "Z";
    }

    private static String line(int second) {
        return time(second) + " result:";
    }

    private static String json(int second, boolean hasOtherTime) {
        return (hasOtherTime ? "{\"since\":\"Wed, 21 Oct 2015 07:28:00 GMT\"," : "{") + "\"at\":\"" + time(second)
                + "\"}\n";
    }

    private List<String> times() {
        return rig.records().stream()
                .map(record ->
                        Instant.ofEpochMilli(record.path("timestamp").asLong()).toString())
                .toList();
    }
}
