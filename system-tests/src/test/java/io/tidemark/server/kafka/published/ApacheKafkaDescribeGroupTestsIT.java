package io.tidemark.server.kafka.published;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.platform.engine.DiscoverySelector;

/** Runs Kafka's own tests of {@code kafka-consumer-groups --describe}. */
@EnabledIfSystemProperty(named = "tidemark.thorough", matches = "true")
final class ApacheKafkaDescribeGroupTestsIT extends ApacheKafkaTestRunner {
    static Stream<List<DiscoverySelector>> tests() {
        return classes("org.apache.kafka.tools.consumer.group.DescribeConsumerGroupTest");
    }
}
