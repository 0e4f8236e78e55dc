package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.admin.TopicAdmin;
import io.tidemark.layout.TopicItem;
import io.tidemark.server.kafka.network.NetworkLimits;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.topic.TopicName;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterConfigsRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Changes the configs of a topic with Kafka's protocol. */
final class AlterConfigsIT {
    private static final ConfigResource TOPIC = new ConfigResource(ConfigResource.Type.TOPIC, "orders");
    private static final String POLICY = "cleanup.policy";

    private final FaultInjector faults = new FaultInjector();
    private final TestServer server = new TestServer(NetworkLimits.DEFAULT, faults);
    private final Admin admin = server.admin();

    @AfterEach
    void stop() {
        admin.close();
        server.close();
    }

    @Test
    void incrementalAlterConfigsLeavesOtherConfigsUnchanged() throws Exception {
        create(Map.of("retention.ms", "5000"));

        alter(OpType.SET, "segment.ms", "7000");
        alter(OpType.APPEND, POLICY, "compact");
        assertThat(overrides())
                .isEqualTo(Map.of("retention.ms", "5000", "segment.ms", "7000", POLICY, "delete,compact"));

        alter(OpType.SUBTRACT, POLICY, "delete");
        alter(OpType.DELETE, "retention.ms", "");
        assertThatThrownBy(() -> alter(OpType.SET, "segment.ms", "soon"))
                .hasCauseInstanceOf(InvalidConfigurationException.class);
        assertThat(overrides()).isEqualTo(Map.of("segment.ms", "7000", POLICY, "compact"));
    }

    @Test
    void tableConfigsAreDescribedAndColumnsCanOnlyBeAdded() throws Exception {
        create(Map.of("tidemark.table.enable", "true", "tidemark.table.columns", "id long"));

        alter(OpType.SET, "tidemark.table.columns", "id long,price decimal(9,2)");
        for (String refused : List.of("id string", "id long, price decimal(9,2), x")) {
            assertThatThrownBy(() -> alter(OpType.SET, "tidemark.table.columns", refused))
                    .hasCauseInstanceOf(InvalidConfigurationException.class);
        }

        assertThat(overrides())
                .isEqualTo(Map.of(
                        "tidemark.table.enable", "true", "tidemark.table.columns", "id long, price decimal(9,2)"));
    }

    @Test
    void appendingToAListConfigKeepsAConcurrentlyAddedValue() throws Exception {
        create(Map.of(POLICY, ""));
        TopicAdmin other = server.process().topics();
        List<TopicConfigChange> changes = List.of(TopicConfigChange.set(POLICY, "delete"));
        faults.beforeFirst(
                call -> call.kind() == StoreCall.CallType.UPDATE,
                () -> other.alterConfigs(new TopicName(TOPIC.name()), changes));

        alter(OpType.APPEND, POLICY, "compact");

        assertThat(overrides()).isEqualTo(Map.of(POLICY, "delete,compact"));
    }

    @Test
    void alterConfigsReplacesAllConfigsUnlessValidateOnlyIsSet() throws Exception {
        create(Map.of("retention.ms", "5000"));

        replace("segment.ms", "7000", true);
        assertThat(overrides()).isEqualTo(Map.of("retention.ms", "5000"));

        replace("segment.ms", "7000", false);
        assertThat(overrides()).isEqualTo(Map.of("segment.ms", "7000"));
    }

    @Test
    void configOfALaterReleaseIsNotListedAndSurvivesAlterConfigs() throws Exception {
        create(Map.of());
        TopicName name = new TopicName(TOPIC.name());
        ItemValue configs = new ItemValue.Dictionary(Map.of("tidemark.later", ItemValue.of("on")));
        server.items()
                .update(
                        TopicItem.key(name),
                        ItemUpdate.builder().set(TopicItem.CONFIGS, configs).build());

        replace("tidemark.commit.immediate", "true", false);

        assertThat(admin.listTopics().names().get()).contains(TOPIC.name());
        assertThat(overrides()).isEqualTo(Map.of("tidemark.commit.immediate", "true"));
        assertThat(TestEnvironment.value(server.process().topics().describe(name))
                        .config()
                        .overrides())
                .containsEntry("tidemark.later", "on");
    }

    private void create(Map<String, String> configs) throws Exception {
        NewTopic topic = new NewTopic(TOPIC.name(), 1, (short) 1).configs(configs);
        admin.createTopics(List.of(topic)).all().get();
    }

    private void alter(OpType operation, String name, String value) throws Exception {
        AlterConfigOp change = new AlterConfigOp(new ConfigEntry(name, value), operation);
        admin.incrementalAlterConfigs(Map.of(TOPIC, List.of(change))).all().get();
    }

    /**
     * Replaces all configs of the topic by sending a legacy AlterConfigs request. Uses a raw client, because Kafka's
     * admin client now supports only IncrementalAlterConfigs.
     */
    private void replace(String name, String value, boolean validateOnly) throws IOException {
        AlterConfigsRequest.Config config =
                new AlterConfigsRequest.Config(List.of(new AlterConfigsRequest.ConfigEntry(name, value)));
        AlterConfigsRequest request = new AlterConfigsRequest.Builder(Map.of(TOPIC, config), validateOnly).build();
        try (RawClient client = new RawClient(server.port())) {
            assertThat(client.call(request).errorCounts()).containsOnlyKeys(Errors.NONE);
        }
    }

    private Map<String, String> overrides() throws Exception {
        return admin.describeConfigs(List.of(TOPIC)).all().get().values().stream()
                .flatMap(config -> config.entries().stream())
                .filter(entry -> entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
                .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value));
    }
}
