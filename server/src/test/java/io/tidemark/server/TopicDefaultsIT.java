package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.topic.TopicDefaults;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The options for new topics apply to both ports, and never to a topic that exists. */
final class TopicDefaultsIT {
    private static final String YEAR_MS = "31536000000";

    @TempDir
    Path data;

    @Test
    void newTopicsKeepTheDefaultsOfTheirCreation() throws Exception {
        try (LocalServer server = LocalServer.start(
                        options().withTopicDefaults(new TopicDefaults(3, Map.of("retention.ms", YEAR_MS))));
                Admin admin = admin(server)) {
            new HttpApiClient(server.url()).post("/topics", "{\"topic_name\":\"http\"}");
            admin.createTopics(List.of(new NewTopic("kafka", Optional.empty(), Optional.empty())
                            .configs(Map.of("retention.ms", "5"))))
                    .all()
                    .get();

            assertThat(admin.describeTopics(List.of("http", "kafka"))
                            .allTopicNames()
                            .get()
                            .values())
                    .allSatisfy(topic -> assertThat(topic.partitions()).hasSize(3));
            assertThat(config(admin, ConfigResource.Type.BROKER, "1", "num.partitions")
                            .value())
                    .isEqualTo("3");
            assertThat(config(admin, ConfigResource.Type.BROKER, "1", "log.retention.ms")
                            .value())
                    .isEqualTo(YEAR_MS);
        }
        try (LocalServer server = LocalServer.start(options());
                Admin admin = admin(server)) {
            AlterConfigOp reset = new AlterConfigOp(new ConfigEntry("retention.ms", ""), AlterConfigOp.OpType.DELETE);
            admin.incrementalAlterConfigs(
                            Map.of(new ConfigResource(ConfigResource.Type.TOPIC, "kafka"), List.of(reset)))
                    .all()
                    .get();

            for (String topic : List.of("http", "kafka")) {
                // A tool that reconciles would remove an override that it has not set.
                assertThat(config(admin, ConfigResource.Type.TOPIC, topic, "retention.ms"))
                        .returns(YEAR_MS, ConfigEntry::value)
                        .returns(ConfigEntry.ConfigSource.STATIC_BROKER_CONFIG, ConfigEntry::source);
            }
        }
    }

    @Test
    void withoutAnOptionEachWayOfCreationGivesUnlimitedRetention() throws Exception {
        try (LocalServer server = LocalServer.start(options());
                Admin admin = admin(server)) {
            for (String topic : createInEachWay(server, admin)) {
                assertThat(config(admin, ConfigResource.Type.TOPIC, topic, "retention.ms")
                                .value())
                        .as(topic)
                        .isEqualTo("-1");
            }
            assertThat(config(admin, ConfigResource.Type.BROKER, "1", "log.retention.ms")
                            .value())
                    .isEqualTo("-1");
        }
    }

    @Test
    void topicsWithTheDefaultOfABrokerKeepItAfterARestartWithoutTheOption() throws Exception {
        List<String> topics;
        try (LocalServer server = LocalServer.start(options().withTopicDefaults(TopicDefaults.KAFKA));
                Admin admin = admin(server)) {
            topics = createInEachWay(server, admin);
        }
        try (LocalServer server = LocalServer.start(options());
                Admin admin = admin(server)) {
            for (String topic : topics) {
                assertThat(config(admin, ConfigResource.Type.TOPIC, topic, "retention.ms"))
                        .as(topic)
                        .returns("604800000", ConfigEntry::value)
                        .returns(ConfigEntry.ConfigSource.DEFAULT_CONFIG, ConfigEntry::source);
            }
        }
    }

    private static List<String> createInEachWay(LocalServer server, Admin admin) throws Exception {
        new HttpApiClient(server.url()).post("/topics", "{\"topic_name\":\"http\"}");
        admin.createTopics(List.of(new NewTopic("kafka", 1, (short) 1))).all().get();
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", server.kafkaAddress()),
                new StringSerializer(),
                new StringSerializer())) {
            producer.partitionsFor("automatic");
        }
        return List.of("http", "kafka", "automatic");
    }

    @Test
    void synonymOverHttpIsTheDefaultOfTheTopic() throws Exception {
        try (LocalServer server =
                LocalServer.start(options().withTopicDefaults(new TopicDefaults(1, Map.of("retention.ms", YEAR_MS))))) {
            HttpApiClient http = new HttpApiClient(server.url());
            http.post("/topics", "{\"topic_name\":\"a\",\"configs\":[{\"name\":\"retention.ms\",\"value\":\"5\"}]}");

            assertThat(http.get("/topics/a/configs/retention.ms")
                            .json()
                            .path("synonyms")
                            .findValuesAsText("value"))
                    .containsExactly("5", YEAR_MS);
        }
    }

    private ServerOptions options() {
        return ServerOptions.DEFAULT.withPort(0).withKafkaPort(0).withLocation(new StorageBackend.Directory(data));
    }

    private static Admin admin(LocalServer server) {
        return Admin.create(Map.of("bootstrap.servers", server.kafkaAddress()));
    }

    private static ConfigEntry config(Admin admin, ConfigResource.Type type, String name, String config)
            throws Exception {
        return admin.describeConfigs(List.of(new ConfigResource(type, name)))
                .all()
                .get()
                .values()
                .iterator()
                .next()
                .get(config);
    }
}
