package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.Nightly;
import io.tidemark.cli.Main;
import io.tidemark.server.ReleaseHost.Release;
import io.tidemark.testing.TidemarkServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Release 0.12.0 loads files that are read differently today. They continue without an option, and lose or double nothing. */
final class ReleasedCheckpointsIT {
    private static final String BANNER = "> node svc.js";
    private static final String TRACE = "Error: db timeout\n    at query (db.js:10:5)";

    @AutoClose
    private static final TidemarkServer SERVER = TidemarkServer.start();

    private final String topic = UUID.randomUUID().toString();
    private final Release old;
    private final Path directory;
    private Path file;
    private String zone = "UTC";

    ReleasedCheckpointsIT(@TempDir Path directory) throws IOException, InterruptedException {
        this.old = Release.of("0.12.0");
        this.directory = directory;
        this.file = directory.resolve("app.log");
    }

    @Test
    void mixedLogContinuesWithWholeJsonLinesAndAlsoAfterARollback() throws Exception {
        append(BANNER, json(1), TRACE, json(2));
        load(old);
        append(TRACE, json(3), TRACE);
        load(Release.today());
        append(json(4));
        load(old);

        assertThat(values())
                .containsExactly(BANNER + "\n" + json(1) + "\n" + TRACE, json(2), TRACE, json(3), TRACE, json(4));
    }

    @Test
    @Nightly
    void loadOfAMixedLogThatHasStoredNothingIsFinishedAsItBegan() throws Exception {
        append(BANNER, json(1), TRACE, json(2));
        load(old);
        // The checkpoint of the part then applies to an empty topic, as if the load had died before its first record.
        HttpApiClient api = new HttpApiClient(SERVER.url());
        String other = topic + "-unfinished";
        api.post("/topics", "{\"topic_name\":\"" + other + "\",\"partitions_count\":1}");
        String id = get("/topics/" + other).path("topic_id").asText();
        String checkpoint = values("tidemark-loads").stream()
                .filter(value -> value.contains(topic) && value.contains("start_offsets"))
                .findFirst()
                .orElseThrow()
                .replace(get("/topics/" + topic).path("topic_id").asText(), id);
        api.post("/topics/tidemark-loads/records", "{\"value\":{\"type\":\"JSON\",\"data\":" + checkpoint + "}}");
        append(json(3), TRACE);

        loadInto(other, Release.today());

        assertThat(values(other)).containsExactly(BANNER + "\n" + json(1) + "\n" + TRACE, json(2), json(3), TRACE);
    }

    @ParameterizedTest
    @Nightly
    @ValueSource(strings = {"--skip-bad", "--zone=UTC"})
    void jsonLinesWhoseTextWasSkippedContinueWithTheirNewText(String laterOption) throws Exception {
        append(json(1), TRACE, json(2));
        load(old, "--skip-bad");
        append(TRACE, json(3));
        load(Release.today(), laterOption);
        file = Files.move(file, directory.resolve("app.log.1"));
        append(TRACE);
        load(Release.today(), laterOption);

        assertThat(values()).containsExactly(json(1), json(2), TRACE, json(3), TRACE);
    }

    @ParameterizedTest
    @Nightly
    @CsvSource({"Error: db timeout, 1100", "2024-05-20 10:00:00 starting migration, 1"})
    void jsonLinesContinueWhateverTheirSkippedTextWas(String line, int count) throws Exception {
        String text = (line + "\n").repeat(count).strip();
        append(json(1), text, json(2));
        load(old, "--skip-bad");
        append(text, json(3));

        load(Release.today(), "--skip-bad");

        assertThat(String.join("\n", values())).isEqualTo(String.join("\n", json(1), json(2), text, json(3)));
    }

    @ParameterizedTest
    @Nightly
    @ValueSource(strings = {"2062-01-01T00:00:00Z", "2903299200000"})
    void followedLogWithALineFarAheadContinues(String wrongTime) throws Exception {
        file = Path.of("-");
        String wrong = "{\"time\":" + (wrongTime.endsWith("Z") ? '"' + wrongTime + '"' : wrongTime) + "}";
        Path input = directory.resolve("input");
        Files.write(input, List.of(BANNER, json(1), json(2), wrong, json(3)));
        load(old, "--follow");
        List<String> before = values();
        Files.write(input, List.of(wrong, json(4)), StandardOpenOption.APPEND);

        assertThat(load(Release.today(), "--follow")).contains("with their arrival time: 1,");

        assertThat(values())
                .isEqualTo(Stream.concat(before.stream(), Stream.of(wrong, json(4)))
                        .toList());
    }

    @ParameterizedTest
    @Nightly
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            --format=tsv ; "a"     ; "b"    ; "b"
            --format=tsv ; "a"     ; 5" b   ; 5" b
            --format=csv ; "a"     ; "b"    ; b
            --format=csv ; "a"     ; 5" b   ; 5" b
            --zone=UTC   ; "open   ; close" ; close"
            --zone=UTC   ; plain   ; "b"    ; b
            --zone=UTC   ; plain   ; "open  ; "open
            """)
    void fileWithTabsKeepsItsFirstReading(String firstOption, String loaded, String appended, String stored)
            throws Exception {
        file = directory.resolve("a.tsv");
        append("t\tv", "2024-03-09\tx", "2024-03-10\t" + loaded);
        load(old, firstOption);
        append("2024-03-11\t" + appended);

        load(Release.today());

        assertThat(values()).hasSize(3).last().asString().endsWith(":\"" + stored.replace("\"", "\\\"") + "\"}");
    }

    @Test
    @Nightly
    void fileKeepsTheSignThatJavaGaveTzAndANewFileGetsThatOfPosix() throws Exception {
        zone = "GMT+2";
        append("2024-03-09 10:00:00 a");
        load(old);
        append("2024-03-09 11:00:00 b");
        load(Release.today());
        file = directory.resolve("other.log");
        append("2024-03-09 12:00:00 c");
        load(Release.today());

        assertThat(records(topic))
                .map(record ->
                        Instant.ofEpochMilli(record.path("timestamp").asLong()).toString())
                .containsExactly("2024-03-09T08:00:00Z", "2024-03-09T09:00:00Z", "2024-03-09T14:00:00Z");
    }

    private static String json(int second) {
        return "{\"time\":171620000" + second + "000,\"status\":500}";
    }

    private void append(String... lines) throws IOException {
        Files.write(file, List.of(lines), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    private String load(Release release, String... options) throws IOException, InterruptedException {
        return loadInto(topic, release, options);
    }

    /** Standard input is the file "input". */
    private String loadInto(String target, Release release, String... options)
            throws IOException, InterruptedException {
        Path input = Files.write(
                directory.resolve("input"), List.of(), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                release.classPath(),
                Main.class.getName(),
                "load",
                target,
                file.toString(),
                "--url=" + SERVER.url()));
        command.addAll(List.of(options));
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectInput(input.toFile()).redirectErrorStream(true);
        builder.environment().put("TZ", zone);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    private List<String> values() throws IOException, InterruptedException {
        return values(topic);
    }

    private static List<String> values(String name) throws IOException, InterruptedException {
        return records(name).stream()
                .map(record -> record.at("/value/data").asText())
                .toList();
    }

    private static List<JsonNode> records(String name) throws IOException, InterruptedException {
        return get("/topics/" + name + "/records?order=partition&value_format=string")
                .path("data")
                .valueStream()
                .toList();
    }

    private static JsonNode get(String path) throws IOException, InterruptedException {
        return new HttpApiClient(SERVER.url()).get(path).json();
    }
}
