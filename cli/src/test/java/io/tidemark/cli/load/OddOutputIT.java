package io.tidemark.cli.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.cli.CommandResult;
import io.tidemark.testing.TidemarkServer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that {@code load --follow} neither exits nor stalls, whatever a service prints. */
@Exhaustive
final class OddOutputIT {
    private static final String LOG = "app.log";
    private static final String TABLE = "searches.tsv";
    private static final String BANNER = "> node svc.js\n";

    /** Shortly before the clock of {@link LoadRig}. */
    private static final Instant START = Instant.parse("2025-12-31T23:00:00Z");

    @AutoClose
    private static final TidemarkServer SERVER = TidemarkServer.start();

    @TempDir
    Path directory;

    private LoadRig rig;

    /** The ways in which a service writes its entries. */
    enum Style {
        JSON,
        JSON_BELOW_BANNER,
        TEXT;

        String first() {
            return (this == JSON_BELOW_BANNER ? BANNER : "") + line(1);
        }

        String line(int second) {
            Instant time = START.plusSeconds(second);
            return this == TEXT ? time + " INFO ok\n" : "{\"time\":" + time.toEpochMilli() + ",\"msg\":\"ok\"}\n";
        }
    }

    @BeforeEach
    void createTopic() {
        rig = new LoadRig(SERVER.url(), directory, 1);
    }

    @ParameterizedTest
    @CsvSource({"JSON", "JSON_BELOW_BANNER", "TEXT"})
    void recordAboveTheLimitOfTheTopicIsStoredInPieces(Style style) {
        String longLine = style.line(2).replace("ok", "é😀".repeat(1_000));
        String longTrace = "    at query (db.js:10:5)\n".repeat(300);

        CommandResult result = assertAllIsStored(style.first(), longLine, style.line(3) + longTrace, style.line(4));

        assertThat(result.err()).contains("line ", "in pieces", "max.message.bytes");
        assertThat(rig.values()).filteredOn(value -> value.contains("query")).allMatch(value -> value.endsWith("5)"));
    }

    @Nightly
    @ParameterizedTest
    @CsvSource({"JSON, 1", "TEXT, 1", "JSON, 20000", "JSON_BELOW_BANNER, 20000", "TEXT, 20000"})
    void twentyMegabytesWithoutATimeAreStored(Style style, int lines) {
        configure("max.message.bytes=1048588");

        assertAllIsStored(style.first(), ("x".repeat(20_000_000 / lines) + "\n").repeat(lines), style.line(2));
    }

    @ParameterizedTest
    @CsvSource({"JSON", "JSON_BELOW_BANNER", "TEXT"})
    void tracesWithoutAPauseAreStoredWhileTheyContinue(Style style) {
        rig.append(LOG, style.first());

        rig.follow(
                pause -> {
                    rig.append(LOG, "Error: db down\n");
                    return pause < 60;
                },
                LOG);

        assertThat(String.join("\n", rig.values())).contains("Error: db down\n".repeat(30));
    }

    @ParameterizedTest
    @CsvSource({"JSON", "JSON_BELOW_BANNER", "TEXT"})
    void bytesThatAreNotTextAreReplacedWithAWarning(Style style) {
        rig.append(LOG, style.first());

        CommandResult result = rig.follow(
                pause -> {
                    if (pause == 2) {
                        rig.append(LOG, ("body: \u00ff\1\n" + style.line(2)).getBytes(ISO_8859_1));
                    }
                    return pause < 30;
                },
                LOG);

        assertThat(result.err()).contains("--encoding").endsWith("killed");
        assertStored(style.first() + "body: \uFFFD\1\n" + style.line(2));
    }

    @Test
    void fileInAnotherEncodingIsRefusedAtTheStart() {
        rig.append(LOG, (Style.TEXT.first() + "caf\u00e9\n").getBytes(ISO_8859_1));

        assertThat(rig.follow(pause -> pause < 30, LOG).err()).endsWith("--encoding UTF-16LE.");
        assertThat(rig.values()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"JSON", "JSON_BELOW_BANNER", "TEXT"})
    void quotedLinesOfASyslogDoNotEndTheLoad(Style style) {
        assertAllIsStored(style.first(), "Dec 31 23:00:01 host sshd[7]: closed\n".repeat(15), style.line(2));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{ port: 3000 }\nlistening\n",
                "{\n  \"port\": 3000\n}\n",
                "{\"msg\":\"starting\"}\n",
                "{\"level\":30,\"ti\n",
                "\033[32mready\033[0m\n"
            })
    void anyTextCanBeginALogAndItsNextFile(String first) {
        Style style = Style.JSON;
        String expected = first + style.line(1) + "oops\n" + first + style.line(2);
        rig.append(LOG, "");

        CommandResult result = rig.follow(
                pause -> {
                    switch (pause) {
                        case 2 -> rig.append(LOG, first);
                        case 10 -> rig.append(LOG, style.line(1) + "oops\n");
                        case 30 -> rotate(first);
                        case 60 -> rig.append(LOG, style.line(2));
                        default -> {}
                    }
                    return pause < 80;
                },
                LOG);

        assertThat(result.err()).endsWith("killed");
        assertStored(expected);
        assertRestartWritesNothing(LOG);
    }

    @Test
    void brokenLineDirectlyBelowALongFirstLineIsStored() {
        assertAllIsStored("", Style.JSON.line(1).replace("ok", "o".repeat(1_000)) + "{\"ti\n" + Style.JSON.line(2));
    }

    @Test
    void longBannerWaitsForTheFirstTime() {
        assertAllIsStored("", "Downloading a dependency of the service\n".repeat(900), Style.TEXT.first());
    }

    @ParameterizedTest
    @CsvSource({"JSON", "TEXT"})
    void rotatedFileWithNothingButTracesIsStored(Style style) {
        String traces = "Error: db down\n    at query (db.js:10:5)\n".repeat(600);
        rig.append(LOG, style.first());

        CommandResult result = rig.follow(
                pause -> {
                    switch (pause) {
                        case 2 -> rotate(traces);
                        case 30 -> rotate(style.line(2));
                        default -> {}
                    }
                    return pause < 60;
                },
                LOG);

        assertThat(result.err()).endsWith("killed");
        assertStored(style.first() + traces + style.line(2));
        assertRestartWritesNothing(LOG);
    }

    @Test
    void lineThatIsOlderThanTheRetentionDoesNotEndTheLoad() {
        configure("retention.ms=" + 20 * 365 * 86_400_000L, "--yes");

        CommandResult result =
                assertAllIsStored(Style.TEXT.first(), "1999-01-01T00:00:00Z INFO imported\n", Style.TEXT.line(2));

        assertThat(result.err()).contains("older than the retention");
    }

    @Test
    void lineBeyondTheDefaultFutureLimitGetsItsArrivalTime() {
        String ahead = "2026-01-01T02:00:00Z INFO wrong time zone\n";

        CommandResult result =
                assertAllIsStored(Style.TEXT.first(), ahead, ahead + "2062-01-01T00:00:00Z INFO wrong clock\n");

        assertThat(result.out()).contains("stored with their arrival time: 3,");
        assertThat(rig.records())
                .allMatch(record -> record.path("timestamp").asLong()
                        < Instant.parse("2026-01-01T00:05:00Z").toEpochMilli());
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            tea   ; boots  ; true
            tea   ; tv 55" ; true
            "tea" ; "other ; true
            tea   ; boots  ; false
            tea   ; tv 55" ; false
            "tea" ; "other ; false
            """)
    void strayQuoteInALoadedTableIsText(String first, String later, boolean follows) {
        List<String> queries = List.of(first, "\"red shoes", "hats", later, "socks");
        List<String> rows = IntStream.range(0, queries.size())
                .mapToObj(i -> START.plusSeconds(i) + "\t" + queries.get(i) + "\n")
                .toList();
        rig.append(TABLE, "t\tquery\n" + rows.getFirst());

        if (follows) {
            assertThat(followWhileAppending(TABLE, rows.subList(1, 5)).err()).endsWith("killed");
        } else {
            rig.load(TABLE);
            rig.append(TABLE, String.join("", rows.subList(1, 4)));
            assertThat(rig.load(TABLE).err()).isEmpty();
            rig.append(TABLE, rows.getLast());
            assertThat(rig.load(TABLE).err()).isEmpty();
        }

        assertThat(rig.values())
                .map(row -> row.replaceAll(".*\"query\":\"|\"}$|\\\\", ""))
                .containsExactly("tea", "\"red shoes", "hats", later, "socks");
        assertRestartWritesNothing(TABLE);
    }

    private CommandResult assertAllIsStored(String first, String... later) {
        rig.append(LOG, first);
        CommandResult result = followWhileAppending(LOG, List.of(later));
        assertThat(result.err()).endsWith("killed");
        assertStored(first + String.join("", later));
        assertRestartWritesNothing(LOG);
        return result;
    }

    /** Compares the text regardless of record boundaries, and without printing megabytes if it differs. */
    private void assertStored(String text) {
        String stored = String.join("", rig.values()).replace("\n", "");
        String expected = text.replace("\n", "");
        assertThat(stored.length()).isEqualTo(expected.length());
        assertThat(stored.equals(expected))
                .as("the stored text is the printed one")
                .isTrue();
    }

    private void assertRestartWritesNothing(String file) {
        int before = rig.records().size();
        assertThat(rig.follow(pause -> pause < 30, file).err()).endsWith("killed");
        assertThat(rig.records().size()).isEqualTo(before);
    }

    /** Appends one text every five seconds of the simulated clock. */
    private CommandResult followWhileAppending(String file, List<String> texts) {
        List<String> left = new ArrayList<>(texts);
        return rig.follow(
                pause -> {
                    if (pause % 20 == 2 && !left.isEmpty()) {
                        rig.append(file, left.removeFirst());
                    }
                    return pause < 20 * texts.size() + 2;
                },
                file);
    }

    private void rotate(String firstText) {
        if (rig.path(LOG + ".1").toFile().exists()) {
            rig.rename(LOG + ".1", LOG + ".2");
        }
        rig.rename(LOG, LOG + ".1");
        rig.append(LOG, firstText);
    }

    private void configure(String... arguments) {
        List<String> words = new ArrayList<>(List.of("configure", rig.topic(), "--url=" + SERVER.url()));
        words.addAll(List.of(arguments));
        CommandResult result = CommandResult.of("topics", words.toArray(String[]::new));
        assertThat(result.status()).as(result.err()).isZero();
    }
}
