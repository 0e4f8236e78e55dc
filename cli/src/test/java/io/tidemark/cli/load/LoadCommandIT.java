package io.tidemark.cli.load;

import static io.tidemark.store.SeededTestRunner.CALL_STEP;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.Exhaustive;
import io.tidemark.cli.CommandResult;
import io.tidemark.cli.client.ApiCall;
import io.tidemark.cli.client.ApiClient;
import io.tidemark.cli.client.ConnectionOptions;
import io.tidemark.cli.client.UnreliableProxy;
import io.tidemark.cli.client.UnreliableProxy.Fate;
import io.tidemark.common.Bytes;
import io.tidemark.testing.TidemarkServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class LoadCommandIT {
    /** With this limit, the test files need several batches in each partition. */
    private static final Map<String, String> SMALL_BATCHES = Map.of("retention.ms", "-1", "max.message.bytes", "2500");

    private static final String KEEP = "--keep-partitions";

    @AutoClose
    private static final TidemarkServer SERVER = TidemarkServer.start();

    private final ApiClient api = CommandLine.populateCommand(
                    new ConnectionOptions(), "--url", SERVER.url().toString())
            .connect();

    @TempDir
    Path directory;

    @Test
    void secondLoadOfTheSampleWritesNothing() throws IOException {
        Path sample = Path.of("../docs/sample/debian-packages.log");

        CommandResult first = load("packages", sample, "--zone=UTC");
        CommandResult second = load("packages", sample, "--zone=UTC");

        assertThat(first.out())
                .contains(
                        "log, 5,000 records from 2025-06",
                        "time zone: UTC",
                        "Created",
                        "Wrote 5,000 records to packages.")
                .doesNotContain("future");
        assertThat(second.out()).endsWith("Wrote 0 records to packages. Already loaded: 5,000 records.\n");
        assertThat(values("packages", 0)).isEqualTo(Files.readAllLines(sample));
        assertThat(TargetTopic.find(api, "packages").orElseThrow().number("retention.ms"))
                .isEqualTo(-1);
    }

    @Test
    @Exhaustive
    void loadThatFailsAtAnyRequestContinuesWithoutDuplicates() throws IOException {
        Path file = lines(40);
        for (int failing = 1, requests = 1; failing <= requests; failing += CALL_STEP) {
            for (Fate fate : List.of(Fate.FAIL_BEFORE, Fate.FAIL_AFTER, Fate.LOSE_ANSWER)) {
                String topic = fate + "-" + failing;
                api.createTopic(topic, Optional.of(2), SMALL_BATCHES);
                int chosen = failing;
                try (UnreliableProxy proxy =
                        new UnreliableProxy(SERVER.url().toString(), n -> n == chosen ? fate : Fate.FORWARD)) {
                    CommandResult result = CommandResult.of("load", topic, file.toString(), "--url", proxy.url());
                    if (fate == Fate.LOSE_ANSWER) {
                        assertThat(result.status()).as(result.err()).isZero();
                        requests = proxy.requests() - 1;
                    }
                }

                assertThat(load(topic, file).status()).isZero();
                assertLoadedOnce(topic, file);
            }
        }
    }

    @Test
    @Exhaustive
    void rivalThatLoadsTheFileAtAnyRequestCausesNoDuplicates() throws IOException {
        Path file = lines(120);
        for (int moment = 4; moment < 24; moment += 2 * CALL_STEP) {
            String topic = "rival-" + moment;
            api.createTopic(topic, Optional.of(2), SMALL_BATCHES);
            int chosen = moment;
            try (UnreliableProxy proxy = new UnreliableProxy(
                    SERVER.url().toString(),
                    n -> n != chosen || load(topic, file).status() == 0 ? Fate.FORWARD : Fate.FAIL_BEFORE)) {
                CommandResult result = CommandResult.of("load", topic, file.toString(), "--url", proxy.url());

                assertThat(result.status()).as(result.err()).isZero();
                assertThat(proxy.requests()).isGreaterThanOrEqualTo(moment);
            }
            assertLoadedOnce(topic, file);
        }
    }

    @Test
    void changedFileNeedsAgain() throws IOException {
        load("changed", lines(2));
        Path file = Files.writeString(lines(3), Files.readString(lines(3)).replace("line 0", "edited"));

        assertThat(load("changed", file).err()).contains("--again");
        assertThat(values("changed", 0)).hasSize(2);
        assertThat(load("changed", file, "--again").out()).contains("Wrote 3 records");
    }

    @Test
    void resultOfEachFileHasItsName() throws IOException {
        Path other = Files.writeString(directory.resolve("other.log"), "2024-03-10 a\n");
        Path known = lines(2);
        load("two", known);

        assertThat(load("two", known, other.toString()).out())
                .contains(known + ": Wrote 0 records to two. Already loaded", other + ": Wrote 1 record to two.");
    }

    @Test
    void zoneHasAnyLetterCaseAndWrongValuesGetExamples() throws IOException {
        assertThat(load("dry", lines(1), "--dry-run", "--zone=europe/berlin").out())
                .contains("2024-03-09T07:15:00Z");
        assertThat(load("dry", lines(1), "--zone=CEST").err())
                .startsWith("tidemark: --zone must be a time zone such as UTC, Europe/Berlin or +02:00, not CEST\n");
        assertThat(load("dry", lines(1), "--encoding=ansi").err())
                .startsWith("tidemark: --encoding must be an encoding such as windows-1252 or UTF-16LE, not ansi\n");
    }

    @Test
    void tableWithoutTimesIsLoadedOnceAndItsBadRowIsNamed() throws IOException {
        Path file = Files.writeString(directory.resolve("cities.csv"), "city,zip\nOslo,0150\nRome\nLisbon,1100\n");

        CommandResult first = load("cities", file, "--time=now", "--skip-bad");
        CommandResult second = load("cities", file, "--time=now", "--skip-bad");

        assertThat(first.out()).contains("skipped bad rows: 1", "line 3: the row has 1 fields", "Wrote 2 records");
        assertThat(second.out()).contains("Wrote 0 records");
        assertThat(values("cities", 0)).hasSize(2);
    }

    @Test
    void badLineInAnyFileWritesNothing() throws IOException {
        Path bad = Files.writeString(directory.resolve("bad.csv"), "t,v\n2024-03-09,1\nsoon,2\n");

        CommandResult result = load("never", lines(2), bad.toString());

        assertThat(result.status()).isEqualTo(1);
        assertThat(result.err()).contains("bad.csv: line 3");
        assertThat(TargetTopic.find(api, "never")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "retention.ms, 604800000",
        "retention.bytes, 1",
        "cleanup.policy, compact",
        "message.timestamp.type, LogAppendTime",
        "message.timestamp.before.max.ms, 1000",
        "max.message.bytes, 100"
    })
    void topicThatWouldNotKeepTheRecordsIsRefused(String config, String value) throws IOException {
        Map<String, String> configs = new HashMap<>(Map.of("retention.ms", "-1"));
        configs.put(config, value);
        api.createTopic(config, Optional.empty(), configs);

        assertThat(load(config, lines(2)).err())
                .contains("Nothing was written", "topics configure " + config + " " + config + "=");
        assertThat(values(config, 0)).isEmpty();
    }

    @Test
    void adviceForACompactedTopicStartsNoRetention() throws IOException {
        api.createTopic("only-compacted", Optional.empty(), Map.of("cleanup.policy", "compact"));

        assertThat(load("only-compacted", lines(2)).err())
                .contains("cleanup.policy=delete retention.ms=-1 retention.bytes=-1")
                .contains("turn compaction on again: tidemark topics configure only-compacted cleanup.policy=compact");
    }

    @Test
    @Exhaustive
    void newTopicTakesLargeRecordsAndFutureTimes() throws IOException {
        String line = "2999-01-01 " + "x".repeat(2_000_000);

        CommandResult result = load("large", Files.writeString(directory.resolve("a.log"), line));

        assertThat(result.err()).isEmpty();
        assertThat(result.out()).contains("It accepts any timestamp in the future.");
        assertThat(values("large", 0)).containsExactly(line);
    }

    @Test
    void exportedRecordsKeepKeyHeadersAndTimestamp() throws IOException {
        String start =
                "{\"partition_id\":0,\"offset\":%d,\"timestamp\":7,\"timestamp_type\":\"CreateTime\",\"headers\":[{\"name\":\"h\",\"value\":\"/w==\"}],";
        List<String> lines = List.of(
                start.formatted(0)
                        + "\"key\":{\"type\":\"STRING\",\"data\":\"ä\"},\"value\":{\"type\":\"JSON\",\"data\":{\"a\": [1.10]}}}",
                start.formatted(1)
                        + "\"key\":{\"type\":\"BINARY\",\"data\":\"AAE=\"},\"value\":{\"type\":\"BINARY\",\"data\":null}}");

        assertThat(load("copy", Files.write(directory.resolve("a.jsonl"), lines))
                        .err())
                .isEmpty();
        assertThat(Bytes.wrap(api.bytes(ApiCall.get("/topics/copy/partitions/0/records?offset=0")))
                        .utf8())
                .contains(lines);
    }

    @Test
    void withoutAServerTheMessageSaysHowToStartOne() throws IOException {
        String url;
        try (UnreliableProxy closed = new UnreliableProxy("", _ -> Fate.FAIL_BEFORE)) {
            url = closed.url();
        }

        CommandResult result = CommandResult.of("load", "t", lines(1).toString(), "--url", url);

        assertThat(result.status()).isEqualTo(1);
        assertThat(result.err()).contains("tidemark local");
    }

    @Test
    void loadOfDeletedRecordsSaysSoAndItsAdviceWorks() throws IOException {
        load("trimmed", lines(3));
        Path file = lines(6);
        assertThat(load("trimmed", file).out()).contains("Already loaded").doesNotContain("deleted from");
        topics("trim trimmed --before-offset=2");

        for (CommandResult result : List.of(load("trimmed", file), load("trimmed", file, "--again"))) {
            assertThat(result.out()).contains("Wrote 0", "are deleted from trimmed", "delete this topic first");
            assertThat(result.status()).isZero();
        }
        topics("delete trimmed --yes");
        load("trimmed", file);
        assertThat(values("trimmed", 0)).isEqualTo(Files.readAllLines(file));
    }

    @Test
    void onlyDeletionsBehindTheStartOfAFileAreNamed() throws IOException {
        load("later", export(4, 2), "--partitions=2", KEEP);
        Path file = lines(4);
        load("later", file);

        topics("trim later --before-offset=2 --partition=0");
        topics("trim later --before-offset=2 --partition=1");
        assertThat(load("later", file).out()).contains("Already loaded").doesNotContain("deleted from");
        topics("trim later --before-offset=3 --partition=1");
        assertThat(load("later", file).out()).contains("may be deleted from later");
    }

    @Test
    void exportKeepsItsPartitionsAlsoWhenItGrows() throws IOException {
        api.createTopic("kept", Optional.of(4), SMALL_BATCHES);

        assertThat(load("kept", export(90, 3), KEEP).err()).isEmpty();
        assertThat(load("kept", export(120, 3)).err()).contains("began with --keep-partitions");
        assertThat(load("kept", export(120, 3), KEEP).out()).contains("Wrote 30 records");

        assertKept("kept", 120, 3);
    }

    @Test
    void exportWithoutTheSwitchWarnsOnceIfRecordsMove() throws IOException {
        assertThat(load("unmoved", export(9, 1)).err()).isEmpty();
        Path file = export(9, 3);

        CommandResult moved = load("moved", file, "--partitions=3");

        assertThat(moved.status()).isZero();
        assertThat(moved.err())
                .containsOnlyOnce("moving to different partitions")
                .contains(KEEP);
        assertThat(load("moved", file, KEEP).err()).contains("began without --keep-partitions");
    }

    @Test
    void exportNeedsAgainIfItsTopicStillHasOneOfItsRecords() throws IOException {
        load("source", lines(8), "--partitions=2");
        Path saved = saved("source");
        topics("trim source --before-offset=4 --partition=0");
        topics("trim source --before-offset=3 --partition=1");

        CommandResult doubled = load("source", saved, KEEP);

        assertThat(doubled.status()).isEqualTo(1);
        assertThat(doubled.err())
                .contains("source, or an earlier line of the file, already has the record of line", "--again")
                .doesNotContain("resume");
        assertThat(load("source", saved, KEEP, "--again").out()).contains("Wrote 8 records");
        assertThat(load("source", saved, KEEP).err()).isEmpty();
    }

    @Test
    void exportIsWrittenIfItsOffsetsAreTrimmedOrHaveOtherRecords() throws IOException {
        load("emptied", lines(8), "--partitions=2");
        load("unrelated", export(8, 2), "--partitions=2", KEEP);
        Path saved = saved("emptied");
        topics("trim emptied --before-offset=4 --partition=0");
        topics("trim emptied --before-offset=4 --partition=1");

        for (String topic : List.of("emptied", "unrelated")) {
            CommandResult result = load(topic, saved, KEEP);
            assertThat(result.out()).contains("Wrote 8 records");
            assertThat(result.err()).isEmpty();
        }
    }

    @Test
    void partitionsThatCannotBeKeptAreRefusedBeforeAnyChange() throws IOException {
        Path file = export(9, 3);

        assertThat(load("few", file, KEEP).err()).contains("requires --partitions");
        assertThat(load("few", file, KEEP, "--partitions=2").err()).contains("partition 2, but");
        assertThat(load("few", lines(2), KEEP, "--dry-run").err()).contains("line 1", "partition_id");
        assertThat(TargetTopic.find(api, "few")).isEmpty();

        api.createTopic("few", Optional.of(2), SMALL_BATCHES);
        assertThat(load("few", file, KEEP).err()).contains("last partition is 1");
        assertThat(values("few", 0)).isEmpty();
    }

    @Test
    void interruptedExportContinuesOnlyInItsOwnWay() throws IOException {
        Path file = export(120, 3);
        api.createTopic("halted", Optional.of(3), SMALL_BATCHES);
        try (UnreliableProxy proxy = new UnreliableProxy(
                SERVER.url().toString(), _ -> values("halted", 0).isEmpty() ? Fate.FORWARD : Fate.FAIL_BEFORE)) {
            CommandResult.of("load", "halted", file.toString(), KEEP, "--url", proxy.url());
        }
        assertThat(values("halted", 0)).hasSizeBetween(1, 39);

        assertThat(load("halted", file, "--again").err()).contains("began with --keep-partitions");
        assertThat(load("halted", file, KEEP).status()).isZero();

        assertKept("halted", 120, 3);
    }

    /** Each key is in all partitions, as in a topic that has grown. */
    private Path export(int records, int partitions) throws IOException {
        String line = "{'partition_id':%d,'offset':0,'timestamp':1709972100000,'timestamp_type':'CreateTime',"
                + "'key':{'type':'STRING','data':'k%d'},'value':{'type':'STRING','data':'v%d'}}";
        return Files.write(
                directory.resolve("export.jsonl"),
                IntStream.range(0, records)
                        .mapToObj(i -> line.replace('\'', '"').formatted(i % partitions, i % 5, i))
                        .toList());
    }

    private Path saved(String topic) throws IOException {
        CommandResult read =
                CommandResult.of("read", topic, "--url", SERVER.url().toString());
        return Files.writeString(directory.resolve("saved.jsonl"), read.out());
    }

    private void assertKept(String topic, int records, int partitions) {
        for (int partition = 0; partition < partitions; partition++) {
            assertThat(values(topic, partition))
                    .isEqualTo(IntStream.iterate(partition, i -> i < records, i -> i + partitions)
                            .mapToObj(i -> "v" + i)
                            .toList());
        }
    }

    private static void topics(String line) {
        CommandResult result = CommandResult.of("topics", (line + " --url " + SERVER.url()).split(" "));
        assertThat(result.status()).as(result.err()).isZero();
    }

    private void assertLoadedOnce(String topic, Path file) throws IOException {
        List<String> lines = Files.readAllLines(file);
        for (int partition = 0; partition < 2; partition++) {
            assertThat(values(topic, partition))
                    .as("%s, partition %d", topic, partition)
                    .isEqualTo(IntStream.iterate(partition, i -> i < lines.size(), i -> i + 2)
                            .mapToObj(lines::get)
                            .toList());
        }
    }

    private Path lines(int count) throws IOException {
        return Files.write(
                directory.resolve("app.log"),
                IntStream.range(0, count)
                        .mapToObj(i -> "2024-03-09 08:15:00 line " + i)
                        .toList());
    }

    private static CommandResult load(String topic, Path file, String... more) {
        Stream<String> arguments = Stream.of("--url", SERVER.url().toString(), topic, file.toString());
        return CommandResult.of(
                "load", Stream.concat(arguments, Stream.of(more)).toArray(String[]::new));
    }

    private List<String> values(String topic, int partition) {
        List<String> values = new ArrayList<>();
        JsonNode page =
                api.json(ApiCall.get(ApiCall.topicPath(topic) + "/partitions/" + partition + "/records?offset=0"));
        page.path("data").forEach(record -> values.add(record.at("/value/data").asText()));
        return values;
    }
}
