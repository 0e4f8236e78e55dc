package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.Exhaustive;
import io.tidemark.admin.GroupStore;
import io.tidemark.server.access.SecureServer;
import io.tidemark.server.kafka.admin.BrokerSettings;
import io.tidemark.server.kafka.network.NetworkLimits;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.ManualClock;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.store.StoreUnavailableException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ConsumerGroupDescribeResponse;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatResponse;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes the configs of groups with Kafka's protocol, and watches what the coordinator does with them. */
final class GroupConfigsIT {
    private static final String SESSION = "consumer.session.timeout.ms";
    private static final String HEARTBEAT = "consumer.heartbeat.interval.ms";

    /** No member of these tests times out unless a config of its group says so. */
    private static final BrokerSettings PATIENT = new BrokerSettings(
            true,
            Duration.ofMinutes(15),
            Map.of(
                    "group.consumer.session.timeout.ms", "1800000",
                    "group.streams.session.timeout.ms", "1800000",
                    "group.streams.assignment.interval.ms", "0",
                    "group.streams.initial.rebalance.delay.ms", "0"),
            true,
            Optional.empty(),
            Optional.empty(),
            Optional.empty());

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Exhaustive
    void silentMemberIsRemovedAfterTheSessionTimeoutOfItsGroup(boolean restarts) throws Exception {
        try (TestServer server = new TestServer(PATIENT);
                Admin admin = server.admin()) {
            set(admin, "hasty", SESSION, "6000");
            try (RawClient client = new RawClient(server.port())) {
                join(client, "usual");
                join(client, "hasty");
            }
            if (restarts) {
                server.restart();
            }

            try (RawClient client = new RawClient(server.port())) {
                ConditionWaiter.until(() -> members(client, "hasty"), members -> members == 0);
                assertThat(members(client, "usual")).isEqualTo(1);
            }
        }
    }

    @Test
    void changeOnAnotherServerReachesARunningMemberAfterThirtySeconds() throws Exception {
        ManualClock clock = ManualClock.atSystemTime();
        try (TestServer server = new TestServer(clock, StoreInterceptor.NONE);
                RawClient client = new RawClient(server.port())) {
            int epoch = join(client, "billing").memberEpoch();
            BrokerSettings withoutGroups = new BrokerSettings(
                    true,
                    Duration.ofMinutes(15),
                    Map.of(),
                    false,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty());
            try (KafkaServer other = server.another(withoutGroups, StoreInterceptor.NONE);
                    RawClient admin = new RawClient(TestServer.port(other))) {
                assertThat(new GroupRequests(admin).errorOf(setting("billing", HEARTBEAT, "7000")))
                        .isEqualTo(Errors.NONE);
            }

            clock.advance(GroupStore.MAX_AGE);

            ConsumerGroupHeartbeatRequestData next = new ConsumerGroupHeartbeatRequestData()
                    .setGroupId("billing")
                    .setMemberId("member")
                    .setMemberEpoch(epoch);
            assertThat(heartbeat(client, next).heartbeatIntervalMs()).isEqualTo(7_000);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void secondStreamsMemberGetsAStandbyTaskIfTheGroupAsksForOne(int replicas) throws Exception {
        try (TestServer server = new TestServer(PATIENT);
                Admin admin = server.admin();
                RawClient client = new RawClient(server.port())) {
            admin.createTopics(List.of(new NewTopic("in", 1, (short) 1), new NewTopic("changes", 1, (short) 1)))
                    .all()
                    .get();
            set(admin, "app", "streams.num.standby.replicas", Integer.toString(replicas));

            assertThat(joinStreams(client, "first").data().activeTasks()).hasSize(1);
            assertThat(joinStreams(client, "second").data().standbyTasks()).hasSize(replicas);
        }
    }

    @Test
    void oneThrottledCallDoesNotFailAChange() throws Exception {
        FaultInjector calls = new FaultInjector().withCause(StoreUnavailableException.Kind.THROTTLED);
        try (TestServer server = new TestServer(NetworkLimits.DEFAULT, calls);
                RawClient client = new RawClient(server.port())) {
            calls.lose(call -> call.key().startsWith("G ") && call.isWrite(), 1, FaultInjector.Loss.NO_EFFECT);

            assertThat(new GroupRequests(client).errorOf(setting("billing", HEARTBEAT, "7000")))
                    .isEqualTo(Errors.NONE);
            assertThat(calls.triggered()).isTrue();
            assertThat(join(client, "billing").heartbeatIntervalMs()).isEqualTo(7_000);
        }
    }

    @Test
    @Exhaustive
    void namingADeadLetterTopicNeedsWriteOnIt(@TempDir Path directory) throws Exception {
        String name = "errors.deadletterqueue.topic.name";
        try (SecureServer server = SecureServer.start(directory)) {
            server.addUser("ann");
            server.allow("ann", AclOperation.ALTER_CONFIGS, ResourceType.GROUP, "billing");
            server.allow("ann", AclOperation.WRITE, ResourceType.TOPIC, "dlq.billing");
            try (Admin ann = Admin.create(server.clientSettings("ann"))) {
                set(ann, "billing", name, "");
                set(ann, "billing", name, "dlq.billing");

                assertThatThrownBy(() -> set(ann, "billing", name, " dlq.other"))
                        .hasCauseInstanceOf(TopicAuthorizationException.class);
                assertThat(ann.describeConfigs(List.of(resource("billing")))
                                .all()
                                .get()
                                .values())
                        .singleElement()
                        .satisfies(
                                configs -> assertThat(configs.get(name).value()).isEqualTo("dlq.billing"));
            }
        }
    }

    private static ConfigResource resource(String group) {
        return new ConfigResource(ConfigResource.Type.GROUP, group);
    }

    private static void set(Admin admin, String group, String name, String value) throws Exception {
        AlterConfigOp change = new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(resource(group), List.of(change)))
                .all()
                .get();
    }

    private static IncrementalAlterConfigsRequestData setting(String group, String name, String value) {
        var resource = new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                .setResourceType(ConfigResource.Type.GROUP.id())
                .setResourceName(group);
        resource.configs()
                .add(new IncrementalAlterConfigsRequestData.AlterableConfig()
                        .setName(name)
                        .setValue(value));
        IncrementalAlterConfigsRequestData request = new IncrementalAlterConfigsRequestData();
        request.resources().add(resource);
        return request;
    }

    private static ConsumerGroupHeartbeatResponseData join(RawClient client, String group) {
        return heartbeat(client, GroupRequests.joining(group).setSubscribedTopicNames(List.of("orders")));
    }

    private static ConsumerGroupHeartbeatResponseData heartbeat(
            RawClient client, ConsumerGroupHeartbeatRequestData request) {
        ConsumerGroupHeartbeatResponseData response =
                ((ConsumerGroupHeartbeatResponse) new GroupRequests(client).call(request)).data();
        assertThat(Errors.forCode(response.errorCode())).isEqualTo(Errors.NONE);
        return response;
    }

    private static int members(RawClient client, String group) {
        return ((ConsumerGroupDescribeResponse) new GroupRequests(client)
                        .call(new ConsumerGroupDescribeRequestData().setGroupIds(List.of(group))))
                .data()
                .groups()
                .get(0)
                .members()
                .size();
    }

    private static StreamsGroupHeartbeatResponse joinStreams(RawClient client, String member) {
        Subtopology withState = new Subtopology()
                .setSubtopologyId("0")
                .setSourceTopics(List.of("in"))
                .setStateChangelogTopics(List.of(new TopicInfo().setName("changes")));
        return (StreamsGroupHeartbeatResponse) new GroupRequests(client)
                .call(new StreamsGroupHeartbeatRequestData()
                        .setGroupId("app")
                        .setMemberId(member)
                        .setProcessId(member)
                        .setRebalanceTimeoutMs(600_000)
                        .setActiveTasks(List.of())
                        .setStandbyTasks(List.of())
                        .setWarmupTasks(List.of())
                        .setTopology(new Topology().setSubtopologies(List.of(withState))));
    }
}
