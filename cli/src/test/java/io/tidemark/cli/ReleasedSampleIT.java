package io.tidemark.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.ops.migration.ReleasedSample;
import io.tidemark.server.LocalServer;
import io.tidemark.server.ServerOptions;
import io.tidemark.server.StartupException;
import io.tidemark.server.StorageBackend;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Goes on with the schemas, loads and tables of the releases. The expected values are those in {@code WriteLayout4}. */
@ParameterizedClass
@ValueSource(strings = {"0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0", "0.9.0", "0.10.0", "0.11.0"})
@SuppressWarnings("NullAway.Init") // JUnit sets the fields
@Exhaustive
final class ReleasedSampleIT {
    private static LocalServer server;
    private static Path files;

    @Parameter
    String release;

    @BeforeParameterizedClassInvocation
    static void start(String release, @TempDir Path directory) throws IOException, StartupException {
        Path data = ReleasedSample.ofRelease(release, directory).killed().data();
        files = directory.resolve("files");
        server = LocalServer.start(ServerOptions.DEFAULT
                .withPort(0)
                .withKafkaPort(0)
                .withMaintenanceInterval(Optional.of(Duration.ofSeconds(1)))
                .withLocation(new StorageBackend.Directory(data)));
    }

    @AfterParameterizedClassInvocation
    static void stop() {
        server.close();
    }

    @Test
    void recordsAreDecodedWithTheirSchemas() {
        assertThat(run("read offers --format table"))
                .containsSubsequence(
                        "{\"id\":1,\"city\":\"Oslo\"}",
                        "{\"id\":2,\"city\":\"Bern\"}",
                        "{\"id\":3,\"city\":\"Riga\",\"note\":\"new\"}");
    }

    @Test
    void knownSchemasKeepTheirIdsAndANewOneGetsTheNext() throws IOException {
        assertThat(run("schemas register --subject offers-value", files.resolve("offer-1.avsc")))
                .contains("\"id\":1,", "\"guid\":\"949e230c-f08a-18de-8767-ab44d499084d\"", "\"version\":1");
        assertThat(run(
                        "schemas register --subject bills-value --reference money.proto=money:1",
                        files.resolve("bill.proto")))
                .contains("\"id\":4,", "\"version\":1");
        assertThat(run("schemas register --subject other", files.resolve("click-2.json")))
                .contains("\"id\":6,");
        assertThat(run("schemas register --subject flags", Files.writeString(files.resolve("new.avsc"), "\"boolean\"")))
                .contains("\"id\":7,");
    }

    @Test
    void subjectsKeepTheirSettingsAndDeletedVersions() {
        assertThat(run("schemas configure clicks-value")).contains("\"NONE\"");
        assertThat(run("schemas configure money")).contains("\"READONLY\"");
        assertThat(run("schemas describe clicks-value --version 2")).contains("integer");
        assertThat(run("schemas describe clicks-value --version 1")).contains("\"deleted\":true");
    }

    @Test
    void topicStillRefusesAValueWithoutASchema() {
        assertThat(result("write offers plain").err()).contains("schema");
    }

    @Test
    void subscriptionStillDecodesAndIsPaused() {
        assertThat(run("subscriptions describe offers prices")).contains("\"decode\":true", "PAUSED");
    }

    @Test
    void grownLogIsContinuedAfterItsLoadedLines() throws IOException {
        Path log = files.resolve("app.log");
        Files.writeString(log, "2024-03-09T08:00:04Z line 4\n", StandardOpenOption.APPEND);

        run("load app" + asCopy(), log);

        assertThat(run("read app").lines())
                .map(record -> record.replaceAll(".*Z (line \\d).*", "$1"))
                .containsExactly("line 1", "line 2", "line 3", "line 4");
    }

    @Test
    void grownFileKeepsItsFirstSchemaAndTheTableGetsItsNewRecord() throws IOException {
        Path offers = files.resolve("offers.jsonl");
        Files.writeString(offers, "{\"id\":4,\"city\":\"Graz\"}\n", StandardOpenOption.APPEND);

        run("load offers --subject offers-value --time now" + asCopy(), offers);

        // The latest schema would add a note.
        assertThat(run("read offers --format table")).containsOnlyOnce("Oslo").contains("{\"id\":4,\"city\":\"Graz\"}");
        run("tables wait offers --timeout 2m");
        assertThat(run("tables describe offers")).contains("\"state\":\"ACTIVE\"", "\"lag\":0", "\"missed_offsets\":0");
    }

    /** From 0.5.0 on, the notes know a file's directory, and the sample is unpacked into another one. */
    private String asCopy() {
        return release.equals("0.4.0") ? "" : " --equal-rows loaded";
    }

    private static String run(String words, Path... paths) {
        CommandResult result = result(words, paths);
        assertThat(result.status()).as("%s: %s", words, result.err()).isZero();
        return result.out();
    }

    private static CommandResult result(String words, Path... paths) {
        List<String> arguments = new ArrayList<>(List.of(words.split(" ")));
        String command = arguments.remove(0);
        List.of(paths).forEach(path -> arguments.add(path.toString()));
        arguments.add("--url=" + server.url());
        return CommandResult.of(command, arguments.toArray(String[]::new));
    }
}
