package io.tidemark.cli.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.testing.TidemarkServer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests logs whose times have no year or no date, over their rotations. */
@Exhaustive
@Nightly
class UndatedLogIT {
    private static final String LOG = "syslog";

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
    @ValueSource(strings = {"--year=2023", "--year=2024"})
    void loadsFromCronGoOnInTheNextYear(String laterOption) {
        rig.append(LOG, "Dec 31 23:59:00 a\n");
        rig.load(LOG, "--year=2023");
        rig.append(LOG, "Jan  1 00:01:00 b\n");
        rig.rename(LOG, "syslog.1");
        rig.append(LOG, "Jan  1 06:25:00 c\n");
        assertThat(rig.load("syslog.1", LOG, laterOption).out()).contains("based on earlier loads of this log");
        rig.append(LOG, "Feb 29 12:00:00 d\n");

        assertThat(rig.load("syslog.1", LOG, laterOption).err()).isEmpty();

        assertThat(times())
                .containsExactly("2023-12-31T23:59", "2024-01-01T00:01", "2024-01-01T06:25", "2024-02-29T12:00");
    }

    @Test
    void followerGoesOnWithTheNextDayAlsoAfterARestartWithAnotherDate() {
        rig.append(LOG, "00:00:00 begin\n22:00:00 a\n");
        rig.follow(
                pause -> {
                    if (pause == 2) {
                        rig.rename(LOG, "syslog.1");
                        rig.append(LOG, "00:00:00 begin\n09:00:00 b\n");
                    }
                    return pause < 40;
                },
                LOG,
                "--date=2024-03-09");
        rig.append(LOG, "10:00:00 c\n");

        rig.follow(pause -> pause < 20, LOG, "--date=2024-03-11");

        assertThat(times())
                .containsExactly(
                        "2024-03-09T00:00",
                        "2024-03-09T22:00",
                        "2024-03-10T00:00",
                        "2024-03-10T09:00",
                        "2024-03-10T10:00");
    }

    @Test
    void otherLogsAndOlderFilesOfTheLogTakeTheOption() {
        rig.append("syslog.1", "08:00:00 a\n");
        rig.append(LOG, "20:00:00 b\n");
        rig.append("other", "09:00:00 c\n");

        List.of(LOG, "syslog.1", "other").forEach(name -> rig.load(name, "--date=2024-03-09"));

        assertThat(times()).containsExactly("2024-03-09T20:00", "2024-03-09T08:00", "2024-03-09T09:00");
    }

    @Test
    void loadedFileGetsAnotherYearOnlyWithAgain() {
        rig.append(LOG, "Mar  9 08:15:00 a\n");
        rig.load(LOG, "--year=2023");

        assertThat(rig.load(LOG, "--year=2022").err()).contains("Nothing was written", "--again");
        assertThat(rig.load(LOG, "--year=2024").out()).contains("first line: 2023-03-09", "Wrote 0 records");
        rig.load(LOG, "--year=2024", "--again");
        assertThat(times()).containsExactly("2023-03-09T08:15", "2024-03-09T08:15");
    }

    @ParameterizedTest
    @ValueSource(strings = {"syslog syslog.1 syslog.10", "syslog.10 syslog.1 syslog"})
    void filesOfOneLogAreDatedTogetherInEitherOrder(String names) {
        rig.append(LOG, "Jan  2 08:00:00 d\nFeb 29 08:00:00 e\n");
        rig.append("syslog.1", "Dec 30 08:00:00 b\nJan  1 08:00:00 c\n");
        rig.append("syslog.10", "Nov  1 08:00:00 a\n");

        for (int run = 0; run < 2; run++) {
            assertThat(rig.load((names + " --year=2023").split(" ", -1)).err()).isEmpty();
        }

        assertThat(times())
                .containsExactly(
                        "2023-11-01T08:00",
                        "2023-12-30T08:00",
                        "2024-01-01T08:00",
                        "2024-01-02T08:00",
                        "2024-02-29T08:00");
    }

    @Test
    void followedFilesOfOneLogAreDatedTogether() {
        rig.append("syslog.1", "Dec 30 08:00:00 a\n");
        rig.append(LOG, "Jan  2 08:00:00 b\n");

        rig.follow(pause -> pause < 20, LOG, "syslog.1", "--year=2023");

        assertThat(times()).containsExactly("2023-12-30T08:00", "2024-01-02T08:00");
    }

    @Test
    void nextFileGoesOnWithTheNextDayButACopyDoesNot() {
        rig.append("syslog-20240310", "00:00:00 begin\n22:00:00 a\n");
        rig.append("syslog-20240311", "00:00:00 begin\n09:00:00 b\n");
        rig.copy("syslog-20240311", LOG);

        rig.load(LOG, "syslog-20240311", "syslog-20240310", "--date=2024-03-09");

        assertThat(times())
                .containsExactly("2024-03-09T00:00", "2024-03-09T22:00", "2024-03-10T00:00", "2024-03-10T09:00");
    }

    @Test
    void newFileBesideALoadedOneDoesNotBeginBeforeALaterOption() {
        rig.append(LOG, "09:00:00 a\n");
        rig.load(LOG, "--date=2024-03-09");
        rig.rename(LOG, "syslog.1");
        rig.append(LOG, "10:00:00 b\n");

        rig.load(LOG, "syslog.1", "--date=2024-03-12");

        assertThat(times()).containsExactly("2024-03-09T09:00", "2024-03-12T10:00");
    }

    @ParameterizedTest
    @CsvSource({
        "december, Dec 30 08:00:00 a, january, Jan  2 08:00:00 b, --year=2023",
        "syslog.1, Dec 30 08:00:00 a, syslog.2, Jan  2 08:00:00 b, --year=2023",
        "syslog.1, 08:00:00 a, syslog.2, 20:00:00 b, --date=2024-03-09"
    })
    void filesWhoseOrderIsNotClearAreRefused(String first, String line, String second, String later, String option) {
        rig.append(first, line + "\n");
        rig.append(second, later + "\n");

        assertThat(rig.load(first, second, option).err()).contains(first, second, "one by one");
        assertThat(times()).isEmpty();
    }

    private List<String> times() {
        return rig.records().stream()
                .map(record -> Instant.ofEpochMilli(record.path("timestamp").asLong()))
                .map(time -> time.toString().replace(":00Z", ""))
                .toList();
    }
}
