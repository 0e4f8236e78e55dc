package io.tidemark.server.kafka.published;

import io.tidemark.store.SeededTestRunner;
import java.util.List;
import java.util.stream.Stream;
import org.junit.platform.engine.DiscoverySelector;

/** Runs Apache Kafka's own fast tests of clients and tools against Tidemark. A normal build runs a few; CI runs all. */
final class ApacheKafkaClientTestsIT extends ApacheKafkaTestRunner {
    static Stream<List<DiscoverySelector>> tests() {
        Stream<List<DiscoverySelector>> always = classes(
                "org.apache.kafka.clients.producer.ProducerIntegrationTest",
                "org.apache.kafka.tools.consumer.group.DeleteConsumerGroupsTest");
        if (!SeededTestRunner.THOROUGH) {
            return always;
        }
        Stream<List<DiscoverySelector>> others = classes(
                "org.apache.kafka.clients.consumer.PlaintextConsumerAssignTest",
                "org.apache.kafka.clients.consumer.PlaintextConsumerCallbackTest",
                "org.apache.kafka.clients.consumer.PlaintextConsumerCommitTest",
                "org.apache.kafka.clients.consumer.PlaintextConsumerFetchTest",
                "org.apache.kafka.clients.producer.ProducerCompressionTest",
                "org.apache.kafka.tools.DeleteRecordsCommandTest",
                "org.apache.kafka.tools.GetOffsetShellTest");
        return Stream.concat(always, others);
    }
}
