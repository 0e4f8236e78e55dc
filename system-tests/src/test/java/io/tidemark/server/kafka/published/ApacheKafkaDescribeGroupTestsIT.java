package io.tidemark.server.kafka.published;

import io.tidemark.Nightly;
import java.util.List;
import java.util.stream.Stream;
import org.junit.platform.engine.DiscoverySelector;

/** Runs Kafka's own tests of {@code kafka-consumer-groups --describe}. */
@Nightly
final class ApacheKafkaDescribeGroupTestsIT extends ApacheKafkaTestRunner {
    static Stream<List<DiscoverySelector>> tests() {
        return classes("org.apache.kafka.tools.consumer.group.DescribeConsumerGroupTest");
    }
}
