package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.admin.NewTopic;
import io.tidemark.common.Bytes;
import io.tidemark.server.kafka.network.NetworkLimits;
import io.tidemark.server.runtime.ServerHeap;
import io.tidemark.simulation.RawBatchBuilder;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.topic.TopicName;
import io.tidemark.topic.TopicPartition;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests a server with the pools of the default heap. Its timeout for stalled connections is too long to end a test. */
@Exhaustive
@Nightly
final class SlowConsumersIT {
    private static final NetworkLimits USUAL =
            NetworkLimits.of(new ServerHeap(768 << 20, ServerHeap.Stores.DIRECTORY, false));

    private final TestServer server = new TestServer(new NetworkLimits(
            USUAL.maxRequestBytes(),
            USUAL.maxReceivedBytes(),
            USUAL.maxConnections(),
            Duration.ofDays(1),
            USUAL.maxIdle(),
            USUAL.heap()));
    private final List<RawClient> slow = new ArrayList<>();

    @AfterEach
    void stop() throws IOException {
        for (RawClient client : slow) {
            client.close();
        }
        server.close();
    }

    @Test
    void smallFetchIsAnsweredWhileEightSlowConsumersHoldTheirResponses() throws IOException {
        create("big", 16, 4, 250_000);
        create("small", 1, 1, 10);
        List<RequestHeader> sent = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            slow.add(new RawClient(server.port()));
            sent.add(slow.get(i).send(fetch("big", 16)));
            ConditionWaiter.until(slow.get(i)::unreadBytes, bytes -> bytes > 0);
        }
        assertThat(server.usedBytes("kafka_fetched_records")).isGreaterThan(48 << 20);

        try (RawClient other = new RawClient(server.port())) {
            assertHasRecords(other.call(fetch("small", 1)));
        }

        // None of them has read anything yet, and none was closed to make room.
        for (int i = 0; i < 8; i++) {
            assertHasRecords(slow.get(i).receive(sent.get(i)));
        }
    }

    /** Together, they are more than the buffers of the sockets hold. */
    @Test
    void unreadSmallResponsesStallNobodyAndArriveInOrder() throws IOException {
        create("small", 1, 1, 7_000);
        slow.add(new RawClient(server.port()));
        List<RequestHeader> sent = new ArrayList<>();
        try (RawClient other = new RawClient(server.port())) {
            for (int i = 0; i < 1_500; i++) {
                sent.add(slow.get(0).send(fetch("small", 1)));
                assertHasRecords(other.call(fetch("small", 1)));
            }
        }

        for (RequestHeader header : sent) {
            assertHasRecords(slow.get(0).receive(header));
        }
    }

    private void create(String topic, int partitions, int batches, int valueBytes) {
        TestEnvironment.value(server.process().topics().create(new NewTopic(topic, Optional.of(partitions), Map.of())));
        Bytes batch = RawBatchBuilder.plain("v".repeat(valueBytes), System.currentTimeMillis());
        for (int i = 0; i < partitions * batches; i++) {
            TopicPartition partition = new TopicPartition(new TopicName(topic), i % partitions);
            TestEnvironment.value(TestEnvironment.produce(server.process(), partition, batch));
        }
    }

    /** Returns the request of a consumer with default settings. */
    static FetchRequest fetch(String topic, int partitions) {
        FetchTopic wanted = new FetchTopic()
                .setTopic(topic)
                .setPartitions(IntStream.range(0, partitions)
                        .mapToObj(partition ->
                                new FetchPartition().setPartition(partition).setPartitionMaxBytes(1 << 20))
                        .toList());
        return new FetchRequest(
                new FetchRequestData()
                        .setMaxWaitMs(500)
                        .setMinBytes(1)
                        .setMaxBytes(50 << 20)
                        .setTopics(List.of(wanted)),
                (short) 12);
    }

    private static void assertHasRecords(AbstractResponse response) {
        assertThat(response.errorCounts()).containsOnlyKeys(Errors.NONE);
        assertThat(((FetchResponse) response).data().responses().get(0).partitions())
                .anyMatch(partition -> FetchResponse.recordsSize(partition) > 0);
    }
}
