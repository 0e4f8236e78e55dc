package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Nightly;
import io.tidemark.cluster.ServerRegistry;
import io.tidemark.server.FreePort;
import io.tidemark.server.kafka.admin.BrokerSettings;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.store.ConditionWaiter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.DescribeGroupsRequest;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.junit.jupiter.api.Test;

/** Tests what clients are told while servers that share a store come and go. */
final class ServerReplacementIT {
    private static final List<String> GROUPS = List.of("a", "b", "c", "d", "e", "f", "g", "h");

    @Test
    void newServerNeverNamesADeadOne() throws Exception {
        try (TestServer store = new TestServer()) {
            createTopic(store);
            store.process().servers().join("dead.invalid", 9092, "dead", Optional.empty());

            try (KafkaServer server = store.another(MultiServerGroupsIT.SHARED, StoreInterceptor.NONE)) {
                MetadataResponse first = metadata(TestServer.port(server));

                assertThat(first.brokers()).extracting(Node::id).containsExactly(2);
                assertThat(leaders(first)).containsOnly(2);
            }
        }
    }

    @Test
    void leavingServerSendsClientsToTheOtherOneWhileItsPortIsOpen() throws Exception {
        try (TestServer store = new TestServer();
                KafkaServer leaving = store.another(MultiServerGroupsIT.SHARED, StoreInterceptor.NONE)) {
            createTopic(store);
            int port = TestServer.port(leaving);
            awaitCoordinators(port, List.of(1));
            try (KafkaServer staying = store.another(MultiServerGroupsIT.SHARED, StoreInterceptor.NONE)) {
                await(
                        port,
                        "both are listed",
                        client -> metadata(client).brokers().size() == 2);

                leaving.leave();

                assertThat(store.process().servers().all())
                        .extracting(ServerRegistry.Server::nodeId)
                        .containsExactly(2);
                try (RawClient late = new RawClient(port)) {
                    assertThat(metadata(late).brokers()).extracting(Node::id).containsExactly(2);
                    assertThat(leaders(metadata(late))).containsOnly(2);
                    assertThat(coordinators(late, CoordinatorType.TRANSACTION)).containsOnly(2);
                    assertThat(call(
                                            late,
                                            new DescribeGroupsRequest.Builder(
                                                            new DescribeGroupsRequestData().setGroups(GROUPS))
                                                    .build())
                                    .errorCounts())
                            .containsOnlyKeys(Errors.NOT_COORDINATOR);
                }
                awaitCoordinators(port, List.of(2));
                awaitCoordinators(TestServer.port(staying), List.of(2));
            }
        }
    }

    /** ECS does this as soon as both new servers pass their health check. Its servers have a bootstrap address. */
    @Test
    @Nightly
    void clientsGoOnWhenBothOldServersStopAtOnce() throws Exception {
        int newPort = FreePort.find();
        BrokerSettings settings = TestServer.settingsWithBootstrapPort(newPort);
        try (TestServer store = new TestServer()) {
            createTopic(store);
            List<KafkaServer> old = List.of(store.anotherAt(0, settings), store.anotherAt(0, settings));
            Map<String, Object> address = Map.of("bootstrap.servers", old.get(0).bootstrapServers());
            try (KafkaProducer<String, String> producer = store.producer(address);
                    Admin admin = Admin.create(address)) {
                writeAndCommit(producer, admin, 0);
                try (KafkaServer third = store.anotherAt(newPort, settings);
                        KafkaServer fourth = store.anotherAt(0, settings)) {
                    List<Thread> stops = old.stream()
                            .map(server -> new Thread(server::close))
                            .toList();
                    stops.forEach(Thread::start);

                    long offset = 1;
                    while (stops.stream().anyMatch(Thread::isAlive)) {
                        writeAndCommit(producer, admin, offset++);
                    }
                    writeAndCommit(producer, admin, offset);

                    awaitCoordinators(TestServer.port(third), List.of(3, 4));
                    assertThat(leaders(metadata(TestServer.port(fourth)))).isSubsetOf(3, 4);
                }
            }
        }
    }

    /** Appends one record to each of eight partitions, and commits its offset for a group of that partition. */
    private static void writeAndCommit(KafkaProducer<String, String> producer, Admin admin, long offset)
            throws Exception {
        for (int number = 0; number < GROUPS.size(); number++) {
            TopicPartition partition = new TopicPartition("orders", number);
            assertThat(producer.send(new ProducerRecord<>("orders", number, "key", "value"))
                            .get()
                            .offset())
                    .isEqualTo(offset);
            admin.alterConsumerGroupOffsets(GROUPS.get(number), Map.of(partition, new OffsetAndMetadata(offset)))
                    .all()
                    .get();
        }
    }

    @Test
    @Nightly
    void replicaAssignmentOfANewTopicIsAcceptedButChoosesNoLeader() throws Exception {
        Map<Integer, List<Integer>> allOnTheFirst =
                IntStream.range(0, 64).boxed().collect(Collectors.toMap(number -> number, _ -> List.of(1)));
        try (TestServer store = new TestServer();
                KafkaServer first = store.anotherAt(0, MultiServerGroupsIT.SHARED);
                KafkaServer second = store.anotherAt(0, MultiServerGroupsIT.SHARED);
                Admin admin = Admin.create(Map.of("bootstrap.servers", first.bootstrapServers()))) {
            admin.createTopics(List.of(new NewTopic("orders", allOnTheFirst)))
                    .all()
                    .get();

            assertThat(leaders(metadata(TestServer.port(second)))).hasSize(64).contains(1, 2);
        }
    }

    /** The producer has the recovery setting of Java clients before 4.0. It knows only the first server. */
    @Test
    @Nightly
    void olderClientFindsTheNewServerThroughTheBootstrapAddress() throws Exception {
        int newPort = FreePort.find();
        BrokerSettings settings = TestServer.settingsWithBootstrapPort(newPort);
        try (TestServer store = new TestServer()) {
            createTopic(store);
            KafkaServer old = store.another(settings, StoreInterceptor.NONE);
            try (KafkaProducer<String, String> producer = store.producer(
                    Map.of("bootstrap.servers", old.bootstrapServers(), "metadata.recovery.strategy", "none"))) {
                try (old) {
                    producer.send(new ProducerRecord<>("orders", 0, "key", "before"))
                            .get();
                    MetadataResponse metadata = metadataForJava(TestServer.port(old));
                    assertThat(metadata.brokersById())
                            .containsOnlyKeys(0, 1)
                            .containsValue(new Node(0, "localhost", newPort));
                    assertThat(metadata.controller().id()).isEqualTo(1);
                    assertThat(leaders(metadata)).containsOnly(1);
                }

                try (KafkaServer next = store.anotherAt(newPort, settings)) {
                    assertThat(next.bootstrapServers()).isNotEqualTo(old.bootstrapServers());
                    assertThat(producer.send(new ProducerRecord<>("orders", 0, "key", "after"))
                                    .get()
                                    .offset())
                            .isEqualTo(1);
                }
            }
        }
    }

    @Test
    @Nightly
    void adminClientSeesOnlyRealServersAndEachGroupOnce() throws Exception {
        try (TestServer server = TestServer.withBootstrapAddress();
                Admin admin = server.admin()) {
            createTopic(server);
            admin.alterConsumerGroupOffsets("shop", Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(0)))
                    .all()
                    .get();
            ConfigResource bootstrap = new ConfigResource(ConfigResource.Type.BROKER, "0");

            assertThat(admin.describeCluster().nodes().get())
                    .extracting(Node::id)
                    .containsExactly(1);
            assertThat(admin.listGroups().all().get())
                    .extracting(GroupListing::groupId)
                    .containsExactly("shop");
            assertThat(admin.describeConfigs(List.of(bootstrap)).all().get())
                    .hasEntrySatisfying(
                            bootstrap,
                            configs -> assertThat(configs.get("num.partitions").value())
                                    .isEqualTo("1"));
        }
    }

    /** The other server has not seen it dead, so it does not take the groups that it would get in an election. */
    @Test
    @Nightly
    void serverWithALateHeartbeatTakesAllItsGroupsBack() throws Exception {
        FaultInjector faults = new FaultInjector();
        try (TestServer store = new TestServer();
                KafkaServer late = store.another(MultiServerGroupsIT.SHARED, faults)) {
            int port = TestServer.port(late);
            awaitCoordinators(port, List.of(1));
            try (KafkaServer other = store.another(MultiServerGroupsIT.SHARED, StoreInterceptor.NONE);
                    RawClient toLate = new RawClient(port);
                    RawClient toOther = new RawClient(TestServer.port(other))) {
                faults.fail(call -> call.kind() == StoreCall.CallType.UPDATE);
                ConditionWaiter.holds("the heartbeat is overdue", () -> !servesGroup(toLate, "a"));
                faults.heal();

                ConditionWaiter.holds(
                        "each group has a coordinator",
                        () -> GROUPS.stream()
                                .allMatch(group -> servesGroup(toLate, group) || servesGroup(toOther, group)));
            }
        }
    }

    private static void createTopic(TestServer server) throws Exception {
        try (Admin admin = server.admin()) {
            admin.createTopics(List.of(new NewTopic("orders", 16, (short) 1)))
                    .all()
                    .get();
        }
    }

    private static boolean servesGroup(RawClient client, String group) {
        Map<Errors, Integer> errors = call(
                        client,
                        new DescribeGroupsRequest.Builder(new DescribeGroupsRequestData().setGroups(List.of(group)))
                                .build())
                .errorCounts();
        return errors.containsKey(Errors.GROUP_ID_NOT_FOUND);
    }

    private static void awaitCoordinators(int port, List<Integer> ids) throws IOException {
        await(
                port,
                "the coordinators are " + ids,
                client -> ids.containsAll(coordinators(client, CoordinatorType.GROUP)));
    }

    private static void await(int port, String what, Predicate<RawClient> condition) throws IOException {
        try (RawClient client = new RawClient(port)) {
            ConditionWaiter.holds(what, () -> condition.test(client));
        }
    }

    private static List<Integer> coordinators(RawClient client, CoordinatorType type) {
        FindCoordinatorRequestData request =
                new FindCoordinatorRequestData().setKeyType(type.id()).setCoordinatorKeys(GROUPS);
        return ((FindCoordinatorResponse) call(client, new FindCoordinatorRequest.Builder(request).build()))
                .coordinators().stream().map(Coordinator::nodeId).toList();
    }

    private static List<Integer> leaders(MetadataResponse metadata) {
        return metadata.data().topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .map(partition -> partition.leaderId())
                .toList();
    }

    private static MetadataResponse metadata(int port) throws IOException {
        try (RawClient client = new RawClient(port)) {
            return metadata(client);
        }
    }

    private static MetadataResponse metadataForJava(int port) throws IOException {
        try (RawClient client = new RawClient(port)) {
            client.call(new ApiVersionsRequest.Builder().build());
            return metadata(client);
        }
    }

    private static MetadataResponse metadata(RawClient client) {
        return (MetadataResponse)
                call(client, MetadataRequest.Builder.allTopics().build());
    }

    private static AbstractResponse call(RawClient client, AbstractRequest request) {
        try {
            return client.call(request);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
