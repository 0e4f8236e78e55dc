package io.tidemark.server.kafka.published;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.platform.engine.DiscoverySelector;

/** Kafka's tests of topic subscriptions, and of consumers that poll too late. */
@EnabledIfSystemProperty(named = "tidemark.thorough", matches = "true")
final class ApacheKafkaSubscriptionTestsIT extends ApacheKafkaTestRunner {
    static Stream<List<DiscoverySelector>> tests() {
        return classes(
                "org.apache.kafka.clients.consumer.PlaintextConsumerSubscriptionTest",
                "org.apache.kafka.clients.consumer.PlaintextConsumerPollTest");
    }
}
