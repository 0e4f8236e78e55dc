package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.topic.Topic;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A tool that compares a topic with what it has asked for must find no difference. Otherwise it may delete the topic. */
final class ReplicationFactorIT {
    private static final TopicPartition FIRST = new TopicPartition("orders", 0);
    private static final TopicPartition SECOND = new TopicPartition("orders", 1);

    private final TestServer server = new TestServer();
    private final Admin admin = server.admin();

    @AfterEach
    void stop() {
        admin.close();
        server.close();
    }

    @Test
    void factorReadsBackAfterOtherChangesAndARestart() throws Exception {
        assertThat(admin.createTopics(List.of(new NewTopic("orders", 1, (short) 3)))
                        .replicationFactor("orders")
                        .get())
                .isEqualTo(3);
        admin.createPartitions(Map.of("orders", NewPartitions.increaseTo(2)))
                .all()
                .get();
        AlterConfigOp change = new AlterConfigOp(new ConfigEntry("retention.ms", "-1"), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, "orders"), List.of(change)))
                .all()
                .get();
        server.restart();

        assertFactor(3);
        try (KafkaProducer<String, String> producer = server.producer(Map.of())) {
            assertThat(producer.send(new ProducerRecord<>("orders", "value"))
                            .get()
                            .offset())
                    .isZero();
        }
    }

    @Test
    void topicWithoutAFactorHasEnoughReplicasInSync() throws Exception {
        create(new NewTopic("orders", Optional.of(2), Optional.empty()).configs(Map.of("min.insync.replicas", "2")));

        assertFactor(2);
    }

    @Test
    void hugeFactorIsReportedAsTheMaximum() throws Exception {
        create(new NewTopic("orders", 2, Short.MAX_VALUE));

        assertFactor(Topic.MAX_REPLICATION_FACTOR);
    }

    @Test
    void reassignmentOfAllPartitionsChangesTheFactor() throws Exception {
        create(new NewTopic("orders", 2, (short) 3));
        Optional<NewPartitionReassignment> two = Optional.of(new NewPartitionReassignment(List.of(1, 1)));

        assertThatThrownBy(admin.alterPartitionReassignments(Map.of(FIRST, two)).all()::get)
                .hasCauseInstanceOf(InvalidReplicaAssignmentException.class)
                .hasMessageContaining("all partitions");
        assertFactor(3);
        admin.alterPartitionReassignments(Map.of(FIRST, two, SECOND, two)).all().get();

        assertFactor(2);
        assertThat(admin.listPartitionReassignments().reassignments().get()).isEmpty();
    }

    private void create(NewTopic topic) throws Exception {
        admin.createTopics(List.of(topic)).all().get();
    }

    private void assertFactor(int factor) throws Exception {
        try (RawClient client = new RawClient(server.port())) {
            MetadataResponse metadata =
                    (MetadataResponse) client.call(new MetadataRequest.Builder(List.of("orders"), false).build());
            assertThat(metadata.topicMetadata().iterator().next().partitionMetadata())
                    .hasSize(2)
                    .allSatisfy(partition ->
                            assertThat(partition.replicaIds).hasSize(factor).isEqualTo(partition.inSyncReplicaIds));
        }
        assertThat(admin.describeTopics(List.of("orders"))
                        .allTopicNames()
                        .get()
                        .values()
                        .iterator()
                        .next()
                        .partitions())
                .allSatisfy(partition -> assertThat(partition.replicas())
                        .hasSize(factor)
                        .isEqualTo(partition.isr())
                        .containsOnly(partition.leader()));
    }
}
