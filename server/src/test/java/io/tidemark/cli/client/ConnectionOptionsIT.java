package io.tidemark.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.cli.client.UnreliableProxy.Fate;
import io.tidemark.testing.TidemarkServer;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Signatures are tested by {@code system-tests/signed-commands/run}. */
class ConnectionOptionsIT {
    @AutoClose
    private static final TidemarkServer SERVER = TidemarkServer.start();

    @Test
    void environmentGivesTheUrlAndTheToken() throws IOException {
        try (UnreliableProxy proxy = new UnreliableProxy(SERVER.url().toString(), n -> Fate.FORWARD)) {
            ApiClient api = new ConnectionOptions()
                    .connect(Map.of("TIDEMARK_URL", proxy.url() + "/v3/clusters/local/", "TIDEMARK_TOKEN", "a.b.c\n"));

            assertThat(api.find("/topics/missing")).isEmpty();
            assertThat(proxy.lastAuthorization()).isEqualTo("Bearer a.b.c");
            assertThat(proxy.requests())
                    .as("a URL with the cluster needs no request to find it")
                    .isEqualTo(1);
        }
    }

    @Test
    void wrongUrlIsExplained() {
        Map<String, String> problems = Map.of(
                "http://127.0.0.1:80800",
                "must look like",
                "ftp://127.0.0.1",
                "must look like",
                SERVER.url() + "/other",
                "does not answer like",
                SERVER.bootstrapServers(),
                "does not answer like");

        problems.forEach((url, message) -> assertThatThrownBy(
                        () -> new ConnectionOptions().connect(Map.of("TIDEMARK_URL", url)))
                .hasMessageContaining(message));
    }
}
