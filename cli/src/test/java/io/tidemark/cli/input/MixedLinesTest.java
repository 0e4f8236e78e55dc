package io.tidemark.cli.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.Exhaustive;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the output of a service that prints both JSON lines and text. */
class MixedLinesTest {
    private static final String FIRST = "{\"time\":1716200001000,\"user\":\"ann\",\"status\":500}";
    private static final String SECOND = "{\"time\":1716200002000,\"user\":\"bob\",\"status\":200}";

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Error: db timeout\n    at query (/app/db.js:10:5)\n\n    at run (/app/svc.js:3:1)",
                "Error: no route\n    at f (x.js:1:1) {\n  code: 'ENOENT'\n}",
                "{\n  \"pretty\": [\n    {\"a\":1}\n  ]\n}",
                "{ port: 3000 }",
                "Traceback (most recent call last):\n  File \"a.py\", line 1\nKeyError: 'x'",
                "42"
            })
    void textIsOneRecordWithTheTimeAndKeyOfTheJsonLineAbove(String text) {
        String log = FIRST + "\n" + text + "\n\n" + SECOND + "\n" + text + "\n";
        List<String> expected =
                List.of("1000 ann " + FIRST, "1000 ann " + text, "2000 bob " + SECOND, "2000 bob " + text);

        for (String name : List.of("-", "a.log", "a.jsonl")) {
            assertThat(stored(name, log)).isEqualTo(expected);
            for (String banner : List.of("> node svc.js", "listening on 3000, pid 7", "> app start\n> node svc.js")) {
                List<String> records = stored(name, banner + "\n" + log);

                assertThat(records.getFirst()).isEqualTo("1000 ann " + banner);
                assertThat(records.subList(1, records.size())).isEqualTo(expected);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "> node svc.js\n"})
    void textWithATimeOfItsOwnKeepsIt(String banner) {
        String text = "2024-05-20T10:13:21.500Z ERROR proxy failed\n  at here";

        assertThat(stored("-", banner + FIRST + "\n" + text + "\n" + SECOND + "\n"))
                .endsWith("1000 ann " + FIRST, "1500 - " + text, "2000 bob " + SECOND);
    }

    @Test
    void objectBelowALineOfTextWithATimeStaysInItsMessage() {
        String entry = "2024-05-20T10:13:21Z INFO got\n{\"id\":7}";

        assertThat(new Samples(directory, ZoneOffset.UTC)
                        .load("a.log", entry + "\n")
                        .records())
                .flatMap(MixedLines::split)
                .map(input -> input.value().utf8())
                .containsExactly(entry);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "> node svc.js\n"})
    void endlessTextIsCutIntoRecordsOfAThousandLines(String banner) {
        List<String> records = stored("-", banner + FIRST + "\n" + "oops\n".repeat(3_001));

        assertThat(records).map(record -> record.lines().count()).endsWith(1L, 1_000L, 1_000L, 1_000L, 1L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "> node svc.js\n"})
    void endlessLineOfTextIsCutToo(String banner) {
        List<String> records = stored("-", banner + FIRST + "\n" + "x".repeat(750_000) + "\n");

        assertThat(records).map(record -> record.length() - "1000  ".length()).endsWith(250_000, 250_000, 250_000, 12);
    }

    @Test
    @Exhaustive
    void twentyMegabytesOfTextWithTimesCanFollowTheLastJsonLine() {
        String line = "2024-05-20T10:13:22Z ERROR " + "x".repeat(10_000) + "\n";

        assertThat(stored("-", FIRST + "\n" + line.repeat(2_000)).size()).isEqualTo(2_001);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2024-05-20 10:00:00 starting migration",
                "10:13:21 retrying",
                "May 20 10:13:21 host sshd[7]: closed",
                "05/06/2024 10:13:21 INFO due",
                "2024-05-20 10:13:21 IST ERROR failed",
                "2024-02-30T00:00:00Z ERROR no such day"
            })
    void textWithADoubtfulTimeGetsThatOfTheJsonLineAbove(String line) {
        String text = line + "\n  at here";

        for (String option : List.of("--zone=UTC", "--skip-bad")) {
            assertThat(stored("-", FIRST + "\n" + text + "\n" + SECOND + "\n", option))
                    .containsExactly("1000 ann " + FIRST, "1000 ann " + text, "2000 bob " + SECOND);
        }
    }

    @Test
    void textWithADoubtfulTimeIsAlsoAcceptedBelowABanner() {
        String text = "2024-05-20 10:00:00 starting migration";

        assertThat(stored("-", "> node svc.js\n" + (FIRST + "\n").repeat(3) + text + "\n"))
                .endsWith("1000 ann " + text);
    }

    @Test
    void textInTheHourThatTheClocksRepeatIsAccepted() {
        String text = "{\"time\":\"2024-10-27T00:29:00Z\"}\n2024-10-27 02:30:00 ERROR failed\n";

        assertThat(stored("-", text.replace("{", "{\"user\":1,"), "--zone=Europe/Berlin"))
                .hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "> node svc.js\n"})
    void objectThatAServicePrintsBetweenItsEntriesGetsTheTimeAbove(String banner) {
        String entry = FIRST.replace("}", ",\"level\":30}");
        String log = banner + entry + "\n{\"dump\":11}\n{\"dump\":12}\n" + SECOND + "\n";

        for (List<String> records : List.of(stored("a.log", log), stored("a.log", log, "--time=time"))) {
            assertThat(records)
                    .endsWith(
                            "1000 ann " + entry,
                            "1000 ann {\"dump\":11}",
                            "1000 ann {\"dump\":12}",
                            "2000 bob " + SECOND);
        }
        assertThat(stored("a.log", log, "--skip-bad")).noneMatch(record -> record.contains("dump"));
    }

    @Test
    void entryWithoutTheNamedFieldGetsNoAdviceToNameIt() {
        assertThatThrownBy(() -> stored("a.log", "> node\n" + FIRST + "\n{\"level\":30}\n", "--time=time"))
                .hasMessageContaining("has no timestamp in the field \"time\"")
                .hasMessageNotContaining("specify it with --time");
    }

    @Test
    void adviceThatWasTriedIsTheOnlyOne() {
        String winston = "info: done {\"timestamp\":\"2024-03-09T08:15:02.000Z\"}\n";
        String pino = "[10:02:26.284] \033[32mINFO\033[39m (7): up\n";
        Samples samples = new Samples(directory, ZoneOffset.UTC);

        assertThatThrownBy(() -> samples.load("a.log", winston, "--time=timestamp"))
                .hasMessageContaining("pass --time-regex")
                .hasMessageNotContaining("specify that field with --time");
        assertThatThrownBy(() -> samples.load("a.log", pino))
                .hasMessageEndingWith("To parse the timestamps, pass the --date of the first line.")
                .hasMessageNotContainingAny("--time now", "--format");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"time\":17162\n", "{\"status\":200}\n", "{"})
    void brokenJsonLineIsABadRow(String line) {
        assertThatThrownBy(() -> stored("a.jsonl", FIRST + "\n" + line)).hasMessageStartingWith("line 2: ");
    }

    @ParameterizedTest
    @CsvSource({"oops~%s~, 1", "%s~oops~, 2"})
    void textInAnExportIsABadRow(String form, int line) {
        String exported =
                "{'partition_id':0,'offset':0,'timestamp':5,'timestamp_type':'CreateTime','value':{'type':'STRING','data':'tea'}}";
        String text = form.replace("%s", exported).replace('\'', '"').replace('~', '\n');

        assertThatThrownBy(() -> new Samples(directory, ZoneOffset.UTC).load("a.jsonl", text))
                .hasMessageStartingWith("line " + line + ": ");
    }

    /** Returns the milliseconds within ten seconds, the key and the value of each record. */
    private List<String> stored(String name, String content, String... options) {
        String[] arguments =
                Stream.concat(Stream.of("--key=user"), Stream.of(options)).toArray(String[]::new);
        Samples.Loaded loaded = new Samples(directory, ZoneOffset.UTC).load(name, content, arguments);
        List<String> records = loaded.records().stream()
                .flatMap(entry -> MixedLines.split(entry).stream())
                .map(input -> input.record().timestampMs() % 10_000 + " "
                        + input.record().key().map(key -> key.utf8()).orElse("-") + " "
                        + input.value().utf8())
                .toList();
        assertThat(loaded.summary().records()).isEqualTo(records.size());
        return records;
    }
}
