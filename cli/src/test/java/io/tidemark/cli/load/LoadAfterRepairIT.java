package io.tidemark.cli.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.cli.CommandResult;
import io.tidemark.server.LocalServer;
import io.tidemark.server.ServerOptions;
import io.tidemark.server.StorageBackend;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Exhaustive
final class LoadAfterRepairIT {
    @TempDir
    Path directory;

    @Test
    void fileThatHasLostRowsInItsMiddleIsNamedWithTheWayToLoadItAgain() throws Exception {
        Path data = directory.resolve("data");
        Path log = directory.resolve("app.log");
        ServerOptions options =
                ServerOptions.DEFAULT.withPort(0).withKafkaPort(0).withLocation(new StorageBackend.Directory(data));
        try (LocalServer server = LocalServer.start(options)) {
            for (String word : List.of("tea", "rice", "salt")) {
                append(log, word);
                assertThat(load(server, "app", log)).contains("Wrote 3 records").doesNotContain("deleted");
            }
        }
        damage(data, "ricericerice");
        assertThat(CommandResult.of("repair", "--data=" + data, "--give-up", "--yes")
                        .out())
                .contains("offsets 3 to 5");

        try (LocalServer server = LocalServer.start(options)) {
            assertThat(load(server, "app", log)).contains("Wrote 0", "may be deleted from app", "into a new topic");
            append(log, "oil");
            assertThat(load(server, "app", log)).contains("Wrote 3", "may be deleted from app");
            assertThat(load(server, "new", log)).contains("Wrote 12 records").doesNotContain("deleted");
        }
    }

    /** The rows are too long to be stored inline in an item, so they end up in a file that the test can damage. */
    private static void append(Path log, String word) throws IOException {
        String rows = ("2024-03-09T08:15:00Z " + word.repeat(1_000) + "\n").repeat(3);
        Files.writeString(log, rows, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    private static void damage(Path data, String text) throws IOException {
        try (Stream<Path> files = Files.list(data.resolve("packed"))) {
            for (Path file : files.toList()) {
                String bytes = Files.readString(file, StandardCharsets.ISO_8859_1);
                Files.writeString(file, bytes.replace(text, "?".repeat(text.length())), StandardCharsets.ISO_8859_1);
            }
        }
    }

    private static String load(LocalServer server, String topic, Path log) {
        return CommandResult.of("load", topic, log.toString(), "--url=" + server.url())
                .out();
    }
}
