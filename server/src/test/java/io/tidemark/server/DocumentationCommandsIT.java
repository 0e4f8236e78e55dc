package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the pages that need more than {@code system-tests/guides/run} does: a second run, or a stream. */
@Exhaustive
class DocumentationCommandsIT {
    private static LocalServer server;

    @BeforeAll
    static void start() throws Exception {
        server = LocalServer.start(
                ServerOptions.DEFAULT.withPort(0).withKafkaPort(0).withLocation(new StorageBackend.Memory()));
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void readmeCommandsCanBeRunASecondTimeOnTheSameServer() throws Exception {
        assertSucceeds("README.md");
        assertSucceeds("README.md");
    }

    /** The guide has this command in its text, because it never ends. Only commands in "console" blocks are run. */
    @Test
    void streamOfTheHttpGuideShowsANewRecord(@TempDir Path directory) throws Exception {
        String stream = "-N -H 'Accept: text/event-stream'";
        String path = "partitions/0/records?offset=latest";
        assertThat(Files.readString(Path.of("..", "docs", "http.md"))).contains(stream, path);
        String page = """
                ```console
                $ topics=http://127.0.0.1:8080/v3/clusters/local/topics json='Content-Type: application/json'
                $ curl -so /dev/null "$topics" -H "$json" -d '{"topic_name":"watched"}'
                $ curl -s -D - %s "$topics/watched/%s&limit=1" |
                >   { read -r status; curl -so /dev/null "$topics/watched/values" -H "$json" -d 7; grep ^id; }
                id: 0
                $ curl -s -X DELETE "$topics/watched"
                ```
                """.formatted(stream, path);

        assertSucceeds(Files.writeString(directory.resolve("stream.md"), page).toString());
    }

    @Test
    void commandsOfTheHttpGuideCanBeRunASecondTimeOnTheSameServer() throws Exception {
        assertSucceeds("docs/http.md");
        assertSucceeds("docs/http.md");
    }

    @Test
    void wrongOutputInDocumentationIsDetected(@TempDir Path directory) throws Exception {
        assertThat(run(directory, "3").status()).isZero();
        assertThat(run(directory, "…").status()).isZero();
        assertThat(run(directory, "4").status()).isEqualTo(1);
        assertThat(run(directory, ".").status()).isEqualTo(1);
        assertThat(run(directory, "3\n3").status()).isEqualTo(1);
    }

    private static DocumentationCommands.SessionResult run(Path directory, String answer)
            throws IOException, InterruptedException {
        Path page =
                Files.writeString(directory.resolve("page.md"), "```console\n$ echo $((1 + 2))\n" + answer + "\n```\n");
        return DocumentationCommands.run(page.toString(), server.url());
    }

    private static void assertSucceeds(String page) throws IOException, InterruptedException {
        DocumentationCommands.SessionResult result = DocumentationCommands.run(page, server.url());
        assertThat(result.status()).as(result.output()).isZero();
    }
}
