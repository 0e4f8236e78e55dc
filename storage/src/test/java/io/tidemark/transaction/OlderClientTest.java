package io.tidemark.transaction;

import static io.tidemark.simulation.TopicEnvironment.value;
import static io.tidemark.transaction.TestTransactionalProducer.error;
import static io.tidemark.transaction.TestTransactionalProducer.visible;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.TestProcess;
import io.tidemark.common.KafkaError;
import io.tidemark.layout.BatchReference;
import io.tidemark.layout.OpenTransactions;
import io.tidemark.maintenance.MaintenanceRequest;
import io.tidemark.producer.ProducerState;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.FaultInjector.Loss;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.store.SeededTestRunner;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Tests transactions of clients before Kafka 4.0, which keep their epoch when a transaction ends. */
final class OlderClientTest {
    private final Queue<Supplier<?>> lateUpdates = new ArrayDeque<>();
    private final TopicEnvironment env = TopicEnvironment.inMemory(2);
    private final TestProcess process = env.process();
    private final OlderTransactionalProducer client = OlderTransactionalProducer.started(process);

    @Test
    void abortDoesNotAffectOtherTransactionsInTheSameEpoch() {
        client.sendIn(0, "a");
        client.sendIn(1, "b");
        value(client.end(true));
        client.sendIn(0, "c");
        value(client.end(false));
        // this process has just started, so it has no transaction in its cache
        OlderTransactionalProducer restarted = client.on(env.process());
        restarted.sendIn(1, "d");
        restarted.sendIn(0, "e");
        value(restarted.end(true));

        assertThat(visible(process, 0)).containsExactly("a.0", "e.0");
        assertThat(visible(process, 1)).containsExactly("b.0", "d.0");
        assertThat(env.head(0).tail())
                .filteredOn(BatchReference.Marker.class::isInstance)
                .extracting(marker -> ((BatchReference.Marker) marker).producer())
                .containsOnly(client.producer());
    }

    @Test
    void delayedAbortDoesNotEndTheNextTransaction() {
        client.sendIn(0, "a");
        assertThat(value(client.on(stallingProcess()).end(false)).state()).isEqualTo("PrepareAbort");
        value(client.end(false));
        client.sendIn(0, "b");

        applyLateUpdate();

        assertThat(env.head(0).transactions().open()).hasSize(1);
        assertThat(env.head(0).transactions().aborting()).isEmpty();
        value(client.end(true));
        assertThat(visible(process, 0)).containsExactly("b.0");
    }

    @Test
    void slowCommitDoesNotCommitTheNextTransaction() {
        FaultInjector slow = new FaultInjector();
        OlderTransactionalProducer onSlowServer = client.on(env.process(slow));
        onSlowServer.sendIn(0, "a");
        // While the server handles the commit, the client gives up waiting. It commits on another server, and begins
        // its next transaction there. Only then does the first server try to store its commit.
        slow.beforeFirst(StoreCall::isWrite, () -> {
            value(client.end(true));
            client.sendIn(1, "b");
        });

        assertThat(error(onSlowServer.end(true))).isEqualTo(KafkaError.CONCURRENT_TRANSACTIONS);

        value(client.end(false));
        assertThat(visible(process, 0)).containsExactly("a.0");
        assertThat(visible(process, 1)).isEmpty();
    }

    @Test
    void delayedBatchDoesNotReopenAnAbortedTransaction() {
        value(client.add(0));
        assertThat(error(client.on(stallingProcess()).send(0, "a"))).isEqualTo(KafkaError.REQUEST_TIMED_OUT);
        value(client.end(false));

        applyLateUpdate();

        assertThat(env.head(0).transactions()).isEqualTo(OpenTransactions.NONE);
        assertThat(env.head(0).offsets().high()).isZero();
    }

    @Test
    void lateBatchIsNotAppendedAfterTheMarkerOfItsTransaction() {
        for (boolean committed : List.of(true, false)) {
            client.sendIn(0, "a");
            assertThat(error(client.on(stallingProcess()).send(0, "late"))).isEqualTo(KafkaError.REQUEST_TIMED_OUT);
            value(client.end(committed));
            long end = env.head(0).offsets().high();

            applyLateUpdate();

            assertThat(env.head(0).offsets().high()).isEqualTo(end);
        }
    }

    @Test
    void batchIsRejectedIfItsPartitionWasNotAddedToTheTransaction() {
        assertThat(error(client.send(0, "a"))).isEqualTo(KafkaError.INVALID_TXN_STATE);
        client.sendIn(1, "b");
        assertThat(error(client.send(0, "a"))).isEqualTo(KafkaError.INVALID_TXN_STATE);
        assertThat(env.head(0).offsets().high()).isZero();
    }

    @Test
    void delayedBatchOfACommittedTransactionDoesNotJoinTheNextOne() {
        client.sendIn(0, "a");
        OlderTransactionalProducer next = client.on(process);
        FaultInjector overtaken = new FaultInjector().beforeFirst(StoreCall::isHeadUpdate, () -> {
            value(next.end(true));
            value(next.add(0));
        });
        OlderTransactionalProducer late = client.on(env.process(overtaken));
        value(late.add(0));

        assertThat(error(late.send(0, "late"))).isEqualTo(KafkaError.NOT_LEADER_OR_FOLLOWER);
        value(next.send(0, "b"));
        value(next.end(true));

        assertThat(visible(process, 0)).containsExactly("a.0", "b.0");
    }

    @Test
    void producerCanReinitializeAfterATransactionTimeoutFencesIt() {
        client.sendIn(0, "a");
        env.clock().advance(TestTransactionalProducer.TIMEOUT);
        process.maintain(MaintenanceRequest.due(Duration.ofMinutes(1)));

        assertThat(error(client.end(true))).isEqualTo(KafkaError.PRODUCER_FENCED);
        value(client.initAgain());
        client.sendIn(0, "b");
        value(client.end(true));
        assertThat(visible(process, 0)).containsExactly("b.0");
    }

    @Test
    void secondProducerWithTheSameTransactionalIdFencesTheFirst() {
        client.sendIn(0, "a");
        value(client.end(true));
        OlderTransactionalProducer second = OlderTransactionalProducer.started(env.process());

        assertThat(error(client.add(0))).isEqualTo(KafkaError.INVALID_PRODUCER_EPOCH);
        assertThat(error(client.end(true))).isEqualTo(KafkaError.PRODUCER_FENCED);
        second.sendIn(0, "b");
        value(second.end(true));
        assertThat(visible(process, 0)).containsExactly("a.0", "b.0");
    }

    @Test
    void firstBatchOfAProducerInAPartitionMayHaveAnySequenceNumber() {
        client.continueAt(57);
        client.sendIn(0, "a");
        client.sendIn(0, "b");
        value(client.end(true));

        assertThat(visible(process, 0)).containsExactly("a.0", "b.0");
    }

    /** KafkaJS reuses the sequence number of a batch for which it got no response. */
    @Test
    void nextTransactionCanReuseTheSequenceOfAnAbortedBatch() {
        client.sendIn(0, "a");
        value(client.on(process).send(0, "without answer"));
        value(client.end(false));
        value(client.add(0));

        assertThat(error(client.send(0, "b", 5, 6))).isEqualTo(KafkaError.NOT_LEADER_OR_FOLLOWER);
        value(client.send(0, "b", 5, 6));
        assertThat(value(client.on(process).send(0, "c")).baseOffset()).isEqualTo(5);
        value(client.end(true));

        assertThat(visible(process, 0)).containsExactly("b.0", "b.1", "c.0");
    }

    /**
     * Older clients keep their epoch when a transaction ends. In CI, this test runs 40,000 transactions, so the 16-bit
     * epoch would overflow if each transaction raised it.
     */
    @Test
    @Exhaustive
    void producerEpochStaysTheSameAcrossManyTransactions() {
        int transactions = SeededTestRunner.size(1_000, 40_000);
        for (int i = 0; i < transactions; i++) {
            client.sendIn(0, "a");
            value(client.end(true));
        }
        client.sendIn(0, "aborted");
        value(client.end(false));
        client.sendIn(0, "b");
        value(client.end(true));

        assertThat(env.head(0).offsets().high()).isEqualTo(2L * transactions + 4);
        assertThat(env.head(0).producers().values())
                .extracting(ProducerState::epoch)
                .containsExactly((short) 0);
        assertThat(client.visibleFrom(2L * transactions)).containsExactly("b.0");
    }

    /**
     * Returns a simulated process whose first update of a partition head is delayed in the network. The update reaches
     * the store only when the test calls {@link #applyLateUpdate}. All later store calls of the process fail, so
     * the process cannot retry the update.
     */
    private TestProcess stallingProcess() {
        FaultInjector faults =
                new FaultInjector().delayWith(lateUpdates::add).lose(StoreCall::isHeadUpdate, 1, Loss.LATE);
        faults.loseIf(_ -> faults.triggered() ? Optional.of(Loss.NO_EFFECT_UNKNOWN) : Optional.empty());
        return env.process(faults);
    }

    private void applyLateUpdate() {
        assertThat(lateUpdates.remove().get()).isNotNull();
    }
}
