package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.store.ConditionWaiter;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

/** Reads consumer groups over HTTP, and moves their offsets. */
final class ConsumerGroupHttpIT {
    @Test
    void routeForConsumerGroupsDoesNotDeleteQueues() throws Exception {
        ServerOptions options =
                ServerOptions.DEFAULT.withPort(0).withKafkaPort(0).withLocation(new StorageBackend.Memory());
        try (LocalServer server = LocalServer.start(options)) {
            HttpApiClient api = new HttpApiClient(server.url());
            api.post("/topics", "{\"topic_name\":\"orders\"}");
            api.put("/topics/orders/queues/billing", "{}");

            assertThat(api.delete("/consumer-groups/billing").status()).isEqualTo(404);
            assertThat(api.get("/topics/orders/queues/billing").status()).isEqualTo(200);
        }
    }

    @Test
    void resettingGroupOffsetsToTimestampUpdatesLag() throws Exception {
        ServerOptions options =
                ServerOptions.DEFAULT.withPort(0).withKafkaPort(0).withLocation(new StorageBackend.Memory());
        try (LocalServer server = LocalServer.start(options.withWaitsForMembers(false))) {
            HttpApiClient api = new HttpApiClient(server.url());
            String address = server.kafkaAddress();
            assertThat(api.get("/consumer-groups").json().path("data")).isEmpty();
            try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                    Map.of("bootstrap.servers", address), new StringSerializer(), new StringSerializer())) {
                for (long i = 0; i < 10; i++) {
                    producer.send(new ProducerRecord<>("orders", 0, 1_700_000_000_000L + i * 1_000, "key", "v" + i))
                            .get();
                }
            }
            try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                    Map.of(
                            "bootstrap.servers",
                            address,
                            "group.id",
                            "shop",
                            "auto.offset.reset",
                            "earliest",
                            "enable.auto.commit",
                            false),
                    new StringDeserializer(),
                    new StringDeserializer())) {
                consumer.subscribe(List.of("orders"));
                ConditionWaiter.holds(
                        "records arrive",
                        () -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
                JsonNode unread =
                        api.get("/consumer-groups/shop/backlog").json().at("/data/0");
                assertThat(unread.path("current_offset").isNull()).isTrue();
                assertThat(unread.path("lag").asInt()).isEqualTo(10);
                assertThat(unread.path("consumer_id").asText())
                        .isEqualTo(consumer.groupMetadata().memberId());
                consumer.commitSync();

                JsonNode group = api.get("/consumer-groups/shop").json();
                assertThat(group.path("state").asText()).isEqualTo("STABLE");
                assertThat(api.get("/consumer-groups/shop/consumers").json().at("/data/0/assignments/0/topic_name"))
                        .hasToString("\"orders\"");
                assertThat(group.path("cluster_id").asText()).isEqualTo("local");
                assertThat(api.get("/consumer-groups/shop/lag-summary")
                                .json()
                                .path("max_lag_consumer_id")
                                .asText())
                        .isEqualTo(consumer.groupMetadata().memberId());
                assertThat(api.get("/consumer-groups/shop/consumers/nobody").status())
                        .isEqualTo(404);
                assertThat(api.get("/consumer-groups/shop/lags/orders/partitions/1")
                                .status())
                        .isEqualTo(404);
                assertLinksWork(api);
                assertThat(reset(api).status()).isEqualTo(409);
            }

            HttpApiClient.StatusAndBody moved = reset(api);
            assertThat(moved.status()).as(moved.body()).isEqualTo(200);
            assertThat(moved.json().at("/data/0/offset").asInt()).isEqualTo(4);
            JsonNode lags = api.get("/consumer-groups/shop/lags").json();
            assertThat(lags.at("/data/0/current_offset").asInt()).isEqualTo(4);
            assertThat(lags.at("/data/0/lag").asInt()).isEqualTo(6);
            JsonNode summary = api.get("/consumer-groups/shop/lag-summary").json();
            assertThat(summary.path("total_lag").asInt()).isEqualTo(6);
            String future =
                    "{\"topic_name\":\"orders\",\"partition_id\":%d,\"timestamp\":\"2100-01-01T00:00:00Z\",\"allow\":[\"skip_records\"]}";
            assertThat(api.post(
                                    "/consumer-groups/shop/offsets:reset",
                                    future.formatted(0).replace("\"skip_records\"", ""))
                            .body())
                    .contains("CONSENT_NEEDED", "skips 6 unprocessed records");
            JsonNode atTheEnd = api.post("/consumer-groups/shop/offsets:reset", future.formatted(0))
                    .json();
            assertThat(atTheEnd.at("/data/0/offset").asInt()).isEqualTo(10);
            String micros = "{\"topic_name\":\"orders\",\"timestamp\":1779292800000000}";
            assertThat(api.post("/consumer-groups/shop/offsets:reset", micros)
                            .json()
                            .path("message")
                            .asText())
                    .contains("microseconds");
            assertThat(api.post("/consumer-groups/shop/offsets:reset", future.formatted(99))
                            .status())
                    .isEqualTo(404);
            assertThat(api.post("/consumer-groups/shop/offsets:reset", "{\"topic_name\":\"%\",\"timestamp\":0}")
                            .status())
                    .isEqualTo(400);
            assertThat(api.get("/consumer-groups/none").status()).isEqualTo(404);
            String entry = "{\"partition_id\":0,\"offset\":1}";
            String listed = "{\"topic_name\":\"orders\",%s\"partitions\":[%s]}";
            assertThat(Stream.of(
                            listed.formatted("", entry),
                            listed.formatted("", entry + "," + entry),
                            listed.formatted("\"timestamp\":\"0\",", entry)))
                    .map(body -> api.post("/consumer-groups/shop/offsets:reset", body)
                            .status())
                    .containsExactly(200, 400, 400);
            assertThat(api.post("/consumer-groups/shop/offsets:reset", "{\"topic_name\":\"orders\"}")
                            .status())
                    .isEqualTo(400);
        }
    }

    /** Follows all links from the cluster. Only those that the API description names may lead nowhere. */
    private static void assertLinksWork(HttpApiClient api) throws Exception {
        Set<String> seen = new HashSet<>(Set.of(""));
        Deque<String> open = new ArrayDeque<>(seen);
        Set<String> kinds = new HashSet<>();
        while (!open.isEmpty()) {
            String path = open.remove();
            HttpApiClient.StatusAndBody answer = api.get(path);
            boolean isAbsent = path.matches(".*/(acls|brokers(/\\d+)?|broker-configs|replicas|reassignment)");
            assertThat(answer.status()).as(path).isEqualTo(isAbsent ? 404 : 200);
            kinds.add(answer.json().path("kind").asText());
            for (String field : List.of("self", "related")) {
                answer.json().findValuesAsText(field).stream()
                        .map(link -> link.substring("/v3/clusters/local".length()))
                        .filter(link -> !link.contains("__consumer_offsets"))
                        .filter(seen::add)
                        .forEach(open::add);
            }
        }
        assertThat(kinds)
                .contains(
                        "KafkaPartition",
                        "KafkaTopicConfig",
                        "KafkaConsumer",
                        "KafkaConsumerLag",
                        "KafkaConsumerGroupLagSummary");
    }

    private static HttpApiClient.StatusAndBody reset(HttpApiClient api) throws Exception {
        return api.post(
                "/consumer-groups/shop/offsets:reset",
                "{\"topic_name\":\"orders\",\"timestamp\":\"2023-11-14T22:13:24Z\"}");
    }
}
