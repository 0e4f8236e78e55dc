package io.tidemark.server.kafka;

import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.admin.NewTopic;
import io.tidemark.common.RequestDeadline;
import io.tidemark.layout.TransactionItem;
import io.tidemark.oracle.OlderClientRequests;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.producer.TransactionalId;
import io.tidemark.server.kafka.network.NetworkLimits;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.store.ItemKey;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import io.tidemark.transaction.EndTransactionRequest;
import io.tidemark.transaction.InitProducerIdParameters;
import io.tidemark.transaction.TransactionDescription;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests transactional requests whose client disconnects while the server waits for the store. Such a request must have
 * no effect. Older clients keep their producer epoch between transactions, so a late request could change the next
 * transaction.
 */
final class ClosedConnectionIT {
    private static final String NAME = "orders";
    private static final TopicPartition PARTITION = new TopicPartition(value(TopicName.parse(NAME)), 0);
    private static final ItemKey TRANSACTION_KEY = TransactionItem.key(value(TransactionalId.parse(NAME)));

    private final FaultInjector store = new FaultInjector();
    private final TestServer server = new TestServer(NetworkLimits.DEFAULT, store);
    private final TestProcess otherProcess = server.process();
    private final ProducerEpoch producer =
            value(otherProcess.initProducer(InitProducerIdParameters.begin(Optional.of(NAME), Duration.ofMinutes(10))));
    private final OlderClientRequests requests = new OlderClientRequests(NAME, producer);
    private final CountDownLatch storeMayAnswer = new CountDownLatch(1);

    @BeforeEach
    void createTopicAndOpenTransaction() {
        value(otherProcess.topics().create(new NewTopic(NAME, Optional.of(2), Map.of())));
        openTransaction();
    }

    @AfterEach
    void closeServer() {
        storeMayAnswer.countDown();
        server.close();
    }

    @Test
    void delayedCommitOfDisconnectedClientDoesNotCommitItsNextTransaction() throws IOException {
        // This request puts the transaction into the server's cache. So the commit below reads nothing from the store,
        // and the test can block its write (PUT).
        assertThat(call(requests.addPartition(3, 1))).containsOnlyKeys(Errors.NONE);
        sendAndDisconnectDuring(StoreCall.CallType.PUT, requests.commit(4));
        value(otherProcess.endTransaction(
                new EndTransactionRequest(NAME, producer.producerId(), producer.epoch(), true, false)));
        openTransaction();

        assertRequestEndsWithoutEffect();
    }

    @Test
    void commitHasNoEffectIfClientDisconnectsDuringStoreRead() throws IOException {
        sendAndDisconnectDuring(StoreCall.CallType.GET, requests.commit(4));
        assertRequestEndsWithoutEffect();
    }

    @Test
    void addPartitionsHasNoEffectIfClientDisconnectsDuringStoreRead() throws IOException {
        sendAndDisconnectDuring(StoreCall.CallType.GET, requests.addPartition(3, 1));
        assertRequestEndsWithoutEffect();
    }

    @Test
    void addOffsetsHasNoEffectIfClientDisconnectsDuringStoreRead() throws IOException {
        // This request creates __consumer_offsets.
        call(new FindCoordinatorRequest.Builder(new FindCoordinatorRequestData().setKey(NAME)).build((short) 3));
        sendAndDisconnectDuring(StoreCall.CallType.GET, requests.addOffsets(3));
        assertRequestEndsWithoutEffect();
    }

    @Test
    void initProducerIdHasNoEffectIfClientDisconnectsDuringStoreRead() throws IOException {
        sendAndDisconnectDuring(StoreCall.CallType.GET, OlderClientRequests.initProducerId(NAME));
        assertRequestEndsWithoutEffect();
    }

    @Test
    void produceHasNoEffectIfClientDisconnectsDuringStoreRead() throws IOException {
        sendAndDisconnectDuring(StoreCall.CallType.GET, requests.produce(9, 0));
        assertRequestEndsWithoutEffect();
    }

    private void openTransaction() {
        value(otherProcess
                .addToTransaction(NAME, producer, List.of(PARTITION), RequestDeadline.NONE)
                .get(0));
    }

    /**
     * Sends the request, and blocks the server's first read (GET) or write (PUT) of the stored transaction. Then
     * disconnects the client.
     */
    private void sendAndDisconnectDuring(StoreCall.CallType kind, AbstractRequest request) throws IOException {
        store.beforeFirst(
                call -> call.kind() == kind && call.isFor(TRANSACTION_KEY), () -> ConditionWaiter.open(storeMayAnswer));
        try (RawClient client = new RawClient(server.port())) {
            client.send(request);
            ConditionWaiter.holds("the server waits for the store", store::triggered);
        }
        // One thread serves all connections. When it answers a later request, it has also seen the disconnect.
        call(new ApiVersionsRequest.Builder().build());
    }

    private void assertRequestEndsWithoutEffect() {
        TransactionDescription before = value(otherProcess.describeTransaction(NAME));
        long highWatermarkBefore = highWatermark();

        storeMayAnswer.countDown();
        // Restart only to wait for the blocked request: the server lets running requests end before it stops.
        server.restart();

        assertThat(value(otherProcess.describeTransaction(NAME))).isEqualTo(before);
        assertThat(highWatermark()).isEqualTo(highWatermarkBefore);
    }

    private long highWatermark() {
        return value(otherProcess.status(List.of(PARTITION)).get(0)).offsets().highWatermark();
    }

    private Map<Errors, Integer> call(AbstractRequest request) throws IOException {
        try (RawClient client = new RawClient(server.port())) {
            return client.call(request).errorCounts();
        }
    }
}
