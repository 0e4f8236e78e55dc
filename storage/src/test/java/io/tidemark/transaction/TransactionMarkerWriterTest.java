package io.tidemark.transaction;

import static io.tidemark.simulation.RawBatchBuilder.plain;
import static io.tidemark.simulation.TopicEnvironment.produce;
import static io.tidemark.simulation.TopicEnvironment.value;
import static io.tidemark.simulation.TransactionWritingProcess.numbered;
import static io.tidemark.simulation.TransactionWritingProcess.transaction;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.layout.AbortedTransaction;
import io.tidemark.layout.BatchReferencePage;
import io.tidemark.layout.OpenTransactions;
import io.tidemark.layout.PartitionHead;
import io.tidemark.log.FetchedBatches;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.producer.ProducerState;
import io.tidemark.record.StoredBatch;
import io.tidemark.record.TransactionResult;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall;
import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.simulation.TransactionWritingProcess;
import io.tidemark.store.ItemQueryResult;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class TransactionMarkerWriterTest {
    private static final ProducerEpoch FIRST = transaction(7, 3);
    private static final ProducerEpoch OTHER = transaction(8, 0);
    private static final int MINUTE = ProducerState.minuteOf(TopicEnvironment.START);

    private final TopicEnvironment env = TopicEnvironment.inMemory(2);
    private final TransactionWritingProcess process = new TransactionWritingProcess(env);

    @Test
    void transactionCommitNeedsOneStoreCallAndAbortNeedsThree() {
        value(process.write(0, FIRST, 0));
        value(process.write(1, FIRST, 0));
        FaultInjector counted = new FaultInjector();
        TransactionWritingProcess newProcess = new TransactionWritingProcess(env, counted);
        // The first commit of a process reads the topic and caches it. Do that now, before counting store calls.
        newProcess.commit(0, OTHER);
        long reads = counted.count(CallType.GET);
        long updates = counted.count(CallType.UPDATE);

        newProcess.commit(0, FIRST);
        assertThat(counted.count(CallType.UPDATE)).isEqualTo(updates + 1);
        newProcess.abort(1, FIRST);
        assertThat(counted.count(CallType.UPDATE)).isEqualTo(updates + 3);
        assertThat(counted.count(CallType.PUT)).isEqualTo(1);
        assertThat(counted.count(CallType.GET)).isEqualTo(reads);
        assertThat(counted.count(CallType.QUERY)).isZero();
        assertThat(env.head(0).transactions()).isEqualTo(OpenTransactions.NONE);
        assertThat(env.head(1).transactions()).isEqualTo(OpenTransactions.NONE);
    }

    @Test
    void commitAppendsTransactionMarkerAndRaisesProducerEpoch() {
        value(produce(process.tidemark(), 0, plain("before", 1)));
        value(process.write(0, FIRST, 0));
        value(process.write(0, FIRST, 1));
        assertThat(env.head(0).transactions().open()).isEqualTo(Map.of(numbered(FIRST), 1L));
        assertThat(env.head(0).lastStableOffset()).isEqualTo(1);

        process.commit(0, FIRST);

        PartitionHead head = env.head(0);
        assertThat(head.offsets().high()).isEqualTo(4);
        assertThat(head.lastStableOffset()).isEqualTo(4);
        assertThat(head.producers()).isEqualTo(Map.of(7L, new ProducerState((short) 4, 0, MINUTE, List.of())));
        FetchedBatches fetched = process.fetchCommitted(0, 0);
        StoredBatch marker = fetched.batches().get(3);
        assertThat(marker.isControl()).isTrue();
        assertThat(marker.baseOffset()).isEqualTo(3);
        assertThat(marker.producerId()).contains(7L);
        assertThat(marker.transactionResult()).contains(TransactionResult.COMMIT);
        assertThat(marker.maxTimestampMs()).isEqualTo(TopicEnvironment.START_MS);
        assertThat(fetched.abortedTransactions()).isEmpty();
    }

    @Test
    void lastStableOffsetDoesNotAdvanceUntilTheAbortCompletes() {
        value(process.write(0, FIRST, 0));
        FaultInjector faults = new FaultInjector().fail(call -> call.kind() == CallType.PUT);
        TransactionWritingProcess failing = new TransactionWritingProcess(env, faults);

        assertThatThrownBy(() -> failing.abort(0, FIRST)).hasMessageContaining("blocked");
        assertThat(env.head(0).transactions())
                .isEqualTo(new OpenTransactions(Map.of(numbered(FIRST), 0L), Map.of(numbered(FIRST), 1L)));
        assertThat(env.head(0).lastStableOffset()).isZero();
        assertThat(aborted()).isEmpty();

        process.abort(0, FIRST);
        assertThat(env.head(0).lastStableOffset()).isEqualTo(2);
        assertThat(aborted()).containsExactly(new AbortedTransaction(1, 7, 0, 0));
    }

    @Test
    void repeatedCommitOrAbortWritesNoSecondTransactionMarker() {
        value(process.write(0, FIRST, 0));
        value(process.write(1, FIRST, 0));
        process.commit(0, FIRST);
        process.abort(1, FIRST);
        PartitionHead committed = env.head(0);
        PartitionHead aborted = env.head(1);

        for (TransactionWritingProcess any : List.of(process, new TransactionWritingProcess(env))) {
            any.commit(0, FIRST);
            any.abort(1, FIRST);
        }

        assertThat(env.head(0)).isEqualTo(committed);
        assertThat(env.head(1)).isEqualTo(aborted);
    }

    @Test
    void commitWithoutOpenTransactionWritesNoMarker() {
        value(produce(process.tidemark(), 0, plain("before", 1)));
        process.commit(0, FIRST);

        assertThat(env.head(0).offsets().high()).isEqualTo(1);
        assertThat(env.head(0).fencing().fencingCounter()).isEqualTo(1);
        assertThat(env.head(0).producers()).isEmpty();
    }

    @Test
    void firstAppendOfATransactionFailsIfTheTransactionEndsMeanwhile() {
        for (boolean committed : List.of(true, false)) {
            TopicEnvironment fresh = TopicEnvironment.inMemory(1);
            AtomicBoolean ended = new AtomicBoolean();
            FaultInjector faults = new FaultInjector().beforeFirst(StoreCall::isHeadUpdate, () -> {
                ended.set(true);
                end(fresh, committed);
            });
            TransactionWritingProcess overtaken = new TransactionWritingProcess(
                    fresh,
                    faults,
                    (_, transaction, _, _) -> ended.get()
                            ? ResultOrError.failure(KafkaError.INVALID_PRODUCER_EPOCH, "The transaction has ended.")
                            : ResultOrError.of(numbered(transaction)));

            assertRefused(overtaken.write(0, FIRST, 0), KafkaError.INVALID_PRODUCER_EPOCH);
            assertThat(fresh.head(0).transactions()).isEqualTo(OpenTransactions.NONE);
            assertThat(fresh.head(0).offsets().high()).isZero();
        }
    }

    @Test
    void appendToAnOpenTransactionFailsIfTheTransactionCommitsMeanwhile() {
        value(process.write(0, FIRST, 0));
        FaultInjector faults = new FaultInjector().beforeFirst(StoreCall::isHeadUpdate, () -> end(env, true));
        TransactionWritingProcess overtaken = new TransactionWritingProcess(env, faults);

        assertRefused(overtaken.write(0, FIRST, 1), KafkaError.INVALID_PRODUCER_EPOCH);
        assertThat(env.head(0).offsets().high()).isEqualTo(2);
        assertThat(env.head(0).transactions()).isEqualTo(OpenTransactions.NONE);
    }

    @Test
    void abortStoresTheNewLastStableOffsetWithTheAbortedTransaction() {
        ProducerEpoch third = transaction(9, 0);
        value(process.write(0, FIRST, 0)); // offset 0
        value(process.write(0, OTHER, 0)); // offset 1
        value(process.write(0, third, 0)); // offset 2
        process.abort(0, OTHER); // offset 3; the transaction FIRST is still open since offset 0
        process.abort(0, FIRST); // offset 4; the third transaction is still open since offset 2
        process.abort(0, third); // offset 5; no transaction is open any more

        assertThat(aborted())
                .containsExactly(
                        new AbortedTransaction(3, 8, 1, 0),
                        new AbortedTransaction(4, 7, 0, 2),
                        new AbortedTransaction(5, 9, 2, 6));
    }

    @Test
    void tailWithoutRoomForAMarkerIsSealedFirst() {
        TransactionWritingProcess unsealed = new TransactionWritingProcess(
                env, new FaultInjector().fail(call -> call.key().contains(" B#")));
        for (int i = 0; i < BatchReferencePage.MAX_REFERENCES; i++) {
            value(unsealed.write(0, FIRST, i));
        }
        assertThat(env.head(0).tail()).hasSize(BatchReferencePage.MAX_REFERENCES);

        new TransactionWritingProcess(env).abort(0, FIRST);

        assertThat(env.head(0).offsets().sealed()).isEqualTo(128);
        assertThat(env.head(0).offsets().high()).isEqualTo(129);
        assertThat(env.head(0).transactions()).isEqualTo(OpenTransactions.NONE);
    }

    @Test
    void tailIsSealedIfACommitMarkerMakesItReachTheSealingThreshold() {
        for (int i = 0; i < 15; i++) {
            value(process.write(0, FIRST, i));
        }
        process.commit(0, FIRST);

        assertThat(env.head(0).tail()).isEmpty();
        assertThat(env.head(0).offsets().sealed()).isEqualTo(16);
    }

    @Test
    void commitOrAbortInADeletedPartitionWritesNothing() {
        value(process.write(0, FIRST, 0));
        value(env.process().topics().delete(TopicEnvironment.TOPIC));

        process.commit(0, FIRST);
        new TransactionWritingProcess(env).abort(0, FIRST);

        assertThat(env.items().get(PartitionHead.key(env.topic().partition(0)))).isEmpty();
    }

    @Test
    void commitFailsIfTransactionAlreadyHasAnAbortMarker() {
        value(process.write(0, FIRST, 0));
        TransactionWritingProcess failing =
                new TransactionWritingProcess(env, new FaultInjector().fail(call -> call.kind() == CallType.PUT));
        assertThatThrownBy(() -> failing.abort(0, FIRST)).hasMessageContaining("blocked");

        assertThatThrownBy(() -> process.commit(0, FIRST))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("7.3");
        assertThat(env.head(0).offsets().high()).isEqualTo(2);
    }

    private static void end(TopicEnvironment env, boolean committed) {
        TransactionWritingProcess other = new TransactionWritingProcess(env);
        if (committed) {
            other.commit(0, FIRST);
        } else {
            other.abort(0, FIRST);
        }
    }

    private List<AbortedTransaction> aborted() {
        ItemQueryResult found =
                env.items().query(AbortedTransaction.from(env.topic().partition(0), 0, 1_000));
        return found.entries().stream()
                .map(entry -> AbortedTransaction.decode(entry.key(), entry.item()))
                .toList();
    }

    static void assertRefused(ResultOrError<?> answer, KafkaError error) {
        assertThat(answer)
                .isInstanceOfSatisfying(
                        ResultOrError.Failure.class,
                        refused -> assertThat(refused.details().error()).isEqualTo(error));
    }
}
