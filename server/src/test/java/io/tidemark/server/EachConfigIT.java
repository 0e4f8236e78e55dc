package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.common.ResultOrError;
import io.tidemark.queue.group.GroupConfigKey;
import io.tidemark.queue.group.GroupConfigs;
import io.tidemark.topic.ConfigType;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicConfigKey;
import io.tidemark.topic.TopicConfigKeys;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Sets every config that is defined, and reads it back through both ports. */
final class EachConfigIT {
    /** Each config gets the first of these values that is valid and is not its default. */
    private static final List<String> VALUES = List.of(
            "7000000",
            "7000",
            "700",
            "7",
            "2",
            "0.25",
            "true",
            "false",
            "compact",
            "gzip",
            "zstd",
            "LogAppendTime",
            "0:1",
            "id long",
            "dlq.orders",
            "earliest",
            "read_committed");

    private static LocalServer server;
    private static HttpApiClient http;
    private static Admin admin;

    @BeforeAll
    static void start() throws StartupException {
        server = LocalServer.start(ServerOptions.DEFAULT
                .withLocation(new StorageBackend.Memory())
                .withPort(0)
                .withKafkaPort(0));
        http = new HttpApiClient(server.url());
        admin = Admin.create(Map.of("bootstrap.servers", server.kafkaAddress()));
    }

    @AfterAll
    static void stop() {
        admin.close();
        server.close();
    }

    @Test
    void eachTopicConfigThatIsSetComesBackOnBothPorts() throws Exception {
        for (TopicConfigKey key : TopicConfigKeys.all()) {
            String topic = key.name();
            http.post("/topics", "{\"topic_name\":\"" + topic + "\"}");
            // This config allows only its default.
            String value = key.name().equals("remote.storage.enable")
                    ? key.defaultValue()
                    : otherValue(key.name(), key.type(), key.defaultValue(), TopicConfig::of);

            ConfigEntry entry = setAndRead(ConfigResource.Type.TOPIC, "/topics/", topic, value);

            assertTypeAndText(entry, LogConfig.configKeys(), key.description());
        }
    }

    @Test
    void eachGroupConfigThatIsSetComesBackOnBothPorts() throws Exception {
        for (GroupConfigKey key : GroupConfigKey.values()) {
            String value = otherValue(key.configName(), key.type(), key.defaultValue(), GroupConfigs::of);

            ConfigEntry entry = setAndRead(ConfigResource.Type.GROUP, "/groups/", key.configName(), value);

            assertTypeAndText(
                    entry, org.apache.kafka.coordinator.group.GroupConfig.CONFIG_DEF.configKeys(), key.description());
        }
    }

    private static String otherValue(
            String name, ConfigType type, String usual, Function<Map<String, String>, ResultOrError<?>> parser) {
        if (type.equals(new ConfigType.Choice(List.of(usual)))) {
            // The config has no other value.
            return usual;
        }
        return VALUES.stream()
                .flatMap(value -> type.normalized(value).stream())
                .filter(value ->
                        !value.equals(usual) && parser.apply(Map.of(name, value)) instanceof ResultOrError.Success)
                .findFirst()
                .orElseThrow(() -> new AssertionError("Add a value for " + name + " to this test."));
    }

    /** The topic or group has the name of the config. */
    private static ConfigEntry setAndRead(ConfigResource.Type type, String path, String name, String value)
            throws Exception {
        ConfigResource resource = new ConfigResource(type, name);
        AlterConfigOp set = new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(resource, List.of(set))).all().get();

        assertThat(http.get(path + name + "/configs").json().path("data"))
                .filteredOn(config -> !config.path("is_default").asBoolean())
                .extracting((JsonNode config) -> config.path("name").asText() + "="
                        + config.path("value").asText())
                .containsExactly(name + "=" + value);
        DescribeConfigsOptions all =
                new DescribeConfigsOptions().includeDocumentation(true).includeSynonyms(true);
        Map<ConfigResource, Config> described =
                admin.describeConfigs(List.of(resource), all).all().get();
        ConfigEntry entry = Objects.requireNonNull(described.get(resource)).get(name);
        assertThat(entry.value()).as(name).isEqualTo(value);
        assertThat(entry.source().name()).as(name).isEqualTo("DYNAMIC_" + type + "_CONFIG");
        return entry;
    }

    private static void assertTypeAndText(
            ConfigEntry entry, Map<String, ConfigDef.ConfigKey> ofKafka, Optional<String> description) {
        ConfigDef.Type type = ConfigDef.Type.valueOf(entry.type().name());
        if (description.isPresent()) {
            assertThat(entry.documentation()).isEqualTo(description.get());
            assertThat(ConfigDef.convertToString(ConfigDef.parseType(entry.name(), entry.value(), type), type))
                    .isEqualTo(entry.value());
            assertThat(type == ConfigDef.Type.STRING)
                    .as("%s is a text", entry.name())
                    .isEqualTo(!entry.value().matches("\\d+|true|false"));
        } else {
            ConfigDef.ConfigKey key = Objects.requireNonNull(ofKafka.get(entry.name()));
            assertThat(entry.documentation()).isEqualTo(key.documentation);
            assertThat(type).as(entry.name()).isEqualTo(key.type);
        }
    }
}
