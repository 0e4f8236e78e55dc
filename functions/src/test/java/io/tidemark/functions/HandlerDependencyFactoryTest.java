package io.tidemark.functions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.admin.NewTopic;
import io.tidemark.api.HandlerDependencies;
import io.tidemark.common.ResultOrError;
import io.tidemark.delivery.SubscriptionRequest;
import io.tidemark.layout.StoreLayout;
import io.tidemark.store.embedded.EmbeddedStore;
import io.tidemark.topic.TopicName;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HandlerDependencyFactoryTest {
    @TempDir
    private Path directory;

    @Test
    void localDataDirectoryCanBeOpenedAgainAfterTheFactoryIsClosed() {
        Map<String, String> variables =
                Map.of("QUARKUS_LAMBDA_HANDLER", "admin", "TIDEMARK_STORE", "embedded:" + directory.resolve("data"));
        for (int i = 0; i < 2; i++) {
            HandlerDependencyFactory wiring = new HandlerDependencyFactory();
            HandlerDependencies service = wiring.service(variables);
            assertThat(service.clusterId()).isEqualTo("tidemark");
            assertThat(service.services().log().topics().list(Optional.empty()).topics())
                    .isEmpty();
            wiring.close();
        }
    }

    @Test
    void topicCannotGrowPastTheLimitOfSubscribedPartitions() {
        HandlerDependencyFactory wiring = new HandlerDependencyFactory();
        HandlerDependencies service =
                wiring.service(Map.of("QUARKUS_LAMBDA_HANDLER", "admin", "TIDEMARK_STORE", "embedded:" + directory));
        TopicName topic = new TopicName("orders");
        service.services().log().topics().create(new NewTopic(topic.value(), Optional.of(1), Map.of()));
        service.services()
                .consumers()
                .subscriptions()
                .put(
                        new SubscriptionRequest(
                                topic,
                                "s",
                                "arn:f",
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty(),
                                List.of(),
                                Duration.ZERO),
                        100,
                        /* startsPaused= */ false);

        assertThat(service.services().log().topics().grow(topic, 101, true).toString())
                .contains("exceeds the limit of 100");
        assertThat(service.services().log().topics().grow(topic, 100, true)).isInstanceOf(ResultOrError.Success.class);
        wiring.close();
    }

    @Test
    void dataOfANewerLayoutPreventsTheStart() {
        try (EmbeddedStore store = EmbeddedStore.open(directory)) {
            store.items().put(StoreLayout.key(), StoreLayout.encode(StoreLayout.NEWEST + 1), List.of());
        }
        HandlerDependencyFactory wiring = new HandlerDependencyFactory();

        assertThatThrownBy(() -> wiring.service(
                        Map.of("QUARKUS_LAMBDA_HANDLER", "admin", "TIDEMARK_STORE", "embedded:" + directory)))
                .hasMessageContaining("Run the release that wrote it");
        wiring.close();
    }

    @Test
    void invalidEnvironmentVariableIsRejectedBeforeStoreIsOpened() {
        Path data = directory.resolve("data");
        Map<String, String> variables = Map.of(
                "QUARKUS_LAMBDA_HANDLER", "admin", "TIDEMARK_STORE", "embedded:" + data, "TIDEMARK_CLUSTER_ID", "a/b");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new HandlerDependencyFactory().service(variables))
                .withMessageContaining("TIDEMARK_CLUSTER_ID");
        assertThat(data).doesNotExist();
    }
}
