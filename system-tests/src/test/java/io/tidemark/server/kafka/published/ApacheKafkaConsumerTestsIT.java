package io.tidemark.server.kafka.published;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.platform.engine.DiscoverySelector;

/** Runs the Apache Kafka project's own tests of the Java consumer against Tidemark. */
@EnabledIfSystemProperty(named = "tidemark.thorough", matches = "true")
final class ApacheKafkaConsumerTestsIT extends ApacheKafkaTestRunner {
    static Stream<List<DiscoverySelector>> tests() {
        return classes("org.apache.kafka.clients.consumer.PlaintextConsumerTest");
    }
}
