package io.tidemark.cli.manage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpServer;
import io.tidemark.api.suite.OpenApiChecker;
import io.tidemark.cli.CommandResult;
import io.tidemark.server.LocalServer;
import io.tidemark.server.ServerOptions;
import io.tidemark.server.StorageBackend;
import io.tidemark.server.cost.CostRoute;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

final class CostCommandIT {
    private static final ObjectMapper JSON = new ObjectMapper();

    @Test
    void localServerNamesItsEarlyClientAsTextAndSaysThatNothingIsBilled() throws Exception {
        String clientId = "red" + (char) 27 + "[31m\nid";
        try (LocalServer server = LocalServer.start(ServerOptions.DEFAULT
                .withLocation(new StorageBackend.Memory())
                .withPort(0)
                .withKafkaPort(0)
                .withCommitInterval(Duration.ofMillis(250)))) {
            String url = "--url=" + server.url();
            assertThat(CommandResult.of("topics", "create", "orders", "tidemark.commit.immediate=true", url)
                            .status())
                    .isZero();
            Map<String, Object> configs = Map.of("bootstrap.servers", server.kafkaAddress(), "client.id", clientId);
            try (KafkaProducer<String, String> producer =
                    new KafkaProducer<>(configs, new StringSerializer(), new StringSerializer())) {
                producer.send(new ProducerRecord<>("orders", "value")).get();
            }

            String piped = CommandResult.of("cost", url).out();
            String table = CommandResult.of("cost", url, "--format=table").out();

            assertThat(piped).hasLineCount(1);
            JsonNode cost = JSON.readTree(piped);
            assertThat(new OpenApiChecker().answerErrors("getCost", 200, "application/json", List.of(cost)))
                    .isEmpty();
            assertThat(cost.at("/clients/0/client_id").asText()).isEqualTo(clientId);
            assertThat(table)
                    .containsPattern("head updates for batches +[0-9.]+ +[0-9.]+\n")
                    .contains("you pay nothing")
                    .contains("red\\u001b[31m\\nid  127.0.0.1  immediate  1 ")
                    .doesNotContain("table_capacity");
        }
    }

    @Test
    void terminalShowsTheBillTheCapacityAndTheClients() throws IOException {
        assertThat(answered(200, twoServers().toString()).out()).isEqualTo("""
                CAUSE                       DOLLARS A MONTH  AT THE LATEST RATE
                seals                                 59.13               44.35
                uploads to the bucket                 26.28               26.28
                polls of waiting consumers             1.31                1.31
                total                                 86.72               71.94
                These are on-demand list prices. They exclude servers, storage, traffic and the functions' requests.

                SERVER  DOLLARS A MONTH  MEASURED FOR  PEAK WRITE UNITS  PEAK READ UNITS
                a:9092            60.77  2 minutes     30                0
                b:9092            25.95  2 minutes     15                4

                Provisioned capacity saves $29.12 a month: it costs $31.32 instead of $60.44. In the Terraform module:
                  table_capacity = { write_units = 60, read_units = 30 }
                If the functions serve HTTP requests or subscriptions, add the capacity units that they use.
                A server has measured for less than a day, so it may have missed your peak.

                These clients cause the most early flushes. Each early flush adds writes.
                CLIENT   ADDRESS    CAUSE   REQUESTS  LAST REQUEST          SLOWED BY CEILING
                billing  127.0.0.1  prompt  2         2026-05-20T12:01:00Z  yes
                prompt: the client waits for each response before it sends the next request.

                A cap on early flushes would save about $20.94 a month: set --max-early-flushes 0, or server.max_early_flushes in the module.
                The slowed clients would then get responses only once per commit interval.
                """);
    }

    @Test
    void capacityThatSavesLittleIsNotAdvised() throws IOException {
        ObjectNode cost = twoServers();
        cost.withObject("/capacity").put("saved_dollars_per_month", 4.99);

        assertThat(answered(200, cost.toString()).out())
                .contains("Keep on-demand capacity")
                .doesNotContain("table_capacity");
    }

    @Test
    void missingServerIsNamed() throws IOException {
        ObjectNode cost = twoServers().putNull("capacity");
        cost.withArray("missing_servers").add("old:9092");

        assertThat(answered(200, cost.toString()).out())
                .contains("The total excludes old:9092")
                .doesNotContain("table_capacity");
    }

    @Test
    void hostWithoutTheRouteFailsWithTheReason() throws IOException {
        CommandResult result = answered(404, "{\"message\":\"Not Found\"}");

        assertThat(result.status()).isEqualTo(1);
        assertThat(result.err()).contains("Only a server reports its cost").hasLineCount(1);
    }

    /** Returns the answer that {@code CostRouteTest} expects from two servers. */
    private static ObjectNode twoServers() throws IOException {
        try (InputStream file = CostRoute.class.getResourceAsStream("two-servers.json")) {
            return (ObjectNode) JSON.readTree(file);
        }
    }

    /** Runs the command as on a terminal, against a host that gives this answer. */
    private static CommandResult answered(int status, String body) throws IOException {
        HttpServer host = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        host.createContext("/v3/clusters/local/cost", exchange -> {
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(body.getBytes(UTF_8));
            exchange.close();
        });
        host.start();
        try {
            return CommandResult.of(
                    "cost",
                    "--format=table",
                    "--url=http://127.0.0.1:" + host.getAddress().getPort() + "/v3/clusters/local");
        } finally {
            host.stop(0);
        }
    }
}
