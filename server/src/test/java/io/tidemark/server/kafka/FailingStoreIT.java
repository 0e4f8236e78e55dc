package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.admin.NewTopic;
import io.tidemark.common.ResultOrError;
import io.tidemark.server.kafka.admin.BrokerSettings;
import io.tidemark.server.kafka.records.TopicNameResolver;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.ManualClock;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.store.StoreUnavailableException.Kind;
import io.tidemark.topic.Topic;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests what clients get while the store fails, where {@link StoreFaultsIT} allows more than one answer. */
final class FailingStoreIT {
    private final FaultInjector faults = new FaultInjector();
    private final TestServer server = new TestServer(ManualClock.atSystemTime(), faults);
    private final Topic orders = ((ResultOrError.Success<Topic>)
                    server.process().topics().create(new NewTopic("orders", Optional.of(1), Map.of())))
            .value();

    @AfterEach
    void stop() {
        faults.heal();
        server.close();
    }

    @Test
    void metadataOfATopicInUseComesFromTheCache() throws IOException {
        assertThat(errors(produce(0))).isEmpty();
        faults.fail(_ -> true);

        assertThat(metadata("orders").errors()).isEmpty();
    }

    @Test
    void metadataFromTheCacheNeverHasFewerPartitionsThanBefore() throws IOException {
        assertThat(errors(produce(0))).isEmpty();
        server.process().topics().grow(orders.name(), 2, false);
        metadata("orders");
        faults.lose(1, FaultInjector.Loss.NO_EFFECT);

        assertThat(metadata("orders").buildCluster().partitionCountForTopic("orders"))
                .isEqualTo(2);
    }

    @Test
    void topicThatCannotBeCreatedDoesNotFailTheOthersInMetadata() throws IOException {
        faults.withCause(Kind.DISK).fail(StoreCall::isWrite);

        assertThat(metadata("new", "orders").errors()).isEqualTo(Map.of("new", Errors.LEADER_NOT_AVAILABLE));
    }

    @Test
    void adminClientIsToldThatTheDiskIsFull() {
        faults.withCause(Kind.DISK).fail(StoreCall::isWrite);

        try (Admin admin = server.admin()) {
            assertThatThrownBy(() -> admin.deleteTopics(List.of("orders")).all().get())
                    .hasCauseInstanceOf(KafkaStorageException.class)
                    .hasMessageContaining("disk");
        }
    }

    @Test
    void groupsThatCannotBeLoadedAreNotLeftOutOfTheList() throws Exception {
        try (Admin admin = server.admin()) {
            admin.alterConsumerGroupOffsets("shop", Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(0)))
                    .all()
                    .get();
        }
        FaultInjector loads = new FaultInjector().fail(StoreCall::isHeadUpdate);

        try (KafkaServer next = server.another(
                        new BrokerSettings(
                                true,
                                Duration.ofMinutes(1),
                                Map.of(),
                                true,
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty()),
                        loads);
                RawClient client = new RawClient(TestServer.port(next))) {
            ConditionWaiter.holds("all 8 loads have failed", () -> loads.count(CallType.UPDATE) >= 8);

            assertThat(client.call(RawClient.request(new ListGroupsRequestData()))
                            .errorCounts())
                    .containsOnlyKeys(Errors.COORDINATOR_LOAD_IN_PROGRESS);
        }
    }

    @Test
    void batchCannotOvertakeOneWhoseTopicIdCouldNotBeLookedUp() throws IOException {
        faults.fail(_ -> true);
        assertThat(errors(produce(0))).containsExactly(Errors.KAFKA_STORAGE_ERROR);
        faults.heal();

        assertThat(errors(produce(1))).containsExactly(Errors.KAFKA_STORAGE_ERROR);

        assertThat(errors(produce(0))).isEmpty();
        assertThat(errors(produce(1))).isEmpty();
    }

    private AbstractRequest produce(int sequence) {
        ProduceRequestData request = new ProduceRequestData().setAcks((short) -1);
        request.topicData()
                .add(new TopicProduceData()
                        .setTopicId(TopicNameResolver.uuid(orders.id()))
                        .setPartitionData(List.of(new PartitionProduceData()
                                .setRecords(MemoryRecords.withIdempotentRecords(
                                        Compression.NONE, 7, (short) 0, sequence, new SimpleRecord(new byte[1]))))));
        return RawClient.request(request);
    }

    private Set<Errors> errors(AbstractRequest request) throws IOException {
        try (RawClient client = new RawClient(server.port())) {
            return KafkaResponses.errors(client.call(request), request.version());
        }
    }

    private MetadataResponse metadata(String... topics) throws IOException {
        try (RawClient client = new RawClient(server.port())) {
            return (MetadataResponse) client.call(new MetadataRequest.Builder(List.of(topics), true).build());
        }
    }
}
