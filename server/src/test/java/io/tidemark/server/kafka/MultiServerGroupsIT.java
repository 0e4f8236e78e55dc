package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.server.kafka.admin.BrokerSettings;
import io.tidemark.store.ConditionWaiter;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** Tests the consumer groups of several servers that share a store. */
@Exhaustive
final class MultiServerGroupsIT {
    /** Settings for a server that shares its store with other servers, and so needs an advertised address. */
    static final BrokerSettings SHARED = new BrokerSettings(
            true,
            Duration.ofMinutes(15),
            Map.of("group.initial.rebalance.delay.ms", "0"),
            false,
            Optional.of(InetSocketAddress.createUnresolved("127.0.0.1", 0)),
            Optional.empty(),
            Optional.empty());

    private static final List<String> GROUPS = List.of("a", "b", "c", "d", "e", "f", "g", "h");

    @Test
    void groupsOfStoppedServerContinueOnAnotherServer() throws Exception {
        try (TestServer first = new TestServer(SHARED)) {
            try (KafkaProducer<String, String> producer = first.producer(Map.of())) {
                producer.send(new ProducerRecord<>("orders", 0, "key", "0")).get();
            }
            List<KafkaConsumer<String, String>> members = new ArrayList<>();
            try (KafkaServer second = first.another();
                    Admin admin = first.admin()) {
                ConditionWaiter.holds(
                        "both servers are listed", () -> nodes(admin).size() == 2);
                for (String group : GROUPS) {
                    KafkaConsumer<String, String> member = first.consumer(Map.of(
                            "group.id",
                            group,
                            "auto.offset.reset",
                            "earliest",
                            "bootstrap.servers",
                            first.bootstrapServers() + "," + second.bootstrapServers()));
                    members.add(member);
                    member.subscribe(List.of("orders"));
                    ConditionWaiter.holds(
                            "a record arrives",
                            () -> !member.poll(Duration.ofMillis(100)).isEmpty());
                    member.commitSync();
                }
            }

            for (KafkaConsumer<String, String> member : members) {
                member.commitSync(Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(1, "again")));
                member.close();
            }
            assertThat(committed(first)).containsOnly(1L).hasSameSizeAs(GROUPS);
        }
    }

    private static List<Node> nodes(Admin admin) {
        try {
            return List.copyOf(admin.describeCluster().nodes().get());
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    private static List<Long> committed(TestServer server) {
        TopicPartition partition = new TopicPartition("orders", 0);
        return GROUPS.stream()
                .map(group -> {
                    try (KafkaConsumer<String, String> consumer = server.consumer(Map.of("group.id", group))) {
                        return Optional.ofNullable(
                                        consumer.committed(Set.of(partition)).get(partition))
                                .orElseThrow()
                                .offset();
                    }
                })
                .toList();
    }
}
