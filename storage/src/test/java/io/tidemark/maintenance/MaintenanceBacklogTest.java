package io.tidemark.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.PartitionMaintenanceTask;
import io.tidemark.layout.TransactionMaintenanceTask;
import io.tidemark.producer.TransactionalId;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreInterceptor;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import io.tidemark.transaction.TestTransactionalProducer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests runs whose queue has several portions. The backlog is in the shard of the producer's transactional id. */
final class MaintenanceBacklogTest {
    private static final int ENTRIES = 3 * DueEntries.ENTRIES_PER_QUERY + 500;
    private static final Duration AGE = Duration.ofDays(1);
    private static final String SHARD = new TransactionMaintenanceTask(new TransactionalId("payments"), Instant.EPOCH)
            .key()
            .partitionKey();

    private final TopicEnvironment env = TopicEnvironment.inMemory(1);
    private final Topic topic = env.create("busy", 7 * PartitionMaintenanceTask.SHARDS, Map.of());
    private final List<PartitionId> partitions = IntStream.range(0, topic.partitionCount())
            .mapToObj(topic::partition)
            .filter(id -> new PartitionMaintenanceTask(topic.name(), id, Instant.EPOCH)
                    .key()
                    .partitionKey()
                    .equals(SHARD))
            .toList();

    @Test
    void runWithTimeEmptiesTheQueue() {
        queueBacklog(env.now().minus(AGE));

        MaintenanceReport report = env.runDue(StoreInterceptor.NONE);

        assertThat(report.partitionsVisited()).isEqualTo(7);
        assertThat(report.leftDue()).isZero();
        assertThat(report.lags().oldestDue()).contains(AGE);
        assertThat(env.runDue(StoreInterceptor.NONE).lags().oldestDue()).isEmpty();
    }

    @Test
    void runWithoutTimeReportsThePartitionsOfAllPortionsAndSweeps() {
        queueBacklog(env.now().minus(AGE));

        MaintenanceReport report = env.runDue(slow(StoreCall.CallType.DELETE, Duration.ofSeconds(2)));

        assertThat(report.leftDue()).isEqualTo(6);
        assertThat(report.done()).containsKey(MaintenanceStepName.SWEEP);
    }

    @Test
    void transactionInTheMiddleOfABacklogIsEndedByARunThatReachesNoSecondPortion() {
        queueBacklog(env.now().minus(AGE));
        abandonTransaction();
        queueBacklog(env.now());
        env.passes(AGE);

        env.runDue(slow(StoreCall.CallType.DELETE, Duration.ofSeconds(2)));

        assertThat(env.head(0).lastStableOffset()).isEqualTo(2);
    }

    @Test
    void queueThatIsTooLongToReadDelaysNoTransactionAndGetsShorter() {
        queueBacklog(env.now().minus(AGE));
        queueBacklog(env.now().minus(AGE.dividedBy(2)));
        abandonTransaction();

        MaintenanceReport report = env.runDue(slow(StoreCall.CallType.QUERY, Duration.ofMinutes(2)));

        assertThat(env.head(0).lastStableOffset()).isEqualTo(2);
        assertThat(report.partitionsVisited()).isPositive();
        assertThat(report.leftDue()).isPositive();
    }

    @Test
    void transactionDoesNotWaitForABacklogOfOtherIds() {
        for (int i = 0; i < ENTRIES; i++) {
            new MaintenanceQueue(env.items())
                    .put(new TransactionMaintenanceTask(new TransactionalId("old" + i), env.now()));
        }
        abandonTransaction();

        MaintenanceReport report = env.runDue(slow(StoreCall.CallType.DELETE, Duration.ofMinutes(1)));

        assertThat(env.head(0).lastStableOffset()).isEqualTo(2);
        assertThat(report.leftDue()).isPositive();
    }

    @Test
    void partitionThatStaysDueIsTriedOnceByEachRun() {
        queueBacklog(env.now().minus(AGE));
        new MaintenanceQueue(env.items())
                .put(PartitionMaintenanceTask.exactly(topic.name(), partitions.get(0), env.now()));
        String head = PartitionHead.key(partitions.get(0)).partitionKey() + " H";
        StoreInterceptor throttled = new FaultInjector()
                .withCause(StoreUnavailableException.Kind.THROTTLED)
                .fail(call ->
                        call.kind() == StoreCall.CallType.GET && call.key().equals(head));

        assertThat(env.runDue(throttled).leftDue()).isEqualTo(1);
        assertThat(env.runDue(StoreInterceptor.NONE).partitionsVisited()).isEqualTo(1);
    }

    @Test
    void runOfOneStepEndsAlthoughAllEntriesStay() {
        queueBacklog(env.now().minus(AGE));

        MaintenanceReport report = env.maintain(
                StoreInterceptor.NONE, new MaintenanceRequest(AGE, Set.of(MaintenanceStepName.SEAL), Set.of()));

        assertThat(report.partitionsVisited()).isEqualTo(7);
    }

    /** Queues 500 entries for one partition after the other. */
    private void queueBacklog(Instant from) {
        for (int i = 0; i < ENTRIES; i++) {
            new MaintenanceQueue(env.items())
                    .put(PartitionMaintenanceTask.exactly(topic.name(), partitions.get(i / 500), from.plusMillis(i)));
        }
    }

    private void abandonTransaction() {
        TopicEnvironment.value(TestTransactionalProducer.started(env.process()).send(0, "a"));
        env.passes(Duration.ofMinutes(2));
    }

    private StoreInterceptor slow(StoreCall.CallType kind, Duration each) {
        return new FaultInjector().beforeEach((call, _) -> {
            if (call.kind() == kind && call.key().startsWith(SHARD + " ")) {
                env.passes(each);
            }
        });
    }
}
