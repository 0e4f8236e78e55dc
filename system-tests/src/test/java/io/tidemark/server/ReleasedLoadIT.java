package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.Main;
import io.tidemark.server.ReleaseHost.Release;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command {@code load} of the last release and today's go on with each other's notes, on the way up and back. */
final class ReleasedLoadIT {
    private final Path directory;
    private int lines;

    ReleasedLoadIT(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    void summariesOfBothCommandsWorkWithBothServers() throws Exception {
        Release last = Release.last();
        String data = directory.resolve("data").toString();
        for (Release host : List.of(Release.today(), last)) {
            try (ServerProcess server = host.run(Main.class, "server", "--data", data, "--port=0", "--kafka-port=0")) {
                URI url = server.url();
                if (lines == 0) {
                    // So many notes make the first load write a summary, with a page token.
                    HttpApiClient api = new HttpApiClient(url);
                    api.post("/topics", "{\"topic_name\":\"tidemark-loads\",\"partitions_count\":1}");
                    api.post("/topics/tidemark-loads/records", "{\"value\":null}".repeat(1_000));
                }
                loadOneMoreLine(last, url);
                loadOneMoreLine(Release.today(), url);
                loadOneMoreLine(last, url);
                assertThat(run(Release.today(), url, "read", "app", "--format=value")
                                .lines())
                        .hasSize(lines)
                        .doesNotHaveDuplicates();
                assertThat(run(Release.today(), url, "read", "tidemark-loads", "--grep=summary_of")
                                .lines())
                        .hasSize(1);
                server.terminate();
                server.status();
            }
        }
    }

    @Test
    void exportsOfTheLastReleaseContinueAndEqualRecordsFromOtherOffsetsAreWritten() throws Exception {
        Release today = Release.today();
        String data = directory.resolve("data").toString();
        try (ServerProcess server = today.run(Main.class, "server", "--data", data, "--port=0", "--kafka-port=0")) {
            URI url = server.url();
            run(Release.last(), url, "load", "copy", export(0, 2));
            assertThat(run(today, url, "load", "copy", export(0, 3))).contains("Wrote 1 record");
            assertThat(run(Release.last(), url, "load", "copy", export(0, 4))).contains("Wrote 1 record");

            run(Release.last(), url, "load", "mirror", export(0, 2));
            assertThat(run(today, url, "load", "mirror", export(2, 4))).contains("Wrote 2 records");
            assertThat(run(today, url, "read", "mirror").lines()).hasSize(4);
        }
    }

    /** Writes an export of equal records, and returns its path. */
    private String export(int firstOffset, int endOffset) throws IOException {
        String line =
                "{'partition_id':0,'offset':%d,'timestamp':1709968502000,'timestamp_type':'CreateTime','value':{'type':'STRING','data':'tea'}}";
        List<String> records = IntStream.range(firstOffset, endOffset)
                .mapToObj(line.replace('\'', '"')::formatted)
                .toList();
        return Files.write(directory.resolve("export.jsonl"), records).toString();
    }

    private void loadOneMoreLine(Release release, URI url) throws IOException, InterruptedException {
        Path log = directory.resolve("app.log");
        Files.writeString(
                log, "2024-03-09T08:15:0" + lines++ + "Z tea\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        assertThat(run(release, url, "load", "app", log.toString())).contains("Wrote 1 record");
    }

    private static String run(Release release, URI url, String... words) throws IOException, InterruptedException {
        String[] all =
                Stream.concat(Stream.of(words), Stream.of("--url=" + url)).toArray(String[]::new);
        try (ServerProcess command = release.run(Main.class, all)) {
            String output = command.output();
            assertThat(command.status()).as(command.errors()).isZero();
            return output;
        }
    }
}
