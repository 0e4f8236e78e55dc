package io.tidemark.cli.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.cli.CommandResult;
import io.tidemark.testing.TidemarkServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows logs whose rotated files have the names and directories that logging libraries give them. */
@Exhaustive
final class RotatedFilesIT {
    private static final String LOG = "app.log";
    private static final String WARNING = "may be missing";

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
    @CsvSource({
        "app-1.log, app-2.log",
        "app2.log, app1.log",
        "app-9.log.gz, app-10.log",
        "archived/app-2027-01-09.7.log.gz, archived/app-2027-01-10.0.log.gz",
        "2026-12/app-12-31-2026-1.log.gz, 2027-01/app-01-01-2027-1.log.gz",
        "old/2026/12/31.txt, old/2027/01/01.txt",
        "app-31-Dec-2026.log, app-01-Jan-2027.log",
        "2026/December/app.log.gz, 2027/January/app.log.gz",
        "app.log.Sat, app.log.Sun",
        "app-7c9e6679-7425-40de-944b-e07fc1f90ae7.log, app-f47ac10b-58cc-4372-a567-0e02b2c3d479.log",
        "app-20270109-3fa85f64.log, app-20270110-17452210.log"
    })
    void restartLoadsTheRestOfTheFileThatWasReadAndTheFilesRotatedAfterIt(String first, String second) {
        write(LOG, 1, 2);
        follow(LOG);
        write(LOG, 3, 4);
        rotate(LOG, first);
        write(LOG, 5, 6);
        rotate(LOG, second);
        write(LOG, 7, 8);
        write("app-error.log", 90, 91);

        assertNoWarning(follow(LOG));
        assertNoWarning(follow(LOG));
        assertThat(rig.values()).isEqualTo(lines(1, 8));
    }

    @Test
    void runningLoadFindsAFileThatWasRotatedBeforeItCouldOpenIt() {
        write(LOG, 1, 2);

        CommandResult result = rig.follow(
                pause -> {
                    if (pause == 2) {
                        rotate(LOG, "archived/app-1.log.gz");
                        write(LOG, 3, 4);
                        rotate(LOG, "archived/app-2.log.gz");
                        write(LOG, 5, 6);
                    }
                    return pause < 30;
                },
                LOG);

        assertNoWarning(result);
        assertThat(rig.values()).isEqualTo(lines(1, 6));
    }

    @Test
    void fileThatIsGoneIsReportedOnceAndTheLaterOnesAreLoaded() {
        write(LOG, 1, 2);
        follow(LOG);
        rotate(LOG, "archived/app-1.log");
        write(LOG, 3, 4);
        follow(LOG);
        LoadRig.io(() -> Files.delete(rig.path(LOG)));
        write("archived/app-3.log", 5, 6);
        write(LOG, 7, 8);

        assertThat(follow(LOG).err()).containsOnlyOnce(WARNING);
        assertNoWarning(follow(LOG));
        assertThat(rig.values()).isEqualTo(lines(1, 8));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void logOfAnotherInstanceIsNoRotationAlthoughItHasTheSameBanner(boolean isFound) {
        rig.append("web1.log", "starting\n");
        write("web1.log", 1, 2);
        follow("web1.log");
        rotate("web1.log", isFound ? "old/web1-1.log" : "../" + rig.topic() + ".log");
        write("web1.log", 3, 4);
        rig.append("web2.log", "starting\n");
        write("web2.log", 90, 91);
        rotate("web2.log", "old/web2-1.log");
        write("web2.log", 92, 93);

        assertThat(follow("web1.log").err().contains(WARNING)).isEqualTo(!isFound);
        assertThat(rig.values()).hasSize(4).endsWith(lines(4, 4).getFirst());
    }

    @Test
    void loadThatTheWarningRecommendsAddsOnlyTheMissingLines() {
        String elsewhere = "../" + rig.topic() + "-1.log.gz";
        write(LOG, 1, 2);
        follow(LOG);
        write(LOG, 3, 4);
        rotate(LOG, elsewhere);
        write(LOG, 5, 6);

        assertThat(follow(LOG).err()).contains(WARNING, "--equal-rows loaded");
        rig.load(elsewhere, "--equal-rows=loaded");
        assertThat(rig.values()).containsExactlyInAnyOrderElementsOf(lines(1, 6));
    }

    @Test
    void copyOfALogThatWasNotReplacedIsNoRotation() {
        write(LOG, 1, 2);
        follow(LOG);
        rig.copy(LOG, "sample-1.log");
        write("sample-2.log", 90, 91);

        assertNoWarning(follow(LOG));
        assertThat(rig.values()).isEqualTo(lines(1, 2));
    }

    @Test
    void rotatedFileWithoutDatesContinuesTheDatesOfItsLog() {
        rig.append(LOG, "23:59:00 a\n");
        follow(LOG, "--date=2024-03-09");
        rotate(LOG, "archived/app-1.log");
        rig.append("archived/app-2.log", "00:01:00 b\n");
        rig.append(LOG, "00:02:00 c\n");

        follow(LOG, "--date=2024-03-09");

        assertThat(rig.records())
                .map(record -> record.path("timestamp").asLong())
                .hasSize(3)
                .isSorted();
    }

    private void assertNoWarning(CommandResult result) {
        assertThat(result.err()).isEqualTo(rig.path(LOG) + ": killed");
    }

    private CommandResult follow(String... arguments) {
        rig.pass(Duration.ofSeconds(10));
        return rig.follow(pause -> pause < 3, arguments);
    }

    private void write(String name, int first, int last) {
        rig.append(name, String.join("\n", lines(first, last)) + "\n");
    }

    private void rotate(String log, String name) {
        String plain = name.replaceFirst("\\.gz$", "");
        LoadRig.io(() -> Files.createDirectories(rig.path(name).getParent()));
        rig.rename(log, plain);
        if (!plain.equals(name)) {
            rig.gzip(plain);
        }
    }

    private static List<String> lines(int first, int last) {
        return IntStream.rangeClosed(first, last)
                .mapToObj(number -> "2024-03-09 08:15:00 line " + number)
                .toList();
    }
}
