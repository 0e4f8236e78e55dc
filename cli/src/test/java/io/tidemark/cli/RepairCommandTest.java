package io.tidemark.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.admin.NewTopic;
import io.tidemark.api.ProductionRuntimeEnvironment;
import io.tidemark.common.Bytes;
import io.tidemark.log.FetchedBatches;
import io.tidemark.log.IsolationLevel;
import io.tidemark.record.BatchWriter;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.NewRecord;
import io.tidemark.record.StoredBatch;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each of the topics a and b has the records "first", "middle" and "last", with the times 1, 2 and 3 seconds. */
class RepairCommandTest {
    private static final List<String> VALUES = List.of("first", "middle", "last");

    @TempDir
    Path data;

    @BeforeEach
    void writeRecords() {
        try (EmbeddedStore store = EmbeddedStore.open(data)) {
            TestProcess log = open(store);
            for (String topic : List.of("a", "b")) {
                Map<String, String> configs =
                        Map.of("retention.ms", "-1", "cleanup.policy", topic.equals("a") ? "delete" : "compact");
                TestEnvironment.value(log.topics().create(new NewTopic(topic, Optional.of(1), configs)));
                for (int i = 0; i < VALUES.size(); i++) {
                    Bytes value = Bytes.utf8((topic + VALUES.get(i)).repeat(2_000));
                    NewRecord record = new NewRecord(
                            1_000L * (i + 1), Optional.of(Bytes.utf8("k" + i)), Optional.of(value), List.of());
                    Bytes batch =
                            BatchWriter.write(List.of(record), CompressionCodec.UNCOMPRESSED, Optional.empty(), false);
                    TestEnvironment.value(TestEnvironment.produce(log, partition(topic), batch));
                }
            }
        }
    }

    @Test
    void soundDirectoryKeepsEachByte() throws IOException {
        Map<Path, Bytes> before = files();

        assertThat(repair("--give-up", "--yes"))
                .isEqualTo(new CommandResult(0, "checked   2 partitions\nThere is nothing to repair.\n", ""));
        assertThat(files()).isEqualTo(before);
    }

    @Test
    void lossIsListedAndNeedsGiveUpAndAnAnswer() throws IOException {
        damage("amiddle");
        Map<Path, Bytes> before = files();

        CommandResult listed = repair("--yes");
        CommandResult declined = CommandResult.withInput(new byte[0], () -> repair("--give-up"));

        assertThat(listed.out().replaceAll("data/\\w+/\\w+", "KEY")).isEqualTo("""
                checked   2 partitions
                damaged   a-0: 1 record lost
                          lost: offset 1, with times from 1970-01-01T00:00:02Z to 1970-01-01T00:00:02Z
                          missing or damaged: object KEY
                in all    a: 1 record lost, with times from 1970-01-01T00:00:02Z to 1970-01-01T00:00:02Z
                """);
        assertThat(listed.err()).contains("1 partition with lost records", "--give-up");
        assertThat(declined.err()).contains("permanently give up 1 record? [y/N]", "Nothing was changed.");
        assertThat(List.of(listed.status(), declined.status())).containsOnly(1);
        assertThat(files()).isEqualTo(before);
    }

    @Test
    void givingUpLeavesTheOtherRecordsAndACleanAudit() throws IOException {
        damage("amiddle");
        damage("bfirst");
        assertThat(audit().out()).contains("FILE_IS_INTACT", "tidemark repair");

        CommandResult result =
                CommandResult.withInput("y\n".getBytes(StandardCharsets.UTF_8), () -> repair("--give-up"));

        assertThat(result.status()).isZero();
        assertThat(result.out())
                .contains("repaired  a-0", "repaired  b-0")
                .containsOnlyOnce("Keys may be missing, have older values, or reappear after they were deleted.");
        assertThat(audit().out()).contains("findings  none");
        assertThat(offsets("a", 0)).containsExactly(0L, 2L);
        assertThat(offsets("b", 0)).containsExactly(1L, 2L);
    }

    @Test
    void fromTableNeedsAnotherTable() {
        String reason = "--from-table requires --bucket, and a different table in --table";
        CommandResult.assertRejected(reason, "repair", "--data", data.toString(), "--from-table", "t");
        CommandResult.assertRejected(reason, "repair", "--table", "t", "--bucket", "b", "--from-table", "t");
    }

    private CommandResult repair(String... options) {
        return CommandResult.of(
                "repair",
                Stream.concat(Stream.of("--data=" + data), Stream.of(options)).toArray(String[]::new));
    }

    private CommandResult audit() {
        return CommandResult.of("audit", "--deep", "--data=" + data);
    }

    private static TestProcess open(EmbeddedStore store) {
        return new TestProcess(store.objects(), store.items(), ProductionRuntimeEnvironment.create());
    }

    private static TopicPartition partition(String topic) {
        return new TopicPartition(new TopicName(topic), 0);
    }

    private List<Long> offsets(String topic, long from) {
        try (EmbeddedStore store = EmbeddedStore.open(data)) {
            return ((FetchedBatches) TestEnvironment.fetch(
                            open(store), partition(topic), from, 1 << 20, IsolationLevel.READ_COMMITTED))
                    .batches().stream().map(StoredBatch::baseOffset).toList();
        }
    }

    private void damage(String value) throws IOException {
        Path pack = data.resolve("packed/1");
        byte[] bytes = Files.readAllBytes(pack);
        bytes[new String(bytes, StandardCharsets.ISO_8859_1).indexOf(value)] ^= 1;
        Files.write(pack, bytes);
    }

    private Map<Path, Bytes> files() throws IOException {
        Map<Path, Bytes> contents = new HashMap<>();
        try (Stream<Path> paths = Files.walk(data)) {
            for (Path path : paths.filter(Files::isRegularFile).toList()) {
                contents.put(path, Bytes.wrap(Files.readAllBytes(path)));
            }
        }
        return contents;
    }
}
