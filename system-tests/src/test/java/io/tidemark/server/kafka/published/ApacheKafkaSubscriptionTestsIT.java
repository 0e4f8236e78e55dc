package io.tidemark.server.kafka.published;

import io.tidemark.Nightly;
import java.util.List;
import java.util.stream.Stream;
import org.junit.platform.engine.DiscoverySelector;

/** Runs Kafka's own tests of the consumer's {@code subscribe()} and {@code poll()}. */
@Nightly
final class ApacheKafkaSubscriptionTestsIT extends ApacheKafkaTestRunner {
    static Stream<List<DiscoverySelector>> tests() {
        return classes(
                "org.apache.kafka.clients.consumer.PlaintextConsumerSubscriptionTest",
                "org.apache.kafka.clients.consumer.PlaintextConsumerPollTest");
    }
}
