package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.Nightly;
import io.tidemark.cluster.ServerRegistry;
import io.tidemark.server.kafka.network.NetworkLimits;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.store.ConditionWaiter;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the coordinator of groups while one of its store calls gets no answer for a long time. */
@Exhaustive
@Nightly
final class StalledStoreIT {
    private static final Map<TopicPartition, OffsetAndMetadata> OFFSET =
            Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(1));

    private final FaultInjector calls = new FaultInjector();
    private final CountDownLatch answer = new CountDownLatch(1);
    private final TestServer server = new TestServer(MultiServerGroupsIT.SHARED, NetworkLimits.DEFAULT, calls);
    private final KafkaConsumer<String, String> consumer = server.consumer(Map.of("group.id", "shop"));

    @BeforeEach
    void startCoordinator() {
        ConditionWaiter.holds(
                "the topic exists", () -> !consumer.partitionsFor("orders").isEmpty());
        consumer.commitSync(OFFSET);
    }

    @AfterEach
    void stop() {
        answer.countDown();
        consumer.close();
        server.close();
    }

    @Test
    void stalledElectionHoldsOneWorker() {
        stallCallOf("balance");

        // The list of servers is read as often as an election is due.
        awaitCallsOf("updateOthers", 4);

        assertThat(threadsIn("balance")).isEqualTo(1);
    }

    @Test
    void groupThatIsGivenUpDuringAStalledReadGetsACoordinatorAgain() {
        try (KafkaProducer<String, String> producer =
                server.producer(Map.of("transactional.id", "pay", "transaction.timeout.ms", "900000"))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.sendOffsetsToTransaction(OFFSET, consumer.groupMetadata());
            stallCallOf("forwardMarkersIfLoaded");

            // The server then gives up its groups, as after late heartbeats.
            ServerRegistry registry = new ServerRegistry(server.items());
            registry.all().forEach(registry::remove);
            ConditionWaiter.holds("the server resigns", () -> threadsIn("resignAll") > 0);
            awaitCallsOf("updateOthers", 4);
            answer.countDown();
            producer.commitTransaction();
        }

        assertThat(consumer.committed(OFFSET.keySet())).isEqualTo(OFFSET);
    }

    private void stallCallOf(String method) {
        calls.beforeFirst(_ -> isIn(method), () -> ConditionWaiter.open(answer));
        ConditionWaiter.holds("the call is stalled", calls::triggered);
    }

    private void awaitCallsOf(String method, int count) {
        CountDownLatch left = new CountDownLatch(count);
        calls.afterEach(_ -> {
            if (isIn(method)) {
                left.countDown();
            }
        });
        ConditionWaiter.open(left);
    }

    private static boolean isIn(String method) {
        return has(Thread.currentThread().getStackTrace(), method);
    }

    private static long threadsIn(String method) {
        return Thread.getAllStackTraces().values().stream()
                .filter(stack -> has(stack, method))
                .count();
    }

    private static boolean has(StackTraceElement[] stack, String method) {
        return Arrays.stream(stack).anyMatch(frame -> frame.getMethodName().equals(method));
    }
}
