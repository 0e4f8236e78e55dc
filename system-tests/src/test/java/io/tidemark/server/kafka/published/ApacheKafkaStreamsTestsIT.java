package io.tidemark.server.kafka.published;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.platform.engine.DiscoverySelector;

/** Runs Apache Kafka's own tests of aggregations in Kafka Streams. */
@EnabledIfSystemProperty(named = "tidemark.thorough", matches = "true")
final class ApacheKafkaStreamsTestsIT extends ApacheKafkaTestRunner {
    static Stream<List<DiscoverySelector>> tests() {
        return classes("org.apache.kafka.streams.integration.KStreamAggregationIntegrationTest");
    }
}
