package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.server.kafka.network.NetworkLimits;
import io.tidemark.store.SeededTestRunner;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceDataCollection;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.internals.Crc32C;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Sends invalid requests to the server's port for Kafka clients. After each test, the server must still answer valid
 * requests.
 */
@Exhaustive
@Nightly
final class BadInputIT {
    private static final NetworkLimits LIMITS = new NetworkLimits(
            1 << 20, 3 << 20, 100, Duration.ofSeconds(2), Duration.ofMinutes(10), NetworkLimits.DEFAULT.heap());

    private static TestServer server;

    @BeforeAll
    static void start() {
        server = new TestServer(LIMITS);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @AfterEach
    void serverStillAnswers() throws IOException {
        try (RawClient client = client()) {
            assertServed(client);
        }
    }

    private static void assertServed(RawClient client) throws IOException {
        assertThat(((MetadataResponse) client.call(metadata())).brokers()).hasSize(1);
    }

    private static RawClient client() throws IOException {
        return new RawClient(server.port());
    }

    private static AbstractRequest metadata() {
        return new MetadataRequest(new MetadataRequestData().setTopics(List.of()), (short) 9);
    }

    /** Returns a request that names one topic many times. Each name counts as two fields for the server's limits. */
    private static AbstractRequest metadata(String topic, int times) {
        MetadataRequestData data = new MetadataRequestData();
        for (int i = 0; i < times; i++) {
            data.topics().add(new MetadataRequestTopic().setName(topic));
        }
        return new MetadataRequest(data, (short) 9);
    }

    @ParameterizedTest
    @ValueSource(ints = {Integer.MIN_VALUE, -1, 0, 1, (1 << 20) + 1, Integer.MAX_VALUE})
    void requestWithImpossibleSizeClosesTheConnection(int size) throws IOException {
        try (RawClient client = client()) {
            client.send(ByteBuffer.allocate(6)
                    .putInt(size)
                    .putShort(ApiKeys.METADATA.id)
                    .array());
            assertThat(client.isClosedByServer()).isTrue();
        }
    }

    @Test
    void randomBytesCloseTheConnection() throws IOException {
        Random random = new Random(SeededTestRunner.firstSeed(1));
        for (int i = 0; i < 300; i++) {
            byte[] bytes = new byte[random.nextInt(200)];
            random.nextBytes(bytes);
            try (RawClient client = client()) {
                client.send(RawClient.withSize(ByteBuffer.wrap(bytes)));
                assertThat(client.isClosedByServer()).isTrue();
            }
        }
    }

    @Test
    void damagedRequestsGetAnErrorOrCloseTheConnection() throws IOException {
        Random random = new Random(SeededTestRunner.firstSeed(2));
        for (int i = 0; i < 300; i++) {
            ByteBuffer message = metadata().serializeWithHeader(RawClient.header(ApiKeys.METADATA, 9));
            byte[] bytes = new byte[message.remaining()];
            message.get(bytes);
            bytes[4 + random.nextInt(bytes.length - 4)] = (byte) random.nextInt();
            try (RawClient client = client()) {
                client.send(RawClient.withSize(ByteBuffer.wrap(bytes)));
                // Ignore the result: a damaged request can still be valid, and then the connection stays open.
                var _ = client.isClosedByServer();
            }
        }
    }

    /** It would stay reserved for ever, and all later fetches would wait. */
    @ParameterizedTest
    @CsvSource({"-2147483648, 1000", "1000, -2147483648"})
    void fetchWithANegativeSizeLimitLeavesNoMemoryReserved(int maxBytes, int partitionMaxBytes) throws IOException {
        FetchRequestData fetch = new FetchRequestData()
                .setMaxBytes(maxBytes)
                .setTopics(List.of(new FetchTopic()
                        .setTopic("any")
                        .setPartitions(List.of(new FetchPartition().setPartitionMaxBytes(partitionMaxBytes)))));
        try (RawClient client = client()) {
            client.call(RawClient.request(fetch, 12));
            assertServed(client);
        }

        assertThat(server.usedBytes("kafka_fetched_records")).isZero();
    }

    @Test
    void offsetsForANegativeProducerIdAreRefused() throws IOException {
        try (RawClient client = client()) {
            client.call(RawClient.request(ProtectedResources.create("offsets")));
            TxnOffsetCommitRequestTopic offset = new TxnOffsetCommitRequestTopic()
                    .setName("offsets")
                    .setPartitions(List.of(new TxnOffsetCommitRequestPartition()));
            for (ApiMessage request : List.of(
                    new AddOffsetsToTxnRequestData().setTransactionalId("t").setProducerId(-1),
                    new TxnOffsetCommitRequestData()
                            .setTransactionalId("t")
                            .setProducerEpoch((short) -1)
                            .setTopics(List.of(offset)))) {
                assertThat(client.call(RawClient.request(request)).errorCounts())
                        .containsOnlyKeys(Errors.INVALID_PRODUCER_ID_MAPPING);
            }
        }
    }

    @Test
    void clientThatExpectsAnotherClusterMustBootstrapAgainButAnyNodeIdIsAccepted() throws IOException {
        ApiVersionsRequestData request = new ApiVersionsRequestData()
                .setClientSoftwareName("test")
                .setClientSoftwareVersion("1")
                .setNodeId(30_000_001);

        try (RawClient client = client()) {
            MetadataResponse metadata = (MetadataResponse) client.call(RawClient.request(new MetadataRequestData()));
            assertThat(client.call(RawClient.request(request.setClusterId(metadata.clusterId())))
                            .errorCounts())
                    .containsOnlyKeys(Errors.NONE);
            assertThat(client.call(RawClient.request(request.setClusterId("other")))
                            .errorCounts())
                    .containsOnlyKeys(Errors.REBOOTSTRAP_REQUIRED);
        }
    }

    @Test
    void incompleteRequestOfAClosedConnectionIsIgnored() throws IOException {
        byte[] whole = RawClient.withSize(metadata().serializeWithHeader(RawClient.header(ApiKeys.METADATA, 9)));
        for (int length = 1; length < whole.length; length++) {
            try (RawClient client = client()) {
                client.send(Arrays.copyOf(whole, length));
            }
        }
    }

    @Test
    void requestOfUnknownVersionClosesTheConnection() throws IOException {
        for (RequestHeader header :
                List.of(RawClient.header(ApiKeys.METADATA, 99), RawClient.header(ApiKeys.SHARE_GROUP_HEARTBEAT, 99))) {
            ByteBuffer message = ByteBuffer.allocate(100);
            message.putShort(header.apiKey().id).putShort(header.apiVersion()).putInt(1);
            try (RawClient client = client()) {
                client.send(RawClient.withSize(message.rewind()));
                assertThat(client.isClosedByServer()).isTrue();
            }
        }
    }

    @Test
    void apiVersionsRequestWithUnknownVersionReturnsTheSupportedVersions() throws IOException {
        ByteBuffer message = ByteBuffer.allocate(11);
        message.putShort(ApiKeys.API_VERSIONS.id).putShort((short) 99).putInt(1).putShort((short) -1);
        try (RawClient client = client()) {
            client.send(RawClient.withSize(message.rewind()));
            // the response has version 0, so that every client can read it
            ApiVersionsResponse response =
                    (ApiVersionsResponse) client.receive(RawClient.header(ApiKeys.API_VERSIONS, 0));
            assertThat(response.data().errorCode()).isEqualTo(Errors.UNSUPPORTED_VERSION.code());
            assertThat(response.apiVersion(ApiKeys.API_VERSIONS.id)).isNotNull();
        }
    }

    @Test
    void oldestIdleConnectionIsClosedAboveConnectionLimit() throws IOException {
        List<RawClient> silent = new ArrayList<>();
        try {
            for (int i = 0; i < LIMITS.maxConnections() + 10; i++) {
                silent.add(client());
            }
            serverStillAnswers();
            assertThat(silent.get(0).isClosedByServer()).isTrue();
        } finally {
            for (RawClient client : silent) {
                client.close();
            }
        }
    }

    @Test
    void existingAndNewConnectionsAreServedDespite5000IdleConnections() throws IOException {
        List<Socket> silent = new ArrayList<>();
        try (TestServer usual = new TestServer();
                RawClient oldClient = new RawClient(usual.port())) {
            assertServed(oldClient);
            for (int i = 0; i < 5_000; i++) {
                silent.add(new Socket(InetAddress.getLoopbackAddress(), usual.port()));
            }
            try (RawClient newClient = new RawClient(usual.port())) {
                assertServed(newClient);
            }
            assertServed(oldClient);
        } finally {
            for (Socket socket : silent) {
                socket.close();
            }
        }
    }

    @Test
    void smallRequestsAreServedWhileUnfinishedRequestsFillTheMemory() throws IOException {
        Duration never = Duration.ofHours(1);
        try (TestServer patient = new TestServer(
                        new NetworkLimits(1 << 20, 1 << 20, 100, never, never, NetworkLimits.DEFAULT.heap()));
                RawClient stalled = new RawClient(patient.port());
                RawClient client = new RawClient(patient.port())) {
            stalled.send(ByteBuffer.allocate(4).putInt(1 << 20).array());

            // The unfinished 1 MiB request takes all memory for large requests. The first small request may be served
            // before that happens. So only the second one is sure to find that memory full.
            assertServed(client);
            assertServed(client);
        }
    }

    @Test
    void requestWithTooManyFieldsClosesTheConnection() throws IOException {
        try (RawClient client = client()) {
            client.send(metadata("a", 60_000));
            assertThat(client.isClosedByServer()).isTrue();
        }
    }

    @Test
    void requestThatRepeatsAPartitionThousandsOfTimesClosesTheConnection() throws IOException {
        try (RawClient client = client()) {
            assertThat(client.call(deleteRecords(IntStream.range(0, 1_000).map(_ -> 7))))
                    .isNotNull();
            assertThat(client.call(deleteRecords(IntStream.range(0, 2_000)))).isNotNull();

            client.send(deleteRecords(IntStream.range(0, 2_000).map(_ -> 7)));
            assertThat(client.isClosedByServer()).isTrue();
        }
    }

    private static AbstractRequest deleteRecords(IntStream partitions) {
        DeleteRecordsTopic topic = new DeleteRecordsTopic()
                .setName("any")
                .setPartitions(partitions
                        .mapToObj(index -> new DeleteRecordsPartition().setPartitionIndex(index))
                        .toList());
        return RawClient.request(new DeleteRecordsRequestData().setTopics(List.of(topic)));
    }

    /** Kafka's parser alone would need many minutes of the network thread. */
    @Test
    void produceThatRepeatsATopicThousandsOfTimesClosesTheConnection() throws IOException {
        TopicProduceDataCollection topics = new TopicProduceDataCollection(20_001);
        IntStream.range(0, 20_000).forEach(_ -> topics.add(new TopicProduceData().setName("any")));
        try (RawClient client = client()) {
            client.send(new ProduceRequest(
                    new ProduceRequestData().setAcks((short) 1).setTopicData(topics), (short) 9));
            assertThat(client.isClosedByServer()).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(shorts = {3, 6, 7, 12})
    void unknownCodecFailsOnlyItsOwnBatch(short version) throws Exception {
        TopicProduceData topic = new TopicProduceData().setName("codec-" + version);
        try (Admin admin = server.admin()) {
            NewTopic created = new NewTopic(topic.name(), 2, (short) 1);
            admin.createTopics(List.of(created)).all().get();
        }
        for (int partition = 0; partition < 2; partition++) {
            MemoryRecords records = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1]));
            int checksum = 17;
            int attributes = 21;
            ByteBuffer batch = records.buffer().putShort(attributes, (short) (7 * partition));
            batch.putInt(checksum, (int) Crc32C.compute(batch, attributes, batch.limit() - attributes));
            PartitionProduceData data = new PartitionProduceData().setIndex(partition);
            topic.partitionData().add(data.setRecords(records));
        }
        ProduceRequestData request = new ProduceRequestData().setAcks((short) 1).setTimeoutMs(60_000);
        request.topicData().add(topic);
        try (RawClient client = client()) {
            assertThat(client.call(new ProduceRequest(request, version)).errorCounts())
                    .containsOnlyKeys(Errors.NONE, Errors.INVALID_RECORD);
        }
    }

    /** "Aa" and "BB" have the same hash code, and so have all texts of as many such pieces. */
    @Test
    void requestWithThousandsOfNamesOfOneHashCodeClosesTheConnection() throws IOException {
        List<String> names = IntStream.range(2_048, 4_096)
                .mapToObj(i -> Integer.toBinaryString(i).replace("0", "Aa").replace("1", "BB"))
                .toList();
        try (RawClient client = client()) {
            client.send(RawClient.request(new DeleteGroupsRequestData().setGroupsNames(names)));
            assertThat(client.isClosedByServer()).isTrue();
        }
    }

    @Test
    void groupWithTheLongestIdIsNotFound() throws IOException {
        List<String> ids = List.of("x".repeat(Short.MAX_VALUE));
        try (RawClient client = client()) {
            for (ApiMessage request : List.of(
                    new DescribeGroupsRequestData().setGroups(ids),
                    new ConsumerGroupDescribeRequestData().setGroupIds(ids),
                    new StreamsGroupDescribeRequestData().setGroupIds(ids),
                    new ConsumerGroupHeartbeatRequestData()
                            .setGroupId(ids.get(0))
                            .setMemberId("m")
                            .setMemberEpoch(1))) {
                assertThat(errorsWhenLoaded(client, ids.get(0), request)).containsOnly(Errors.GROUP_ID_NOT_FOUND);
            }
        }
    }

    @Test
    void errorThatQuotesTheLongestNameFitsItsResponse() throws IOException {
        String name = "x".repeat(Short.MAX_VALUE);
        DescribeConfigsRequestData describe = new DescribeConfigsRequestData()
                .setResources(List.of(new DescribeConfigsResource()
                        .setResourceType(ConfigResource.Type.BROKER.id())
                        .setResourceName(name)));
        CreatableTopic topic =
                new CreatableTopic().setName("long-config").setNumPartitions(1).setReplicationFactor((short) 1);
        topic.configs().add(new CreatableTopicConfig().setName(name).setValue(null));
        CreateTopicsRequestData create = new CreateTopicsRequestData();
        create.topics().add(topic);
        try (RawClient client = client()) {
            assertThat(client.call(RawClient.request(describe)).errorCounts()).containsOnlyKeys(Errors.INVALID_REQUEST);
            assertThat(client.call(RawClient.request(create)).errorCounts()).containsOnlyKeys(Errors.INVALID_CONFIG);
        }
    }

    @Test
    void changeOfAConfigWithTheLongestNameAndNoValueIsAnInvalidRequest() throws IOException {
        String name = "x".repeat(Short.MAX_VALUE);
        var changed = new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                .setResourceType(ConfigResource.Type.TOPIC.id())
                .setResourceName("any");
        changed.configs()
                .add(new IncrementalAlterConfigsRequestData.AlterableConfig()
                        .setName(name)
                        .setValue(null));
        var change = new IncrementalAlterConfigsRequestData();
        change.resources().add(changed);
        var replaced = new AlterConfigsRequestData.AlterConfigsResource()
                .setResourceType(ConfigResource.Type.TOPIC.id())
                .setResourceName("any");
        replaced.configs()
                .add(new AlterConfigsRequestData.AlterableConfig().setName(name).setValue(null));
        var replace = new AlterConfigsRequestData();
        replace.resources().add(replaced);
        try (RawClient client = client()) {
            List<Errors> errors = new ArrayList<>();
            for (ApiMessage request : List.of(change, replace)) {
                errors.addAll(
                        client.call(RawClient.request(request)).errorCounts().keySet());
            }
            assertThat(errors).containsExactly(Errors.INVALID_REQUEST, Errors.INVALID_REQUEST);
        }
    }

    @Test
    void offsetsForAMemberEpochWithoutAMemberAreRefused() throws IOException {
        ConsumerGroupHeartbeatRequestData join = new ConsumerGroupHeartbeatRequestData()
                .setGroupId("joined")
                .setMemberId("m")
                .setRebalanceTimeoutMs(60_000)
                .setSubscribedTopicNames(List.of("any"))
                .setTopicPartitions(List.of());
        OffsetFetchRequestGroup fetch = new OffsetFetchRequestGroup()
                .setGroupId("joined")
                .setMemberId(null)
                .setMemberEpoch(3)
                .setTopics(null);
        try (RawClient client = client()) {
            assertThat(errorsWhenLoaded(client, "joined", join)).isEmpty();
            assertThat(errorsWhenLoaded(client, "joined", new OffsetFetchRequestData().setGroups(List.of(fetch))))
                    .containsOnly(Errors.UNKNOWN_MEMBER_ID);
        }
    }

    private static Set<Errors> errorsWhenLoaded(RawClient client, String group, ApiMessage request) throws IOException {
        client.call(RawClient.request(new FindCoordinatorRequestData().setCoordinatorKeys(List.of(group))));
        long endNanos = System.nanoTime() + Duration.ofMinutes(2).toNanos();
        while (true) {
            Set<Errors> errors =
                    KafkaResponses.errors(client.call(RawClient.request(request)), request.highestSupportedVersion());
            if (errors.stream().noneMatch(error -> error.exception() instanceof RetriableException)) {
                return errors;
            }
            ProtectedResources.pause(endNanos, errors);
        }
    }

    @Test
    void answeredRequestsNoLongerCountTowardTheLimitOnFields() throws IOException {
        try (RawClient client = client()) {
            // Together, these requests have more fields than the server's limit for all unanswered requests. They
            // succeed only if the server stops counting a request once it is answered.
            for (int i = 0; i < 40; i++) {
                assertThat(client.call(metadata("a", 40_000))).isNotNull();
            }
        }
    }

    @Test
    void topicThatIsNamedManyTimesIsDescribedOnce() throws IOException {
        DescribeConfigsResource topic = new DescribeConfigsResource()
                .setResourceType(ConfigResource.Type.TOPIC.id())
                .setResourceName("a");
        DescribeConfigsRequestData configs =
                new DescribeConfigsRequestData().setResources(Collections.nCopies(1_000, topic));
        try (RawClient client = client()) {
            MetadataResponse metadata = (MetadataResponse) client.call(metadata("a", 1_000));
            DescribeConfigsResponse described =
                    (DescribeConfigsResponse) client.call(new DescribeConfigsRequest(configs, (short) 4));

            assertThat(metadata.data().topics()).hasSize(1);
            assertThat(described.data().results()).hasSize(1);
        }
    }

    @Test
    void metadataRequestThatRepeatsATopicIdReturnsTheTopicOnce() throws IOException {
        MetadataRequestData data = new MetadataRequestData();
        for (int i = 0; i < 10; i++) {
            data.topics()
                    .add(new MetadataRequestTopic().setTopicId(Uuid.ONE_UUID).setName("name-" + i));
        }
        try (RawClient client = client()) {
            MetadataResponse metadata = (MetadataResponse) client.call(new MetadataRequest(data, (short) 12));

            assertThat(metadata.data().topics()).hasSize(1);
        }
    }

    @Test
    void streamsTopologyThatRepeatsAnIdIsInvalid() throws IOException {
        StreamsGroupHeartbeatRequestData join = new StreamsGroupHeartbeatRequestData()
                .setTopology(new Topology().setSubtopologies(List.of(new Subtopology(), new Subtopology())));
        try (RawClient client = client()) {
            assertThat(client.call(RawClient.request(join)).errorCounts())
                    .containsOnlyKeys(Errors.STREAMS_INVALID_TOPOLOGY);
        }
    }

    @Test
    void streamsTopologyWithANegativeEpochIsInvalid() throws IOException {
        StreamsGroupHeartbeatRequestData join = new StreamsGroupHeartbeatRequestData()
                .setGroupId("negative")
                .setMemberId("m")
                .setRebalanceTimeoutMs(60_000)
                .setActiveTasks(List.of())
                .setStandbyTasks(List.of())
                .setWarmupTasks(List.of())
                .setTopology(new Topology().setEpoch(-1));
        try (RawClient client = client()) {
            assertThat(errorsWhenLoaded(client, "negative", join)).containsOnly(Errors.STREAMS_INVALID_TOPOLOGY);
        }
    }

    @Test
    void memberThatRepeatsItsProtocolJoins() throws IOException {
        JoinGroupRequestData join = new JoinGroupRequestData()
                .setGroupId("repeating")
                .setGroupInstanceId("static")
                .setSessionTimeoutMs(60_000)
                .setRebalanceTimeoutMs(100)
                .setProtocolType("any");
        join.protocols().add(new JoinGroupRequestProtocol().setName("range"));
        join.protocols().add(new JoinGroupRequestProtocol().setName("range"));
        try (RawClient client = client()) {
            assertThat(errorsWhenLoaded(client, "repeating", join)).isEmpty();
        }
    }

    /** With this group and topic, 1,000 offsets and 589 bytes of metadata fill a batch to its last byte. */
    @ParameterizedTest
    @CsvSource({"589,", "590,INVALID_COMMIT_OFFSET_SIZE"})
    void commitIsRefusedOnlyIfItsOffsetsExceedOneBatch(int metadataBytes, @Nullable Errors expected) throws Exception {
        String group = "g".repeat(978);
        String topic = "wide-" + metadataBytes;
        List<OffsetCommitRequestPartition> partitions =
                Stream.generate(OffsetCommitRequestPartition::new).limit(1_000).toList();
        partitions.get(0).setCommittedMetadata("m".repeat(metadataBytes));
        try (Admin admin = server.admin();
                RawClient client = client()) {
            Uuid id = admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1)))
                    .topicId(topic)
                    .get();
            OffsetCommitRequestData commit = new OffsetCommitRequestData()
                    .setGroupId(group)
                    .setTopics(List.of(
                            new OffsetCommitRequestTopic().setTopicId(id).setPartitions(partitions)));

            assertThat(errorsWhenLoaded(client, group, commit))
                    .containsExactlyElementsOf(Stream.ofNullable(expected).toList());
        }
    }

    @Test
    void offsetFetchThatRepeatsAPartitionReturnsItOnce() throws Exception {
        OffsetFetchRequestTopics topic =
                new OffsetFetchRequestTopics().setName("a").setPartitionIndexes(Collections.nCopies(1_000, 0));
        OffsetFetchRequestData data = new OffsetFetchRequestData()
                .setGroups(List.of(new OffsetFetchRequestGroup().setGroupId("g").setTopics(List.of(topic))));
        try (Admin admin = server.admin();
                RawClient client = client()) {
            // This call waits until the group coordinator is ready.
            admin.listConsumerGroupOffsets("g").all().get();
            OffsetFetchResponse offsets = (OffsetFetchResponse) client.call(
                    OffsetFetchRequest.Builder.forTopicNames(data, false).build((short) 8));

            assertThat(offsets.group("g").topics().get(0).partitions()).hasSize(1);
        }
    }

    @Test
    void connectionsThatStopInTheMiddleOfALargeRequestAreClosed() throws IOException {
        List<RawClient> stalled = new ArrayList<>();
        try {
            // Exhaust the server's request memory: start ten 1 MiB requests, and never finish them.
            for (int i = 0; i < 10; i++) {
                RawClient client = client();
                client.send(ByteBuffer.allocate(100).putInt(1 << 20).array());
                stalled.add(client);
            }
            serverStillAnswers();
            for (RawClient client : stalled) {
                assertThat(client.isClosedByServer()).isTrue();
            }
        } finally {
            for (RawClient client : stalled) {
                client.close();
            }
        }
    }

    @Test
    void responsesArriveInRequestOrder() throws IOException {
        try (RawClient client = client()) {
            List<RequestHeader> sent = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                sent.add(client.send(
                        i % 3 == 0 ? new ApiVersionsRequest(new ApiVersionsRequestData(), (short) 0) : metadata()));
            }
            for (RequestHeader header : sent) {
                // throws an exception if the response belongs to another request
                assertThat(client.receive(header)).isNotNull();
            }
        }
    }
}
