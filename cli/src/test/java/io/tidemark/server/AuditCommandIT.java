package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.cli.CommandResult;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code tidemark audit} on a data directory that a server has written. */
@Exhaustive
class AuditCommandIT {
    private static final String INTACT = """
        checked   2 partitions, 2 batches or blocks of segments, 0 time-index entries
        orphans   0 objects, 0 bytes
        findings  none
        """;

    @TempDir
    private Path directory;

    private Path data;

    /**
     * Creates two topics, each with one record. The record's value repeats the topic name, so tests can find the
     * record's file by searching for that name.
     */
    @BeforeEach
    void fill() throws Exception {
        data = directory.resolve("data");
        try (LocalServer server = LocalServer.start(served())) {
            HttpApiClient api = new HttpApiClient(server.url());
            for (String topic : List.of("orders", "payments")) {
                String configs = "[{\"name\":\"max.message.bytes\",\"value\":\"2000000\"}]";
                assertThat(api.post("/topics", "{\"topic_name\":\"" + topic + "\",\"configs\":" + configs + "}")
                                .status())
                        .isEqualTo(201);
                // Make the value larger than 1 MiB. Only then does the local store put it into a separate file, which
                // the tests can damage.
                String text = topic.repeat(200_000);
                assertThat(api.post(
                                        "/topics/" + topic + "/records",
                                        "{\"value\":{\"type\":\"STRING\",\"data\":\"" + text + "\"}}")
                                .status())
                        .isEqualTo(200);
            }
        }
    }

    private ServerOptions served() {
        return ServerOptions.DEFAULT
                .withPort(0)
                .withKafkaPort(0)
                .withLocation(new StorageBackend.Directory(data))
                .withMaintenanceInterval(Optional.empty());
    }

    @Test
    void auditOfIntactDataExitsWithStatus0() {
        assertThat(audit("--data", data.toString())).isEqualTo(new CommandResult(0, INTACT, ""));
        assertThat(audit("--data", data.toString(), "--deep")).isEqualTo(new CommandResult(0, INTACT, ""));
    }

    @Test
    void auditReportsMissingObjectAndSaysWhatToDo() throws Exception {
        Files.delete(objectOf("orders"));

        CommandResult ended = audit("--data", data.toString());

        assertThat(ended.status()).isEqualTo(1);
        assertThat(ended.out())
                .startsWith("OBJECT_IS_COMPLETE\n  what it means: An object that the log needs is missing")
                .contains(
                        "  what to do:    If possible, restore the object",
                        "tidemark repair",
                        "\n  - orders-0 offset 0: object data/",
                        "findings  1\n");
    }

    @Test
    void auditFindsCorruptBatchOnlyWithTheDeepOption() throws Exception {
        Path object = objectOf("payments");
        byte[] content = Files.readAllBytes(object);
        content[content.length - 3] ^= 1;
        Files.write(object, content);

        assertThat(audit("--data", data.toString()).status()).isZero();
        CommandResult deep = audit("--data", data.toString(), "--deep");
        assertThat(deep.status()).isEqualTo(1);
        assertThat(deep.out()).startsWith("BATCH_IS_VALID").contains("\n  - payments-0 offset 0: ");

        assertThat(audit("--data", data.toString(), "--deep", "--topic", "orders")
                        .out())
                .contains("checked   1 partitions, 1 batches", "findings  none");
    }

    @Test
    void auditThatCannotRunExitsWithStatus2() throws Exception {
        Path missing = directory.resolve("missing");
        assertThat(audit("--data", missing.toString()))
                .isEqualTo(new CommandResult(
                        2, "", "tidemark: not audited: there is no data directory " + missing + "\n"));
        assertThat(missing).doesNotExist();

        assertThat(audit("--data", data.toString(), "--topic", "returns"))
                .isEqualTo(new CommandResult(2, "", "tidemark: not audited: there is no topic returns\n"));
        assertThat(audit("--data", data.toString(), "--topic", "ordres").err()).endsWith("Did you mean orders?\n");
        assertThat(audit("--depth").err()).startsWith("tidemark: unknown option --depth");
        assertThat(audit("--depth").status()).isEqualTo(2);
    }

    /**
     * Returns the file that stores the topic's only record. Finds it by the record's value, which repeats the topic
     * name.
     */
    private Path objectOf(String topic) throws IOException {
        try (Stream<Path> files = Files.walk(data.resolve("objects"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(topic)) {
                    return file;
                }
            }
        }
        throw new AssertionError("no object of " + topic);
    }

    private static CommandResult audit(String... arguments) {
        return CommandResult.of("audit", arguments);
    }
}
