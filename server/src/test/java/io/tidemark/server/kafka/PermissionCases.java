package io.tidemark.server.kafka;

import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.ALTER_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.CLUSTER_ACTION;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.IDEMPOTENT_WRITE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.apache.kafka.common.resource.ResourceType.CLUSTER;
import static org.apache.kafka.common.resource.ResourceType.GROUP;
import static org.apache.kafka.common.resource.ResourceType.TOPIC;
import static org.apache.kafka.common.resource.ResourceType.TRANSACTIONAL_ID;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntityData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntryData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData.DeleteShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopic;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData.UserName;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgePartition;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgeTopic;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgementBatch;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsRequest;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.DescribeQuorumRequest;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * At least one request of each served type, with the permissions that it needs. The requests use the names of a {@link
 * ProtectedResources}. Most also name the topic "other", for which no case gives a permission.
 *
 * <p>With its permissions, each request does what it asks for. The cases that change something come after those that
 * read.
 */
final class PermissionCases {
    private static final int TIMEOUT_MS = 60_000;
    private static final byte SHA_512 = 2;

    private final ProtectedResources data;
    private final String orders;
    private final String other;
    private final String doomed;
    private final String group;
    private final String transaction;
    private final List<Case> cases = new ArrayList<>();

    record Need(AclOperation operation, ResourceType type, String name) {
        AclBinding acl(String user, AclPermissionType kind) {
            return new AclBinding(
                    new ResourcePattern(type, name, PatternType.LITERAL),
                    new AccessControlEntry("User:" + user, "*", operation, kind));
        }
    }

    /** @param body returns the request for a version */
    record Case(ApiKeys api, String variant, int firstVersion, IntFunction<ApiMessage> body, List<Need> needs) {
        int lastVersion() {
            return RawClient.latestServedVersion(api);
        }

        AbstractRequest request(int version) {
            return RawClient.request(body.apply(version), version);
        }

        /** Sends what this request needs before it on the same connection. */
        void prepare(RawClient client) throws IOException {
            if (body.apply(firstVersion) instanceof ShareAcknowledgeRequestData acknowledge) {
                List<Uuid> topics = acknowledge.topics().stream()
                        .map(AcknowledgeTopic::topicId)
                        .toList();
                client.call(RawClient.request(opening(acknowledge.groupId(), topics)));
            }
        }

        @Override
        public String toString() {
            return (api.name + " " + variant).strip();
        }
    }

    PermissionCases(ProtectedResources data) {
        this.data = data;
        this.orders = data.name("orders");
        this.other = data.name("other");
        this.doomed = data.name("doomed");
        this.group = data.name("offsets");
        this.transaction = data.name("transaction");
    }

    /** Returns the cases that change nothing. */
    List<Case> reads() {
        cases.clear();
        addTopicReads();
        addGroupReads();
        addQueueReads();
        addClusterReads();
        return List.copyOf(cases);
    }

    List<Case> all() {
        var _ = reads();
        addQueueChanges();
        addGroupChanges();
        addTransactionChanges();
        addTopicChanges();
        addClusterChanges();
        return List.copyOf(cases);
    }

    private void addTopicReads() {
        add(
                "of all topics",
                0,
                version -> new MetadataRequestData().setTopics(version == 0 ? List.of() : null),
                topic(DESCRIBE));
        add(
                "by name",
                0,
                version -> new MetadataRequestData()
                        .setTopics(both(name -> new MetadataRequestTopic().setName(name)))
                        .setIncludeTopicAuthorizedOperations(version >= 8),
                topic(DESCRIBE));
        add(
                "by id",
                12,
                _ -> new MetadataRequestData()
                        .setTopics(both(
                                name -> new MetadataRequestTopic().setName(null).setTopicId(data.id(name)))),
                topic(DESCRIBE));
        add("of all topics", new DescribeTopicPartitionsRequestData(), topic(DESCRIBE));
        add(
                "by name",
                new DescribeTopicPartitionsRequestData()
                        .setTopics(both(name -> new DescribeTopicPartitionsRequestData.TopicRequest().setName(name))),
                topic(DESCRIBE));
        add("", new FetchRequestData().setTopics(both(data::fetchTopic)), topic(READ));
        add("of one partition", new FetchRequestData().setTopics(List.of(data.fetchTopic(orders))), topic(READ));
        for (long time : List.of(ListOffsetsRequest.EARLIEST_TIMESTAMP, ListOffsetsRequest.LATEST_TIMESTAMP)) {
            add(
                    "at " + time,
                    new ListOffsetsRequestData()
                            .setReplicaId(-1)
                            .setTopics(both(name -> new ListOffsetsTopic()
                                    .setName(name)
                                    .setPartitions(List.of(new ListOffsetsPartition().setTimestamp(time))))),
                    topic(DESCRIBE));
        }
        OffsetForLeaderEpochRequestData epochs = new OffsetForLeaderEpochRequestData();
        epochs.topics()
                .addAll(both(name -> new OffsetForLeaderTopic()
                        .setTopic(name)
                        .setPartitions(List.of(new OffsetForLeaderPartition()))));
        add("", epochs, topic(DESCRIBE));
        add("as a broker", epochs, cluster(CLUSTER_ACTION));
        add(
                "",
                new DescribeProducersRequestData()
                        .setTopics(new DescribeProducersRequestData.TopicRequestCollection(
                                both(name -> new DescribeProducersRequestData.TopicRequest()
                                        .setName(name)
                                        .setPartitionIndexes(List.of(0))))),
                topic(READ));
        add(
                "of topics",
                new DescribeConfigsRequestData().setResources(both(name -> configs(ConfigResource.Type.TOPIC, name))),
                topic(DESCRIBE_CONFIGS));
    }

    private void addGroupReads() {
        String members = data.name("members");
        String streams = data.name("streams");
        add("of a group", 0, version -> coordinator(version, CoordinatorType.GROUP, group), group(DESCRIBE));
        add(
                "of a transaction",
                1,
                version -> coordinator(version, CoordinatorType.TRANSACTION, transaction),
                transaction(DESCRIBE));
        add("", new ListGroupsRequestData(), group(DESCRIBE));
        add("of the cluster", new ListGroupsRequestData(), cluster(DESCRIBE));
        add(
                "",
                0,
                version -> new DescribeGroupsRequestData()
                        .setGroups(List.of(group, members))
                        .setIncludeAuthorizedOperations(version >= 3),
                group(DESCRIBE));
        add(
                "",
                new ConsumerGroupDescribeRequestData()
                        .setGroupIds(List.of(members, group))
                        .setIncludeAuthorizedOperations(true),
                new Need(DESCRIBE, GROUP, members),
                topic(DESCRIBE));
        add(
                "",
                new StreamsGroupDescribeRequestData()
                        .setGroupIds(List.of(streams, group))
                        .setIncludeAuthorizedOperations(true),
                new Need(DESCRIBE, GROUP, streams),
                topic(DESCRIBE));
        add(
                "",
                0,
                version -> version < 8
                        ? new OffsetFetchRequestData()
                                .setGroupId(group)
                                .setTopics(both(name -> new OffsetFetchRequestTopic()
                                        .setName(name)
                                        .setPartitionIndexes(List.of(0))))
                        : new OffsetFetchRequestData()
                                .setGroups(List.of(new OffsetFetchRequestGroup()
                                        .setGroupId(group)
                                        .setTopics(both(name -> new OffsetFetchRequestTopics()
                                                .setName(name)
                                                .setTopicId(data.id(name))
                                                .setPartitionIndexes(List.of(0)))))),
                group(DESCRIBE),
                topic(DESCRIBE));
        add(
                "of all topics",
                2,
                version -> version < 8
                        ? new OffsetFetchRequestData().setGroupId(group).setTopics(null)
                        : new OffsetFetchRequestData()
                                .setGroups(List.of(
                                        new OffsetFetchRequestGroup()
                                                .setGroupId(group)
                                                .setTopics(null),
                                        new OffsetFetchRequestGroup()
                                                .setGroupId(members)
                                                .setTopics(null))),
                group(DESCRIBE),
                topic(DESCRIBE));
        add(
                "of a group",
                new DescribeConfigsRequestData().setResources(List.of(configs(ConfigResource.Type.GROUP, group))),
                group(DESCRIBE_CONFIGS));
    }

    private void addClusterReads() {
        add("", new ApiVersionsRequestData().setClientSoftwareName("test").setClientSoftwareVersion("1"));
        add("", new SaslAuthenticateRequestData());
        add("", new DescribeClusterRequestData());
        add(
                "with operations",
                new DescribeClusterRequestData().setIncludeClusterAuthorizedOperations(true),
                cluster(DESCRIBE));
        add(
                "",
                new DescribeTransactionsRequestData().setTransactionalIds(List.of(transaction, other)),
                transaction(DESCRIBE),
                topic(DESCRIBE));
        add("", new ListTransactionsRequestData(), transaction(DESCRIBE));
        DescribeLogDirsRequestData sizes = new DescribeLogDirsRequestData();
        sizes.topics()
                .addAll(both(name -> new DescribableLogDirTopic().setTopic(name).setPartitions(List.of(0))));
        add("", sizes, cluster(DESCRIBE));
        add(
                "of brokers",
                new DescribeConfigsRequestData().setResources(List.of(configs(ConfigResource.Type.BROKER, ""))),
                cluster(DESCRIBE_CONFIGS));
        add(
                "",
                0,
                version -> new ListConfigResourcesRequestData()
                        .setResourceTypes(version == 0 ? List.of() : List.of(ConfigResource.Type.TOPIC.id())),
                cluster(DESCRIBE_CONFIGS));
        add(
                "",
                new DescribeAclsRequest.Builder(ProtectedResources.aclsOf(data.name("user")))
                        .build()
                        .data(),
                cluster(DESCRIBE));
        add("of all users", new DescribeUserScramCredentialsRequestData(), cluster(DESCRIBE));
        add(
                "by name",
                new DescribeUserScramCredentialsRequestData()
                        .setUsers(Stream.of(data.name("user"), other, orders, orders)
                                .map(name -> new UserName().setName(name))
                                .toList()),
                cluster(DESCRIBE));
        add("", new DescribeClientQuotasRequestData(), cluster(DESCRIBE_CONFIGS));
        add("", new ListPartitionReassignmentsRequestData().setTimeoutMs(TIMEOUT_MS), cluster(DESCRIBE));
        add(
                "",
                DescribeQuorumRequest.singletonRequest(
                        org.apache.kafka.common.internals.Topic.CLUSTER_METADATA_TOPIC_PARTITION),
                cluster(DESCRIBE));
    }

    private void addQueueReads() {
        String queues = data.name("queues");
        Need describe = new Need(DESCRIBE, GROUP, queues);
        add(
                "",
                new ShareGroupDescribeRequestData()
                        .setGroupIds(List.of(queues, group))
                        .setIncludeAuthorizedOperations(true),
                describe);
        add("of all topics", data.allQueues(), describe, topic(DESCRIBE));
        List<DescribeShareGroupOffsetsRequestTopic> topics = both(name ->
                new DescribeShareGroupOffsetsRequestTopic().setTopicName(name).setPartitions(List.of(0)));
        add(
                "by name",
                new DescribeShareGroupOffsetsRequestData()
                        .setGroups(List.of(
                                new DescribeShareGroupOffsetsRequestGroup()
                                        .setGroupId(queues)
                                        .setTopics(topics),
                                new DescribeShareGroupOffsetsRequestGroup()
                                        .setGroupId(group)
                                        .setTopics(topics))),
                describe,
                topic(DESCRIBE));
    }

    private void addQueueChanges() {
        String queues = data.name("queues");
        add("", data.startQueues(1), new Need(READ, GROUP, queues), topic(READ));
        add(
                "",
                new DeleteShareGroupOffsetsRequestData()
                        .setGroupId(queues)
                        .setTopics(both(name -> new DeleteShareGroupOffsetsRequestTopic().setTopicName(name))),
                new Need(DELETE, GROUP, queues),
                topic(READ));
    }

    private void addGroupChanges() {
        add("", data.commit(group, 1), group(READ), topic(READ));
        OffsetDeleteRequestData deletion = new OffsetDeleteRequestData().setGroupId(group);
        deletion.topics()
                .addAll(both(name -> new OffsetDeleteRequestTopic()
                        .setName(name)
                        .setPartitions(List.of(new OffsetDeleteRequestPartition()))));
        add("", deletion, group(DELETE), topic(READ));
        add("", new DeleteGroupsRequestData().setGroupsNames(List.of(doomed, group)), new Need(DELETE, GROUP, doomed));

        String classic = data.name("classic");
        Need member = new Need(READ, GROUP, classic);
        JoinGroupRequestData join = new JoinGroupRequestData()
                .setGroupId(classic)
                .setProtocolType("test")
                .setSessionTimeoutMs(TIMEOUT_MS)
                .setRebalanceTimeoutMs(TIMEOUT_MS);
        join.protocols().add(new JoinGroupRequestProtocol().setName("test"));
        add("", join, member);
        add(
                "",
                new SyncGroupRequestData()
                        .setGroupId(classic)
                        .setMemberId("m")
                        .setProtocolType("test")
                        .setProtocolName("test"),
                member);
        add("", new HeartbeatRequestData().setGroupId(classic).setMemberId("m"), member);
        add(
                "",
                0,
                version -> version < 3
                        ? new LeaveGroupRequestData().setGroupId(classic).setMemberId("m")
                        : new LeaveGroupRequestData()
                                .setGroupId(classic)
                                .setMembers(List.of(new MemberIdentity().setMemberId("m"))),
                member);

        String consumers = data.name("new-consumers");
        add("", data.joinConsumers(consumers), new Need(READ, GROUP, consumers), topic(DESCRIBE));
        String streams = data.name("new-streams");
        add("", data.joinStreams(streams, List.of()), new Need(READ, GROUP, streams), topic(DESCRIBE));
        String sharers = data.name("new-sharers");
        add("", GroupRequests.sharing(sharers, orders), new Need(READ, GROUP, sharers), topic(DESCRIBE));
        addShareRequests(sharers);
    }

    /** The group starts at the end of the topics, so it gets no records. */
    private void addShareRequests(String sharers) {
        add("", 1, _ -> opening(sharers, both(data::id)), new Need(READ, GROUP, sharers), topic(READ));
        ShareAcknowledgeRequestData acknowledge = new ShareAcknowledgeRequestData()
                .setGroupId(sharers)
                .setMemberId("member")
                .setShareSessionEpoch(1);
        acknowledge.topics().addAll(both(name -> {
            AcknowledgeTopic topic = new AcknowledgeTopic().setTopicId(data.id(name));
            topic.partitions()
                    .add(new AcknowledgePartition()
                            .setAcknowledgementBatches(List.of(new AcknowledgementBatch()
                                    .setFirstOffset(7)
                                    .setLastOffset(8)
                                    .setAcknowledgeTypes(List.of((byte) 1, (byte) 2)))));
            return topic;
        }));
        add("", 1, _ -> acknowledge, new Need(READ, GROUP, sharers), topic(READ));
    }

    private static ShareFetchRequestData opening(String sharers, List<Uuid> topics) {
        ShareFetchRequestData fetch = new ShareFetchRequestData()
                .setGroupId(sharers)
                .setMemberId("member")
                .setMaxRecords(10)
                .setBatchSize(10);
        for (Uuid id : topics) {
            ShareFetchRequestData.FetchTopic topic = new ShareFetchRequestData.FetchTopic().setTopicId(id);
            topic.partitions().add(new ShareFetchRequestData.FetchPartition());
            fetch.topics().add(topic);
        }
        return fetch;
    }

    private void addTransactionChanges() {
        long producer = data.producerId();
        add("", data.addToTransaction(List.of(orders)), transaction(WRITE), topic(WRITE));
        add("with a denied topic", data.addToTransaction(List.of(orders, other)), transaction(WRITE), topic(WRITE));
        add(
                "",
                new AddOffsetsToTxnRequestData()
                        .setTransactionalId(transaction)
                        .setProducerId(producer)
                        .setGroupId(group),
                transaction(WRITE),
                group(READ));
        add(
                "",
                new TxnOffsetCommitRequestData()
                        .setTransactionalId(transaction)
                        .setProducerId(producer)
                        .setGroupId(group)
                        .setTopics(both(name -> new TxnOffsetCommitRequestTopic()
                                .setName(name)
                                .setPartitions(List.of(new TxnOffsetCommitRequestPartition())))),
                transaction(WRITE),
                group(READ),
                topic(READ));
        add(
                "in a transaction",
                0,
                _ -> data.produce(
                                List.of(orders, other),
                                MemoryRecords.withTransactionalRecords(
                                        Compression.NONE, producer, (short) 0, 0, new SimpleRecord(new byte[1])))
                        .setTransactionalId(transaction),
                transaction(WRITE),
                topic(WRITE));
        add(
                "",
                new EndTxnRequestData()
                        .setTransactionalId(transaction)
                        .setProducerId(producer)
                        .setCommitted(true),
                transaction(WRITE));
        WriteTxnMarkersRequestData abort = new WriteTxnMarkersRequestData()
                .setMarkers(List.of(new WritableTxnMarker()
                        .setProducerId(producer)
                        .setTopics(List.of(
                                new WritableTxnMarkerTopic().setName(doomed).setPartitionIndexes(List.of(0))))));
        add("", abort, cluster(ALTER));
        add("as a broker", abort, cluster(CLUSTER_ACTION));
        add(
                "for a transaction",
                new InitProducerIdRequestData().setTransactionalId(transaction).setTransactionTimeoutMs(TIMEOUT_MS),
                transaction(WRITE));
        add("for a topic", new InitProducerIdRequestData().setTransactionalId(null), topic(WRITE));
        add("for the cluster", new InitProducerIdRequestData().setTransactionalId(null), cluster(IDEMPOTENT_WRITE));
    }

    private void addTopicChanges() {
        add("", 0, _ -> data.produce(List.of(orders, other), ProtectedResources.oneRecord()), topic(WRITE));
        add(
                "",
                new DeleteRecordsRequestData()
                        .setTimeoutMs(TIMEOUT_MS)
                        .setTopics(both(name -> new DeleteRecordsTopic()
                                .setName(name)
                                .setPartitions(List.of(new DeleteRecordsPartition().setOffset(1))))),
                topic(DELETE));
        CreatePartitionsRequestData growth = new CreatePartitionsRequestData().setTimeoutMs(TIMEOUT_MS);
        growth.topics()
                .addAll(both(name ->
                        new CreatePartitionsTopic().setName(name).setCount(2).setAssignments(null)));
        add("", growth, topic(ALTER));

        AlterConfigsRequestData replacement = new AlterConfigsRequestData();
        replacement.resources().addAll(both(name -> {
            AlterConfigsRequestData.AlterConfigsResource topic = new AlterConfigsRequestData.AlterConfigsResource()
                    .setResourceType(ConfigResource.Type.TOPIC.id())
                    .setResourceName(name);
            topic.configs()
                    .add(new AlterConfigsRequestData.AlterableConfig()
                            .setName("retention.ms")
                            .setValue("86400001"));
            return topic;
        }));
        add("", replacement, topic(ALTER_CONFIGS));
        IncrementalAlterConfigsRequestData change = new IncrementalAlterConfigsRequestData();
        change.resources()
                .addAll(both(name -> configChange(ConfigResource.Type.TOPIC, name, "retention.ms", OpType.SET)));
        add("of topics", change, topic(ALTER_CONFIGS));
        addGroupConfigChanges();

        String created = data.name("created");
        add("", ProtectedResources.create(created, other), new Need(CREATE, TOPIC, created));
        add("in the cluster", ProtectedResources.create(created + "-2", other), cluster(CREATE));
        add(
                "with configs in the answer",
                ProtectedResources.create(created + "-3").setValidateOnly(true),
                new Need(CREATE, TOPIC, created + "-3"),
                new Need(DESCRIBE_CONFIGS, TOPIC, created + "-3"));
        String implied = data.name("implied");
        add(
                "that creates a topic",
                new MetadataRequestData().setTopics(List.of(new MetadataRequestTopic().setName(implied))),
                new Need(DESCRIBE, TOPIC, implied),
                new Need(CREATE, TOPIC, implied));

        add("by name", 0, version -> deleteByName(version, doomed, other), new Need(DELETE, TOPIC, doomed));
        add(
                "of an unknown topic",
                0,
                version -> deleteByName(version, data.name("unknown")),
                new Need(DESCRIBE, TOPIC, data.name("unknown")));
        add(
                "by id",
                6,
                _ -> new DeleteTopicsRequestData()
                        .setTimeoutMs(TIMEOUT_MS)
                        .setTopics(both(name -> new DeleteTopicState().setTopicId(data.id(name)))),
                topic(DELETE));
        add("in the cluster", 0, version -> deleteByName(version, other), cluster(DELETE));
    }

    private void addClusterChanges() {
        String user = data.name("user");
        add(
                "",
                new CreateAclsRequestData()
                        .setCreations(List.of(
                                CreateAclsRequest.aclCreation(topic(WRITE).acl(user, AclPermissionType.ALLOW)),
                                CreateAclsRequest.aclCreation(
                                        new Need(READ, CLUSTER, other).acl(user, AclPermissionType.ALLOW)),
                                CreateAclsRequest.aclCreation(
                                        new Need(READ, TOPIC, "").acl(user, AclPermissionType.ALLOW)))),
                cluster(ALTER));
        add(
                "",
                new DeleteAclsRequestData()
                        .setFilters(List.of(DeleteAclsRequest.deleteAclsFilter(ProtectedResources.aclsOf(user)))),
                cluster(ALTER));
        add(
                "",
                new AlterUserScramCredentialsRequestData()
                        .setDeletions(Stream.of(user, other)
                                .map(name -> new ScramCredentialDeletion()
                                        .setName(name)
                                        .setMechanism(SHA_512))
                                .toList())
                        .setUpsertions(List.of(
                                ProtectedResources.credential(data.name("new")),
                                ProtectedResources.credential("twice"),
                                ProtectedResources.credential("twice"),
                                ProtectedResources.credential(""),
                                ProtectedResources.credential("few").setIterations(4_095),
                                ProtectedResources.credential("many").setIterations(16_385),
                                ProtectedResources.credential("odd").setMechanism((byte) 9))),
                cluster(ALTER));

        IncrementalAlterConfigsRequestData change = new IncrementalAlterConfigsRequestData();
        change.resources().add(configChange(ConfigResource.Type.BROKER, "", "log.retention.ms", OpType.DELETE));
        add("of brokers", change, cluster(ALTER_CONFIGS));
        add(
                "",
                new AlterClientQuotasRequestData()
                        .setEntries(List.of(new EntryData()
                                .setEntity(List.of(
                                        new EntityData().setEntityType("user").setEntityName(user)))
                                .setOps(List.of(new OpData()
                                        .setKey("producer_byte_rate")
                                        .setValue(1e9))))),
                cluster(ALTER_CONFIGS));
        ElectLeadersRequestData election = new ElectLeadersRequestData();
        election.topicPartitions()
                .add(new ElectLeadersRequestData.TopicPartitions()
                        .setTopic(data.name("created"))
                        .setPartitions(List.of(0)));
        add("", election, cluster(ALTER));
        add(
                "",
                new AlterPartitionReassignmentsRequestData()
                        .setTopics(List.of(new ReassignableTopic()
                                .setName(data.name("created"))
                                .setPartitions(List.of(new ReassignablePartition().setReplicas(null))))),
                cluster(ALTER));
    }

    private void addGroupConfigChanges() {
        AlterConfigsRequestData replacement = new AlterConfigsRequestData();
        AlterConfigsRequestData.AlterConfigsResource all = new AlterConfigsRequestData.AlterConfigsResource()
                .setResourceType(ConfigResource.Type.GROUP.id())
                .setResourceName(group);
        all.configs()
                .add(new AlterConfigsRequestData.AlterableConfig()
                        .setName("share.auto.offset.reset")
                        .setValue("by_duration:PT1H"));
        replacement.resources().add(all);
        add("of a group", replacement, group(ALTER_CONFIGS));
        IncrementalAlterConfigsRequestData change = new IncrementalAlterConfigsRequestData();
        change.resources()
                .add(configChange(ConfigResource.Type.GROUP, group, "streams.initial.rebalance.delay.ms", OpType.SET));
        add("of a group", change, group(ALTER_CONFIGS));
    }

    private static FindCoordinatorRequestData coordinator(int version, CoordinatorType type, String key) {
        FindCoordinatorRequestData request = new FindCoordinatorRequestData().setKeyType(type.id());
        return version < 4 ? request.setKey(key) : request.setCoordinatorKeys(List.of(key, key + "-other"));
    }

    private static DescribeConfigsResource configs(ConfigResource.Type type, String name) {
        return new DescribeConfigsResource()
                .setResourceType(type.id())
                .setResourceName(name)
                .setConfigurationKeys(null);
    }

    private static IncrementalAlterConfigsRequestData.AlterConfigsResource configChange(
            ConfigResource.Type type, String name, String config, OpType operation) {
        IncrementalAlterConfigsRequestData.AlterConfigsResource resource =
                new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                        .setResourceType(type.id())
                        .setResourceName(name);
        resource.configs()
                .add(new IncrementalAlterConfigsRequestData.AlterableConfig()
                        .setName(config)
                        .setConfigOperation(operation.id())
                        .setValue("86400002"));
        return resource;
    }

    private static DeleteTopicsRequestData deleteByName(int version, String... names) {
        DeleteTopicsRequestData request = new DeleteTopicsRequestData().setTimeoutMs(TIMEOUT_MS);
        return version < 6
                ? request.setTopicNames(List.of(names))
                : request.setTopics(Stream.of(names)
                        .map(name -> new DeleteTopicState().setName(name))
                        .toList());
    }

    private <T> List<T> both(Function<String, T> entry) {
        return List.of(entry.apply(orders), entry.apply(other));
    }

    private Need topic(AclOperation operation) {
        return new Need(operation, TOPIC, orders);
    }

    private Need group(AclOperation operation) {
        return new Need(operation, GROUP, group);
    }

    private Need transaction(AclOperation operation) {
        return new Need(operation, TRANSACTIONAL_ID, transaction);
    }

    private static Need cluster(AclOperation operation) {
        return new Need(operation, CLUSTER, Resource.CLUSTER_NAME);
    }

    private void add(String variant, ApiMessage body, Need... needs) {
        add(variant, 0, _ -> body, needs);
    }

    private void add(String variant, int firstVersion, IntFunction<ApiMessage> body, Need... needs) {
        ApiKeys api = ApiKeys.forId(body.apply(firstVersion).apiKey());
        cases.add(new Case(api, variant, Math.max(firstVersion, api.oldestVersion()), body, List.of(needs)));
    }
}
