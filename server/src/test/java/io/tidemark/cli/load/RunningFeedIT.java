package io.tidemark.cli.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.CommandResult;
import io.tidemark.testing.TidemarkServer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A followed log goes on as it began, whatever its later lines look like. */
class RunningFeedIT {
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
    @ValueSource(strings = {"24/03/09 was the day", "2024-03-08 07:28:00 ann", "08:15:03 b", "2024-02-30T00:00:00Z x"})
    void lineThatLooksLikeADateJoinsItsRecordAlsoAfterARestartAndARotation(String odd) {
        rig.append(LOG, line(1) + "\n");

        CommandResult first = followWhile(() -> rig.append(LOG, line(2) + "\n" + odd + "\n"));
        rig.append(LOG, line(3) + "\n");
        followWhile(() -> {
            rig.rename(LOG, "app.log.1");
            rig.append(LOG, line(4) + "\n" + odd + "\n");
        });

        assertThat(first.err()).contains("line 3", "goes on").endsWith("killed");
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
    void orderOfDayAndMonthHoldsForTheNextFile() {
        rig.append(LOG, "3/31/2024 08:00 a\n");

        followWhile(() -> rig.overwrite(LOG, "4/1/2024 08:00 b\n"));

        assertThat(times()).containsExactly("2024-03-31T08:00:00Z", "2024-04-01T08:00:00Z");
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

        assertThat(result.err()).endsWith("load each part with its --year.");
    }

    private CommandResult followWhile(Runnable change) {
        return rig.follow(
                pause -> {
                    if (pause == 2) {
                        change.run();
                    }
                    return pause < 40;
                },
                LOG);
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
