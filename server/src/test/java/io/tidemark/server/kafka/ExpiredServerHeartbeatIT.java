package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.admin.NewTopic;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.ServerRegistrationItem;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.store.ConditionWaiter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.EndTxnRequest;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.InitProducerIdResponse;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.junit.jupiter.api.Test;

/**
 * Tests a server that cannot store its heartbeat, and so looks dead to the other servers. Its clients may have moved to
 * another server. So it must reject transactional requests: an old request could damage a newer transaction.
 */
@Exhaustive
@Nightly
final class ExpiredServerHeartbeatIT {
    private static final String ID = "writer";
    private static final String TOPIC = "orders";
    private static final short PRODUCE_VERSION = 12;
    private static final short END_VERSION = 5;
    private static final int TIMEOUT_MS = 600_000;

    private final FaultInjector failingHeartbeats = new FaultInjector()
            .fail(call -> call.kind() == StoreCall.CallType.UPDATE && call.isFor(ServerRegistrationItem.key(1)));

    @Test
    void transactionalRequestsGetRetriableErrorsIfServerHeartbeatIsStale() throws Exception {
        try (TestServer healthy = new TestServer();
                KafkaServer overdue = healthy.another(MultiServerGroupsIT.SHARED, failingHeartbeats);
                RawClient toOverdue = new RawClient(TestServer.port(overdue))) {
            assertThat(healthy.process().topics().create(new NewTopic(TOPIC, Optional.of(1), Map.of())))
                    .isInstanceOf(ResultOrError.Success.class);
            ConditionWaiter.holds("the heartbeat is overdue", () -> isHeartbeatOverdue(toOverdue));
            try (RawClient toHealthy = new RawClient(healthy.port())) {
                InitProducerIdResponseData producer = ((InitProducerIdResponse) toHealthy.call(init())).data();
                assertThat(errors(toHealthy, produce(producer, 0))).containsExactly(Errors.NONE);

                assertThat(errors(toOverdue, produce(producer, 1))).containsExactly(Errors.REQUEST_TIMED_OUT);
                assertThat(errors(toOverdue, end(producer, false))).containsExactly(Errors.NOT_COORDINATOR);
                assertThat(errors(toOverdue, init())).containsExactly(Errors.NOT_COORDINATOR);

                // Check that the rejected requests had no effect. If the Produce with sequence number 1 had been
                // stored, number 2 would be accepted now. If the abort had worked, the commit would fail.
                assertThat(errors(toHealthy, produce(producer, 2)))
                        .containsExactly(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
                assertThat(errors(toHealthy, end(producer, true))).containsExactly(Errors.NONE);
            }
        }
    }

    private static boolean isHeartbeatOverdue(RawClient client) {
        AbstractRequest request = new ListGroupsRequest.Builder(new ListGroupsRequestData()).build();
        return errors(client, request).contains(Errors.COORDINATOR_LOAD_IN_PROGRESS);
    }

    private static Set<Errors> errors(RawClient client, AbstractRequest request) {
        try {
            return client.call(request).errorCounts().keySet();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static AbstractRequest init() {
        InitProducerIdRequestData data =
                new InitProducerIdRequestData().setTransactionalId(ID).setTransactionTimeoutMs(TIMEOUT_MS);
        return new InitProducerIdRequest.Builder(data).build();
    }

    private static AbstractRequest produce(InitProducerIdResponseData producer, int sequence) {
        SimpleRecord record = new SimpleRecord(System.currentTimeMillis(), new byte[1]);
        MemoryRecords batch = MemoryRecords.withTransactionalRecords(
                Compression.NONE, producer.producerId(), producer.producerEpoch(), sequence, record);
        TopicProduceData topic = new TopicProduceData().setName(TOPIC);
        topic.partitionData().add(new PartitionProduceData().setRecords(batch));
        ProduceRequestData data = new ProduceRequestData().setTransactionalId(ID);
        data.topicData().add(topic);
        return new ProduceRequest(data.setAcks((short) -1).setTimeoutMs(TIMEOUT_MS), PRODUCE_VERSION);
    }

    private static AbstractRequest end(InitProducerIdResponseData producer, boolean committed) {
        EndTxnRequestData data = new EndTxnRequestData()
                .setTransactionalId(ID)
                .setProducerId(producer.producerId())
                .setProducerEpoch(producer.producerEpoch())
                .setCommitted(committed);
        return new EndTxnRequest.Builder(data, true).build(END_VERSION);
    }
}
