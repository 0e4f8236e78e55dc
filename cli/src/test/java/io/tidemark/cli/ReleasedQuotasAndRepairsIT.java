package io.tidemark.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.ops.migration.ReleasedSample;
import io.tidemark.server.LocalServer;
import io.tidemark.server.ServerOptions;
import io.tidemark.server.StartupException;
import io.tidemark.server.StorageBackend;
import io.tidemark.store.ConditionWaiter;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Goes on with the quotas and the repairs of tables of release 0.6.0. See {@code WriteRelease060}. */
@Exhaustive
final class ReleasedQuotasAndRepairsIT {
    private static final String REPAIRED = """
            [{"name":"_file_","type":"string"},{"name":"opens","type":"string"}],"repairing":false,"refused_columns":[]""";

    private final Path data;

    @AutoClose
    private LocalServer server;

    ReleasedQuotasAndRepairsIT(@TempDir Path directory) throws IOException, StartupException {
        data = ReleasedSample.ofRelease("0.6.0", directory).killed().data();
        server = start(Optional.empty());
    }

    @Test
    void quotasKeepTheirEntitiesAndRates() {
        assertThat(run("quotas list").lines())
                .satisfiesExactlyInAnyOrder(
                        user -> assertThat(user)
                                .contains("\"shop\"", "\"producer_byte_rate\":1000000")
                                .doesNotContain("import"),
                        client -> assertThat(client)
                                .contains(
                                        "\"shop\"",
                                        "\"import\"",
                                        "\"producer_byte_rate\":200000",
                                        "\"consumer_byte_rate\":300000"));
    }

    @Test
    void dueRepairIsDoneAndBothTablesTakeNewRecords() throws StartupException {
        assertThat(run("tables describe repairing"))
                .contains("\"repairing\":true", "{\"name\":\"opens\",\"reason\"", "{\"name\":\"_file\",\"reason\"");
        assertThat(run("tables describe repaired")).contains(REPAIRED);
        server.close();
        server = start(Optional.of(Duration.ofSeconds(1)));

        for (String topic : new String[] {"repairing", "repaired"}) {
            run("write " + topic + " {\"id\":3}");
            run("tables wait " + topic + " --timeout 2m");

            assertThat(ConditionWaiter.until(
                            () -> run("tables describe " + topic), table -> table.contains("\"repairing\":false")))
                    .contains(REPAIRED, "\"next_offsets\":[3]", "\"missed_offsets\":0", "\"last_error\":\"\"");
        }
    }

    private LocalServer start(Optional<Duration> maintenance) throws StartupException {
        return LocalServer.start(ServerOptions.DEFAULT
                .withPort(0)
                .withKafkaPort(0)
                .withMaintenanceInterval(maintenance)
                .withLocation(new StorageBackend.Directory(data)));
    }

    private String run(String words) {
        String[] all = words.split(" ");
        CommandResult result = CommandResult.of(
                all[0],
                Stream.concat(Stream.of(all).skip(1), Stream.of("--url=" + server.url()))
                        .toArray(String[]::new));
        assertThat(result.status()).as("%s: %s", words, result.err()).isZero();
        return result.out();
    }
}
