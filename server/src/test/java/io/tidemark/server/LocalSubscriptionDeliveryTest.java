package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.api.EnvironmentVariables;
import io.tidemark.api.delivery.SubscriberInvocationConfig;
import io.tidemark.server.runtime.VirtualEnvironment;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests which subscriptions a server with the table of a deployment accepts. */
final class LocalSubscriptionDeliveryTest {
    private static final String FUNCTIONS = "TIDEMARK_SUBSCRIBER_FUNCTIONS";
    private static final String PARTITIONS = "TIDEMARK_MAX_SUBSCRIBED_PARTITIONS";

    @Test
    void onlyTheFunctionsOfTheDeploymentAreAccepted() throws StartupException {
        SubscriberInvocationConfig rules = rules(Map.of(FUNCTIONS, "arn:a,arn:b", PARTITIONS, "7"));

        assertThat(rules.refusal().apply("arn:b:live")).isEmpty();
        assertThat(rules.refusal().apply("arn:c").orElseThrow()).contains("may not call this function");
        assertThat(rules.maxPartitions()).isEqualTo(7);
    }

    @Test
    void deploymentWithoutSubscriberFunctionsRefusesAll() throws StartupException {
        SubscriberInvocationConfig rules = rules(Map.of(FUNCTIONS, "", PARTITIONS, "100"));

        assertThat(rules.refusal().apply("arn:a").orElseThrow()).contains("is not allowed to call any function");
    }

    @Test
    void serverWithoutTheVariablesAcceptsEveryArn() throws StartupException {
        assertThat(rules(Map.of()).refusal().apply("arn:a")).isEmpty();
    }

    @Test
    void wrongVariableEndsTheStart() {
        assertThatThrownBy(() -> rules(Map.of(PARTITIONS, "many")))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining(PARTITIONS);
    }

    private static SubscriberInvocationConfig rules(Map<String, String> variables) throws StartupException {
        try (LocalSubscriptionDelivery delivery = new LocalSubscriptionDelivery(
                LocalServer.CLUSTER_ID,
                new StorageBackend.Aws("table", "bucket", Optional.empty()),
                new EnvironmentVariables(variables),
                new VirtualEnvironment())) {
            return delivery.access();
        }
    }
}
