package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.server.LoggedErrors;
import io.tidemark.server.kafka.network.NetworkLimits;
import io.tidemark.simulation.FaultInjector;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.logging.LogRecord;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests requests for groups and transactions while the store fails or topics disappear. */
final class CoordinatorFaultsIT {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final Map<TopicPartition, OffsetAndMetadata> OFFSET = Map.of(ORDERS, new OffsetAndMetadata(1));

    private final FaultInjector faults = new FaultInjector();
    private final TestServer server = new TestServer(NetworkLimits.DEFAULT, faults);
    private final Map<String, Object> impatient = Map.of(
            "bootstrap.servers",
            server.bootstrapServers(),
            "retry.backoff.ms",
            "1",
            "reconnect.backoff.ms",
            "1",
            "group.id",
            "shop");
    private final Admin admin = Admin.create(impatient);

    @BeforeEach
    void createTopic() throws Exception {
        admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1))).all().get();
    }

    @AfterEach
    void stop() {
        admin.close();
        server.close();
    }

    @Test
    void javaClientsRepeatEachRequestThatAStoreErrorHasFailed() throws Exception {
        try (KafkaConsumer<String, String> consumer = server.consumer(impatient)) {
            Map<String, Callable<?>> calls = new LinkedHashMap<>();
            calls.put("list groups", () -> admin.listGroups().all().get());
            calls.put(
                    "commit",
                    () -> admin.alterConsumerGroupOffsets("shop", OFFSET).all().get());
            calls.put("read offsets", () -> consumer.committed(OFFSET.keySet()));
            calls.put(
                    "list offsets",
                    () -> admin.listConsumerGroupOffsets("shop").all().get());
            calls.put("fence", () -> admin.fenceProducers(List.of("pay")).all().get());
            calls.put("list transactions", () -> admin.listTransactions().all().get());
            calls.put(
                    "describe",
                    () -> admin.describeTransactions(List.of("pay")).all().get());
            calls.put(
                    "list producers",
                    () -> admin.describeProducers(List.of(ORDERS)).all().get());
            calls.put(
                    "abort",
                    () -> admin.abortTransaction(new AbortTransactionSpec(ORDERS, 7, (short) 0, 0))
                            .all()
                            .get());

            assertThat(failuresOf(calls)).isEmpty();
        }
    }

    /** Makes each call several times: first its first store call fails, then its second one, and so on. */
    private List<String> failuresOf(Map<String, Callable<?>> calls) throws Exception {
        List<String> failures = new ArrayList<>();
        for (Map.Entry<String, Callable<?>> call : calls.entrySet()) {
            // A server calls its store in the background too, so the number of calls has a limit.
            for (int lost = 1; lost <= 3; lost++) {
                faults.lose(lost, FaultInjector.Loss.NO_EFFECT);
                try {
                    call.getValue().call();
                } catch (ExecutionException | KafkaException e) {
                    failures.add(call.getKey() + ": " + e);
                }
                faults.heal();
            }
        }
        return failures;
    }

    /** Java's consumer before 3.9 and librdkafka repeat these requests after fewer errors than today's Java client. */
    @Test
    void requestsOfOlderClientsGetErrorsThatTheyRepeatWhileTheStoreFails() throws Exception {
        admin.alterConsumerGroupOffsets("shop", OFFSET).all().get();
        OffsetFetchRequestData fetch = new OffsetFetchRequestData()
                .setGroupId("shop")
                .setTopics(
                        List.of(new OffsetFetchRequestTopic().setName("orders").setPartitionIndexes(List.of(0))));
        AddPartitionsToTxnRequestData add = new AddPartitionsToTxnRequestData().setV3AndBelowTransactionalId("pay");
        add.v3AndBelowTopics()
                .add(new AddPartitionsToTxnTopic().setName("uncached").setPartitions(List.of(0)));
        faults.fail(_ -> true);

        try (RawClient client = new RawClient(server.port())) {
            assertThat(KafkaResponses.errors(client.call(RawClient.request(fetch, 7)), (short) 7))
                    .containsExactly(Errors.COORDINATOR_LOAD_IN_PROGRESS);
            assertThat(client.call(RawClient.request(add, 3)).errorCounts()).containsOnlyKeys(Errors.NOT_COORDINATOR);
        }
    }

    @Test
    void firstGroupAfterADeletedTopicLogsNoError() throws Exception {
        admin.createTopics(List.of(new NewTopic("old", 1, (short) 1))).all().get();
        admin.listGroups().all().get();
        // This request makes the coordinator read the topics now, as it does two seconds after a list of groups.
        try (RawClient client = new RawClient(server.port());
                LoggedErrors log = new LoggedErrors()) {
            client.call(RawClient.request(new ConsumerGroupHeartbeatRequestData()));
            admin.deleteTopics(List.of("old")).all().get();

            admin.alterConsumerGroupOffsets("shop", OFFSET).all().get();

            assertThat(log.take()).extracting(LogRecord::getMessage).isEmpty();
        }
    }
}
