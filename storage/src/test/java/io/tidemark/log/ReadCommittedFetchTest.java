package io.tidemark.log;

import static io.tidemark.simulation.RawBatchBuilder.plain;
import static io.tidemark.simulation.TopicEnvironment.produce;
import static io.tidemark.simulation.TopicEnvironment.value;
import static io.tidemark.simulation.TransactionWritingProcess.transaction;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.log.FetchedBatches.AbortedRecords;
import io.tidemark.partition.PartitionHeadStore;
import io.tidemark.partition.TailSealer;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.record.StoredBatch;
import io.tidemark.simulation.FaultInjector;
import io.tidemark.simulation.StoreCall.CallType;
import io.tidemark.simulation.TopicEnvironment;
import io.tidemark.simulation.TransactionWritingProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Tests two rules for READ_COMMITTED fetches. Such a fetch ends before the oldest open transaction. It also lists the
 * aborted transactions, so that the consumer can skip their records.
 */
final class ReadCommittedFetchTest {
    private static final ProducerEpoch ONE = transaction(1, 0);
    private static final ProducerEpoch TWO = transaction(2, 0);
    private static final ProducerEpoch THREE = transaction(3, 0);

    private final TopicEnvironment env = TopicEnvironment.inMemory(1);
    private final TransactionWritingProcess process = new TransactionWritingProcess(env);

    @Test
    void readCommittedFetchStopsAtOldestOpenTransaction() {
        append("a"); // offset 0
        value(process.write(0, ONE, 0)); // offset 1
        append("b"); // offset 2
        value(process.write(0, TWO, 0)); // offset 3
        assertRead(0, 1, List.of(0L));
        assertRead(1, 1, List.of());
        assertRead(4, 4, List.of());
        assertThat(process.tryFetchCommitted(0, 5, 100)).isInstanceOf(FetchResult.OutOfRange.class);

        process.commit(0, ONE); // offset 4
        assertRead(0, 3, List.of(0L, 1L, 2L));
        process.commit(0, TWO); // offset 5
        assertRead(0, 6, List.of(0L, 1L, 2L, 3L, 4L, 5L));
    }

    @Test
    void lastStableOffsetMovesPastAnAbortedTransaction() {
        value(process.write(0, ONE, 0)); // offset 0
        process.abort(0, ONE); // offset 1
        value(process.write(0, transaction(1, 1), 0)); // offset 2

        FetchedBatches fetched = assertRead(0, 2, List.of(0L, 1L));
        assertThat(fetched.lastStableOffset()).isEqualTo(2);
        assertThat(fetched.abortedTransactions()).containsExactly(new AbortedRecords(1, 0));
    }

    @Test
    void fetchListsAnAbortedTransactionOnlyIfItOverlapsTheFetchedOffsets() {
        append("a"); // offset 0
        value(process.write(0, ONE, 0)); // offset 1
        append("b"); // offset 2
        value(process.write(0, ONE, 1)); // offset 3
        process.abort(0, ONE); // offset 4
        append("c"); // offset 5
        AbortedRecords aborted = new AbortedRecords(1, 1);

        for (long offset = 0; offset <= 4; offset++) {
            assertThat(process.fetchCommitted(0, offset).abortedTransactions())
                    .as("from offset %d", offset)
                    .containsExactly(aborted);
        }
        assertThat(process.fetchCommitted(0, 5).abortedTransactions()).isEmpty();
        assertThat(firstBatch(0).abortedTransactions()).isEmpty();
        for (long offset = 1; offset <= 4; offset++) {
            assertThat(firstBatch(offset).nextOffset()).isEqualTo(offset + 1);
            assertThat(firstBatch(offset).abortedTransactions())
                    .as("first batch from offset %d", offset)
                    .containsExactly(aborted);
        }
    }

    @Test
    void readUncommittedFetchListsNoAbortedTransactions() {
        value(process.write(0, ONE, 0));
        process.abort(0, ONE);

        FetchedBatches fetched = (FetchedBatches) TopicEnvironment.fetch(env.process(), 0, 0, 1_000);
        assertThat(fetched.batches()).hasSize(2);
        assertThat(fetched.lastStableOffset()).isEqualTo(2);
        assertThat(fetched.abortedTransactions()).isEmpty();
    }

    @Test
    void fetchListsAnAbortedTransactionEvenIf250OthersAbortedWhileItWasOpen() {
        value(process.write(0, ONE, 0)); // offset 0
        for (int i = 0; i < 250; i++) {
            value(process.write(0, transaction(2, i), 0));
            process.abort(0, transaction(2, i));
        }
        process.abort(0, ONE); // offset 501
        append("z");

        List<AbortedRecords> aborted = process.fetchCommitted(0, 0).abortedTransactions();
        assertThat(aborted).hasSize(251).contains(new AbortedRecords(1, 0));
        assertThat(process.fetchCommitted(0, 500).abortedTransactions())
                .containsExactlyInAnyOrder(new AbortedRecords(1, 0), new AbortedRecords(2, 499));
    }

    @Test
    void logWith250AbortedTransactionsIsReadWithAtMost100AbortsPerFetch() {
        for (int i = 0; i < 250; i++) {
            value(process.write(0, transaction(2, i), 0));
            process.abort(0, transaction(2, i));
        }
        append("z"); // offset 500
        List<Long> offsets = new ArrayList<>();
        List<Integer> aborted = new ArrayList<>();
        for (long next = 0; next < 501; ) {
            FaultInjector counted = new FaultInjector();
            FetchedBatches fetched = new TransactionWritingProcess(env, counted).fetchCommitted(0, next);
            assertThat(counted.count(CallType.QUERY)).isLessThanOrEqualTo(20);
            assertThat(fetched.nextOffset()).isGreaterThan(next);
            fetched.batches().forEach(batch -> offsets.add(batch.baseOffset()));
            aborted.add(fetched.abortedTransactions().size());
            next = fetched.nextOffset();
        }

        assertThat(offsets).hasSize(501).isSorted().doesNotHaveDuplicates();
        assertThat(aborted).containsExactly(100, 100, 50);
    }

    @Test
    void lastStableOffsetIsNotBelowLogStart() {
        append("a"); // offset 0
        value(process.write(0, ONE, 0)); // offset 1
        append("b"); // offset 2
        deleteBefore(Optional.empty());
        append("c"); // offset 3
        assertThat(process.listCommitted(0, -1).offset()).contains(3L);
        assertRead(3, 3, List.of());

        process.abort(0, ONE); // offset 4
        FetchedBatches fetched = assertRead(3, 5, List.of(3L, 4L));
        assertThat(fetched.abortedTransactions()).containsExactly(new AbortedRecords(1, 1));
    }

    @Test
    void fetchOmitsAbortedTransactionWhoseMarkerIsNoLongerInTheLog() {
        append("a");
        append("b");
        // Only compaction removes a marker, and it never touches the tail.
        new TailSealer(new PartitionHeadStore(env.items()), Runnable::run)
                .seal(env.topic().partition(0), env.head(0));
        io.tidemark.layout.AbortedTransaction gone = new io.tidemark.layout.AbortedTransaction(1, 9, 0, 2);
        env.items()
                .put(io.tidemark.layout.AbortedTransaction.key(env.topic().partition(0), 1), gone.encode(), List.of());

        assertThat(process.fetchCommitted(0, 0).abortedTransactions()).isEmpty();
        assertThat(firstBatch(0).abortedTransactions())
                .as("the marker may follow the first batch")
                .containsExactly(new AbortedRecords(9, 0));
    }

    @Test
    void readCommittedLookupIgnoresRecordsAboveLastStableOffset() {
        value(produce(process.tidemark(), 0, plain("a", 100))); // offset 0
        value(process.write(0, ONE, 0)); // offset 1
        value(produce(process.tidemark(), 0, plain("b", 300))); // offset 2
        assertThat(process.listCommitted(0, -1).offset()).contains(1L);
        assertThat(process.listCommitted(0, -2).offset()).contains(0L);
        assertThat(process.listCommitted(0, 100).offset()).contains(0L);
        assertThat(process.listCommitted(0, 150)).isEqualTo(OffsetLookupResult.NO_MATCH);
        assertThat(process.listCommitted(0, -3)).isEqualTo(OffsetLookupResult.NO_MATCH);

        process.abort(0, ONE); // offset 3
        assertThat(process.listCommitted(0, -1).offset()).contains(4L);
        assertThat(process.listCommitted(0, 150).offset()).contains(2L);
        assertThat(process.listCommitted(0, 301).offset()).contains(3L);
        assertThat(process.listCommitted(0, -3).offset()).contains(3L);
        assertThat(process.listCommitted(0, -3).timestampMs()).contains(TopicEnvironment.START_MS);
    }

    @Test
    void secondFetchOfAnAbortedTransactionReadsTheItemStoreOnlyTwice() {
        value(process.write(0, THREE, 0));
        process.abort(0, THREE);
        FaultInjector counted = new FaultInjector();
        TransactionWritingProcess reader = new TransactionWritingProcess(env, counted);
        reader.fetchCommitted(0, 0);
        long cold = counted.count(CallType.GET) + counted.count(CallType.QUERY);

        reader.fetchCommitted(0, 0);
        assertThat(counted.count(CallType.GET) + counted.count(CallType.QUERY) - cold)
                .isEqualTo(2);
        reader.fetchCommitted(0, 2);
        assertThat(counted.count(CallType.GET) + counted.count(CallType.QUERY) - cold)
                .as("only the head at the end of the log")
                .isEqualTo(3);
    }

    private FetchedBatches firstBatch(long offset) {
        return (FetchedBatches) process.tryFetchCommitted(0, offset, 1);
    }

    private FetchedBatches assertRead(long offset, long next, List<Long> batches) {
        FetchedBatches fetched = process.fetchCommitted(0, offset);
        assertThat(fetched.nextOffset()).isEqualTo(next);
        assertThat(fetched.batches()).extracting(StoredBatch::baseOffset).isEqualTo(batches);
        return fetched;
    }

    private void append(String name) {
        value(produce(process.tidemark(), 0, plain(name, 5)));
    }

    private void deleteBefore(Optional<Long> offset) {
        process.tidemark()
                .deleteRecords(new DeleteRecordsRequest(
                        TopicEnvironment.TOPIC, List.of(new DeleteRecordsRequest.PartitionDeletion(0, offset))));
    }
}
