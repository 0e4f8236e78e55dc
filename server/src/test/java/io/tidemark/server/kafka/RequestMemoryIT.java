package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.Exhaustive;
import io.tidemark.server.kafka.network.NetworkLimits;
import io.tidemark.store.ConditionWaiter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests large requests on Kafka's port. After each test, all memory for requests must be free again. */
final class RequestMemoryIT {
    private static final int LIMIT = 100_000;
    private static final ApiVersionsRequest API_VERSIONS =
            new ApiVersionsRequest(new ApiVersionsRequestData(), (short) 0);

    private final TestServer server = new TestServer(new NetworkLimits(
            LIMIT, 3 * LIMIT, 1_000, Duration.ofMinutes(5), Duration.ofMinutes(10), NetworkLimits.DEFAULT.heap()));

    @AfterEach
    void allMemoryIsFree() {
        try (server) {
            for (String pool : List.of(
                    "kafka_small_requests", "kafka_large_requests", "kafka_parsed_requests", "kafka_responses")) {
                ConditionWaiter.until(() -> server.usedBytes(pool), bytes -> bytes == 0);
            }
        }
    }

    @Test
    @Exhaustive
    void killedProducersLeaveNoMemoryBehind() throws IOException {
        ProduceRequest large = produce(9, 1, 9_000);
        for (int i = 0; i < 1_000; i++) {
            try (RawClient client = new RawClient(server.port())) {
                // The server reads the next request in the same poll in which it fails to send a response.
                for (int request = 0; request < 3; request++) {
                    client.send(API_VERSIONS);
                    client.send(large);
                }
                client.reset();
            }
            if (i % 10 == 0) {
                ConditionWaiter.until(() -> server.usedBytes("kafka_large_requests"), bytes -> bytes < LIMIT);
            }
        }
    }

    @Test
    void oversizedProduceOfEachVersionIsRefusedAndTheConnectionStaysOpen() throws IOException {
        try (RawClient client = new RawClient(server.port())) {
            for (short version : ApiKeys.PRODUCE.allVersions()) {
                RequestHeader oversized = client.send(produce(version, 3, LIMIT / 4));
                RequestHeader next = client.send(API_VERSIONS);

                ProduceResponse response = (ProduceResponse) client.receive(oversized);

                assertThat(response.errorCounts()).isEqualTo(Map.of(Errors.MESSAGE_TOO_LARGE, 6));
                assertThat(client.receive(next).errorCounts()).containsOnlyKeys(Errors.NONE);
            }
        }
    }

    @Test
    @Exhaustive
    void oversizedProduceThatArrivesByteByByteIsRefused() throws IOException {
        RequestHeader header = RawClient.header(ApiKeys.PRODUCE, 12);
        byte[] bytes = RawClient.withSize(produce(12, 1, LIMIT).serializeWithHeader(header));
        try (RawClient client = new RawClient(server.port())) {
            for (byte next : bytes) {
                client.send(new byte[] {next});
            }

            assertThat(client.receive(header).errorCounts()).isEqualTo(Map.of(Errors.MESSAGE_TOO_LARGE, 2));
        }
    }

    /** The requests have many sizes, so reads end at all places of a request. */
    @Test
    void requestsThatArriveInOnePieceAreAnsweredInOrder() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        List<RequestHeader> headers = new ArrayList<>();
        for (int i = 0; i < 600; i++) {
            headers.add(new RequestHeader(ApiKeys.API_VERSIONS, (short) 0, "c".repeat(i % 3 == 0 ? i % 700 : 1), i));
            bytes.writeBytes(RawClient.withSize(API_VERSIONS.serializeWithHeader(headers.get(i))));
        }
        try (RawClient client = new RawClient(server.port())) {
            client.send(bytes.toByteArray());

            for (RequestHeader header : headers) {
                assertThat(client.receive(header).errorCounts()).containsOnlyKeys(Errors.NONE);
            }
        }
    }

    @Test
    void requestThatIsSplitAtAnyByteIsAnsweredAfterTheOneBefore() throws IOException {
        RequestHeader header = RawClient.header(ApiKeys.API_VERSIONS, 0);
        byte[] one = RawClient.withSize(API_VERSIONS.serializeWithHeader(header));
        try (RawClient client = new RawClient(server.port())) {
            for (int cut = 1; cut <= one.length; cut++) {
                client.send(ByteBuffer.allocate(one.length + cut)
                        .put(one)
                        .put(one, 0, cut)
                        .array());
                assertThat(client.receive(header).errorCounts()).containsOnlyKeys(Errors.NONE);

                client.send(Arrays.copyOfRange(one, cut, one.length));
                assertThat(client.receive(header).errorCounts()).containsOnlyKeys(Errors.NONE);
            }
        }
    }

    @Test
    void producerLearnsTheLimitOfThePortIfItsTopicAllowsMore() throws Exception {
        try (Admin admin = server.admin();
                KafkaProducer<String, String> producer = server.producer(Map.of())) {
            admin.createTopics(List.of(
                            new NewTopic("big", 1, (short) 1).configs(Map.of("max.message.bytes", "100000000"))))
                    .all()
                    .get();

            assertThatThrownBy(producer.send(new ProducerRecord<>("big", "v".repeat(5 * LIMIT)))::get)
                    .cause()
                    .isInstanceOf(RecordTooLargeException.class)
                    .hasMessageContaining("at most " + LIMIT)
                    .hasMessageContaining("max.request.size");
            assertThat(producer.send(new ProducerRecord<>("big", "small")).get().offset())
                    .isZero();
        }
    }

    /** Returns a request for two topics. */
    private static ProduceRequest produce(int version, int partitions, int valueBytes) {
        ProduceRequestData data = new ProduceRequestData().setAcks((short) -1);
        for (int number = 1; number <= 2; number++) {
            TopicProduceData topic = version >= 13
                    ? new TopicProduceData().setTopicId(new Uuid(7, number))
                    : new TopicProduceData().setName("topic-" + number);
            for (int partition = 0; partition < partitions; partition++) {
                MemoryRecords records =
                        MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[valueBytes]));
                topic.partitionData()
                        .add(new PartitionProduceData().setIndex(partition).setRecords(records));
            }
            if (version >= 9) {
                topic.unknownTaggedFields().add(new RawTaggedField(300, new byte[200]));
            }
            data.topicData().add(topic);
        }
        return new ProduceRequest(data, (short) version);
    }
}
