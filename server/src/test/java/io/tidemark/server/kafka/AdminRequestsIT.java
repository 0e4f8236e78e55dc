package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.server.kafka.network.NetworkLimits;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.store.ConditionWaiter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the requests of Kafka's admin client for partition sizes, transactions and groups. */
final class AdminRequestsIT {
    private static final TopicPartition FIRST = new TopicPartition("orders", 0);
    private static final TopicPartition SECOND = new TopicPartition("orders", 1);

    private final TestServer server = TestServer.withBrokerConfigs(
            Map.of("group.streams.session.timeout.ms", "600000", "group.streams.max.session.timeout.ms", "600000"));
    private final Admin admin = server.admin();

    @BeforeEach
    void createTopic() throws Exception {
        admin.createTopics(List.of(new NewTopic("orders", 2, (short) 1))).all().get();
    }

    @AfterEach
    void stop() {
        admin.close();
        server.close();
    }

    @Test
    void describeLogDirsReturnsTheSizeOfEachPartition() throws Exception {
        try (KafkaProducer<String, String> producer = server.producer(Map.of())) {
            producer.send(new ProducerRecord<>("orders", 0, "key", "v".repeat(1_000)))
                    .get();
        }

        Map<String, LogDirDescription> directories =
                only(admin.describeLogDirs(List.of(1)).allDescriptions().get().values());

        assertThat(only(directories.values()).replicaInfos())
                .hasEntrySatisfying(FIRST, replica -> assertThat(replica.size()).isBetween(1_000L, 1_100L))
                .hasEntrySatisfying(SECOND, empty -> assertThat(empty.size()).isZero());
    }

    @Test
    void metadataRequestForAllTopicsClosesTheConnectionIfTheStoreFails() throws Exception {
        FaultInjector outage = new FaultInjector().fail(call -> call.kind() == StoreCall.CallType.QUERY);
        try (TestServer failing = new TestServer(NetworkLimits.DEFAULT, outage);
                RawClient client = new RawClient(failing.port())) {
            client.send(MetadataRequest.Builder.allTopics().build());

            // A Metadata response has no field for a store failure. Clients would read its empty list as "no topic
            // exists". So the server must close the connection instead.
            assertThat(client.isClosedByServer()).isTrue();
        }
    }

    @Test
    void adminClientCanListAndDescribeTransactions() throws Exception {
        try (KafkaProducer<String, String> idle = server.producer(Map.of("transactional.id", "idle"));
                KafkaProducer<String, String> busy =
                        server.producer(Map.of("transactional.id", "busy", "transaction.timeout.ms", 600_000))) {
            idle.initTransactions();
            busy.initTransactions();
            busy.beginTransaction();
            busy.send(new ProducerRecord<>("orders", 1, "key", "value")).get();

            TransactionDescription open = describeTransaction("busy");
            assertThat(open.state()).isEqualTo(TransactionState.ONGOING);
            assertThat(open.topicPartitions()).containsExactly(SECOND);
            assertThat(open.transactionTimeoutMs()).isEqualTo(600_000);
            assertThatThrownBy(() -> describeTransaction("none"))
                    .hasCauseInstanceOf(TransactionalIdNotFoundException.class);
            assertThat(list(new ListTransactionsOptions())).containsExactlyInAnyOrder("idle", "busy");
            assertThat(list(new ListTransactionsOptions().filterStates(List.of(TransactionState.ONGOING))))
                    .containsExactly("busy");
            assertThat(list(new ListTransactionsOptions().filterProducerIds(List.of(open.producerId()))))
                    .containsExactly("busy");
            assertThat(list(new ListTransactionsOptions().filterOnTransactionalIdPattern("i.*")))
                    .containsExactly("idle");
        }
    }

    private TransactionDescription describeTransaction(String id) throws Exception {
        return admin.describeTransactions(List.of(id)).description(id).get();
    }

    private List<String> list(ListTransactionsOptions filter) throws Exception {
        return admin.listTransactions(filter).all().get().stream()
                .map(TransactionListing::transactionalId)
                .toList();
    }

    @Test
    void deletingOneCommittedOffsetKeepsTheOffsetsOfOtherPartitions() throws Exception {
        OffsetAndMetadata offset = new OffsetAndMetadata(3);
        admin.alterConsumerGroupOffsets("shop", Map.of(FIRST, offset, SECOND, offset))
                .all()
                .get();

        admin.deleteConsumerGroupOffsets("shop", Set.of(FIRST)).all().get();

        assertThat(only(admin.listConsumerGroupOffsets("shop").all().get().values()))
                .isEqualTo(Map.of(SECOND, offset));
    }

    @Test
    void streamsGroupIsDescribedWithItsMemberAndTopology() throws Exception {
        // As a side effect, this call waits until the coordinator has loaded the groups.
        assertThatThrownBy(() -> describeStreamsGroup("app")).hasCauseInstanceOf(GroupIdNotFoundException.class);
        Subtopology source = new Subtopology().setSubtopologyId("0").setSourceTopics(List.of("orders"));
        StreamsGroupHeartbeatRequestData join = new StreamsGroupHeartbeatRequestData()
                .setGroupId("app")
                .setMemberId("member")
                .setProcessId("process")
                .setRebalanceTimeoutMs(600_000)
                .setActiveTasks(List.of())
                .setStandbyTasks(List.of())
                .setWarmupTasks(List.of())
                .setTopology(new Topology().setSubtopologies(List.of(source)));
        ConditionWaiter.until(() -> heartbeat(join), errors -> errors.contains(Errors.NONE));

        StreamsGroupDescription group = describeStreamsGroup("app");

        assertThat(only(group.members()).memberId()).isEqualTo("member");
        assertThat(only(group.subtopologies()).sourceTopics()).containsExactly("orders");
    }

    private Set<Errors> heartbeat(StreamsGroupHeartbeatRequestData data) {
        try (RawClient client = new RawClient(server.port())) {
            StreamsGroupHeartbeatRequest request = new StreamsGroupHeartbeatRequest.Builder(data).build();
            return client.call(request).errorCounts().keySet();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private StreamsGroupDescription describeStreamsGroup(String id) throws Exception {
        return only(admin.describeStreamsGroups(List.of(id)).all().get().values());
    }

    private static <T> T only(Collection<T> values) {
        assertThat(values).hasSize(1);
        return values.iterator().next();
    }
}
