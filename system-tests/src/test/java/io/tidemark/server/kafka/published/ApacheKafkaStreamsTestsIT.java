package io.tidemark.server.kafka.published;

import io.tidemark.Nightly;
import java.util.List;
import java.util.stream.Stream;
import org.junit.platform.engine.DiscoverySelector;

/** Runs Apache Kafka's own tests of aggregations in Kafka Streams. */
@Nightly
final class ApacheKafkaStreamsTestsIT extends ApacheKafkaTestRunner {
    static Stream<List<DiscoverySelector>> tests() {
        return classes("org.apache.kafka.streams.integration.KStreamAggregationIntegrationTest");
    }
}
