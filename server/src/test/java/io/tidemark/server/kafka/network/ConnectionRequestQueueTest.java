package io.tidemark.server.kafka.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.api.invocation.Permissions;
import io.tidemark.concurrent.MemoryBudget;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.Test;

final class ConnectionRequestQueueTest {
    private static final short VERSION = 9;
    private static final KafkaReply PRODUCED = KafkaReply.of(new ProduceResponse(new ProduceResponseData()));
    private static final KafkaReply METADATA = KafkaReply.of(new MetadataResponse(new MetadataResponseData(), VERSION));

    /** One response future per started request, oldest first. The tests complete the futures. */
    private final List<CompletableFuture<KafkaReply>> started = new ArrayList<>();

    private int fieldsPerRequest = 1;
    private int releasedRequests;
    private int throttleMs;
    private final ConnectionRequestQueue connection = new ConnectionRequestQueue(served(), () -> {}, 0);

    private RequestHandlerRegistry served() {
        RequestHandlerRegistry served = new RequestHandlerRegistry(Runnable::run, () -> false, _ -> Permissions.ALL);
        served.add(ApiKeys.PRODUCE, (ProduceRequest _, ClientRequestContext context) -> {
            context.throttle().set(throttleMs, true);
            return start();
        });
        served.add(ApiKeys.METADATA, (MetadataRequest _, ClientRequestContext _) -> start());
        return served;
    }

    private CompletableFuture<KafkaReply> start() {
        CompletableFuture<KafkaReply> reply = new CompletableFuture<>();
        started.add(reply);
        return reply;
    }

    private void receiveProduce() {
        receive(new ProduceRequest(new ProduceRequestData().setAcks((short) -1), VERSION));
    }

    private void receiveMetadata() {
        receive(new MetadataRequest(new MetadataRequestData(), VERSION));
    }

    private void receive(AbstractRequest request) {
        connection.received(pending(request));
    }

    private PendingRequest pending(AbstractRequest request) {
        RequestHeader header = new RequestHeader(request.apiKey(), request.version(), "test", 1);
        RequestContext context = new RequestContext(
                header,
                "1",
                InetAddress.getLoopbackAddress(),
                KafkaPrincipal.ANONYMOUS,
                ListenerName.forSecurityProtocol(SecurityProtocol.PLAINTEXT),
                SecurityProtocol.PLAINTEXT,
                ClientInformation.EMPTY,
                false);
        NetworkReceive receive = new NetworkReceive("1", ByteBuffer.allocate(0)) {
            @Override
            public void close() {
                releasedRequests++;
            }
        };
        return new PendingRequest(
                context, request, fieldsPerRequest, new ResponseMemory(new MemoryBudget("responses", 1), 1), receive);
    }

    private void complete(int request, KafkaReply reply) {
        assertThat(started.get(request).complete(reply)).isTrue();
    }

    private boolean sendsNext() throws IOException {
        boolean sends = connection.nextToSend(0).isPresent();
        if (sends) {
            connection.sent();
        }
        return sends;
    }

    @Test
    void throttledRequestStopsTheConnectionFromItsArrivalUntilItsTimeHasPassedAfterTheResponse() throws IOException {
        receiveMetadata();
        receiveProduce();
        receiveProduce();
        throttleMs = 700;
        complete(0, KafkaReply.none());
        assertThat(sendsNext()).isFalse();
        assertThat(started).hasSize(2);
        assertThat(connection.isFull()).isTrue();

        throttleMs = 0;
        complete(1, KafkaReply.none()); // acks=0
        assertThat(connection.nextToSend(50)).isEmpty();
        assertThat(connection.resumeMs()).hasValue(750);
        assertThat(started).hasSize(2);
        assertThat(connection.isFull()).isTrue();
        assertThat(connection.isEmpty()).isFalse();

        connection.resume();
        assertThat(started).hasSize(3);
        assertThat(connection.isFull()).isFalse();
    }

    @Test
    void queuedTransactionalRequestIsDroppedAfterDisconnect() {
        List<Runnable> workers = new ArrayList<>();
        List<MetadataRequest> handled = new ArrayList<>();
        RequestHandlerRegistry transactional =
                new RequestHandlerRegistry(workers::add, () -> false, _ -> Permissions.ALL);
        transactional.addTransactional(ApiKeys.METADATA, (MetadataRequest request, ClientRequestContext _) -> {
            handled.add(request);
            return new MetadataResponse(new MetadataResponseData(), VERSION);
        });
        for (boolean closes : List.of(true, false)) {
            ConnectionRequestQueue other = new ConnectionRequestQueue(transactional, () -> {}, 0);
            other.received(pending(new MetadataRequest(new MetadataRequestData(), VERSION)));
            if (closes) {
                other.closed(() -> {});
            }
        }

        workers.forEach(Runnable::run);

        assertThat(handled).hasSize(1);
    }

    @Test
    void queueIsFullWhileUnansweredRequestsHaveTooManyFields() throws IOException {
        fieldsPerRequest = RequestParser.MAX_FIELDS / 2;
        receiveMetadata();
        assertThat(connection.isFull()).isFalse();
        receiveMetadata();
        assertThat(connection.isFull()).isTrue();

        complete(0, METADATA);

        assertThat(sendsNext()).isTrue();
        assertThat(connection.isFull()).isFalse();
    }

    @Test
    void concurrentProduceRequestsAreAnsweredInOrder() throws IOException {
        receiveProduce();
        receiveProduce();
        receiveProduce();
        assertThat(started).hasSize(3);

        complete(1, PRODUCED);
        complete(2, PRODUCED);
        assertThat(sendsNext()).isFalse();

        complete(0, PRODUCED);
        assertThat(List.of(sendsNext(), sendsNext(), sendsNext(), sendsNext()))
                .containsExactly(true, true, true, false);
    }

    @Test
    void metadataRequestWaitsForTheProduceRequestsBeforeIt() throws IOException {
        receiveProduce();
        receiveMetadata();
        receiveProduce();
        assertThat(started).hasSize(1);

        complete(0, PRODUCED);
        assertThat(sendsNext()).isTrue();
        assertThat(started).hasSize(2);

        complete(1, METADATA);
        assertThat(sendsNext()).isTrue();
        assertThat(started).hasSize(3);
    }

    @Test
    void produceRequestWaitsForTheMetadataRequestBeforeIt() throws IOException {
        receiveMetadata();
        receiveProduce();
        assertThat(started).hasSize(1);

        complete(0, METADATA);
        assertThat(sendsNext()).isTrue();

        assertThat(started).hasSize(2);
    }

    @Test
    void throttledConnectionIsReadAgainBeforeItCountsAsIdle() throws IOException {
        throttleMs = Integer.MAX_VALUE;
        receiveProduce();
        complete(0, KafkaReply.none());

        assertThat(connection.nextToSend(0)).isEmpty();
        assertThat(connection.isFull()).isTrue();
        assertThat(connection.resumeMs().orElseThrow())
                .isBetween(1L, NetworkLimits.DEFAULT.maxIdle().toMillis() / 2);
    }

    @Test
    void queueIsFullWhenInFlightRequestsReachTheLimit() throws IOException {
        receiveMetadata();
        for (int i = 1; i < ConnectionRequestQueue.MAX_UNANSWERED; i++) {
            assertThat(connection.isFull()).isFalse();
            receiveMetadata();
        }
        assertThat(connection.isFull()).isTrue();

        complete(0, METADATA);
        assertThat(sendsNext()).isTrue();
        assertThat(connection.isFull()).isFalse();
    }

    @Test
    void requestWithoutResponseDoesNotDelayTheNextResponse() throws IOException {
        receiveProduce();
        receiveProduce();
        complete(0, KafkaReply.none());
        complete(1, PRODUCED);

        assertThat(sendsNext()).isTrue();
        assertThat(sendsNext()).isFalse();
    }

    @Test
    void unserializableResponseCausesAnIoException() {
        receiveProduce();
        MetadataResponseData unwritable = new MetadataResponseData().setTopics(null);
        complete(0, KafkaReply.of(new MetadataResponse(unwritable, VERSION)));

        assertThatThrownBy(() -> connection.nextToSend(0)).isInstanceOf(IOException.class);
    }

    @Test
    void sendingOrDiscardingAResponseReleasesItsMemory() throws IOException {
        List<String> released = new ArrayList<>();
        receiveProduce();
        receiveProduce();
        receiveProduce();
        complete(0, new KafkaReply(PRODUCED.response(), () -> released.add("sent")));
        complete(1, new KafkaReply(PRODUCED.response(), () -> released.add("closed")));

        assertThat(connection.nextToSend(0)).isPresent();
        assertThat(released).isEmpty();
        connection.sent();
        assertThat(released).containsExactly("sent");

        connection.closed(() -> {});
        assertThat(released).containsExactly("sent", "closed");
        complete(2, new KafkaReply(PRODUCED.response(), () -> released.add("late")));
        assertThat(released).containsExactly("sent", "closed", "late");
    }

    @Test
    void queuedRequestsStillRunInOrderAfterDisconnect() {
        receiveProduce();
        receiveMetadata();
        receiveMetadata();
        connection.closed(() -> {});
        assertThat(started).hasSize(1);

        complete(0, PRODUCED);
        assertThat(started).hasSize(2);
        complete(1, METADATA);
        assertThat(started).hasSize(3);
        complete(2, METADATA);
        assertThat(releasedRequests).isEqualTo(3);
    }

    @Test
    void connectionCountsAsStalledIfRequestArrivesTooSlowly() {
        ByteBuffer arrived = ByteBuffer.allocate(1 << 20);
        Optional<NetworkReceive> receiving = Optional.of(new NetworkReceive("1", arrived));

        arrived.position(ConnectionRequestQueue.MIN_PROGRESS_BYTES);
        assertThat(connection.isStalled(receiving, 5_000, 1_000)).isFalse();
        arrived.position(ConnectionRequestQueue.MIN_PROGRESS_BYTES + 1);
        assertThat(connection.isStalled(receiving, 7_000, 1_000)).isTrue();
    }

    @Test
    void receivingAWholeRequestRestartsTheStallTimeout() {
        Optional<NetworkReceive> receiving =
                Optional.of(new NetworkReceive("1", ByteBuffer.allocate(100).position(10)));

        receiveMetadata();

        assertThat(connection.isStalled(receiving, 5_000, 1_000)).isFalse();
        assertThat(connection.isStalled(receiving, 7_000, 1_000)).isTrue();
    }

    @Test
    void connectionCountsAsStalledIfResponseIsNotReadInTime() throws IOException {
        receiveProduce();
        complete(0, PRODUCED);
        assertThat(connection.nextToSend(1_000)).isPresent();

        assertThat(connection.isStalled(Optional.empty(), 2_000, 1_000)).isFalse();
        assertThat(connection.isStalled(Optional.empty(), 2_001, 1_000)).isTrue();
        connection.sent();
        assertThat(connection.isStalled(Optional.empty(), 99_000, 1_000)).isFalse();
    }
}
