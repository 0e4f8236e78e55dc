package io.tidemark.cli.manage;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.api.ProductionRuntimeEnvironment;
import io.tidemark.cli.CommandResult;
import io.tidemark.server.ItemAndObjectStores;
import io.tidemark.server.LocalServer;
import io.tidemark.server.ServerOptions;
import io.tidemark.server.StorageBackend;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ServerWithoutGroupsIT {
    @Test
    void eachCommandForGroupsNamesTheMissingOption() throws Exception {
        ItemAndObjectStores stores =
                ItemAndObjectStores.open(new StorageBackend.Memory(), ProductionRuntimeEnvironment.create());
        ServerOptions onTable = ServerOptions.DEFAULT
                .withLocation(new StorageBackend.Endpoint(
                        URI.create("http://127.0.0.1:0"), "table", "bucket", Optional.empty()))
                .withPort(0)
                .withKafkaPort(0);
        try (LocalServer server = LocalServer.startOn(stores, onTable)) {
            String url = "--url=" + server.url();
            CommandResult.of("topics", "create", "orders", url);

            for (String line : List.of("list", "lag g", "describe g", "delete g", "seek g orders --to earliest")) {
                CommandResult result = CommandResult.of("groups", (line + " " + url).split(" "));

                assertThat(result.err()).as(line).contains("no consumer groups", "--advertise HOST:PORT");
                assertThat(result.status()).isEqualTo(1);
            }
        }
    }
}
