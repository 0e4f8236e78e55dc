package io.tidemark.server.kafka.published;

import io.tidemark.Nightly;
import java.util.List;
import java.util.stream.Stream;
import org.junit.platform.engine.DiscoverySelector;

/** Runs the Apache Kafka project's own tests of the Java consumer against Tidemark. */
@Nightly
final class ApacheKafkaConsumerTestsIT extends ApacheKafkaTestRunner {
    static Stream<List<DiscoverySelector>> tests() {
        return classes("org.apache.kafka.clients.consumer.PlaintextConsumerTest");
    }
}
