package io.tidemark.server.kafka;

import static io.tidemark.server.kafka.GroupRequests.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.admin.NewTopic;
import io.tidemark.common.ResultOrError;
import io.tidemark.server.kafka.network.NetworkLimits;
import io.tidemark.server.runtime.ServerHeap;
import io.tidemark.store.ConditionWaiter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskOffset;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatResponse;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.JoinGroupResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests requests that need much more memory than they have bytes, on a server with the pools of a tiny heap. */
@Exhaustive
@Nightly
final class SmallPoolsIT {
    /** Has room for 3 groups on the wide topic, or for the Metadata of 2,000 partitions at a time. */
    private static final NetworkLimits TINY = limits(12 << 20);

    private static final List<String> WIDE = List.of("wide");
    private static final String BOMB = "((a{1000}){1000}){1000}";

    private final TestServer server = new TestServer(TINY);
    private final List<RawClient> clients = new ArrayList<>();

    private static NetworkLimits limits(long heapBytes) {
        NetworkLimits usual = NetworkLimits.DEFAULT;
        return new NetworkLimits(
                usual.maxRequestBytes(),
                usual.maxReceivedBytes(),
                usual.maxConnections(),
                usual.maxStall(),
                usual.maxIdle(),
                new ServerHeap(heapBytes, ServerHeap.Stores.DIRECTORY, false));
    }

    @AfterEach
    void stop() throws IOException {
        for (RawClient client : clients) {
            client.close();
        }
        server.close();
    }

    private RawClient connect() throws IOException {
        clients.add(new RawClient(server.port()));
        return clients.getLast();
    }

    private void create(String topic) {
        assertThat(server.process().topics().create(new NewTopic(topic, Optional.of(1_000), Map.of())))
                .isInstanceOf(ResultOrError.Success.class);
    }

    private static ConsumerGroupHeartbeatRequestData heartbeat(String group, int epoch) {
        return new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId("member")
                .setMemberEpoch(epoch);
    }

    private static int join(GroupRequests groups, ConsumerGroupHeartbeatRequestData request) {
        ConsumerGroupHeartbeatResponse response = (ConsumerGroupHeartbeatResponse) groups.call(request);
        assertThat(response.errorCounts()).containsOnlyKeys(Errors.NONE);
        return response.data().memberEpoch();
    }

    @Test
    void patternThatExpandsIsInvalid() throws IOException {
        GroupRequests requests = new GroupRequests(connect());

        assertThat(requests.errorOf(new ListTransactionsRequestData().setTransactionalIdPattern(BOMB)))
                .isEqualTo(Errors.INVALID_REGULAR_EXPRESSION);
        assertThat(requests.errorOf(joining("g").setSubscribedTopicRegex(BOMB)))
                .isEqualTo(Errors.INVALID_REGULAR_EXPRESSION);
    }

    @Test
    void joinThatDoesNotFitIsRefusedUntilAMemberLeaves() throws IOException {
        create("wide");
        GroupRequests groups = new GroupRequests(connect());
        int epoch = join(groups, joining("a").setSubscribedTopicNames(WIDE));
        join(groups, joining("b").setSubscribedTopicRegex("w.*"));
        join(groups, joining("c").setSubscribedTopicNames(WIDE));

        assertThat(groups.join("d", WIDE)).isEqualTo(Errors.GROUP_MAX_SIZE_REACHED);
        assertThat(groups.errorOf(joining("d").setSubscribedTopicRegex(".*e")))
                .isEqualTo(Errors.GROUP_MAX_SIZE_REACHED);
        assertThat(groups.join("small", List.of("other"))).isEqualTo(Errors.NONE);
        assertThat(groups.errorOf(heartbeat("a", epoch))).isEqualTo(Errors.NONE);
        assertThat(groups.errorOf(heartbeat("a", -1))).isEqualTo(Errors.NONE);
        assertThat(groups.join("d", WIDE)).isEqualTo(Errors.NONE);
    }

    @Test
    void shareConsumerThatDoesNotFitIsRefused() throws IOException {
        create("wide");
        GroupRequests groups = new GroupRequests(connect());
        List.of("a", "b", "c").forEach(group -> join(groups, joining(group).setSubscribedTopicNames(WIDE)));

        assertThat(groups.errorOf(GroupRequests.sharing("d", "wide"))).isEqualTo(Errors.GROUP_MAX_SIZE_REACHED);
        assertThat(groups.errorOf(GroupRequests.sharing("d", "other"))).isEqualTo(Errors.NONE);
    }

    @Test
    void topicThatAppearsAfterTheJoinsIsAssignedOnlyWhileItFits() throws IOException {
        GroupRequests groups = new GroupRequests(connect());
        List<ConsumerGroupHeartbeatRequestData> heartbeats = Stream.of("a", "b", "c", "d")
                .map(group -> heartbeat(group, join(groups, joining(group).setSubscribedTopicNames(WIDE))))
                .toList();
        create("wide");
        // A join makes the coordinator read the topics.
        join(groups, joining("other").setSubscribedTopicNames(List.of("other")));

        assertThat(heartbeats.stream().map(groups::errorOf))
                .containsExactly(Errors.NONE, Errors.NONE, Errors.NONE, Errors.GROUP_MAX_SIZE_REACHED);
    }

    @Test
    void streamsTopologyWithTooManyTasksIsRefused() throws IOException {
        create("wide");

        assertThat(new GroupRequests(connect()).errorOf(streamsJoin("app", WIDE, 4)))
                .isEqualTo(Errors.GROUP_MAX_SIZE_REACHED);
    }

    /** The budget has room for one such list of offsets, but not for two. */
    @Test
    void streamsMemberHoldsItsTaskOffsetsUntilItLeaves() throws IOException {
        GroupRequests groups = new GroupRequests(connect());
        List<TaskOffset> offsets = IntStream.range(0, 2_000)
                .mapToObj(partition -> new TaskOffset().setSubtopologyId("0").setPartition(partition))
                .toList();
        List<String> topics = List.of("other");
        assertThat(groups.errorOf(streamsJoin("a", topics, 1).setTaskOffsets(offsets)))
                .isEqualTo(Errors.NONE);

        assertThat(groups.errorOf(streamsJoin("b", topics, 1).setTaskEndOffsets(offsets)))
                .isEqualTo(Errors.GROUP_MAX_SIZE_REACHED);
        assertThat(groups.errorOf(streamsJoin("a", topics, 1).setTaskOffsets(offsets)))
                .isEqualTo(Errors.NONE);
        groups.call(new StreamsGroupHeartbeatRequestData()
                .setGroupId("a")
                .setMemberId("member")
                .setMemberEpoch(-1));
        assertThat(groups.errorOf(streamsJoin("b", topics, 1).setTaskEndOffsets(offsets)))
                .isEqualTo(Errors.NONE);
    }

    private static StreamsGroupHeartbeatRequestData streamsJoin(String group, List<String> topics, int subtopologies) {
        return new StreamsGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId("member")
                .setRebalanceTimeoutMs(60_000)
                .setActiveTasks(List.of())
                .setStandbyTasks(List.of())
                .setWarmupTasks(List.of())
                .setTopology(new Topology()
                        .setSubtopologies(IntStream.range(0, subtopologies)
                                .mapToObj(id -> new Subtopology()
                                        .setSubtopologyId(Integer.toString(id))
                                        .setSourceTopics(topics))
                                .toList()));
    }

    @Test
    void classicMemberHoldsItsMetadataFromItsJoinUntilItLeaves() throws IOException {
        GroupRequests groups = new GroupRequests(connect());
        JoinGroupResponse joined = (JoinGroupResponse) groups.call(classicJoin("a"));
        assertThat(joined.error()).isEqualTo(Errors.NONE);
        // Unlike the join, this waits until the new group is stored. That record has no members.
        groups.call(classicLeave("a", "unknown"));

        assertThat(groups.errorOf(classicJoin("b"))).isEqualTo(Errors.GROUP_MAX_SIZE_REACHED);
        groups.call(classicLeave("a", joined.data().memberId()));
        assertThat(groups.errorOf(classicJoin("b"))).isEqualTo(Errors.NONE);
    }

    private static LeaveGroupRequestData classicLeave(String group, String memberId) {
        return new LeaveGroupRequestData()
                .setGroupId(group)
                .setMembers(List.of(new MemberIdentity().setMemberId(memberId)));
    }

    private static JoinGroupRequestData classicJoin(String group) {
        JoinGroupRequestData request = new JoinGroupRequestData()
                .setGroupId(group)
                .setGroupInstanceId("instance")
                .setProtocolType("test")
                .setSessionTimeoutMs(600_000)
                .setRebalanceTimeoutMs(600_000);
        request.protocols().add(new JoinGroupRequestProtocol().setName("p").setMetadata(new byte[400_000]));
        return request;
    }

    @Test
    void serverStartsWithMoreStoredMembersThanFitAndTheOthersMustJoinAgain() throws IOException {
        create("wide");
        server.restart(NetworkLimits.DEFAULT);
        GroupRequests before = new GroupRequests(connect());
        List<ConsumerGroupHeartbeatRequestData> heartbeats = Stream.of("a", "b", "c", "d")
                .map(group -> heartbeat(group, join(before, joining(group).setSubscribedTopicNames(WIDE))))
                .toList();

        server.restart(limits(2 << 20));
        List<Errors> errors =
                heartbeats.stream().map(new GroupRequests(connect())::errorOf).toList();

        assertThat(errors).containsOnly(Errors.NONE, Errors.UNKNOWN_MEMBER_ID);
        server.restart(NetworkLimits.DEFAULT);
        assertThat(heartbeats.stream().map(new GroupRequests(connect())::errorOf))
                .containsExactlyElementsOf(errors);
    }

    @Test
    void largeMetadataResponsesTakeTurnsAndAllArrive() throws IOException {
        List.of("a", "b", "c").forEach(this::create);
        List<RequestHeader> sent = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            sent.add(connect().send(MetadataRequest.Builder.allTopics().build()));
        }

        for (int i = 0; i < sent.size(); i++) {
            assertThat(((MetadataResponse) clients.get(i).receive(sent.get(i)))
                            .data()
                            .topics())
                    .extracting(topic -> topic.partitions().size())
                    .containsExactly(1_000, 1_000, 1_000);
        }
        ConditionWaiter.until(() -> server.usedBytes("kafka_responses"), bytes -> bytes == 0);
    }

    @Test
    void responseWhoseObjectsAreTooLargeIsRefusedEvenIfItsBytesWouldFit() throws IOException {
        DescribeConfigsRequestData request = new DescribeConfigsRequestData()
                .setResources(IntStream.range(0, 800)
                        .mapToObj(group -> new DescribeConfigsResource()
                                .setResourceType(ConfigResource.Type.GROUP.id())
                                .setResourceName("g" + group))
                        .toList());

        DescribeConfigsResponse response = (DescribeConfigsResponse) connect().call(RawClient.request(request));

        assertThat(response.errorCounts()).containsOnlyKeys(Errors.REQUEST_TIMED_OUT);
    }

    @Test
    void smallFetchIsAnsweredWhileStalledConsumersWantAllTheMemory() throws IOException {
        try (KafkaProducer<String, String> producer = server.producer(Map.of("linger.ms", 0))) {
            IntStream.range(0, 10).forEach(_ -> {
                var _ = producer.send(new ProducerRecord<>("big", "v".repeat(900_000)));
            });
            var _ = producer.send(new ProducerRecord<>("small", "v"));
        }
        // The sockets take some responses. The later ones stay in the pool.
        for (int i = 0; i < 4; i++) {
            RawClient stalled = connect();
            for (int request = 0; request < 20; request++) {
                stalled.send(fetch("big"));
            }
        }
        ConditionWaiter.until(() -> server.usedBytes("kafka_fetched_records"), bytes -> bytes >= 900_000);

        FetchResponse response = (FetchResponse) connect().call(fetch("small"));

        assertThat(FetchResponse.recordsSize(
                        response.data().responses().get(0).partitions().get(0)))
                .isPositive();
        assertThat(server.usedBytes("kafka_fetched_records"))
                .isLessThan(TINY.heap().fetchedRecordsBytes());
    }

    private static FetchRequest fetch(String topic) {
        FetchTopic wanted = new FetchTopic()
                .setTopic(topic)
                .setPartitions(List.of(new FetchPartition().setPartitionMaxBytes(16 << 20)));
        return new FetchRequest(
                new FetchRequestData().setMaxWaitMs(60_000).setMinBytes(1).setTopics(List.of(wanted)), (short) 12);
    }
}
