package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Nightly;
import io.tidemark.oracle.KafkaBroker;
import io.tidemark.store.ConditionWaiter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.DescribeConsumerGroupsOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.ListConfigResourcesOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsAssignment;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AlterConfigsRequest;
import org.apache.kafka.common.requests.AlterPartitionReassignmentsRequest;
import org.apache.kafka.common.requests.CreatePartitionsRequest;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.DeleteTopicsRequest;
import org.apache.kafka.common.requests.DescribeClientQuotasRequest;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.apache.kafka.common.requests.DescribeQuorumRequest;
import org.apache.kafka.common.requests.DescribeUserScramCredentialsRequest;
import org.apache.kafka.common.requests.ElectLeadersRequest;
import org.apache.kafka.common.requests.IncrementalAlterConfigsRequest;
import org.apache.kafka.common.requests.ListConfigResourcesRequest;
import org.apache.kafka.common.requests.ListPartitionReassignmentsRequest;
import org.apache.kafka.common.requests.SaslHandshakeRequest;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Sends the same admin requests to a Kafka broker and to Tidemark, and compares the answers. */
@Nightly
final class AdminMatchesKafkaIT {
    private static final String TOPIC = "admin-matches";
    private static final ConfigResource CONFIGS = new ConfigResource(ConfigResource.Type.TOPIC, TOPIC);
    private static final int NO_BROKER = 77;

    private static TestServer server;
    private static Side kafka;
    private static Side tidemark;

    private record Side(Admin admin, int port, int id) {
        static Side at(String address) throws Exception {
            Admin admin = Admin.create(Map.of("bootstrap.servers", address));
            admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 1).configs(Map.of("retention.ms", "5000"))))
                    .all()
                    .get();
            Node node = admin.describeCluster().nodes().get().iterator().next();
            ConditionWaiter.until(
                    () -> admin.listTopics()
                            .names()
                            .toCompletionStage()
                            .toCompletableFuture()
                            .join(),
                    names -> names.contains(TOPIC));
            return new Side(admin, node.port(), node.id());
        }

        Map<Errors, Integer> errors(IntFunction<AbstractRequest> request) throws IOException {
            try (RawClient client = new RawClient(port)) {
                return client.call(request.apply(id)).errorCounts();
            }
        }

        Config describe(ConfigResource resource) throws Exception {
            DescribeConfigsOptions everything =
                    new DescribeConfigsOptions().includeSynonyms(true).includeDocumentation(true);
            return Objects.requireNonNull(admin.describeConfigs(List.of(resource), everything)
                    .all()
                    .get()
                    .get(resource));
        }

        Config describeBroker() throws Exception {
            return describe(new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(id)));
        }
    }

    @BeforeAll
    static void start() throws Exception {
        server = TestServer.withBrokerDefaults();
        kafka = Side.at(KafkaBroker.running().bootstrapServers());
        tidemark = Side.at(server.bootstrapServers());
    }

    @AfterAll
    static void stop() {
        kafka.admin().close();
        tidemark.admin().close();
        server.close();
    }

    @TestFactory
    Stream<DynamicTest> requestGetsKafkasErrors() {
        Map<String, IntFunction<AbstractRequest>> requests = new LinkedHashMap<>();
        addTopicRequests(requests);
        addConfigRequests(requests);
        addGroupConfigRequests(requests);
        addClusterRequests(requests);
        return requests.entrySet().stream()
                .map(each -> DynamicTest.dynamicTest(
                        each.getKey(),
                        () -> assertThat(tidemark.errors(each.getValue())).isEqualTo(kafka.errors(each.getValue()))));
    }

    private static void addTopicRequests(Map<String, IntFunction<AbstractRequest>> requests) {
        requests.put("create with a null config", _ -> create("retention.ms", null));
        requests.put("create with an empty list", _ -> create("cleanup.policy", ""));
        requests.put("create with an empty number", _ -> create("retention.ms", ""));
        requests.put("create with replicas", id -> create(Map.of(0, List.of(id), 1, List.of(id))));
        requests.put("create with a gap in the partitions", id -> create(Map.of(0, List.of(id), 2, List.of(id))));
        requests.put("create on an unknown broker", _ -> create(Map.of(0, List.of(NO_BROKER))));
        requests.put("create on one broker twice", id -> create(Map.of(0, List.of(id, id))));
        requests.put("create without replicas", _ -> create(Map.of(0, List.of())));
        requests.put("grow with replicas", id -> grow(growth(TOPIC, 2, List.of(id))));
        requests.put("grow with too few replicas", id -> grow(growth(TOPIC, 3, List.of(id))));
        requests.put("grow on an unknown broker", _ -> grow(growth(TOPIC, 2, List.of(NO_BROKER))));
        requests.put("grow to the same count", id -> grow(growth(TOPIC, 1, List.of(id))));
        requests.put("grow twice", id -> grow(growth(TOPIC, 2, List.of(id)), growth(TOPIC, 2, List.of(id))));
        requests.put("grow an invalid name", id -> grow(growth("a b", 2, List.of(id))));
        requests.put(
                "delete twice",
                _ -> delete(new DeleteTopicState().setName(TOPIC), new DeleteTopicState().setName(TOPIC)));
        requests.put(
                "delete by name and id",
                _ -> delete(new DeleteTopicState().setName(TOPIC).setTopicId(new Uuid(7, 7))));
        requests.put("delete without name and id", _ -> delete(new DeleteTopicState().setName(null)));
        requests.put("delete an invalid name", _ -> delete(new DeleteTopicState().setName("a b")));
    }

    private static void addConfigRequests(Map<String, IntFunction<AbstractRequest>> requests) {
        for (OpType operation : OpType.values()) {
            for (String name : List.of("retention.ms", "cleanup.policy", "compression.type", "unknown")) {
                for (String value : Arrays.asList("1", "compact", "", null)) {
                    requests.put(
                            operation + " " + name + "=" + value,
                            _ -> alter(changes(CONFIGS, change(operation, name, value))));
                }
            }
        }
        requests.put(
                "alter a config twice",
                _ -> alter(changes(
                        CONFIGS, change(OpType.SET, "segment.ms", "1"), change(OpType.DELETE, "segment.ms", null))));
        requests.put("alter a topic twice", _ -> alter(changes(CONFIGS), changes(CONFIGS)));
        requests.put(
                "alter an unknown topic", _ -> alter(changes(new ConfigResource(ConfigResource.Type.TOPIC, "none"))));
        requests.put(
                "delete a config of the broker",
                id -> alter(changes(
                        new ConfigResource(ConfigResource.Type.BROKER, "" + id),
                        change(OpType.DELETE, "leader.replication.throttled.rate", null))));
        requests.put(
                "replace with null",
                _ -> replace(new AlterConfigsRequestData.AlterableConfig()
                        .setName("segment.ms")
                        .setValue(null)));
        requests.put(
                "replace a config twice",
                _ -> replace(
                        new AlterConfigsRequestData.AlterableConfig()
                                .setName("segment.ms")
                                .setValue("1"),
                        new AlterConfigsRequestData.AlterableConfig()
                                .setName("segment.ms")
                                .setValue("2")));
        for (ConfigResource.Type type : List.of(
                ConfigResource.Type.TOPIC,
                ConfigResource.Type.BROKER,
                ConfigResource.Type.GROUP,
                ConfigResource.Type.UNKNOWN)) {
            for (String name : List.of("", "none", "a b")) {
                requests.put(
                        "describe " + type + " '" + name + "'",
                        _ -> describeWithEmptyList(new ConfigResource(type, name)));
            }
        }
        for (byte type : new byte[] {2, 4, 8, 16, 32, 99}) {
            requests.put(
                    "list resources of type " + type,
                    _ -> new ListConfigResourcesRequest.Builder(
                                    new ListConfigResourcesRequestData().setResourceTypes(List.of(type)))
                            .build());
        }
    }

    private static void addGroupConfigRequests(Map<String, IntFunction<AbstractRequest>> requests) {
        ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, "none");
        for (String name : List.of("consumer.session.timeout.ms", "share.isolation.level", "retention.ms")) {
            for (String value : Arrays.asList("1", "50000", "read_committed", "", null)) {
                String what = " of a group " + name + "=" + value;
                for (OpType operation : OpType.values()) {
                    requests.put(operation + what, _ -> alter(changes(group, change(operation, name, value))));
                }
                requests.put(
                        "replace" + what,
                        _ -> replace(
                                group,
                                new AlterConfigsRequestData.AlterableConfig()
                                        .setName(name)
                                        .setValue(value)));
            }
        }
        requests.put("alter a group twice", _ -> alter(changes(group), changes(group)));
        requests.put(
                "alter a group without a name",
                _ -> alter(changes(
                        new ConfigResource(ConfigResource.Type.GROUP, ""),
                        change(OpType.SET, "streams.num.standby.replicas", "1"))));
    }

    private static void addClusterRequests(Map<String, IntFunction<AbstractRequest>> requests) {
        requests.put("reassign to the same broker", id -> reassign(TOPIC, 0, List.of(id)));
        requests.put("reassign to an unknown broker", _ -> reassign(TOPIC, 0, List.of(NO_BROKER)));
        requests.put("reassign to no broker", _ -> reassign(TOPIC, 0, List.of()));
        requests.put("reassign an unknown partition", id -> reassign(TOPIC, 5, List.of(id)));
        requests.put("reassign an unknown topic", id -> reassign("none", 0, List.of(id)));
        requests.put("cancel a reassignment", _ -> reassign(TOPIC, 0, null));
        requests.put(
                "list reassignments",
                _ -> new ListPartitionReassignmentsRequest.Builder(new ListPartitionReassignmentsRequestData())
                        .build());
        for (ElectionType type : ElectionType.values()) {
            requests.put(
                    "elect " + type,
                    _ -> new ElectLeadersRequest.Builder(
                                    type,
                                    List.of(
                                            new TopicPartition(TOPIC, 0),
                                            new TopicPartition(TOPIC, 5),
                                            new TopicPartition("none", 0)),
                                    60_000)
                            .build());
            requests.put("elect all " + type, _ -> new ElectLeadersRequest.Builder(type, null, 60_000).build());
        }
        for (String topic : List.of("__cluster_metadata", TOPIC)) {
            requests.put(
                    "quorum of " + topic,
                    _ -> new DescribeQuorumRequest.Builder(
                                    DescribeQuorumRequest.singletonRequest(new TopicPartition(topic, 0)))
                            .build());
        }
        requests.put("describe quotas", _ -> new DescribeClientQuotasRequest.Builder(ClientQuotaFilter.all()).build());
        requests.put(
                "describe a user",
                _ -> new DescribeUserScramCredentialsRequest.Builder(new DescribeUserScramCredentialsRequestData()
                                .setUsers(
                                        List.of(new DescribeUserScramCredentialsRequestData.UserName().setName("ann"))))
                        .build());
        requests.put(
                "log in",
                _ -> new SaslHandshakeRequest.Builder(new SaslHandshakeRequestData().setMechanism("PLAIN")).build());
        requests.put(
                "abort in an unknown topic",
                _ -> new WriteTxnMarkersRequest.Builder(List.of(new WriteTxnMarkersRequest.TxnMarkerEntry(
                                1,
                                (short) 0,
                                0,
                                TransactionResult.ABORT,
                                List.of(new TopicPartition("none", 0)),
                                (short) 0)))
                        .build());
    }

    @Test
    void topicConfigsHaveKafkasValuesTypesTextsAndSynonyms() throws Exception {
        Config expected = kafka.describe(CONFIGS);
        Config actual = tidemark.describe(CONFIGS);

        // The broker of the tests has some settings of its own.
        List<ConfigEntry> comparable = expected.entries().stream()
                .filter(AdminMatchesKafkaIT::hasNoSettingOfTheBroker)
                .toList();
        assertThat(comparable).hasSizeGreaterThan(25);
        comparable.forEach(entry -> assertThat(actual.get(entry.name())).isEqualTo(entry));
        assertThat(actual.entries()).hasSameSizeAs(expected.entries());
    }

    @Test
    void groupConfigsAreKafkasAndOutliveTheirGroup() throws Exception {
        ConfigResource group = new ConfigResource(ConfigResource.Type.GROUP, "configured");
        List<Config> described = new ArrayList<>();
        for (Side side : List.of(kafka, tidemark)) {
            configureAndDelete(side, group);
            // A broker applies a change some time after its answer.
            ConditionWaiter.holds("the last change shows", () -> !isDefault(side, group, "share.auto.offset.reset"));
            assertThat(configuredGroups(side)).contains(group);
            described.add(side.describe(group));
        }

        assertThat(described.get(0).get("share.session.timeout.ms").value()).isEqualTo("50000");
        assertThat(described.get(0).get("streams.num.standby.replicas").isDefault())
                .isTrue();
        assertThat(described.get(1).entries())
                .filteredOn(entry -> !entry.name().equals("consumer.assignment.interval.ms")) // set by TestServer
                .allSatisfy(
                        entry -> assertThat(entry).isEqualTo(described.get(0).get(entry.name())))
                .hasSize(described.get(0).entries().size() - 1);
    }

    /** Sets a config, replaces it by others, adds one more, and deletes the group. */
    private static void configureAndDelete(Side side, ConfigResource group) throws Exception {
        Admin admin = side.admin();
        admin.alterConsumerGroupOffsets(group.name(), Map.of(new TopicPartition(TOPIC, 0), new OffsetAndMetadata(0)))
                .all()
                .get();
        set(admin, group, "streams.num.standby.replicas", "1");
        AlterConfigsRequest replacement = replace(
                group,
                new AlterConfigsRequestData.AlterableConfig()
                        .setName("share.session.timeout.ms")
                        .setValue("050000"));
        replacement.data().setValidateOnly(false);
        assertThat(side.errors(_ -> replacement)).containsOnlyKeys(Errors.NONE);
        set(admin, group, "share.auto.offset.reset", "by_duration:PT1H");
        admin.deleteConsumerGroups(List.of(group.name())).all().get();
    }

    private static void set(Admin admin, ConfigResource resource, String name, String value) throws Exception {
        AlterConfigOp change = new AlterConfigOp(new ConfigEntry(name, value), OpType.SET);
        admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
    }

    private static boolean isDefault(Side side, ConfigResource resource, String name) {
        try {
            return side.describe(resource).get(name).isDefault();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    private static List<ConfigResource> configuredGroups(Side side) throws Exception {
        return List.copyOf(side.admin()
                .listConfigResources(Set.of(ConfigResource.Type.GROUP), new ListConfigResourcesOptions())
                .all()
                .get());
    }

    private static boolean hasNoSettingOfTheBroker(ConfigEntry entry) {
        return entry.synonyms().stream()
                .map(ConfigEntry.ConfigSynonym::source)
                .allMatch(source -> source == ConfigEntry.ConfigSource.DEFAULT_CONFIG
                        || source == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG);
    }

    @Test
    void brokerConfigsExistInKafkaAndHaveItsTypesAndDefaults() throws Exception {
        Config expected = kafka.describeBroker();
        Config actual = tidemark.describeBroker();

        actual.entries().forEach(entry -> {
            ConfigEntry kafkas = expected.get(entry.name());
            assertThat(kafkas).as(entry.name()).isNotNull();
            assertThat(entry.type()).as(entry.name()).isEqualTo(kafkas.type());
            if (entry.isDefault() && hasNoSettingOfTheBroker(kafkas)) {
                assertThat(entry.value()).as(entry.name()).isEqualTo(kafkas.value());
                assertThat(entry.synonyms()).as(entry.name()).isEqualTo(kafkas.synonyms());
            }
        });
        Map.of(
                        "min.insync.replicas",
                        "1",
                        "default.replication.factor",
                        "1",
                        "offsets.topic.replication.factor",
                        "1",
                        "num.partitions",
                        "1",
                        "message.max.bytes",
                        "1048588",
                        "delete.topic.enable",
                        "true",
                        "offsets.topic.num.partitions",
                        "8")
                .forEach((name, value) ->
                        assertThat(actual.get(name).value()).as(name).isEqualTo(value));
    }

    @Test
    void emptyListOfNamesDescribesAllConfigs() throws IOException {
        List<Integer> counts = new ArrayList<>();
        for (Side side : List.of(kafka, tidemark)) {
            try (RawClient client = new RawClient(side.port())) {
                counts.add(((DescribeConfigsResponse) client.call(describeWithEmptyList(CONFIGS)))
                        .data()
                        .results()
                        .get(0)
                        .configs()
                        .size());
            }
        }

        assertThat(counts.get(1)).isEqualTo(counts.get(0)).isPositive();
    }

    @Test
    void authorizedOperationsAreThoseOfKafka() throws Exception {
        assertThat(operations(tidemark.admin())).isEqualTo(operations(kafka.admin()));
    }

    private static List<Set<AclOperation>> operations(Admin admin) throws Exception {
        admin.alterConsumerGroupOffsets(TOPIC, Map.of(new TopicPartition(TOPIC, 0), new OffsetAndMetadata(0)))
                .all()
                .get();
        DescribeTopicsOptions withOperations = new DescribeTopicsOptions().includeAuthorizedOperations(true);
        TopicDescription byName = admin.describeTopics(List.of(TOPIC), withOperations)
                .allTopicNames()
                .get()
                .values()
                .iterator()
                .next();
        TopicDescription byId = admin.describeTopics(
                        TopicCollection.ofTopicIds(List.of(byName.topicId())), withOperations)
                .allTopicIds()
                .get()
                .values()
                .iterator()
                .next();
        return List.of(
                byName.authorizedOperations(),
                byId.authorizedOperations(),
                admin.describeCluster(new DescribeClusterOptions().includeAuthorizedOperations(true))
                        .authorizedOperations()
                        .get(),
                admin.describeConsumerGroups(
                                List.of(TOPIC), new DescribeConsumerGroupsOptions().includeAuthorizedOperations(true))
                        .all()
                        .get()
                        .values()
                        .iterator()
                        .next()
                        .authorizedOperations());
    }

    private static AbstractRequest create(String config, @Nullable String value) {
        CreatableTopic topic = new CreatableTopic().setNumPartitions(1);
        topic.configs().add(new CreatableTopicConfig().setName(config).setValue(value));
        return create(topic);
    }

    private static AbstractRequest create(Map<Integer, List<Integer>> replicas) {
        CreatableTopic topic = new CreatableTopic().setNumPartitions(-1);
        replicas.forEach((partition, ids) -> topic.assignments()
                .add(new CreatableReplicaAssignment()
                        .setPartitionIndex(partition)
                        .setBrokerIds(ids)));
        return create(topic);
    }

    private static AbstractRequest create(CreatableTopic topic) {
        CreateTopicsRequestData data = new CreateTopicsRequestData().setValidateOnly(true);
        data.topics().add(topic.setName("never-created").setReplicationFactor((short) -1));
        return new CreateTopicsRequest.Builder(data).build();
    }

    private static CreatePartitionsTopic growth(String topic, int count, List<Integer> replicas) {
        return new CreatePartitionsTopic()
                .setName(topic)
                .setCount(count)
                .setAssignments(List.of(new CreatePartitionsAssignment().setBrokerIds(replicas)));
    }

    private static AbstractRequest grow(CreatePartitionsTopic... topics) {
        CreatePartitionsRequestData data =
                new CreatePartitionsRequestData().setValidateOnly(true).setTimeoutMs(60_000);
        Stream.of(topics).forEach(data.topics()::add);
        return new CreatePartitionsRequest.Builder(data).build();
    }

    private static AbstractRequest delete(DeleteTopicState... topics) {
        return new DeleteTopicsRequest.Builder(
                        new DeleteTopicsRequestData().setTopics(List.of(topics)).setTimeoutMs(60_000))
                .build();
    }

    private static AlterableConfig change(OpType operation, String name, @Nullable String value) {
        return new AlterableConfig()
                .setConfigOperation(operation.id())
                .setName(name)
                .setValue(value);
    }

    private static AlterConfigsResource changes(ConfigResource resource, AlterableConfig... changes) {
        AlterConfigsResource changed =
                new AlterConfigsResource().setResourceType(resource.type().id()).setResourceName(resource.name());
        Stream.of(changes).forEach(changed.configs()::add);
        return changed;
    }

    private static AbstractRequest alter(AlterConfigsResource... resources) {
        IncrementalAlterConfigsRequestData data = new IncrementalAlterConfigsRequestData().setValidateOnly(true);
        Stream.of(resources).forEach(data.resources()::add);
        return new IncrementalAlterConfigsRequest.Builder(data).build();
    }

    private static AbstractRequest replace(AlterConfigsRequestData.AlterableConfig... configs) {
        return replace(CONFIGS, configs);
    }

    private static AlterConfigsRequest replace(ConfigResource of, AlterConfigsRequestData.AlterableConfig... configs) {
        AlterConfigsRequestData.AlterConfigsResource resource = new AlterConfigsRequestData.AlterConfigsResource()
                .setResourceType(of.type().id())
                .setResourceName(of.name());
        Stream.of(configs).forEach(resource.configs()::add);
        AlterConfigsRequestData data = new AlterConfigsRequestData().setValidateOnly(true);
        data.resources().add(resource);
        return new AlterConfigsRequest(data, ApiKeys.ALTER_CONFIGS.latestVersion());
    }

    private static AbstractRequest describeWithEmptyList(ConfigResource resource) {
        DescribeConfigsResource asked = new DescribeConfigsResource()
                .setResourceType(resource.type().id())
                .setResourceName(resource.name())
                .setConfigurationKeys(List.of());
        return new DescribeConfigsRequest.Builder(new DescribeConfigsRequestData().setResources(List.of(asked)))
                .build();
    }

    private static AbstractRequest reassign(String topic, int partition, @Nullable List<Integer> replicas) {
        ReassignableTopic wanted = new ReassignableTopic()
                .setName(topic)
                .setPartitions(List.of(
                        new ReassignablePartition().setPartitionIndex(partition).setReplicas(replicas)));
        return new AlterPartitionReassignmentsRequest.Builder(
                        new AlterPartitionReassignmentsRequestData().setTopics(List.of(wanted)))
                .build();
    }
}
