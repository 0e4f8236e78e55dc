package io.tidemark.server.kafka;

import static io.tidemark.server.access.SecureServer.ADMIN;
import static org.apache.kafka.common.acl.AclOperation.CLUSTER_ACTION;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.apache.kafka.common.resource.ResourceType.CLUSTER;
import static org.apache.kafka.common.resource.ResourceType.GROUP;
import static org.apache.kafka.common.resource.ResourceType.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.api.ProductionRuntimeEnvironment;
import io.tidemark.api.invocation.Permissions;
import io.tidemark.cluster.access.AccessStore;
import io.tidemark.server.SystemEnvironment;
import io.tidemark.server.access.SecureServer;
import io.tidemark.server.access.Security;
import io.tidemark.server.access.SecurityOptions;
import io.tidemark.server.access.TestCertificates;
import io.tidemark.server.kafka.admin.AbsentFeaturesApi;
import io.tidemark.server.kafka.admin.BrokerSettings;
import io.tidemark.server.kafka.network.RequestHandlerRegistry;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.TestEnvironment;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.store.RuntimeEnvironment;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ReplicaState;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatResponse;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.ShareGroupHeartbeatResponse;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses Kafka's tools and clients on a server with ACLs, and changes the ACLs meanwhile. */
@Exhaustive
final class KafkaPermissionsIT {
    @TempDir
    static Path directory;

    private static SecureServer server;
    private static RawClient admin;
    private static ProtectedResources data;
    private static String orders;

    @BeforeAll
    static void start() throws Exception {
        server = SecureServer.start(directory);
        admin = RawClient.loggedIn(server, ADMIN);
        data = ProtectedResources.create(admin);
        orders = data.name("orders");
    }

    @AfterAll
    static void stop() throws IOException {
        admin.close();
        server.close();
    }

    @Test
    void kafkasToolsManageUsersAndAcls() throws Exception {
        String ann = "--entity-type users --entity-name ann";
        assertThat(configs(
                        ADMIN,
                        "--alter --add-config SCRAM-SHA-512=[iterations=8192,password=" + SecureServer.passwordOf("ann")
                                + "] " + ann))
                .contains("Completed updating config for user ann");
        assertThat(configs(ADMIN, "--describe " + ann)).contains("SCRAM-SHA-512=iterations=8192");
        assertThat(configs(ADMIN, "--describe --entity-type users")).contains("'ann'", "'admin'");
        assertThat(configs(ADMIN, "--alter --add-config SCRAM-SHA-256=[password=other] " + ann))
                .contains("stores only SCRAM-SHA-512");
        assertThat(acls("ann", "--list")).contains("does not have the DESCRIBE permission on the cluster");
        assertThat(tool("TopicCommand", "ann", "--list")).isBlank();

        String rule = "--allow-principal User:ann --consumer --group shop --resource-pattern-type prefixed --topic "
                + data.name("ord");
        assertThat(acls(ADMIN, "--add " + rule)).contains("Adding ACLs");
        assertThat(acls(ADMIN, "--list --principal User:ann"))
                .contains("name=shop, patternType=PREFIXED", "operation=READ");
        assertThat(tool("TopicCommand", "ann", "--list")).isEqualToIgnoringWhitespace(orders);
        try (RawClient plain = RawClient.loggedIn(server, "ann")) {
            assertThat(errors(plain, fetch(0))).isEmpty();
            acls(ADMIN, "--remove --force " + rule);
            assertThat(errors(plain, fetch(0))).containsExactly(Errors.TOPIC_AUTHORIZATION_FAILED);
        }

        assertThat(configs(ADMIN, "--alter --delete-config SCRAM-SHA-512 " + ann))
                .contains("Completed");
        assertThat(tool("TopicCommand", "ann", "--list")).contains("Authentication failed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    @Nightly
    void subscriptionByPatternGetsOnlyAllowedTopics(String protocol) {
        String user = user("reader-" + protocol, READ, TOPIC, orders);
        server.allow(user, READ, GROUP, user);
        Map<String, Object> settings = server.clientSettings(user);
        settings.putAll(Map.of("group.id", user, "group.protocol", protocol, "auto.offset.reset", "earliest"));

        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            if (protocol.equals("classic")) {
                consumer.subscribe(Pattern.compile(".*"));
            } else {
                consumer.subscribe(new SubscriptionPattern(".*"));
            }
            long end = deadline();
            while (consumer.poll(Duration.ofMillis(100)).isEmpty()) {
                ProtectedResources.pause(end, "a record");
            }
            consumer.commitSync();
            assertThat(consumer.assignment()).containsExactly(new TopicPartition(orders, 0));
        }
    }

    @Test
    @Nightly
    void coordinatorAssignsOnlyAllowedTopicsForAPattern() throws IOException {
        String user = user("matcher", DESCRIBE, TOPIC, orders);
        server.allow(user, READ, GROUP, user);
        ConsumerGroupHeartbeatRequestData heartbeat =
                data.joinConsumers(user).setSubscribedTopicNames(null).setSubscribedTopicRegex(".*");

        try (RawClient client = RawClient.loggedIn(server, user)) {
            long end = deadline();
            ConsumerGroupHeartbeatResponseData answer;
            do {
                answer = ((ConsumerGroupHeartbeatResponse) client.call(RawClient.request(heartbeat))).data();
                heartbeat.setMemberEpoch(answer.memberEpoch());
                ProtectedResources.pause(end, answer);
            } while (answer.assignment() == null
                    || answer.assignment().topicPartitions().isEmpty());

            assertThat(answer.assignment().topicPartitions())
                    .extracting(ConsumerGroupHeartbeatResponseData.TopicPartitions::topicId)
                    .containsExactly(data.id(orders));
        }
    }

    @Test
    @Nightly
    void streamsGroupCreatesItsTopicsOnlyWithThePermission() throws IOException {
        String user = user("streams", DESCRIBE, TOPIC, "*");
        server.allow(user, READ, GROUP, user);
        AbstractRequest join = RawClient.request(data.joinStreams(user, List.of("changelog")));
        MetadataRequestData describe = new MetadataRequestData()
                .setAllowAutoTopicCreation(false)
                .setTopics(List.of(new MetadataRequestTopic().setName("changelog")));

        try (RawClient client = RawClient.loggedIn(server, user)) {
            assertThat(client.call(join).toString())
                    .contains("does not have the CREATE permission on the topics changelog");
            assertThat(errors(admin, describe)).containsExactly(Errors.UNKNOWN_TOPIC_OR_PARTITION);

            server.allow(user, CREATE, TOPIC, "changelog");
            client.call(join);
            assertThat(errors(admin, describe)).isEmpty();
        }
    }

    @Test
    void waitingFetchGetsNoRecordThatIsAppendedAfterItsAclWasRemoved() throws IOException {
        String user = user("waiter", READ, TOPIC, orders);
        ProduceRequestData append = data.produce(List.of(orders), ProtectedResources.oneRecord());
        long end = KafkaResponses.json(data.succeed(append), ApiKeys.PRODUCE.latestVersion())
                        .findValue("baseOffset")
                        .asLong()
                + 1;

        try (RawClient client = RawClient.loggedIn(server, user)) {
            RequestHeader waiting =
                    client.send(RawClient.request(fetch(end).setMinBytes(1).setMaxWaitMs(60_000)));
            // This gives the fetch the time to arrive. If it is later, it must be denied too.
            data.succeed(fetch(end).setMinBytes(1).setMaxWaitMs(200));
            server.security().rules().removeAcls("127.0.0.1", List.of(ProtectedResources.aclsOf(user)));
            data.succeed(append);

            assertThat(client.receive(waiting).errorCounts()).containsKey(Errors.TOPIC_AUTHORIZATION_FAILED);
        }
    }

    @Test
    @Nightly
    void waitingShareFetchGetsNoRecordThatIsAppendedAfterItsAclWasRemoved() throws IOException {
        String user = user("sharer", READ, TOPIC, orders);
        server.allow(user, READ, GROUP, user);

        try (RawClient client = RawClient.loggedIn(server, user)) {
            RawShareConsumer consumer = new RawShareConsumer(client, user, data.id(orders));
            assertThat(consumer.fetch(consumer.fetching(1))).isEmpty();
            RequestHeader waiting =
                    client.send(RawClient.request(consumer.fetching(1).setMaxWaitMs(2_000)));
            // This gives the fetch the time to arrive. If it is later, it must be denied too.
            data.succeed(fetch(0).setMinBytes(1 << 20)
                    .setMaxWaitMs(200)
                    .setTopics(List.of(data.fetchTopic(data.name("other")))));
            server.security()
                    .rules()
                    .removeAcls(
                            "127.0.0.1",
                            List.of(SecureServer.allowing(user, READ, TOPIC, orders)
                                    .toFilter()));
            data.succeed(data.produce(List.of(orders), ProtectedResources.oneRecord()));

            assertThat(RawShareConsumer.outline(client.receive(waiting))).isSubsetOf("0: TOPIC_AUTHORIZATION_FAILED");
        }
    }

    @Test
    @Nightly
    void otherUserWithTheSameMemberIdDoesNotReachAShareSession() throws IOException {
        for (String user : List.of("holder", "namesake")) {
            server.allow(user(user, READ, TOPIC, orders), READ, GROUP, "two-users");
        }

        try (RawClient own = RawClient.loggedIn(server, "holder");
                RawClient other = RawClient.loggedIn(server, "namesake")) {
            RawShareConsumer holder = new RawShareConsumer(own, "two-users", data.id(orders));
            holder.fetch(holder.fetching(0));
            ApiMessage close = holder.fetching(0).setShareSessionEpoch(-1);

            assertThat(errors(other, close)).containsExactly(Errors.SHARE_SESSION_NOT_FOUND);
            assertThat(errors(other, holder.fetching(0).setShareSessionEpoch(0)))
                    .isEmpty();
            assertThat(holder.errorOf(close)).isEqualTo(Errors.NONE);
        }
    }

    @Test
    @Nightly
    void fetchThatTheServerHasPredictedForAnotherUserIsDenied() throws IOException {
        for (int i = 0; i < 4; i++) {
            data.succeed(data.produce(List.of(orders), ProtectedResources.oneRecord()));
        }
        FetchRequestData oneBatch = fetch(0);
        FetchPartition partition = oneBatch.topics().get(0).partitions().get(0);
        partition.setPartitionMaxBytes(ProtectedResources.oneRecord().sizeInBytes());
        data.succeed(oneBatch);
        partition.setFetchOffset(1);

        try (RawClient client = RawClient.loggedIn(server, user("follower", DESCRIBE, TOPIC, orders))) {
            assertThat(errors(client, oneBatch)).containsExactly(Errors.TOPIC_AUTHORIZATION_FAILED);
            assertThat(errors(client, oneBatch.setSessionId(7).setSessionEpoch(1)))
                    .containsExactly(Errors.FETCH_SESSION_ID_NOT_FOUND);
        }
    }

    @Test
    @Nightly
    void fetchAsABrokerNeedsReadOnTheTopic_differsFromKafka() throws IOException {
        try (RawClient client =
                RawClient.loggedIn(server, user("replica", CLUSTER_ACTION, CLUSTER, Resource.CLUSTER_NAME))) {
            assertThat(errors(client, fetch(0).setReplicaState(new ReplicaState().setReplicaId(2))))
                    .containsExactly(Errors.TOPIC_AUTHORIZATION_FAILED);
        }
    }

    @Test
    @Nightly
    void topicOfTheOffsetsNeedsItsOwnPermission() throws IOException {
        String user = user("member", READ, GROUP, "*");
        AbstractRequest byName = RawClient.request(
                new FetchRequestData().setTopics(List.of(data.fetchTopic(orders).setTopic("__consumer_offsets"))), 12);

        try (RawClient client = RawClient.loggedIn(server, user)) {
            assertThat(KafkaResponses.errors(client.call(byName), 12))
                    .containsExactly(Errors.TOPIC_AUTHORIZATION_FAILED);
        }
        assertThat(KafkaResponses.errors(admin.call(byName), 12)).isEmpty();
    }

    @Test
    @Nightly
    void deniedProduceWithoutAcksClosesTheConnection() throws IOException {
        String user = user("silent", WRITE, TOPIC, orders);
        ProduceRequestData ofTopic = data.produce(List.of(data.name("other")), ProtectedResources.oneRecord());
        ProduceRequestData ofTransaction =
                data.produce(List.of(orders), ProtectedResources.oneRecord()).setTransactionalId("foreign");

        for (ProduceRequestData denied : List.of(ofTopic, ofTransaction)) {
            try (RawClient client = RawClient.loggedIn(server, user)) {
                client.send(RawClient.request(denied.setAcks((short) 0)));
                assertThat(client.isClosedByServer()).isTrue();
            }
        }
    }

    @Test
    @Nightly
    void oversizedProduceDoesNotTellWhetherItsTopicsExist() throws IOException {
        ProduceRequestData huge = data.produce(
                List.of(orders, data.name("other")),
                MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[17 << 20])));
        huge.topicData().iterator().next().setTopicId(Uuid.randomUuid());

        try (RawClient client = RawClient.loggedIn(server, user("huge", DESCRIBE, GROUP, "none"))) {
            assertThat(errors(client, huge)).containsExactly(Errors.MESSAGE_TOO_LARGE);
        }
    }

    @Test
    @Nightly
    void nullAsksForAllUsers() throws IOException {
        DescribeUserScramCredentialsRequestData all = new DescribeUserScramCredentialsRequestData().setUsers(null);

        try (RawClient client = RawClient.loggedIn(server, user("curious", DESCRIBE, GROUP, "none"))) {
            assertThat(errors(client, all)).containsExactly(Errors.CLUSTER_AUTHORIZATION_FAILED);
        }
        assertThat(data.succeed(all).toString()).contains("curious");
    }

    @Test
    @Nightly
    void invalidAclsAndCredentialsGetTheirOwnErrors() throws IOException {
        AclCreation valid = CreateAclsRequest.aclCreation(SecureServer.allowing("careless", READ, TOPIC, orders));
        CreateAclsRequestData acls = new CreateAclsRequestData()
                .setCreations(List.of(
                        valid.duplicate().setOperation(AclOperation.ANY.code()),
                        valid.duplicate().setPrincipal("careless"),
                        valid));
        AlterUserScramCredentialsRequestData users = new AlterUserScramCredentialsRequestData()
                .setUpsertions(List.of(
                        ProtectedResources.credential("jwt:careless"),
                        ProtectedResources.credential("careless").setSaltedPassword(new byte[0])));

        assertThat(admin.call(RawClient.request(acls)).errorCounts())
                .isEqualTo(Map.of(Errors.INVALID_REQUEST, 2, Errors.NONE, 1));
        assertThat(admin.call(RawClient.request(users)).errorCounts())
                .isEqualTo(Map.of(Errors.UNACCEPTABLE_CREDENTIAL, 2));
        assertThat(server.security().rules().acls(ProtectedResources.aclsOf("careless")))
                .hasSize(1);
        assertThat(server.security().rules().users()).doesNotContainKeys("careless", "jwt:careless");
    }

    @Test
    @Nightly
    void denialIsCountedOnceButAFilteredListIsNot() throws IOException {
        try (RawClient client = RawClient.loggedIn(server, user("counted", DESCRIBE, GROUP, "none"))) {
            double before = denials();
            for (ApiMessage list : List.of(
                    new MetadataRequestData().setTopics(null),
                    new DescribeTopicPartitionsRequestData(),
                    new ListGroupsRequestData(),
                    new ListTransactionsRequestData())) {
                assertThat(errors(client, list)).isEmpty();
            }
            assertThat(errors(client, fetch(0))).containsExactly(Errors.TOPIC_AUTHORIZATION_FAILED);

            assertThat(denials() - before).isEqualTo(1);
        }
    }

    private static double denials() {
        PrometheusRegistry registry = new PrometheusRegistry();
        server.security().addMetricsTo(registry);
        return ((CounterSnapshot) registry.scrape(name -> name.startsWith("tidemark_denied"))
                        .get(0))
                .getDataPoints().stream()
                        .mapToDouble(CounterSnapshot.CounterDataPointSnapshot::getValue)
                        .sum();
    }

    @Test
    @Nightly
    void serverThatCannotReadItsAclsAnswersWithARetriableError() throws Exception {
        TestEnvironment env = new TestEnvironment(1);
        FaultInjector calls = new FaultInjector();
        AtomicReference<Duration> ahead = new AtomicReference<>(Duration.ZERO);
        TestCertificates.Issued files = server.certificates().issue("second", TestCertificates.THIS_MACHINE);
        SecurityOptions options = new SecurityOptions(
                files.certificate(), files.key(), Optional.of(server.issuer().options()), Optional.empty());
        ApiMessage lookUp = new ListOffsetsRequestData()
                .setTopics(List.of(
                        new ListOffsetsTopic().setName(orders).setPartitions(List.of(new ListOffsetsPartition()))));
        // A login with a password would end, because the server forgets its users too.
        String token = "n,,\1auth=Bearer " + server.issuer().token("app", Duration.ofHours(1)) + "\1\1";

        InstantSource clock = () -> Instant.now().plus(ahead.get());
        RuntimeEnvironment real = ProductionRuntimeEnvironment.create();
        SystemEnvironment shifted = new SystemEnvironment(
                new RuntimeEnvironment(clock.withZone(ZoneOffset.UTC), real.random(), real.sleeper(), real.executor()));

        try (Security security = Security.start(options, new AccessStore(env.items(calls)), shifted);
                KafkaServer second = KafkaServer.start(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        env.process().services(),
                        "cluster",
                        new BrokerSettings(
                                false,
                                Duration.ofMinutes(1),
                                Map.of(),
                                true,
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty()),
                        Optional.of(security),
                        SystemEnvironment.create());
                RawClient client = RawClient.overTls(server.certificates(), second.bootstrapServers())
                        .logIn("OAUTHBEARER", token)) {
            assertThat(errors(client, lookUp)).containsExactly(Errors.TOPIC_AUTHORIZATION_FAILED);

            calls.fail(_ -> true);
            ahead.set(Duration.ofMinutes(6));
            long end = deadline();
            while (security.rules().isCurrent()) {
                ProtectedResources.pause(end, "the rules to expire");
            }

            assertThat(errors(client, lookUp)).containsExactly(Errors.KAFKA_STORAGE_ERROR);
        }
    }

    @Test
    void requestTypeWithoutARuleCannotBeRegistered() {
        RequestHandlerRegistry registry = new RequestHandlerRegistry(Runnable::run, () -> false, _ -> Permissions.ALL);

        assertThatThrownBy(() -> registry.addBlocking(ApiKeys.UPDATE_FEATURES, AbsentFeaturesApi::acls))
                .hasMessageContaining("UpdateFeatures has no permission rule");
    }

    /** Adds a user with one permission. */
    @Test
    @Nightly
    void shareGroupIsHiddenFromAUserWhoMayNotDescribeAnAssignedTopic() throws IOException {
        GroupRequests requests = new GroupRequests(admin);
        ConditionWaiter.until(
                () -> ((ShareGroupHeartbeatResponse) requests.call(GroupRequests.sharing("sharers", orders))).data(),
                member -> member.assignment() != null
                        && !member.assignment().topicPartitions().isEmpty());
        ApiMessage describe = new ShareGroupDescribeRequestData().setGroupIds(List.of("sharers"));

        try (RawClient client =
                RawClient.loggedIn(server, user("watcher", AclOperation.DESCRIBE, ResourceType.GROUP, "sharers"))) {
            assertThat(errors(client, describe)).containsExactly(Errors.TOPIC_AUTHORIZATION_FAILED);
            server.allow("watcher", AclOperation.DESCRIBE, ResourceType.TOPIC, orders);
            assertThat(errors(client, describe)).isEmpty();
        }
    }

    private static String user(String name, AclOperation operation, ResourceType type, String resource) {
        server.addUser(name);
        server.allow(name, operation, type, resource);
        return name;
    }

    private static FetchRequestData fetch(long offset) {
        FetchTopic topic = data.fetchTopic(orders);
        topic.partitions().get(0).setFetchOffset(offset);
        return new FetchRequestData().setTopics(List.of(topic));
    }

    private static Set<Errors> errors(RawClient client, ApiMessage body) throws IOException {
        AbstractRequest request = RawClient.request(body);
        return KafkaResponses.errors(client.call(request), request.version());
    }

    private static long deadline() {
        return System.nanoTime() + Duration.ofMinutes(2).toNanos();
    }

    private static String configs(String user, String arguments) throws Exception {
        return tool("ConfigCommand", user, arguments);
    }

    private static String acls(String user, String arguments) throws Exception {
        return tool("AclCommand", user, arguments);
    }

    private static String tool(String name, String user, String arguments) throws Exception {
        Path settings = Files.write(
                directory.resolve(user + ".properties"),
                server.clientSettings(user).entrySet().stream()
                        .map(Object::toString)
                        .toList());
        return KafkaToolsIT.printedBy(
                name,
                "--bootstrap-server " + server.server().kafkaAddress() + " --command-config " + settings + " "
                        + arguments);
    }
}
