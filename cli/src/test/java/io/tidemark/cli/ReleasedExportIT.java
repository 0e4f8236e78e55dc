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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Goes on with the load of an export that release 0.9.0 began. The expected values are those in {@code WriteRelease090}. */
@Exhaustive
final class ReleasedExportIT {
    @Test
    void loadGoesOnOnlyInItsOwnWayAndItsTopicStaysProtected(@TempDir Path directory)
            throws IOException, StartupException {
        Path data = ReleasedSample.ofRelease("0.9.0", directory).killed().data();
        Path export = directory.resolve("export.jsonl");
        String third =
                Files.readAllLines(export).get(1).replace("second", "third").replace("\"offset\":0", "\"offset\":1");
        Files.writeString(export, third + "\n", StandardOpenOption.APPEND);
        try (LocalServer server = LocalServer.start(
                ServerOptions.DEFAULT.withPort(0).withKafkaPort(0).withLocation(new StorageBackend.Directory(data)))) {
            String url = "--url=" + server.url();
            // The notes know the file's directory, and the sample is unpacked into another one.
            String asCopy = "--equal-rows=loaded";

            assertThat(CommandResult.of("load", "rescued", export.toString(), asCopy, url)
                            .err())
                    .contains("began with --keep-partitions");
            CommandResult loaded =
                    CommandResult.of("load", "rescued", export.toString(), asCopy, "--keep-partitions", url);

            assertThat(loaded.status()).as(loaded.err()).isZero();
            assertThat(CommandResult.of("read", "rescued", url).out().lines())
                    .map(record -> record.replaceAll(".*\"partition_id\":(\\d).*(first|second|third).*", "$1 $2"))
                    .containsExactly("0 first", "1 second", "1 third");
            assertThat(CommandResult.of("topics", "delete", "rescued", "--yes", url)
                            .err())
                    .contains("is protected");
        }
    }
}
