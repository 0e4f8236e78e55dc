package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.api.invocation.ChangeLog;
import io.tidemark.store.aws.AwsSettings;
import io.tidemark.store.aws.AwsTestEndpoint;
import io.tidemark.store.aws.NeedsAws;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands in docs/http.md against a server on DynamoDB and S3, and checks their output. */
@NeedsAws
class DocumentationCommandsOnAwsIT {
    private static Path script;

    @BeforeAll
    static void unpack(@TempDir Path directory) throws IOException, InterruptedException {
        script = ServerProcess.unpackArchive(directory);
    }

    @Test
    void tutorialCommandsWorkOnDynamoDbAndS3() throws Exception {
        AwsSettings stores = AwsTestEndpoint.newStores();

        try (ServerProcess server = on(stores)) {
            DocumentationCommands.SessionResult guide = DocumentationCommands.run("docs/http.md", server.url());
            assertThat(guide.status()).as(guide.output()).isZero();
            assertThat(server.errors().lines()).allMatch(line -> line.contains(" INFO " + ChangeLog.NAME));
        }
    }

    @Test
    void serverDoesNotStartIfTheTableOrBucketIsMissing() throws Exception {
        AwsSettings stores = AwsTestEndpoint.newStores();
        URI endpoint = stores.endpoint().orElseThrow();

        for (AwsSettings missing : List.of(
                AwsSettings.of("not-there", stores.bucket()).withEndpoint(endpoint),
                AwsSettings.of(stores.table(), "not-there").withEndpoint(endpoint))) {
            try (ServerProcess server = on(missing)) {
                assertThat(server.line()).isEmpty();
                assertThat(server.status()).isEqualTo(1);
                assertThat(server.errors()).startsWith("tidemark: table ").contains("not-there");
            }
        }
    }

    private static ServerProcess on(AwsSettings stores) throws IOException {
        return ServerProcess.run(List.of(
                script.toString(),
                "local",
                "--port",
                "0",
                "--kafka-port",
                "0",
                "--endpoint",
                stores.endpoint().orElseThrow().toString(),
                "--table",
                stores.table(),
                "--bucket",
                stores.bucket()));
    }
}
