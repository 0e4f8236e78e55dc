package io.tidemark.cli.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.cli.CommandResult;
import io.tidemark.cli.client.UnreliableProxy.Fate;
import io.tidemark.testing.TidemarkServer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Loads and follows the output of a service that prints JSON lines and stack traces. */
class MixedOutputIT {
    private static final String LOG = "app.log";
    private static final String BANNER = "> node svc.js";
    private static final long START_MS = 1_716_200_000_000L;
    private static final Instant WRONG = Instant.parse("2062-01-01T00:00:00Z");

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
    @ValueSource(booleans = {false, true})
    void followedPipeGetsARecordForEachJsonLineAndEachTrace(boolean hasBanner) {
        List<String> records = records(hasBanner, 2);

        CommandResult result = CommandResult.withInput(
                text(records).getBytes(StandardCharsets.UTF_8), () -> rig.follow(_ -> true, "-"));

        assertThat(result.status()).as(result.err()).isZero();
        assertThat(rig.values()).isEqualTo(records);
        assertThat(times()).endsWith(START_MS + 1, START_MS + 1, START_MS + 2, START_MS + 2);
    }

    /**
     * In the first version of the file, as many text lines as JSON lines have a timestamp, and theirs is in a more
     * common position.
     */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void followedLogIsCutInTheSameWayAfterItHasGrown(boolean isFollowedFirst) {
        String entry = "{\"level\":30,\"time\":" + START_MS + "}";
        List<String> records = new ArrayList<>(List.of(BANNER, entry, "2024-05-20 09:00:00 starting migration"));
        rig.append(LOG, text(records));
        if (isFollowedFirst) {
            rig.follow(_ -> false, LOG, "--zone=UTC");
        } else {
            rig.load(LOG, "--zone=UTC");
        }
        List<String> later = isFollowedFirst ? List.of(entry, entry, entry) : List.of("2024-05-20 10:14:00 INFO up");
        rig.append(LOG, text(later));
        records.addAll(later);

        assertThat(rig.follow(_ -> false, LOG, "--zone=UTC").err()).endsWith("killed");
        assertThat(rig.values()).isEqualTo(records);
    }

    @Test
    void followedLogWarnsOnceAboutLinesOfOneKind() {
        List<String> records = new ArrayList<>(records(true, 1));
        rig.append(LOG, text(records));
        List<String> odd = IntStream.range(0, 5)
                .mapToObj(number -> "{\"level\":" + number + "}")
                .toList();
        records.addAll(odd);

        CommandResult result = followWhileAppending(odd, 1);

        assertThat(result.err())
                .containsOnlyOnce("has no recognizable timestamp")
                .contains("The line is stored anyway.");
        assertThat(rig.values()).isEqualTo(records);
    }

    @ParameterizedTest
    @Exhaustive
    @CsvSource({"false, 1", "true, 1", "false, 20", "true, 20"})
    void followedLogGetsTheSameRecordsWithPausesAndRestarts(boolean hasBanner, int pausesBetweenRecords) {
        List<String> records = records(hasBanner, 4);
        rig.append(LOG, "");

        for (List<String> ofRun : List.of(records.subList(0, 3), records.subList(3, records.size()))) {
            CommandResult result = followWhileAppending(ofRun, pausesBetweenRecords);
            assertThat(result.err()).endsWith("killed").doesNotContain("has grown");
        }

        assertThat(rig.values()).isEqualTo(records);
        assertThat(rig.load(LOG).out()).endsWith("Already loaded: " + records.size() + " records.\n");
    }

    @ParameterizedTest
    @Exhaustive
    @ValueSource(booleans = {false, true})
    void loadThatDiesAtAnyRequestContinuesWithoutLossOrDuplicates(boolean hasBanner) {
        List<String> records = records(hasBanner, 15);
        for (int request = 1, status = 1; status != 0; request += 2) {
            int fatal = request;
            createTopic();
            rig.append(LOG, text(records.subList(0, records.size() - 1)));
            status = rig.load(number -> number == fatal ? Fate.FAIL_AFTER : Fate.FORWARD, LOG)
                    .status();
            rig.append(LOG, records.getLast() + "\n");

            assertThat(rig.load(LOG).status()).isZero();
            assertThat(rig.values()).isEqualTo(records);
        }
    }

    @Test
    void olderCopyOfAMixedLogWritesNothing() {
        rig.append(LOG, text(records(true, 6)));
        rig.load(LOG);
        rig.append("copy.log", text(records(true, 3)));

        assertThat(rig.load("copy.log").out()).contains("Wrote 0 records");
    }

    @ParameterizedTest
    @Exhaustive
    @ValueSource(booleans = {false, true})
    void jsonLineWithoutATimeDoesNotEndAFollowedLog(boolean hasBanner) {
        List<String> records = new ArrayList<>(records(hasBanner, 1));
        rig.append(LOG, text(records));
        List<String> later = List.of("{\"rows\":3}", json(START_MS + 2));

        assertThat(followWhileAppending(later, 1).err())
                .contains("no recognizable timestamp")
                .endsWith("killed");

        records.addAll(later);
        assertThat(rig.values()).isEqualTo(records);
    }

    @ParameterizedTest
    @Exhaustive
    @ValueSource(strings = {"{\"time\":%2$d}", BANNER + "\n{\"time\":%2$d}", "{\"time\":\"%1$s\"}", "%1$s tick"})
    void followedLineFarAheadGetsItsArrivalTimeAndIsNotWrittenAgain(String form) {
        allowTimesAhead(Duration.ofDays(1));
        Instant start = Instant.ofEpochMilli(START_MS);
        Instant tomorrow = Instant.parse("2026-01-01T23:00:00Z");
        String line = form.lines().toList().getLast();
        rig.append(LOG, form.formatted(start, START_MS) + "\n");
        List<String> later = Stream.of(WRONG, tomorrow)
                .map(time -> line.formatted(time, time.toEpochMilli()))
                .toList();

        CommandResult first = followWhileAppending(later, 1);
        List<Long> times = times();
        rig.pass(Duration.between(start, WRONG));
        CommandResult second = followWhileAppending(List.of(), 1);

        assertThat(first.out()).contains("stored with their arrival time: 1,");
        assertThat(rig.values()).endsWith(later.get(0), later.get(1));
        assertThat(Instant.ofEpochMilli(times.get(times.size() - 2)))
                .isBetween("2026-01-01T00:00:00Z", "2026-01-01T00:01:00Z");
        assertThat(times.getLast()).isEqualTo(tomorrow.toEpochMilli());
        assertThat(second.out()).contains("Wrote 0 records").doesNotContain("arrival");
        assertThat(times()).isEqualTo(times);
    }

    @Test
    void fileThatIsNotFollowedKeepsATimeFarAhead() {
        allowTimesAhead(Duration.ofDays(20_000));
        rig.append(LOG, WRONG + " forecast\n");

        rig.load(LOG);

        assertThat(times()).containsExactly(WRONG.toEpochMilli());
    }

    @Test
    @Exhaustive
    void followedTableWithTabsGetsACellInQuotesWhoseLinesArriveApart() {
        rig.append(LOG + ".tsv", "t\tv\n2024-03-09\ta\n2024-03-10\t\"one\n");

        rig.follow(
                pause -> {
                    if (pause == 20) {
                        rig.append(LOG + ".tsv", "two\"\n");
                    }
                    return pause < 40;
                },
                LOG + ".tsv");

        assertThat(rig.values()).hasSize(2).last().asString().endsWith("\"one\\ntwo\"}");
    }

    private void allowTimesAhead(Duration limit) {
        String config = TargetTopic.FUTURE_LIMIT + "=" + limit.toMillis();
        assertThat(CommandResult.of("topics", "configure", rig.topic(), config, "--url=" + SERVER.url())
                        .status())
                .isZero();
    }

    private CommandResult followWhileAppending(List<String> records, int pausesBetween) {
        return rig.follow(
                pause -> {
                    if (pause % pausesBetween == 0 && pause / pausesBetween <= records.size()) {
                        rig.append(LOG, records.get(pause / pausesBetween - 1) + "\n");
                    }
                    return pause < records.size() * pausesBetween + 30;
                },
                LOG);
    }

    private static List<String> records(boolean hasBanner, int errors) {
        Stream<String> output = IntStream.rangeClosed(1, errors)
                .boxed()
                .flatMap(n -> Stream.of(json(START_MS + n), "Error: db timeout\n    at query (db.js:" + n + ":5)"));
        return Stream.concat(hasBanner ? Stream.of(BANNER) : Stream.empty(), output)
                .toList();
    }

    private static String json(long timeMs) {
        return "{\"time\":" + timeMs + ",\"status\":500}";
    }

    private static String text(List<String> records) {
        return String.join("\n", records) + "\n";
    }

    private List<Long> times() {
        return rig.records().stream()
                .map(record -> record.path("timestamp").asLong())
                .toList();
    }
}
