package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Nightly;
import io.tidemark.store.ConditionWaiter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.connect.cli.ConnectDistributed;
import org.apache.kafka.connect.runtime.Connect;
import org.apache.kafka.connect.runtime.distributed.DistributedHerder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests Kafka Connect in distributed mode, with its config, offset and status topics in Tidemark. */
@Nightly
@Tag("kafka")
final class KafkaConnectIT {
    private static final String CONNECTOR = """
        {"connector.class":"FileStreamSource","tasks.max":"1","file":"%s","topic":"lines"}""";

    @TempDir
    private Path directory;

    @Test
    void connectorResumesFromItsLastPositionAfterWorkerRestart() throws Exception {
        Path file = Files.writeString(directory.resolve("lines.txt"), "one\ntwo\n");
        try (TestServer server = new TestServer();
                KafkaConsumer<String, String> reader = server.consumer(Map.of(
                        "group.id", "reader", "auto.offset.reset", "earliest", "isolation.level", "read_committed"))) {
            reader.subscribe(Set.of("lines"));
            List<String> lines = new ArrayList<>();
            Connect<DistributedHerder> worker = start(server);
            create(worker, file);
            read(reader, lines, 2);
            stop(worker);

            Files.writeString(file, "three\nfour\n", StandardOpenOption.APPEND);
            Connect<DistributedHerder> restarted = start(server);
            read(reader, lines, 4);
            stop(restarted);

            assertThat(lines).containsExactly("one", "two", "three", "four");
            // Compaction limits these topics, so the default retention does not concern them.
            assertThat(server.process().topics().all())
                    .filteredOn(topic -> topic.name().value().startsWith("connect-"))
                    .hasSize(3)
                    .allMatch(topic -> topic.config().isCompacted());
        }
    }

    private static Connect<DistributedHerder> start(TestServer server) {
        return new ConnectDistributed()
                .startConnect(Map.ofEntries(
                        Map.entry("bootstrap.servers", server.bootstrapServers()),
                        Map.entry("group.id", "connect"),
                        Map.entry("listeners", "http://127.0.0.1:0"),
                        Map.entry("plugin.discovery", "service_load"),
                        Map.entry("exactly.once.source.support", "enabled"),
                        Map.entry("key.converter", "org.apache.kafka.connect.storage.StringConverter"),
                        Map.entry("value.converter", "org.apache.kafka.connect.storage.StringConverter"),
                        Map.entry("config.storage.topic", "connect-configs"),
                        Map.entry("config.storage.replication.factor", "1"),
                        Map.entry("offset.storage.topic", "connect-offsets"),
                        Map.entry("offset.storage.replication.factor", "1"),
                        Map.entry("status.storage.topic", "connect-status"),
                        Map.entry("status.storage.replication.factor", "1")));
    }

    /** Creates the connector. Retries, because the Connect worker may still be joining its group. */
    private static void create(Connect<DistributedHerder> worker, Path file) {
        URI connector = worker.rest().advertisedUrl().resolve("/connectors/file/config");
        HttpRequest request = HttpRequest.newBuilder(connector)
                .header("Content-Type", "application/json")
                .PUT(HttpRequest.BodyPublishers.ofString(CONNECTOR.formatted(file)))
                .build();
        HttpClient client = HttpClient.newHttpClient();
        ConditionWaiter.until(
                () -> client.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                        .join()
                        .statusCode(),
                status -> status == 201);
    }

    private static void read(KafkaConsumer<String, String> reader, List<String> lines, int count) {
        ConditionWaiter.holds(count + " lines", () -> {
            reader.poll(Duration.ofMillis(100)).forEach(record -> lines.add(record.value()));
            return lines.size() >= count;
        });
    }

    private static void stop(Connect<DistributedHerder> worker) {
        worker.stop();
        worker.awaitStop();
    }
}
