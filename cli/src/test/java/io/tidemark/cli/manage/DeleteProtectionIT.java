package io.tidemark.cli.manage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.cli.CommandResult;
import io.tidemark.server.LocalServer;
import io.tidemark.server.ServerOptions;
import io.tidemark.server.StorageBackend;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DeleteProtectionIT {
    private static final String CONFIG = "tidemark.delete.protection";

    @Test
    void declaredProtectionHoldsOnBothPortsUntilItIsSwitchedOff(@TempDir Path folder) throws Exception {
        Path declared = Files.writeString(
                folder.resolve("topics.json"), "{\"topics\":{\"orders\":{\"configs\":{\"" + CONFIG + "\":\"true\"}}}}");
        try (LocalServer server = LocalServer.start(ServerOptions.DEFAULT
                        .withLocation(new StorageBackend.Memory())
                        .withPort(0)
                        .withKafkaPort(0));
                Admin admin = Admin.create(Map.of("bootstrap.servers", server.kafkaAddress()))) {
            String url = "--url=" + server.url();
            assertThat(CommandResult.of("apply", declared.toString(), url).status())
                    .isZero();
            Uuid id = admin.listTopics().listings().get().iterator().next().topicId();

            CommandResult refused = CommandResult.of("topics", "delete", "orders", "--yes", url);
            assertThat(refused.status()).isOne();
            assertThat(refused.err()).contains(CONFIG + "=false");
            for (TopicCollection topics :
                    List.of(TopicCollection.ofTopicNames(List.of("orders")), TopicCollection.ofTopicIds(List.of(id)))) {
                assertThatThrownBy(() -> admin.deleteTopics(topics).all().get())
                        .hasCauseInstanceOf(PolicyViolationException.class)
                        .hasMessageContaining(CONFIG);
            }
            assertThat(admin.describeConfigs(List.of(new ConfigResource(ConfigResource.Type.TOPIC, "orders")))
                            .all()
                            .get()
                            .values())
                    .extracting(configs -> configs.get(CONFIG).value())
                    .containsExactly("true");

            CommandResult.of("topics", "configure", "orders", CONFIG + "=false", url);
            assertThat(CommandResult.of("topics", "delete", "orders", url).status())
                    .isZero();
        }
    }
}
