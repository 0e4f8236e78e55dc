package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.server.access.SecureServer;
import io.tidemark.server.kafka.transaction.AddPartitionsToTxnApi;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatResponse;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.CreateTopicsResponse;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.DescribeAclsResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.InitProducerIdResponse;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Topics, groups, an open transaction, a user and an ACL, on Tidemark or on a Kafka broker. Their names and the records
 * begin with {@link #PREFIX}.
 */
final class ProtectedResources {
    static final String PREFIX = "secret-";

    private static final int TIMEOUT_MS = 600_000;
    private static final Duration MAX_WAIT = Duration.ofMinutes(2);

    private final String prefix;
    private final RawClient admin;
    private final Map<String, Uuid> ids;
    private long producerId;
    private int memberEpoch;

    private ProtectedResources(String prefix, RawClient admin, Map<String, Uuid> ids) {
        this.prefix = prefix;
        this.admin = admin;
        this.ids = ids;
    }

    static ProtectedResources create(RawClient admin) throws IOException {
        ProtectedResources data = new ProtectedResources(PREFIX, admin, new HashMap<>());
        data.createTopics();
        data.createGroups();
        data.beginTransaction();
        data.succeed(new AlterUserScramCredentialsRequestData().setUpsertions(List.of(credential(data.name("user")))));
        data.addAcls(List.of(
                SecureServer.allowing(data.name("user"), AclOperation.READ, ResourceType.TOPIC, data.name("orders"))));
        return data;
    }

    /** Returns a view with other names, which do not exist. The topic ids stay those of the real topics. */
    ProtectedResources withPrefix(String absent) {
        ProtectedResources view = new ProtectedResources(absent, admin, ids);
        view.producerId = producerId;
        return view;
    }

    String name(String suffix) {
        return prefix + suffix;
    }

    Uuid id(String topic) {
        return Objects.requireNonNull(ids.get(PREFIX + topic.substring(prefix.length())));
    }

    long producerId() {
        return producerId;
    }

    private void createTopics() throws IOException {
        List<String> names = List.of(name("orders"), name("other"), name("doomed"));
        CreateTopicsResponse created = (CreateTopicsResponse) succeed(create(names.toArray(String[]::new)));
        created.data().topics().forEach(topic -> ids.put(topic.name(), topic.topicId()));
        for (String name : names) {
            succeed(produce(List.of(name), oneRecord()));
        }
    }

    private void createGroups() throws IOException {
        succeed(new FindCoordinatorRequestData().setCoordinatorKeys(List.of(name("offsets"))));
        succeed(commit(name("offsets"), 0));
        succeed(commit(name("doomed"), 0));
        createQueues();

        succeed(joinStreams(name("streams"), List.of()));
        succeed(new StreamsGroupHeartbeatRequestData()
                .setGroupId(name("streams"))
                .setMemberId("m")
                .setMemberEpoch(-1));

        ConsumerGroupHeartbeatResponseData member =
                ((ConsumerGroupHeartbeatResponse) succeed(joinConsumers(name("members")))).data();
        memberEpoch = member.memberEpoch();
        long end = System.nanoTime() + MAX_WAIT.toNanos();
        while (member.assignment() == null
                || member.assignment().topicPartitions().isEmpty()) {
            pause(end, member);
            member = keepMemberAlive();
        }
    }

    private void createQueues() throws IOException {
        succeed(startQueues(0));
        long end = System.nanoTime() + MAX_WAIT.toNanos();
        while (KafkaResponses.json(succeed(allQueues()), 0)
                        .findValues("topicName")
                        .size()
                < 2) {
            pause(end, "the queues");
        }
    }

    AlterShareGroupOffsetsRequestData startQueues(long offset) {
        AlterShareGroupOffsetsRequestData request = new AlterShareGroupOffsetsRequestData().setGroupId(name("queues"));
        Stream.of(name("orders"), name("other"))
                .forEach(name -> request.topics()
                        .add(new AlterShareGroupOffsetsRequestTopic()
                                .setTopicName(name)
                                .setPartitions(
                                        List.of(new AlterShareGroupOffsetsRequestPartition().setStartOffset(offset)))));
        return request;
    }

    DescribeShareGroupOffsetsRequestData allQueues() {
        return new DescribeShareGroupOffsetsRequestData()
                .setGroups(List.of(new DescribeShareGroupOffsetsRequestGroup()
                        .setGroupId(name("queues"))
                        .setTopics(null)));
    }

    /** Sends a heartbeat for the only member of the group "members". */
    ConsumerGroupHeartbeatResponseData keepMemberAlive() throws IOException {
        ConsumerGroupHeartbeatResponseData member = ((ConsumerGroupHeartbeatResponse)
                        succeed(new ConsumerGroupHeartbeatRequestData()
                                .setGroupId(name("members"))
                                .setMemberId("m")
                                .setMemberEpoch(memberEpoch)))
                .data();
        memberEpoch = member.memberEpoch();
        return member;
    }

    private void beginTransaction() throws IOException {
        succeed(new FindCoordinatorRequestData()
                .setKeyType(CoordinatorType.TRANSACTION.id())
                .setCoordinatorKeys(List.of(name("transaction"))));
        InitProducerIdResponse producer = (InitProducerIdResponse) succeed(new InitProducerIdRequestData()
                .setTransactionalId(name("transaction"))
                .setTransactionTimeoutMs(TIMEOUT_MS));
        producerId = producer.data().producerId();
        succeed(RawClient.request(
                addToTransaction(List.of(name("orders"), name("other"))), AddPartitionsToTxnApi.MAX_VERSION));
    }

    /** Returns when the ACLs are in force. */
    void addAcls(List<AclBinding> acls) throws IOException {
        succeed(new CreateAclsRequestData()
                .setCreations(acls.stream().map(CreateAclsRequest::aclCreation).toList()));
        long end = System.nanoTime() + MAX_WAIT.toNanos();
        while (!DescribeAclsResponse.aclBindings(
                        ((DescribeAclsResponse) succeed(new DescribeAclsRequest.Builder(AclBindingFilter.ANY).build()))
                                .acls())
                .containsAll(acls)) {
            pause(end, "the ACLs");
        }
    }

    AbstractResponse succeed(ApiMessage body) throws IOException {
        return succeed(RawClient.request(body));
    }

    /** Sends a request as the admin until it has no error. A broker needs a moment for each new topic. */
    private AbstractResponse succeed(AbstractRequest request) throws IOException {
        long end = System.nanoTime() + MAX_WAIT.toNanos();
        while (true) {
            AbstractResponse response = admin.call(request);
            Set<Errors> errors = KafkaResponses.errors(response, request.version());
            if (errors.isEmpty()) {
                return response;
            }
            assertThat(errors).as("%s", response).allMatch(error -> error.exception() instanceof RetriableException);
            pause(end, response);
        }
    }

    static void pause(long endNanos, Object awaited) {
        assertThat(endNanos - System.nanoTime())
                .as("time left to wait for %s", awaited)
                .isPositive();
        LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
    }

    static CreateTopicsRequestData create(String... names) {
        CreateTopicsRequestData request = new CreateTopicsRequestData();
        Stream.of(names)
                .forEach(name -> request.topics()
                        .add(new CreatableTopic()
                                .setName(name)
                                .setNumPartitions(1)
                                .setReplicationFactor((short) 1)));
        return request;
    }

    static MemoryRecords oneRecord() {
        return MemoryRecords.withRecords(
                Compression.NONE, new SimpleRecord((PREFIX + "value").getBytes(StandardCharsets.UTF_8)));
    }

    ProduceRequestData produce(List<String> topics, MemoryRecords records) {
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs(TIMEOUT_MS);
        topics.forEach(name -> request.topicData()
                .add(new TopicProduceData()
                        .setName(name)
                        .setTopicId(id(name))
                        .setPartitionData(List.of(new PartitionProduceData().setRecords(records)))));
        return request;
    }

    FetchTopic fetchTopic(String name) {
        return new FetchTopic()
                .setTopic(name)
                .setTopicId(id(name))
                .setPartitions(List.of(new FetchPartition().setPartitionMaxBytes(1_000)));
    }

    OffsetCommitRequestData commit(String group, long offset) {
        return new OffsetCommitRequestData()
                .setGroupId(group)
                .setTopics(Stream.of(name("orders"), name("other"))
                        .map(name -> new OffsetCommitRequestTopic()
                                .setName(name)
                                .setTopicId(id(name))
                                .setPartitions(List.of(new OffsetCommitRequestPartition()
                                        .setCommittedOffset(offset)
                                        .setCommittedMetadata(name("note")))))
                        .toList());
    }

    ConsumerGroupHeartbeatRequestData joinConsumers(String group) {
        return new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId("m")
                .setRebalanceTimeoutMs(TIMEOUT_MS)
                .setSubscribedTopicNames(List.of(name("orders")))
                .setTopicPartitions(List.of());
    }

    StreamsGroupHeartbeatRequestData joinStreams(String group, List<String> changelogs) {
        Subtopology steps = new Subtopology()
                .setSubtopologyId("0")
                .setSourceTopics(List.of(name("orders")))
                .setStateChangelogTopics(changelogs.stream()
                        .map(name -> new TopicInfo().setName(name))
                        .toList());
        return new StreamsGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId("m")
                .setProcessId("p")
                .setRebalanceTimeoutMs(TIMEOUT_MS)
                .setActiveTasks(List.of())
                .setStandbyTasks(List.of())
                .setWarmupTasks(List.of())
                .setTopology(new Topology().setSubtopologies(List.of(steps)));
    }

    AddPartitionsToTxnRequestData addToTransaction(List<String> topics) {
        AddPartitionsToTxnRequestData request = new AddPartitionsToTxnRequestData()
                .setV3AndBelowTransactionalId(name("transaction"))
                .setV3AndBelowProducerId(producerId);
        topics.forEach(name -> request.v3AndBelowTopics()
                .add(new AddPartitionsToTxnTopic().setName(name).setPartitions(List.of(0))));
        return request;
    }

    static ScramCredentialUpsertion credential(String user) {
        return new ScramCredentialUpsertion()
                .setName(user)
                .setMechanism(ScramMechanism.SCRAM_SHA_512.type())
                .setIterations(4_096)
                .setSalt(new byte[16])
                .setSaltedPassword(new byte[64]);
    }

    static AclBindingFilter aclsOf(String user) {
        return new AclBindingFilter(
                ResourcePatternFilter.ANY,
                new AccessControlEntryFilter("User:" + user, null, AclOperation.ANY, AclPermissionType.ANY));
    }
}
