package io.tidemark.server.kafka;

import static io.tidemark.server.kafka.RawShareConsumer.ACCEPT;
import static io.tidemark.server.kafka.RawShareConsumer.REJECT;
import static io.tidemark.server.kafka.RawShareConsumer.RELEASE;
import static io.tidemark.server.kafka.RawShareConsumer.RENEW;
import static io.tidemark.server.kafka.RawShareConsumer.batch;
import static io.tidemark.simulation.TestEnvironment.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.admin.NewTopic;
import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.CpuBudget;
import io.tidemark.concurrent.CpuLimit;
import io.tidemark.queue.QueueName;
import io.tidemark.queue.QueueStatus;
import io.tidemark.queue.group.GroupId;
import io.tidemark.server.kafka.network.NetworkLimits;
import io.tidemark.server.kafka.records.TopicNameResolver;
import io.tidemark.server.runtime.ServerHeap;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.store.ConditionWaiter;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicConfigChange;
import io.tidemark.topic.TopicName;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData.AcknowledgementBatch;
import org.apache.kafka.common.message.ShareFetchRequestData.ForgottenTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests ShareFetch and ShareAcknowledge, on a topic with three partitions. */
final class ShareSessionsIT {
    private static final String GROUP = "workers";
    private static final int LONG_WAIT_MS = 60_000;
    private static final String NOT_HELD = "0: acknowledge INVALID_RECORD_STATE";

    private final FaultInjector store = new FaultInjector();
    private final TestServer server = new TestServer(NetworkLimits.DEFAULT, store);
    private final List<RawClient> clients = new ArrayList<>();
    private Uuid topic = Uuid.ZERO_UUID;

    @BeforeEach
    void createTopic() {
        ResultOrError<Topic> created =
                server.process().topics().create(new NewTopic("orders", Optional.of(3), Map.of()));
        topic = TopicNameResolver.uuid(
                ((ResultOrError.Success<Topic>) created).value().id());
        configure("share.auto.offset.reset", "earliest");
    }

    @AfterEach
    void stop() throws IOException {
        for (RawClient client : clients) {
            client.close();
        }
        server.close();
    }

    private void configure(String name, String value) {
        assertThat(server.process()
                        .groups()
                        .alterConfigs(new GroupId(GROUP), List.of(TopicConfigChange.set(name, value))))
                .isInstanceOf(ResultOrError.Success.class);
    }

    private RawShareConsumer connect() throws IOException {
        clients.add(new RawClient(server.port()));
        return new RawShareConsumer(clients.getLast(), GROUP, topic);
    }

    private void append(int partition, int records) throws IOException {
        append(partition, records, 1);
    }

    private void append(int partition, int records, int valueBytes) throws IOException {
        SimpleRecord[] batch = IntStream.range(0, records)
                .mapToObj(_ -> new SimpleRecord(new byte[valueBytes]))
                .toArray(SimpleRecord[]::new);
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs(LONG_WAIT_MS);
        request.topicData()
                .add(new TopicProduceData()
                        .setTopicId(topic)
                        .setPartitionData(List.of(new PartitionProduceData()
                                .setIndex(partition)
                                .setRecords(MemoryRecords.withRecords(Compression.NONE, batch)))));
        assertThat(connect().errorOf(request)).isEqualTo(Errors.NONE);
    }

    /** Returns a consumer that holds the offsets 0 to 4 of partition 0. */
    private RawShareConsumer holdingFive() throws IOException {
        append(0, 5);
        RawShareConsumer consumer = connect();
        assertThat(consumer.fetch(consumer.fetching(5))).containsExactly("0: 0-4 x1");
        return consumer;
    }

    private List<String> waitForRecords(RawShareConsumer consumer) {
        return consumer.fetch(consumer.fetching(5).setMaxWaitMs(LONG_WAIT_MS));
    }

    private static boolean isShareUpdate(StoreCall call) {
        return call.kind() == StoreCall.CallType.UPDATE && call.key().endsWith(" Q#" + GROUP);
    }

    private long shareUpdates() {
        return store.calls().stream().filter(ShareSessionsIT::isShareUpdate).count();
    }

    @Test
    void javaClientGetsEachRecordOnce() throws IOException {
        for (int partition = 0; partition < 3; partition++) {
            append(partition, 400);
        }
        configure("share.heartbeat.interval.ms", "1000");
        List<String> received = new ArrayList<>();

        try (KafkaShareConsumer<String, String> consumer = new KafkaShareConsumer<>(
                Map.of("bootstrap.servers", server.bootstrapServers(), "group.id", GROUP, "fetch.max.wait.ms", 20),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.subscribe(List.of("orders"));
            ConditionWaiter.holds("all records have arrived", () -> {
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(100))) {
                    received.add(record.partition() + "@" + record.offset());
                }
                return received.size() >= 1_200;
            });
            assertThat(consumer.commitSync().values()).containsOnly(Optional.empty());
        }

        assertThat(received).hasSize(1_200).doesNotHaveDuplicates();
        RawShareConsumer next = connect();
        assertThat(next.fetch(next.fetching(5, 3))).isEmpty();
    }

    @Test
    @Exhaustive
    void fetchThatCarriesAcknowledgementsIsOneItemWrite() throws IOException {
        RawShareConsumer consumer = holdingFive();
        for (long first = 5; first <= 100; first += 5) {
            append(0, 5);
            long before = shareUpdates();

            assertThat(consumer.fetch(consumer.fetching(5, batch(first - 5, first - 1, ACCEPT))))
                    .containsExactly("0: " + first + "-" + (first + 4) + " x1");
            assertThat(shareUpdates() - before).isEqualTo(1);
        }
    }

    @Test
    void acknowledgementMakesRoomForTheClaimOfTheSameWrite() throws IOException {
        configure("share.partition.max.record.locks", "100");
        append(0, 200);
        RawShareConsumer consumer = connect();
        assertThat(consumer.fetch(consumer.fetching(500))).containsExactly("0: 0-99 x1");
        assertThat(consumer.fetch(consumer.fetching(500))).isEmpty();

        assertThat(consumer.fetch(consumer.fetching(500, batch(0, 99, ACCEPT)))).containsExactly("0: 100-199 x1");
        assertThat(shareUpdates()).isEqualTo(2);
    }

    @Test
    void recordLimitHoldsForAllPartitionsTogether() throws IOException {
        for (int partition = 0; partition < 3; partition++) {
            append(partition, 4);
        }
        RawShareConsumer consumer = connect();

        assertThat(consumer.fetch(consumer.fetching(6, 3).setShareAcquireMode((byte) 1)))
                .containsExactly("0: 0-3 x1", "1: 0-1 x1");
    }

    @Test
    void busyPartitionDoesNotStarveAnother() throws IOException {
        append(0, 100);
        append(1, 1);
        RawShareConsumer consumer = connect();
        List<String> got = consumer.fetch(consumer.fetching(1, 2).setShareAcquireMode((byte) 1));
        long offset = 0;

        while (got.get(0).startsWith("0:")) {
            got = consumer.fetch(
                    consumer.fetching(1, batch(offset, offset, ACCEPT)).setShareAcquireMode((byte) 1));
            offset++;
        }

        assertThat(got).containsExactly("1: 0-0 x1");
        assertThat(offset).isEqualTo(7);
    }

    @Test
    void responseHasOnlyTheFirstBatchAboveMaxBytesAndFreesItsMemory() throws IOException {
        for (int partition = 0; partition < 3; partition++) {
            append(partition, 1, 20_000);
            append(partition, 1, 20_000);
        }
        RawShareConsumer consumer = connect();

        assertThat(consumer.fetch(consumer.fetching(500, 3).setMaxBytes(1))).containsExactly("0: 0-0 x1");
        ConditionWaiter.until(() -> server.usedBytes("kafka_fetched_records"), bytes -> bytes == 0);
    }

    @Test
    void waitingFetchGetsARecordThatIsAppended() throws IOException {
        RawShareConsumer consumer = connect();
        assertThat(consumer.fetch(consumer.fetching(5))).isEmpty();
        RequestHeader waiting =
                consumer.client.send(RawClient.request(consumer.fetching(5).setMaxWaitMs(LONG_WAIT_MS)));

        append(0, 1);

        assertThat(RawShareConsumer.outline(consumer.client.receive(waiting))).containsExactly("0: 0-0 x1");
    }

    @Test
    @Exhaustive
    void fetchDoesNotSpinOnAReleasedRecordThatItMayNoLongerRead() throws Exception {
        try (KafkaProducer<String, String> producer = server.producer(Map.of("transactional.id", "open"));
                Admin admin = server.admin()) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("orders", 0, "key", "undecided")).get();
            RawShareConsumer consumer = connect();
            assertThat(consumer.fetch(consumer.fetching(5))).containsExactly("0: 0-0 x1");
            AlterConfigOp committed = new AlterConfigOp(
                    new ConfigEntry("share.isolation.level", "read_committed"), AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(
                            Map.of(new ConfigResource(ConfigResource.Type.GROUP, GROUP), List.of(committed)))
                    .all()
                    .get();

            assertThat(consumer.fetch(consumer.fetching(5, batch(0, 0, RELEASE)).setMaxWaitMs(500)))
                    .isEmpty();

            // The claim; then two writes in each of three rounds at once, and of five after a pause.
            assertThat(shareUpdates()).isLessThanOrEqualTo(1 + 2 * (3 + 5));
            producer.commitTransaction();
            assertThat(waitForRecords(consumer)).contains("0: 0-0 x2");
        }
    }

    @Test
    void fetchWritesItsAcknowledgementsBeforeItWaits() throws IOException {
        RawShareConsumer consumer = holdingFive();

        consumer.client.send(
                RawClient.request(consumer.fetching(5, batch(0, 4, ACCEPT)).setMaxWaitMs(LONG_WAIT_MS)));

        ConditionWaiter.until(this::shareUpdates, count -> count == 2);
    }

    @Test
    void closedConnectionReleasesItsLocksAndItsMemory() throws IOException {
        configure("share.record.lock.duration.ms", "3600000");
        RawShareConsumer first = holdingFive();
        assertThat(first.errorOf(first.acknowledging(0, 1, ACCEPT))).isEqualTo(Errors.NONE);
        assertThat(server.usedBytes("group_members")).isPositive();

        first.client.reset();

        ConditionWaiter.until(() -> server.usedBytes("group_members"), bytes -> bytes == 0);
        assertThat(waitForRecords(connect())).containsExactly("0: 2-4 x2");
    }

    @Test
    void closedSessionAcknowledgesAndReleasesTheRest() throws IOException {
        RawShareConsumer first = holdingFive();

        assertThat(first.errorOf(first.acknowledging(0, 1, ACCEPT).setShareSessionEpoch(-1)))
                .isEqualTo(Errors.NONE);

        assertThat(first.errorOf(first.fetching(5))).isEqualTo(Errors.SHARE_SESSION_NOT_FOUND);
        RawShareConsumer second = connect();
        assertThat(second.fetch(second.fetching(5))).containsExactly("0: 2-4 x2");
    }

    @Test
    void stoppingServerReleasesTheLocksOfItsSessions() throws IOException {
        holdingFive();

        server.restart();

        RawShareConsumer second = connect();
        assertThat(second.fetch(second.fetching(5))).containsExactly("0: 0-4 x2");
    }

    @Test
    void forgottenPartitionKeepsItsLocksAndGivesNoRecords() throws IOException {
        RawShareConsumer consumer = holdingFive();
        append(0, 5);
        List<ForgottenTopic> forgotten =
                List.of(new ForgottenTopic().setTopicId(topic).setPartitions(List.of(0)));

        assertThat(consumer.fetch(consumer.fetching(5, 0).setForgottenTopicsData(forgotten)))
                .isEmpty();
        assertThat(consumer.errorOf(consumer.acknowledging(0, 4, ACCEPT))).isEqualTo(Errors.NONE);
    }

    @Test
    void offsetThatIsNotHeldRefusesAllAcknowledgementsOfThePartitionButNotTheFetch() throws IOException {
        RawShareConsumer consumer = holdingFive();
        append(0, 5);

        assertThat(consumer.fetch(consumer.fetching(5, batch(0, 3, ACCEPT), batch(4, Long.MAX_VALUE, ACCEPT))))
                .containsExactly(NOT_HELD, "0: 5-9 x1");
        assertThat(consumer.fetch(consumer.fetching(10, batch(0, 4, RELEASE)))).containsExactly("0: 0-4 x2");
    }

    @Test
    void consumerCannotSettleTheRecordsOfAnother() throws IOException {
        RawShareConsumer holder = holdingFive();
        RawShareConsumer other = connect();
        other.fetch(other.fetching(5));

        assertThat(other.errorOf(other.acknowledging(0, 4, ACCEPT))).isEqualTo(Errors.INVALID_RECORD_STATE);
        assertThat(holder.fetch(holder.fetching(5, batch(0, 4, RELEASE)))).containsExactly("0: 0-4 x2");
    }

    @Test
    @Exhaustive
    void expiredLockIsRefusedAndItsRecordsAreDeliveredAgain() throws IOException {
        configure("share.record.lock.duration.ms", "1000");
        RawShareConsumer slow = holdingFive();

        assertThat(waitForRecords(connect())).containsExactly("0: 0-4 x2");
        assertThat(slow.errorOf(slow.acknowledging(0, 4, ACCEPT))).isEqualTo(Errors.INVALID_RECORD_STATE);
    }

    @Test
    void renewalIsWrittenAndKeepsTheRecords() throws IOException {
        RawShareConsumer consumer = holdingFive();
        append(0, 5);

        assertThat(consumer.fetch(consumer.fetching(0, batch(0, 4, RENEW))
                        .setIsRenewAck(true)
                        .setMaxBytes(0)))
                .isEmpty();

        assertThat(shareUpdates()).isEqualTo(2);
        assertThat(consumer.errorOf(consumer.acknowledging(0, 4, ACCEPT))).isEqualTo(Errors.NONE);
    }

    @Test
    void malformedAcknowledgementsChangeNothing() throws IOException {
        RawShareConsumer consumer = holdingFive();

        for (AcknowledgementBatch[] malformed : new AcknowledgementBatch[][] {
            {batch(1, 0, ACCEPT)},
            {batch(0, 4)},
            {batch(0, 4, ACCEPT, ACCEPT)},
            {batch(0, 4, (byte) 5)},
            {batch(0, 4, (byte) -1)},
            {batch(0, 4, RENEW)},
            {batch(0, 2, ACCEPT), batch(2, 4, RELEASE)}
        }) {
            assertThat(consumer.fetch(consumer.fetching(5, malformed)))
                    .containsExactly("0: acknowledge INVALID_REQUEST");
        }
        assertThat(shareUpdates()).isEqualTo(1);
    }

    @Test
    void requestsOutOfOrderGetKafkasErrors() throws IOException {
        RawShareConsumer consumer = connect();

        assertThat(consumer.errorOf(consumer.acknowledging(0, 0, ACCEPT)))
                .isEqualTo(Errors.INVALID_SHARE_SESSION_EPOCH);
        assertThat(consumer.errorOf(consumer.fetching(5))).isEqualTo(Errors.SHARE_SESSION_NOT_FOUND);
        assertThat(consumer.errorOf(consumer.fetching(5, batch(0, 0, ACCEPT)).setShareSessionEpoch(0)))
                .isEqualTo(Errors.INVALID_REQUEST);
        assertThat(consumer.errorOf(consumer.fetching(5).setShareSessionEpoch(0)))
                .isEqualTo(Errors.NONE);
        assertThat(consumer.errorOf(consumer.fetching(5).setShareSessionEpoch(2)))
                .isEqualTo(Errors.INVALID_SHARE_SESSION_EPOCH);
        assertThat(consumer.errorOf(consumer.fetching(5).setShareSessionEpoch(1)))
                .isEqualTo(Errors.NONE);
        assertThat(consumer.errorOf(consumer.fetching(5).setGroupId(null))).isEqualTo(Errors.INVALID_REQUEST);
    }

    @Test
    void unknownPartitionGetsItsOwnError() throws IOException {
        append(0, 1);
        RawShareConsumer consumer = connect();

        assertThat(consumer.fetch(consumer.fetching(5, 4)))
                .containsExactly("0: 0-0 x1", "3: UNKNOWN_TOPIC_OR_PARTITION");
    }

    @Test
    void acknowledgementThatTheStoreRefusesCanBeSentAgain() throws IOException {
        RawShareConsumer consumer = holdingFive();
        store.fail(ShareSessionsIT::isShareUpdate);

        assertThat(consumer.errorOf(consumer.acknowledging(0, 4, ACCEPT))).isEqualTo(Errors.KAFKA_STORAGE_ERROR);

        store.heal();
        assertThat(consumer.errorOf(consumer.acknowledging(0, 4, ACCEPT))).isEqualTo(Errors.NONE);
    }

    private QueueStatus status() {
        return value(
                server.process().queues().admin().describe(new QueueName(new TopicName("orders"), new GroupId(GROUP))));
    }

    /** These are the requests of franz-go. It sends ShareFetch on one connection, and ShareAcknowledge on another. */
    @Test
    void memberAcknowledgesRenewsAndClosesItsSessionOnASecondConnection() throws IOException {
        RawShareConsumer consumer = holdingFive();
        RawShareConsumer second = connect();

        assertThat(second.errorOf(consumer.acknowledging(0, 4, RENEW))).isEqualTo(Errors.NONE);
        assertThat(second.errorOf(consumer.acknowledging(0, 1, ACCEPT))).isEqualTo(Errors.NONE);
        second.client.reset();
        append(0, 2);
        assertThat(consumer.fetch(consumer.fetching(5, batch(2, 4, ACCEPT)))).containsExactly("0: 5-6 x1");
        assertThat(connect().errorOf(consumer.acknowledging(5, 5, ACCEPT).setShareSessionEpoch(-1)))
                .isEqualTo(Errors.NONE);

        assertThat(consumer.errorOf(consumer.fetching(5))).isEqualTo(Errors.SHARE_SESSION_NOT_FOUND);
        assertThat(server.usedBytes("group_members")).isZero();
        assertThat(waitForRecords(connect())).containsExactly("0: 6-6 x2");
    }

    @Test
    void sessionThatIsOpenedOnANewConnectionEndsTheOldOneAndItsWaitingFetch() throws IOException {
        configure("share.record.lock.duration.ms", "3600000");
        RawShareConsumer old = holdingFive();
        RequestHeader waiting = old.client.send(
                RawClient.request(old.fetching(5, batch(0, 0, ACCEPT)).setMaxWaitMs(3_600_000)));
        ConditionWaiter.until(this::shareUpdates, count -> count == 2);
        RawShareConsumer again = connect();

        assertThat(again.fetch(old.fetching(5).setShareSessionEpoch(0))).containsExactly("0: 1-4 x2");
        assertThat(RawShareConsumer.outline(old.client.receive(waiting))).isEmpty();
        old.client.reset();
        assertThat(again.errorOf(old.acknowledging(1, 4, ACCEPT).setShareSessionEpoch(1)))
                .isEqualTo(Errors.NONE);
    }

    @Test
    void memberWithLanesHasASessionOnEachConnection() throws IOException {
        append(0, 5);
        RawShareConsumer first = connect();
        RawShareConsumer second = connect();
        List.of(first, second).forEach(lane -> lane.client.setClientId("worker,lanes=2"));
        assertThat(first.fetch(first.fetching(5))).containsExactly("0: 0-4 x1");

        assertThat(second.fetch(first.fetching(5).setShareSessionEpoch(0))).isEmpty();

        assertThat(first.errorOf(first.acknowledging(0, 4, ACCEPT).setShareSessionEpoch(1)))
                .isEqualTo(Errors.NONE);
    }

    /** librdkafka acknowledges an answer only if it has a record. */
    @Test
    void consumerOfSmallTransactionsGetsNoMarker() throws Exception {
        int transactions = 3;
        try (KafkaProducer<String, String> producer = server.producer(Map.of("transactional.id", "small"))) {
            producer.initTransactions();
            for (int i = 0; i < transactions; i++) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("orders", 0, "key", "value")).get();
                producer.commitTransaction();
            }
        }
        RawShareConsumer consumer = connect();

        for (int offset = 0; offset < 2 * transactions; offset += 2) {
            assertThat(consumer.fetch(consumer.fetching(1).setMaxWaitMs(LONG_WAIT_MS)))
                    .containsExactly("0: " + offset + "-" + offset + " x1");
            assertThat(consumer.errorOf(consumer.acknowledging(offset, offset, ACCEPT)))
                    .isEqualTo(Errors.NONE);
        }

        ConditionWaiter.holds(
                "the last marker is passed",
                () -> consumer.fetch(consumer.fetching(1)).isEmpty() && status().lag() == 0);
    }

    @Test
    void recordThatCrashesItsConsumersSparesThoseOfOtherPartitions() throws IOException {
        for (int partition = 0; partition < 3; partition++) {
            append(partition, 1);
        }
        List<List<String>> answers = new ArrayList<>();

        do {
            RawShareConsumer consumer = connect();
            List<String> got = consumer.fetch(consumer.fetching(500, 3));
            answers.add(got);
            ShareAcknowledgeRequestData close =
                    consumer.acknowledging(0, 0, ACCEPT).setShareSessionEpoch(-1);
            if (got.stream().anyMatch(range -> range.startsWith("1:"))) {
                close.topics().clear();
            } else {
                close.topics()
                        .find(topic)
                        .partitions()
                        .find(0)
                        .setPartitionIndex(got.get(0).charAt(0) - '0');
            }
            assertThat(consumer.errorOf(close)).isEqualTo(Errors.NONE);
        } while (status().lag() > 0);

        assertThat(answers.subList(0, 3)).allMatch(got -> got.size() == 3);
        assertThat(answers.subList(3, answers.size()))
                .containsExactly(
                        List.of("0: 0-0 x4"), List.of("1: 0-0 x4"), List.of("1: 0-0 x5"), List.of("2: 0-0 x4"));
    }

    @Test
    void releasedRecordWaitsButThatOfAClosedSessionDoesNot() throws IOException {
        configure("tidemark.retry.backoff.ms", "900000");
        RawShareConsumer consumer = holdingFive();
        append(0, 1);

        assertThat(consumer.fetch(consumer.fetching(10, batch(0, 4, RELEASE)))).containsExactly("0: 5-5 x1");
        consumer.client.reset();

        assertThat(waitForRecords(connect())).containsExactly("0: 5-5 x2");
        assertThat(status().partitions().get(0).waiting()).isEqualTo(5);
    }

    @Test
    @Exhaustive
    void waitingFetchGetsAReleasedRecordOnceItsWaitIsOver() throws IOException {
        configure("tidemark.retry.backoff.ms", "100");
        RawShareConsumer consumer = holdingFive();

        assertThat(consumer.fetch(consumer.fetching(5, batch(0, 4, RELEASE)).setMaxWaitMs(LONG_WAIT_MS)))
                .containsExactly("0: 0-4 x2");
    }

    @Test
    void rejectionWhoseCpuTimeIsUsedUpLeavesItsDeadLettersToTheNextTaker() throws IOException {
        configure("errors.deadletterqueue.topic.name", "dlq.workers");
        RawShareConsumer consumer = holdingFive();
        store.beforeFirst(ShareSessionsIT::isShareUpdate, () -> CpuBudget.charge(CpuLimit.MAX.plusNanos(1)));

        assertThat(consumer.errorOf(consumer.acknowledging(0, 4, REJECT))).isEqualTo(Errors.NONE);

        assertThat(status().partitions().get(0).dead()).isEqualTo(5);
    }

    @Test
    @Exhaustive
    void roundAfterAWaitHasABudgetOfCpuTime() throws IOException {
        configure("tidemark.retry.backoff.ms", "100");
        RawShareConsumer consumer = holdingFive();
        CompletableFuture<Boolean> isLimited = new CompletableFuture<>();
        store.beforeFirst(call -> isShareUpdate(call) && shareUpdates() >= 3, () -> {
            CpuBudget.charge(CpuLimit.MAX.plusNanos(1));
            isLimited.complete(CpuBudget.isUsedUp());
        });

        consumer.fetch(consumer.fetching(5, batch(0, 4, RELEASE)).setMaxWaitMs(LONG_WAIT_MS));

        assertThat(isLimited).isCompletedWithValue(true);
    }

    private static Errors open(RawShareConsumer connection, int member) {
        ShareFetchRequestData first = connection.fetching(0, 0).setShareSessionEpoch(0);
        return connection.errorOf(first.setMemberId("m" + member));
    }

    @Test
    @Exhaustive
    void sessionAboveTwoThousandIsRefusedUntilOneEnds() throws IOException {
        RawShareConsumer many = connect();
        assertThat(IntStream.range(0, 2_000).mapToObj(member -> open(many, member)))
                .containsOnly(Errors.NONE);

        assertThat(open(connect(), 2_000)).isEqualTo(Errors.SHARE_SESSION_LIMIT_REACHED);
        assertThat(many.errorOf(many.fetching(0, 0).setMemberId("m7").setShareSessionEpoch(-1)))
                .isEqualTo(Errors.NONE);
        assertThat(open(connect(), 2_000)).isEqualTo(Errors.NONE);
    }

    @Test
    @Exhaustive
    void sessionWhosePartitionsDoNotFitIntoThePoolIsRefused() throws IOException {
        NetworkLimits usual = NetworkLimits.DEFAULT;
        server.restart(new NetworkLimits(
                usual.maxRequestBytes(),
                usual.maxReceivedBytes(),
                usual.maxConnections(),
                usual.maxStall(),
                usual.maxIdle(),
                new ServerHeap(12 << 20, ServerHeap.Stores.DIRECTORY, false)));
        List<Errors> errors = new ArrayList<>();

        for (int i = 0; i < 7; i++) {
            RawShareConsumer consumer = connect();
            errors.add(consumer.errorOf(consumer.fetching(0, 1_000)));
        }

        assertThat(errors.subList(0, 6)).containsOnly(Errors.NONE);
        assertThat(errors).endsWith(Errors.SHARE_SESSION_LIMIT_REACHED);
        assertThat(server.usedBytes("group_members")).isLessThan((12 << 20) / 16);
    }
}
