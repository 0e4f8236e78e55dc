package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Nightly;
import io.tidemark.cli.CommandResult;
import io.tidemark.ops.migration.ReleasedSample;
import io.tidemark.server.access.SecureServer;
import io.tidemark.server.http.SecureHttpClient;
import io.tidemark.store.aws.AwsSettings;
import io.tidemark.store.aws.AwsStores;
import io.tidemark.store.aws.AwsTestEndpoint;
import io.tidemark.store.aws.NeedsAws;
import io.tidemark.store.embedded.AllItems;
import io.tidemark.store.embedded.DirectoryContent;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts the server on the data of the releases, and on damaged data. */
class UpgradeIT {
    private static final String EVENTS = "/topics/shop.events/partitions/0/records?offset=3";

    @TempDir
    Path directory;

    @Test
    void serverConvertsADirectoryOfLayout1AndSaysSoOnce() throws Exception {
        Path data = ReleasedSample.killed(1, directory).data().toRealPath();
        for (int start = 0; start < 2; start++) {
            try (ServerProcess server = start("--data", data.toString())) {
                assertThat(new HttpApiClient(server.url()).get(EVENTS).body()).contains("large large");
                assertThat(server.errors().lines().filter(line -> line.contains("converting")))
                        .hasSize(1 - start)
                        .allMatch(line -> line.contains("from layout 1") && line.endsWith("before-upgrade"));
            }
        }
    }

    @Test
    @Nightly
    void serverKeepsTheGroupOffsetsOfLayout2() throws Exception {
        try (ServerProcess server =
                start("--data", ReleasedSample.stopped(2, directory).data().toString())) {
            assertThat(currentOffset(new HttpApiClient(server.url()), "billing"))
                    .isEqualTo(7);
        }
    }

    @Test
    @Nightly
    void serverKeepsTheGroupsAndTheReplicationFactorOfLayout3() throws Exception {
        try (ServerProcess server =
                start("--data", ReleasedSample.killed(3, directory).data().toString())) {
            HttpApiClient api = new HttpApiClient(server.url());

            assertThat(currentOffset(api, "billing")).isEqualTo(7);
            assertThat(currentOffset(api, "shipping")).isEqualTo(4);
            assertThat(api.get("/topics/consumed")
                            .json()
                            .path("replication_factor")
                            .asInt())
                    .isEqualTo(3);
            assertThat(server.errors()).doesNotContain("converting");
        }
    }

    @Test
    void usersOfLayout3LogInAndTheirAclsApply(@TempDir Path certificates) throws Exception {
        StorageBackend data = new StorageBackend.Directory(
                ReleasedSample.stopped(3, directory).data());
        try (SecureServer server = SecureServer.start(certificates, options -> options.withLocation(data))) {
            SecureHttpClient nobody = SecureHttpClient.of(server);
            SecureHttpClient shop = nobody.with("Authorization", SecureHttpClient.basic("shop", "password of shop"));
            SecureHttpClient admin = nobody.with("Authorization", SecureHttpClient.basic("admin", "password of admin"));

            assertThat(shop.get(EVENTS.substring(1)).body()).contains("large large");
            assertThat(shop.get("topics/shop.secrets/partitions/0/records?offset=0")
                            .statusCode())
                    .isEqualTo(403);
            assertThat(shop.get("topics/orders").statusCode()).isEqualTo(403);
            assertThat(admin.get("topics/orders").statusCode()).isEqualTo(200);
        }
    }

    @Test
    @Nightly
    void damagedObjectGivesStatus500WithTheNameOfItsFile() throws Exception {
        Path data = ReleasedSample.stopped(2, directory).data();
        DirectoryContent.of(data).withFlippedBit("packed/1", 500, 0).writeTo(data);
        try (ServerProcess server = start("--data", data.toString())) {
            HttpApiClient.StatusAndBody answer =
                    new HttpApiClient(server.url()).get("/topics/shop.events/partitions/0/records?offset=60");

            assertThat(answer.status()).isEqualTo(500);
            assertThat(answer.body()).contains("packed/1 is damaged", "Restore");
        }
    }

    @Test
    @Nightly
    void serverRefusesADamagedItemFile() throws Exception {
        Path data = ReleasedSample.killed(2, directory).data();
        DirectoryContent.of(data).withFlippedBit("items.mv.writes", 10_000, 0).writeTo(data);
        try (ServerProcess server = start("--data", data.toString())) {
            assertThat(server.status()).isEqualTo(1);
            assertThat(server.errors()).contains("items.mv.writes is damaged", "Restore");
        }
    }

    @Nested
    @NeedsAws
    @Nightly
    class OnAws {
        @Test
        void serverOnATableOfLayout1AsksForTheMigration() throws Exception {
            AwsSettings settings = AwsTestEndpoint.newStores();
            try (AwsStores stores = AwsTestEndpoint.open(settings)) {
                AllItems.in(ReleasedSample.stopped(1, directory).data())
                        .forEach((key, item) -> stores.items().put(key, item, List.of()));
            }
            String[] location = {
                "--table", settings.table(),
                "--bucket", settings.bucket(),
                "--region", settings.region().orElseThrow(),
                "--endpoint", settings.endpoint().orElseThrow().toString()
            };
            try (ServerProcess server = start(location)) {
                assertThat(server.status()).isEqualTo(1);
                assertThat(server.errors()).contains("run `tidemark migrate`");
            }

            assertThat(CommandResult.of("migrate", location).out()).startsWith("Migrated from layout 1 to layout 5");
            assertThat(CommandResult.of("migrate", location).out()).contains("nothing to do");
        }
    }

    private static long currentOffset(HttpApiClient api, String group) throws IOException, InterruptedException {
        HttpApiClient.StatusAndBody lags = api.get("/consumer-groups/" + group + "/lags");
        assertThat(lags.status()).as(lags.body()).isEqualTo(200);
        return lags.json().at("/data/0/current_offset").asLong();
    }

    private static ServerProcess start(String... location) throws IOException {
        return ServerProcess.start(Stream.concat(Stream.of("--port", "0", "--kafka-port", "0"), Stream.of(location))
                .toArray(String[]::new));
    }
}
