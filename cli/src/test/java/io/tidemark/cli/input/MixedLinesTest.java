package io.tidemark.cli.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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

    @Test
    void endlessTextIsCutIntoRecordsOfAThousandLines() {
        List<String> records = stored("-", FIRST + "\n" + "oops\n".repeat(3_001), "--other-times=join");

        assertThat(records).map(record -> record.lines().count()).containsExactly(1L, 1_000L, 1_000L, 1_000L, 1L);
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
