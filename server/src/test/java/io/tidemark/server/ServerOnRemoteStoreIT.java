package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.InterceptedObjectStore;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.TopicConfig;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;

/** On S3, the defaults for new topics include a config that Kafka's brokers do not have. */
final class ServerOnRemoteStoreIT {
    @Test
    void serverStartsAndCompressesTheTopicsOfBothApis() throws Exception {
        try (LocalServer server = startOnRemoteStore();
                Admin admin = Admin.create(Map.of("bootstrap.servers", server.kafkaAddress()))) {
            HttpApiClient http = new HttpApiClient(server.url());
            ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, "1");

            http.post("/topics", "{\"topic_name\":\"http\"}");
            admin.createTopics(List.of(new NewTopic("kafka", 1, (short) 1)))
                    .all()
                    .get();

            for (String topic : List.of("http", "kafka")) {
                String path = "/topics/" + topic + "/configs/" + TopicConfig.SEGMENT_COMPRESSION;
                assertThat(http.get(path).json().path("value").asText())
                        .as(topic)
                        .isEqualTo("zstd");
            }
            assertThat(admin.describeConfigs(List.of(broker)).all().get().values())
                    .flatExtracting(Config::entries)
                    .extracting(ConfigEntry::name)
                    .contains("num.partitions")
                    .doesNotContain(TopicConfig.SEGMENT_COMPRESSION);
        }
    }

    /** The interceptor makes the objects count as remote. */
    private static LocalServer startOnRemoteStore() throws StartupException {
        EmbeddedStore store = EmbeddedStore.inMemory();
        ItemAndObjectStores stores = new ItemAndObjectStores(
                new InterceptedObjectStore(store.objects(), new FaultInjector()),
                store.items(),
                Optional.empty(),
                store::close);
        return LocalServer.startOn(
                stores, ServerOptions.DEFAULT.withPort(0).withKafkaPort(0).withLocation(new StorageBackend.Memory()));
    }
}
