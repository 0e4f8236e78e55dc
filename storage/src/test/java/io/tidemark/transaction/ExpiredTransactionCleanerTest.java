package io.tidemark.transaction;

import static io.tidemark.simulation.TopicEnvironment.value;
import static io.tidemark.transaction.TestTransactionalProducer.error;
import static io.tidemark.transaction.TestTransactionalProducer.visible;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.TestProcess;
import io.tidemark.common.KafkaError;
import io.tidemark.layout.MaintenanceQueueEntry;
import io.tidemark.layout.PartitionMaintenanceTask;
import io.tidemark.layout.TransactionItem;
import io.tidemark.layout.TransactionMaintenanceTask;
import io.tidemark.maintenance.MaintenanceReport;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.maintenance.MaintenanceStepName;
import io.tidemark.producer.TransactionalId;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.store.ItemQueryResult;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests what maintenance does with transactions: it aborts them after their timeout, writes missing markers, and
 * deletes unused transactional ids.
 */
final class ExpiredTransactionCleanerTest {
    private static final Duration TICK = Duration.ofMinutes(1);
    private static final Instant END_OF_TIME = Instant.ofEpochMilli(Long.MAX_VALUE);

    private final TopicEnvironment env = TopicEnvironment.inMemory(2);
    private final TestProcess process = env.process();

    @Test
    void transactionOfCrashedProducerIsAbortedAfterItsTimeout() {
        TestTransactionalProducer dead = TestTransactionalProducer.started(process);
        value(dead.send(0, "a"));
        value(dead.send(1, "b"));
        env.clock().advance(TestTransactionalProducer.TIMEOUT.minusMillis(1));
        maintain();
        assertThat(env.head(0).lastStableOffset()).isZero();
        assertThat(value(dead.send(0, "c")).baseOffset()).isEqualTo(1);

        env.clock().advance(Duration.ofMillis(1));
        MaintenanceReport report = maintain();

        assertThat(report.done()).containsEntry(MaintenanceStepName.END_TRANSACTIONS, 1);
        for (int partition = 0; partition < 2; partition++) {
            assertThat(env.head(partition).lastStableOffset())
                    .isEqualTo(env.head(partition).offsets().high());
            assertThat(visible(process, partition)).isEmpty();
        }
    }

    @Test
    void producerCanStartNewTransactionAfterTimeout() {
        TestTransactionalProducer owner = TestTransactionalProducer.started(process);
        value(owner.send(0, "a"));
        env.clock().advance(TestTransactionalProducer.TIMEOUT);
        maintain();

        assertThat(error(owner.send(0, "b"))).isEqualTo(KafkaError.INVALID_PRODUCER_EPOCH);
        assertThat(error(owner.commit())).isEqualTo(KafkaError.PRODUCER_FENCED);
        value(owner.abort());
        value(owner.send(0, "c"));
        value(owner.commit());
        assertThat(visible(process, 0)).containsExactly("c.0");
    }

    @Test
    void commitIsRefusedIfMaintenanceHasAbortedTheTransaction() {
        TestTransactionalProducer client = TestTransactionalProducer.started(process);
        value(client.send(0, "a"));
        env.clock().advance(TestTransactionalProducer.TIMEOUT);
        FaultInjector timeout =
                new FaultInjector().beforeFirst(ExpiredTransactionCleanerTest::changesTheCoordinator, this::maintain);
        TestTransactionalProducer overtaken = client.on(env.process(timeout));

        assertThat(error(overtaken.commit())).isEqualTo(KafkaError.CONCURRENT_TRANSACTIONS);
        assertThat(error(overtaken.commit())).isEqualTo(KafkaError.PRODUCER_FENCED);
        assertThat(timeout.triggered()).isTrue();
        assertThat(visible(process, 0)).isEmpty();
        assertThat(env.head(0).offsets().high()).isEqualTo(2);
    }

    @Test
    void maintenanceDoesNotAbortAConcurrentlyCommittedTransaction() {
        TestTransactionalProducer client = TestTransactionalProducer.started(process);
        value(client.send(0, "a"));
        env.clock().advance(TestTransactionalProducer.TIMEOUT);
        FaultInjector commit = new FaultInjector()
                .beforeFirst(
                        ExpiredTransactionCleanerTest::changesTheCoordinator,
                        () -> assertThat(value(client.commit()).state()).isEqualTo("CompleteCommit"));

        MaintenanceReport report = env.process(commit).maintain(MaintenanceRequest.due(TICK));

        assertThat(report.skipped())
                .extracting(each -> each.step().orElseThrow())
                .containsExactly(MaintenanceStepName.END_TRANSACTIONS);
        assertThat(maintain().skipped()).isEmpty();
        assertThat(visible(process, 0)).containsExactly("a.0");
        assertThat(env.head(0).offsets().high()).isEqualTo(2);
    }

    /**
     * EndTxn can succeed although a marker is missing, because the decision to commit or abort is already stored. The
     * next maintenance run must write the missing marker.
     */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void nextMaintenanceRunWritesMissingMarkers(boolean committed) {
        TestTransactionalProducer client = TestTransactionalProducer.started(process);
        value(client.send(0, "a"));
        value(client.send(1, "b"));
        FaultInjector marker = new FaultInjector()
                .fail(call -> call.isHeadUpdate()
                        && call.key().startsWith("P#" + env.topic().id() + "#1"));
        TestTransactionalProducer failed = client.on(env.process(marker));

        EndTransactionResult ended = value(failed.end(committed));

        assertThat(ended.state()).isEqualTo(committed ? "PrepareCommit" : "PrepareAbort");
        assertThat(visible(process, 1)).isEmpty();
        assertThat(maintain().done()).containsEntry(MaintenanceStepName.END_TRANSACTIONS, 1);
        assertThat(visible(process, 0)).hasSize(committed ? 1 : 0);
        assertThat(visible(process, 1)).hasSize(committed ? 1 : 0);
        assertThat(env.head(1).lastStableOffset()).isEqualTo(2);
        assertThat(value(process.describeTransaction(TestTransactionalProducer.ID))
                        .state())
                .isEqualTo(committed ? "CompleteCommit" : "CompleteAbort");
    }

    @Test
    void newTransactionIsRefusedUntilThePreviousOneHasAllItsMarkers() {
        TestTransactionalProducer client = TestTransactionalProducer.started(process);
        value(client.send(0, "a"));
        FaultInjector marker = new FaultInjector().fail(StoreCall::isHeadUpdate);
        TestTransactionalProducer failed = client.on(env.process(marker));
        assertThat(value(failed.commit()).state()).isEqualTo("PrepareCommit");
        assertThat(error(failed.send(0, "b"))).isEqualTo(KafkaError.CONCURRENT_TRANSACTIONS);

        marker.heal();
        value(failed.send(0, "b"));

        assertThat(visible(process, 0)).containsExactly("a.0");
        value(failed.commit());
        assertThat(visible(process, 0)).containsExactly("a.0", "b.0");
    }

    /**
     * A producer runs ten transactions within seconds, so they share entries in the maintenance queue. The last
     * transaction must still get its full timeout before maintenance aborts it.
     */
    @Test
    void transactionTimeoutIsNotAffectedByEarlierTransactions() {
        FaultInjector faults = new FaultInjector();
        TestTransactionalProducer client = TestTransactionalProducer.started(env.process(faults));
        for (int i = 0; i < 10; i++) {
            value(client.send(0, "a"));
            if (i < 9) {
                value(client.commit());
                env.clock().advance(Duration.ofSeconds(2));
            }
        }
        assertThat(faults.calls())
                .filteredOn(call -> call.key().startsWith("N#") && call.key().contains("#x#"))
                .hasSize(2);
        Instant deadline = env.clock().instant().plus(TestTransactionalProducer.TIMEOUT);
        while (env.clock().instant().isBefore(deadline)) {
            assertThat(env.head(0).lastStableOffset())
                    .isLessThan(env.head(0).offsets().high());
            env.clock().advance(Duration.ofSeconds(10));
            maintain();
        }

        assertThat(env.head(0).lastStableOffset())
                .isEqualTo(env.head(0).offsets().high());
    }

    @Test
    void sweepRestoresLostTimeoutCheckOfATransaction() {
        TestTransactionalProducer dead = TestTransactionalProducer.started(process);
        value(dead.send(0, "a"));
        queued().forEach(entry -> env.items().delete(entry.key(), List.of()));
        env.clock().advance(TestTransactionalProducer.TIMEOUT);
        maintain();
        assertThat(env.head(0).lastStableOffset()).isZero();

        process.maintain(new MaintenanceRequest(TICK, Set.of(MaintenanceStepName.SWEEP), Set.of()));
        maintain();

        assertThat(env.head(0).lastStableOffset()).isEqualTo(2);
    }

    @Test
    void sweepReschedulesATimeoutCheckThatIsDueLongAfterTheTimeout() {
        TestTransactionalProducer dead = TestTransactionalProducer.started(process);
        value(dead.send(0, "a"));
        queued().forEach(entry -> env.items().delete(entry.key(), List.of()));
        TransactionMaintenanceTask overtaken = new TransactionMaintenanceTask(
                new TransactionalId(TestTransactionalProducer.ID),
                env.clock().instant().plus(Duration.ofDays(7)));
        env.items().put(overtaken.key(), overtaken.encode(), List.of());
        env.clock().advance(TestTransactionalProducer.TIMEOUT);

        process.maintain(new MaintenanceRequest(TICK, Set.of(MaintenanceStepName.SWEEP), Set.of()));
        maintain();

        assertThat(env.head(0).lastStableOffset()).isEqualTo(2);
    }

    /**
     * The write that stores a new transaction is delayed until the transaction has timed out. Maintenance runs during
     * the delay, and sees nothing to abort. The next maintenance run must abort the transaction.
     */
    @Test
    void transactionIsAbortedIfItTimesOutBeforeItsStateIsStored() {
        TestTransactionalProducer client = TestTransactionalProducer.started(process);
        FaultInjector faults = new FaultInjector()
                .beforeFirst(
                        call -> call.kind() == StoreCall.CallType.PUT
                                && call.key().startsWith("X#"),
                        () -> {
                            env.clock().advance(TestTransactionalProducer.TIMEOUT);
                            maintain();
                        });
        value(client.on(env.process(faults)).send(0, "a"));
        assertThat(faults.triggered()).isTrue();

        env.clock().advance(TICK);
        maintain();

        assertThat(env.head(0).lastStableOffset()).isEqualTo(2);
        assertThat(visible(process, 0)).isEmpty();
    }

    @Test
    void unusedTransactionalIdIsDeletedAfterItExpires() {
        TestTransactionalProducer client = TestTransactionalProducer.started(process);
        value(client.send(0, "a"));
        value(client.commit());
        for (int day = 0; day < 7; day++) {
            assertThat(env.items().get(TransactionItem.key(new TransactionalId(TestTransactionalProducer.ID))))
                    .isPresent();
            env.clock().advance(Duration.ofDays(1));
            maintain();
        }
        env.clock().advance(Duration.ofDays(1));
        maintain();

        assertThat(env.items().get(TransactionItem.key(new TransactionalId(TestTransactionalProducer.ID))))
                .isEmpty();
        assertThat(queued()).isEmpty();
        assertThat(error(client.send(0, "b"))).isEqualTo(KafkaError.INVALID_PRODUCER_ID_MAPPING);
        assertThat(value(client.init()).producerId()).isPositive();
    }

    @Test
    void maintenanceTaskForUnknownTransactionalIdIsDeleted() {
        TransactionMaintenanceTask entry = new TransactionMaintenanceTask(
                new TransactionalId("missing"), env.clock().instant());
        env.items().put(entry.key(), entry.encode(), List.of());

        assertThat(maintain().done()).doesNotContainKey(MaintenanceStepName.END_TRANSACTIONS);

        assertThat(queued()).isEmpty();
    }

    @Test
    void maintenanceQueueStaysSmallAfterManyTransactions() {
        TestTransactionalProducer client = TestTransactionalProducer.started(process);
        for (int i = 0; i < 200; i++) {
            value(client.send(0, "a"));
            value(client.commit());
            env.clock().advance(TICK);
            maintain();
        }
        assertThat(queued()).hasSizeLessThanOrEqualTo(3);
    }

    private List<TransactionMaintenanceTask> queued() {
        List<TransactionMaintenanceTask> queued = new ArrayList<>();
        for (int shard = 0; shard < PartitionMaintenanceTask.SHARDS; shard++) {
            ItemQueryResult page = env.items().query(PartitionMaintenanceTask.due(shard, END_OF_TIME, 500));
            page.entries().forEach(entry -> {
                if (MaintenanceQueueEntry.decode(entry.key(), entry.item()) instanceof TransactionMaintenanceTask due) {
                    queued.add(due);
                }
            });
        }
        return queued;
    }

    private MaintenanceReport maintain() {
        MaintenanceReport report = process.maintain(MaintenanceRequest.due(TICK));
        assertThat(report.failed()).isEmpty();
        return report;
    }

    private static boolean changesTheCoordinator(StoreCall call) {
        return call.kind() == StoreCall.CallType.PUT && call.key().startsWith("X#");
    }
}
