package io.tidemark.server.kafka;

import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.Exhaustive;
import io.tidemark.admin.NewTopic;
import io.tidemark.common.RequestDeadline;
import io.tidemark.queue.Acknowledgement;
import io.tidemark.queue.Acknowledgements;
import io.tidemark.queue.QueueName;
import io.tidemark.queue.QueueService;
import io.tidemark.queue.Received;
import io.tidemark.queue.group.GroupId;
import io.tidemark.queue.group.QueueEntry;
import io.tidemark.range.PageLimits;
import io.tidemark.server.kafka.network.NetworkLimits;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.FaultInjector.Loss;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.topic.TopicName;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.InvalidGroupIdException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData.DeleteShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.ListGroupsResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Manages queues with Kafka's requests. Another process has created them, so the coordinator has never seen them. */
@Exhaustive
final class ShareGroupAdminIT {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final QueueName QUEUE = queue("billing");

    private final FaultInjector calls = new FaultInjector();

    @AutoClose
    private final TestServer server = new TestServer(MultiServerGroupsIT.SHARED, NetworkLimits.DEFAULT, calls);

    @AutoClose
    private final Admin admin = server.admin();

    private final QueueService queues = server.process().queues();

    @BeforeEach
    void createQueueWithFiveRecords() throws Exception {
        value(server.process().topics().create(new NewTopic("orders", Optional.of(1), Map.of())));
        try (KafkaProducer<String, String> producer = server.producer(Map.of())) {
            for (int i = 0; i < 5; i++) {
                producer.send(new ProducerRecord<>("orders", "value")).get();
            }
        }
        create(QUEUE);
    }

    @Test
    void queueIsAnEmptyShareGroup() throws Exception {
        assertThat(listed(new ListGroupsOptions()))
                .containsExactly(new GroupListing(
                        "billing", Optional.of(GroupType.SHARE), "share", Optional.of(GroupState.EMPTY)));
        assertThat(listed(ListGroupsOptions.forShareGroups().inGroupStates(Set.of(GroupState.EMPTY))))
                .hasSize(1);
        assertThat(listed(ListGroupsOptions.forShareGroups().inGroupStates(Set.of(GroupState.STABLE))))
                .isEmpty();
        assertThat(listed(ListGroupsOptions.forConsumerGroups())).isEmpty();
        assertThat(admin.describeShareGroups(List.of("billing")).all().get().values())
                .extracting(group -> group.groupState())
                .containsExactly(GroupState.EMPTY);
    }

    @Test
    void eachQueueIsListedByOneOfTwoServers() throws Exception {
        List<String> groups = IntStream.range(0, 16).mapToObj(i -> "group-" + i).toList();
        groups.forEach(group -> create(queue(group)));
        try (KafkaServer second = server.another();
                RawClient one = new RawClient(server.port());
                RawClient other = new RawClient(TestServer.port(second))) {
            ConditionWaiter.until(
                    () -> List.of(one, other).stream()
                            .map(client ->
                                    (ListGroupsResponse) new GroupRequests(client).call(new ListGroupsRequestData()))
                            .flatMap(response -> response.data().groups().stream())
                            .map(group -> group.groupId())
                            .toList(),
                    ids -> ids.size() == groups.size() + 1 && ids.containsAll(groups));
        }
    }

    @Test
    void lagLeavesOutAcceptedRecordsAboveTheStartOffset() throws Exception {
        Received received = value(queues.receive(
                QUEUE,
                new Acknowledgements(List.of(), Optional.empty()),
                new PageLimits(3, 1_000, _ -> 1, RequestDeadline.NONE)));
        Acknowledgement accept = new Acknowledgement(
                received.records().get(0).lock(), Acknowledgement.Type.ACCEPT, Optional.of(Set.of(0L, 2L)));
        value(queues.acknowledge(QUEUE, new Acknowledgements(List.of(accept), Optional.empty())));

        assertThat(offsets("billing")).containsExactly(Map.entry(ORDERS, startAndLag(1, 3)));
    }

    @ParameterizedTest
    @ValueSource(longs = {-1, 6})
    void offsetOutsideTheLogIsRefusedAndCreatesNoQueue(long offset) {
        assertThatThrownBy(() -> move("new", offset))
                .cause()
                .isInstanceOf(OffsetOutOfRangeException.class)
                .hasMessageContaining("from 0 to the end offset 5");
        assertThat(queues.admin().list(Optional.empty())).containsExactly(QUEUE);
    }

    @Test
    void deletedOffsetBecomesTheLogStart() throws Exception {
        admin.deleteRecords(Map.of(ORDERS, RecordsToDelete.beforeOffset(2)))
                .all()
                .get();

        move("billing", 1);

        assertThat(offsets("billing")).containsEntry(ORDERS, startAndLag(2, 3));
        assertThat(value(queues.admin().describe(QUEUE)).partitions().get(0).skipped())
                .isZero();
    }

    @Test
    void groupIdThatIsTooLongForAQueueIsRefused() {
        assertThatThrownBy(() -> move("g".repeat(256), 0))
                .cause()
                .isInstanceOf(InvalidGroupIdException.class)
                .hasMessageContaining("255 bytes");
    }

    @Test
    void consumerGroupWithTheSameIdHidesTheQueueAndLeavesItAlone() throws Exception {
        admin.alterConsumerGroupOffsets("billing", Map.of(ORDERS, new OffsetAndMetadata(1)))
                .all()
                .get();

        assertThat(listed(new ListGroupsOptions()))
                .extracting(GroupListing::type)
                .containsExactly(Optional.of(GroupType.CLASSIC));
        assertThat(listed(ListGroupsOptions.forShareGroups())).isEmpty();
        assertThatThrownBy(() -> move("billing", 3)).hasCauseInstanceOf(GroupIdNotFoundException.class);
        admin.deleteConsumerGroups(List.of("billing")).all().get();

        assertThat(offsets("billing")).containsEntry(ORDERS, startAndLag(0, 5));
    }

    @Test
    void groupWhoseTopicIsDeletedHasNoOffsetsAndCanBeDeleted() throws Exception {
        admin.deleteTopics(List.of("orders")).all().get();

        assertThat(offsets("billing")).isEmpty();
        admin.deleteShareGroups(List.of("billing")).all().get();
        assertThat(listed(new ListGroupsOptions())).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"NO_EFFECT", "LOST_REPLY"})
    void adminClientGetsTheRightAnswerWhicheverStoreCallFails(Loss loss) throws Exception {
        move("billing", 0);
        for (int number = 1; number <= 14; number++) {
            calls.heal();
            calls.lose(ShareGroupAdminIT::isForQueues, number, loss);
            move("new-" + number, 3);
            calls.heal();
            calls.lose(ShareGroupAdminIT::isForQueues, number, loss);
            assertThat(offsets("new-" + number)).containsExactly(Map.entry(ORDERS, startAndLag(3, 2)));
            calls.heal();
            calls.lose(ShareGroupAdminIT::isForQueues, number, loss);
            try {
                admin.deleteShareGroups(List.of("new-" + number)).all().get();
            } catch (ExecutionException e) {
                // As in Kafka, the second try does not find a group that the first one has deleted.
                assertThat(e).hasCauseInstanceOf(GroupIdNotFoundException.class);
            }
            assertThat(queues.admin().list(Optional.empty())).containsExactly(QUEUE);
        }
    }

    @Test
    void longListsCostNoStoreCallForEachEntry() throws IOException {
        List<String> names = IntStream.range(0, 2_000)
                .mapToObj(i -> i == 0 ? "orders" : "name-" + i)
                .toList();
        AlterShareGroupOffsetsRequestData alter = new AlterShareGroupOffsetsRequestData().setGroupId("billing");
        names.forEach(name -> alter.topics()
                .add(new AlterShareGroupOffsetsRequestTopic()
                        .setTopicName(name)
                        .setPartitions(List.of(new AlterShareGroupOffsetsRequestPartition()))));
        List<ApiMessage> requests = List.of(
                new ShareGroupDescribeRequestData().setGroupIds(names),
                new DeleteGroupsRequestData().setGroupsNames(names),
                new DescribeShareGroupOffsetsRequestData()
                        .setGroups(names.stream()
                                .map(name -> offsetsOf(name, "orders"))
                                .toList()),
                new DescribeShareGroupOffsetsRequestData()
                        .setGroups(names.stream()
                                .map(name -> offsetsOf("billing", name))
                                .toList()),
                new DescribeShareGroupOffsetsRequestData()
                        .setGroups(names.stream()
                                .map(_ -> offsetsOf("billing", "orders"))
                                .toList()),
                alter,
                new DeleteShareGroupOffsetsRequestData()
                        .setGroupId("billing")
                        .setTopics(names.stream()
                                .map(name -> new DeleteShareGroupOffsetsRequestTopic().setTopicName(name))
                                .toList()));
        try (RawClient client = new RawClient(server.port())) {
            GroupRequests groups = new GroupRequests(client);
            groups.call(new ListGroupsRequestData());
            for (ApiMessage request : requests) {
                int before = calls.count();

                groups.call(request);

                assertThat(calls.calls().stream().skip(before))
                        .as(request.getClass().getSimpleName())
                        .filteredOn(ShareGroupAdminIT::isForQueues)
                        .hasSizeBetween(1, 20);
            }
        }
        assertThat(queues.admin().list(Optional.empty())).isEmpty();
    }

    /** Leaves out what the server does in the background: it reads servers, leaders and the list of topics. */
    private static boolean isForQueues(StoreCall call) {
        return call.key().startsWith("G ")
                || call.key().contains("Q#")
                || (call.kind() == CallType.GET
                        && call.key().startsWith("T ")
                        && !call.key().contains("__consumer"));
    }

    private static DescribeShareGroupOffsetsRequestGroup offsetsOf(String group, String topic) {
        return new DescribeShareGroupOffsetsRequestGroup()
                .setGroupId(group)
                .setTopics(List.of(new DescribeShareGroupOffsetsRequestTopic()
                        .setTopicName(topic)
                        .setPartitions(List.of(0))));
    }

    private static QueueName queue(String group) {
        return new QueueName(new TopicName("orders"), new GroupId(group));
    }

    private void create(QueueName queue) {
        value(queues.admin().create(queue, Optional.of(QueueEntry.EARLIEST), List.of()));
    }

    private void move(String group, long offset) throws Exception {
        admin.alterShareGroupOffsets(group, Map.of(ORDERS, offset))
                .partitionResult(ORDERS)
                .get();
    }

    private List<GroupListing> listed(ListGroupsOptions options) throws Exception {
        return List.copyOf(admin.listGroups(options).all().get());
    }

    private Map<TopicPartition, SharePartitionOffsetInfo> offsets(String group) throws Exception {
        return admin.listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()))
                .partitionsToOffsetInfo(group)
                .get();
    }

    private static SharePartitionOffsetInfo startAndLag(long start, long lag) {
        return new SharePartitionOffsetInfo(start, Optional.of(0), Optional.of(lag));
    }
}
