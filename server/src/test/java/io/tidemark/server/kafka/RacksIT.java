package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.Exhaustive;
import io.tidemark.server.kafka.admin.BrokerSettings;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.store.ConditionWaiter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Two servers in two zones, and a topic with three replicas. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Exhaustive
final class RacksIT {
    private static final int PARTITIONS = 100;

    private final TestServer first = new TestServer(inRack("a"));
    private final KafkaServer second = first.another(inRack("b"), StoreInterceptor.NONE);
    private final Admin admin = first.admin();

    @BeforeAll
    void createTopic() throws Exception {
        try (RawClient client = new RawClient(first.port())) {
            ConditionWaiter.holds("the first server lists both", () -> brokers(client) == 2);
        }
        admin.createTopics(List.of(new NewTopic("orders", PARTITIONS, (short) 3)))
                .all()
                .get();
    }

    @AfterAll
    void stop() {
        admin.close();
        second.close();
        first.close();
    }

    @Test
    void serversReportTheirRacks() throws Exception {
        ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, "2");

        assertThat(admin.describeCluster().nodes().get()).extracting(Node::rack).containsExactlyInAnyOrder("a", "b");
        assertThat(admin.describeConfigs(List.of(broker)).all().get())
                .hasEntrySatisfying(
                        broker,
                        config -> assertThat(config.get("broker.rack").value()).isEqualTo("b"));
    }

    @Test
    void factorStaysAndAllReplicasAreInTheRackOfTheLeader() throws Exception {
        assertThat(partitions())
                .allSatisfy(partition -> assertThat(partition.replicas())
                        .hasSize(3)
                        .isEqualTo(partition.isr())
                        .containsOnly(partition.leader()));
    }

    @Test
    void reassignmentToTheReportedReplicasSucceedsAndAMoveFails() throws Exception {
        Map<TopicPartition, Optional<NewPartitionReassignment>> same = new HashMap<>();
        for (TopicPartitionInfo partition : partitions()) {
            same.put(
                    new TopicPartition("orders", partition.partition()),
                    Optional.of(new NewPartitionReassignment(
                            partition.replicas().stream().map(Node::id).toList())));
        }
        admin.alterPartitionReassignments(same).all().get();

        Optional<NewPartitionReassignment> moved = Optional.of(new NewPartitionReassignment(List.of(1, 2, 1)));
        assertThatThrownBy(admin.alterPartitionReassignments(Map.of(new TopicPartition("orders", 0), moved))
                        .all()::get)
                .hasCauseInstanceOf(InvalidReplicaAssignmentException.class);
    }

    @Test
    void consumersGetThePartitionsOfTheirZoneAsFarAsEqualSharesAllow() throws Exception {
        try (KafkaConsumer<String, String> a = member("a");
                KafkaConsumer<String, String> b = member("b")) {
            ConditionWaiter.holds("both members have half of the partitions", () -> {
                a.poll(Duration.ofMillis(20));
                b.poll(Duration.ofMillis(20));
                return a.assignment().size() == PARTITIONS / 2 && b.assignment().size() == PARTITIONS / 2;
            });

            assertHasOwnZone(a, "a");
            assertHasOwnZone(b, "b");
        }
    }

    private void assertHasOwnZone(KafkaConsumer<String, String> member, String rack) throws Exception {
        List<Integer> near = partitions().stream()
                .filter(partition -> partition.leader().rack().equals(rack))
                .map(TopicPartitionInfo::partition)
                .toList();
        assertThat(member.assignment())
                .filteredOn(partition -> near.contains(partition.partition()))
                .hasSize(Math.min(near.size(), PARTITIONS / 2));
    }

    private KafkaConsumer<String, String> member(String rack) {
        KafkaConsumer<String, String> member = first.consumer(Map.of(
                "group.id", "billing", "client.rack", rack, "heartbeat.interval.ms", 100, "fetch.max.wait.ms", 50));
        member.subscribe(List.of("orders"));
        return member;
    }

    private List<TopicPartitionInfo> partitions() throws Exception {
        return admin.describeTopics(List.of("orders"))
                .allTopicNames()
                .get()
                .values()
                .iterator()
                .next()
                .partitions();
    }

    private static int brokers(RawClient client) {
        try {
            return ((MetadataResponse) client.call(new MetadataRequest.Builder(List.of(), false).build()))
                    .brokers()
                    .size();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static BrokerSettings inRack(String rack) {
        BrokerSettings shared = MultiServerGroupsIT.SHARED;
        return new BrokerSettings(
                true,
                shared.maxTransactionTimeout(),
                shared.groups(),
                false,
                shared.advertised(),
                Optional.empty(),
                Optional.of(rack));
    }
}
