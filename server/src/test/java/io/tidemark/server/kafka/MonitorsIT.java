package io.tidemark.server.kafka;

import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.admin.NewTopic;
import io.tidemark.server.FreePort;
import io.tidemark.server.kafka.admin.BrokerSettings;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.ManualClock;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.topic.TopicName;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ReplicaInfo;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.TopicRequest;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ListGroupsResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.requests.ListTransactionsResponse;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sends the requests of tools that watch a cluster. They ask each broker, and ask about everything. */
@Exhaustive
@Nightly
final class MonitorsIT {
    private static final List<TopicPartition> ORDERS = IntStream.range(0, 16)
            .mapToObj(number -> new TopicPartition("orders", number))
            .toList();
    private static final List<String> IDS = names("id-", 16);

    private static TestServer store;
    private static List<KafkaServer> servers;
    private static Admin admin;

    /** Starts two servers. The bootstrap address leads to the first one. */
    @BeforeAll
    static void start() throws Exception {
        store = new TestServer(new BrokerSettings(
                false,
                MultiServerGroupsIT.SHARED.maxTransactionTimeout(),
                Map.of(),
                false,
                Optional.empty(),
                Optional.empty(),
                Optional.empty()));
        int port = FreePort.find();
        BrokerSettings settings = TestServer.settingsWithBootstrapPort(port);
        servers = List.of(store.anotherAt(port, settings), store.anotherAt(0, settings));
        for (KafkaServer server : servers) {
            try (RawClient client = new RawClient(TestServer.port(server))) {
                ConditionWaiter.until(
                        () -> metadata(client).brokersById(),
                        brokers -> brokers.containsKey(1) && brokers.containsKey(2));
            }
        }
        value(store.process().topics().create(new NewTopic("orders", Optional.of(ORDERS.size()), Map.of())));
        Map<String, Object> address = Map.of("bootstrap.servers", servers.get(0).bootstrapServers());
        admin = Admin.create(address);
        try (KafkaProducer<String, String> producer = store.producer(address)) {
            for (TopicPartition partition : ORDERS) {
                producer.send(new ProducerRecord<>("orders", partition.partition(), "key", "value"))
                        .get();
            }
        }
        for (String id : IDS) {
            admin.alterConsumerGroupOffsets(id, Map.of(ORDERS.get(0), new OffsetAndMetadata(0)))
                    .all()
                    .get();
        }
        admin.fenceProducers(IDS).all().get();
    }

    @AfterAll
    static void stop() {
        admin.close();
        servers.forEach(KafkaServer::close);
        store.close();
    }

    @Test
    void exporterGetsTheLagOfEachGroupOnce() throws IOException {
        assertThat(scrape(TestServer.port(servers.get(1))))
                .containsExactlyInAnyOrderElementsOf(
                        IDS.stream().map(id -> id + " orders-0 1").toList());
    }

    @ParameterizedTest
    @CsvSource({"apache-kafka-java, 3, true", "'', 2, true", "sarama, 3, false", "librdkafka, 3, false"})
    void onlyAClientThatMayBeJavaGetsTheBootstrapAddressAsABroker(String library, int version, boolean getsIt)
            throws IOException {
        try (RawClient client = new RawClient(TestServer.port(servers.get(1)))) {
            client.call(RawClient.request(
                    new ApiVersionsRequestData().setClientSoftwareName(library).setClientSoftwareVersion("1.0"),
                    version));

            assertThat(metadata(client).brokersById().containsKey(0)).isEqualTo(getsIt);
        }
    }

    @Test
    void sizesOfAllServersAddUpToTheSizeOfTheTopic() throws Exception {
        long size = store
                .process()
                .status(ORDERS.stream()
                        .map(each -> new io.tidemark.topic.TopicPartition(new TopicName("orders"), each.partition()))
                        .toList())
                .stream()
                .mapToLong(status -> value(status).sizeBytes())
                .sum();

        assertThat(admin.describeLogDirs(List.of(1, 2)).allDescriptions().get().values().stream()
                        .flatMap(directories -> directories.values().stream())
                        .flatMap(directory -> directory.replicaInfos().entrySet().stream())
                        .filter(replica -> ORDERS.contains(replica.getKey()))
                        .map(Map.Entry::getValue)
                        .mapToLong(ReplicaInfo::size)
                        .sum())
                .isPositive()
                .isEqualTo(size);
    }

    @Test
    void eachTransactionalIdIsListedByOneServer() throws IOException {
        List<String> listed = new ArrayList<>();
        for (KafkaServer server : servers) {
            try (RawClient client = new RawClient(TestServer.port(server))) {
                ((ListTransactionsResponse) client.call(RawClient.request(new ListTransactionsRequestData())))
                        .data()
                        .transactionStates()
                        .forEach(state -> listed.add(state.transactionalId()));
            }
        }

        assertThat(listed).containsExactlyInAnyOrderElementsOf(IDS);
    }

    /** These are the counts of {@code docs/reference/prices.md}. */
    @Test
    void scrapeReadsEachHeadTwiceAndATopicForEachGroupWithOffsetsInIt() throws IOException {
        FaultInjector calls = new FaultInjector();
        ManualClock clock = ManualClock.atSystemTime();
        try (TestServer server = new TestServer(clock, calls);
                RawClient client = new RawClient(server.port())) {
            createTopics(server, 100);
            for (int i = 0; i < 30; i++) {
                new GroupRequests(client)
                        .call(
                                GroupRequests.commit("group-" + i, new TopicPartition("topic-" + i, 0), 0),
                                GroupRequests.COMMIT_WITH_NAMES);
            }
            clock.advance(Duration.ofSeconds(31));
            int before = calls.count();

            assertThat(scrape(server.port())).hasSize(30);

            // Beside these, there are 8 partitions of __consumer_offsets. A timer lists the topics while groups are in
            // use.
            assertThat(calls.calls().stream()
                            .skip(before)
                            .filter(call -> !isListOfTopics(call))
                            .collect(Collectors.groupingBy(call -> call.key().charAt(0), Collectors.counting())))
                    .isEqualTo(Map.of('P', 2 * 108L, 'T', 101L + 30, 'G', 1L));
        }
    }

    @Test
    void requestThatNamesManyTopicsReadsTheirListInsteadOfEach() throws IOException {
        FaultInjector calls = new FaultInjector();
        try (TestServer server = new TestServer(ManualClock.atSystemTime(), calls);
                RawClient client = new RawClient(server.port())) {
            createTopics(server, 30);
            List<String> names = names("topic-", 31);
            for (ApiMessage request : List.of(
                    new MetadataRequestData()
                            .setAllowAutoTopicCreation(false)
                            .setTopics(names.stream()
                                    .map(name -> new MetadataRequestTopic().setName(name))
                                    .toList()),
                    new DescribeTopicPartitionsRequestData()
                            .setTopics(names.stream()
                                    .map(name -> new TopicRequest().setName(name))
                                    .toList()),
                    new DescribeConfigsRequestData()
                            .setResources(names.stream()
                                    .map(name -> new DescribeConfigsResource()
                                            .setResourceType(ConfigResource.Type.TOPIC.id())
                                            .setResourceName(name))
                                    .toList()))) {
                AbstractResponse response = client.call(RawClient.request(request));

                assertThat(response.errorCounts()).containsEntry(Errors.UNKNOWN_TOPIC_OR_PARTITION, 1);
                assertThat(calls.calls())
                        .isNotEmpty()
                        .noneMatch(call -> call.key().startsWith("T topic-"));
            }
        }
    }

    @Test
    void fewNamesInALongListOfTopicsAreFoundBeyondItsFirstPage() throws IOException {
        FaultInjector calls = new FaultInjector();
        try (TestServer server = new TestServer(ManualClock.atSystemTime(), calls);
                RawClient client = new RawClient(server.port())) {
            createTopics(server, 1_010);
            List<String> last =
                    names("topic-", 1_010).stream().sorted().skip(980).toList();

            AbstractResponse response = client.call(RawClient.request(new DescribeTopicPartitionsRequestData()
                    .setTopics(last.stream()
                            .map(name -> new TopicRequest().setName(name))
                            .toList())));

            assertThat(response.errorCounts()).containsOnlyKeys(Errors.NONE);
            assertThat(calls.calls())
                    .filteredOn(
                            call -> call.kind() == CallType.GET && call.key().startsWith("T topic-"))
                    .hasSize(10);
        }
    }

    /** Sends what kafka_exporter 1.7 sends, without ApiVersions. Returns a line with each lag that it would export. */
    private static List<String> scrape(int bootstrapPort) throws IOException {
        MetadataResponse cluster;
        try (RawClient client = new RawClient(bootstrapPort)) {
            cluster = metadata(client);
        }
        Map<TopicPartition, Long> ends = new HashMap<>();
        for (Node broker : cluster.brokers()) {
            try (RawClient client = new RawClient(broker.port())) {
                for (TopicPartition partition : partitionsOf(cluster, broker)) {
                    ends.put(partition, offset(client, partition, ListOffsetsRequest.LATEST_TIMESTAMP));
                    offset(client, partition, ListOffsetsRequest.EARLIEST_TIMESTAMP);
                }
            }
        }
        List<String> lines = new ArrayList<>();
        for (Node broker : cluster.brokers()) {
            try (RawClient client = new RawClient(broker.port())) {
                List<String> groups = ((ListGroupsResponse)
                                new GroupRequests(client).call(new ListGroupsRequestData(), 0))
                        .data().groups().stream().map(ListedGroup::groupId).toList();
                client.call(RawClient.request(new DescribeGroupsRequestData().setGroups(groups), 0));
                for (String group : groups) {
                    lags(client, group, ends).forEach(lines::add);
                }
            }
        }
        return lines;
    }

    private static MetadataResponse metadata(RawClient client) {
        return (MetadataResponse) new GroupRequests(client).call(new MetadataRequestData().setTopics(null), 5);
    }

    private static List<TopicPartition> partitionsOf(MetadataResponse cluster, Node leader) {
        return cluster.topicMetadata().stream()
                .flatMap(topic -> topic.partitionMetadata().stream())
                .filter(partition -> partition.leaderId.equals(Optional.of(leader.id())))
                .map(partition -> partition.topicPartition)
                .toList();
    }

    private static long offset(RawClient client, TopicPartition partition, long time) throws IOException {
        ListOffsetsTopic topic = new ListOffsetsTopic()
                .setName(partition.topic())
                .setPartitions(List.of(new ListOffsetsPartition()
                        .setPartitionIndex(partition.partition())
                        .setTimestamp(time)));
        ListOffsetsResponse response = (ListOffsetsResponse) client.call(
                RawClient.request(new ListOffsetsRequestData().setReplicaId(-1).setTopics(List.of(topic)), 1));
        return response.topics().get(0).partitions().get(0).offset();
    }

    private static Stream<String> lags(RawClient client, String group, Map<TopicPartition, Long> ends)
            throws IOException {
        OffsetFetchRequestData request = new OffsetFetchRequestData().setGroupId(group);
        ends.keySet().stream()
                .collect(Collectors.groupingBy(
                        TopicPartition::topic, Collectors.mapping(TopicPartition::partition, Collectors.toList())))
                .forEach((topic, numbers) -> request.topics()
                        .add(new OffsetFetchRequestTopic().setName(topic).setPartitionIndexes(numbers)));
        return ((OffsetFetchResponse) client.call(RawClient.request(request, 4)))
                .data().topics().stream()
                        .flatMap(topic -> topic.partitions().stream()
                                .filter(offset -> offset.committedOffset() >= 0)
                                .map(offset -> {
                                    TopicPartition partition =
                                            new TopicPartition(topic.name(), offset.partitionIndex());
                                    return group + " " + partition + " "
                                            + (ends.getOrDefault(partition, -1L) - offset.committedOffset());
                                }));
    }

    private static boolean isListOfTopics(StoreCall call) {
        return call.kind() == CallType.QUERY && call.key().startsWith("T ");
    }

    private static void createTopics(TestServer server, int count) {
        var topics = server.process().topics();
        names("topic-", count).forEach(name -> value(topics.create(new NewTopic(name, Optional.of(1), Map.of()))));
    }

    private static List<String> names(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(number -> prefix + number).toList();
    }
}
