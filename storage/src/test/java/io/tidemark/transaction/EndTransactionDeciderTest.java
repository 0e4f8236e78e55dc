package io.tidemark.transaction;

import static io.tidemark.transaction.TransactionItemSamples.NEW_PRODUCER_ID;
import static io.tidemark.transaction.TransactionItemSamples.NO_NEW_PRODUCER_ID;
import static io.tidemark.transaction.TransactionItemSamples.epoch;
import static io.tidemark.transaction.TransactionItemSamples.item;
import static io.tidemark.transaction.TransactionItemSamples.summary;
import static io.tidemark.transaction.TransactionItemSamples.written;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.KafkaError;
import io.tidemark.layout.TransactionItem;
import io.tidemark.layout.TransactionState;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class EndTransactionDeciderTest {
    @ParameterizedTest
    @CsvSource({
        "Ongoing,        7, 5, true,  PrepareCommit 7.6",
        "Ongoing,        7, 5, false, PrepareAbort 7.6",
        "Ongoing,        7, 4, true,  PRODUCER_FENCED",
        "Ongoing,        7, 6, true,  PRODUCER_FENCED",
        "Ongoing,        7, -1, true, PRODUCER_FENCED",
        "Ongoing,        8, 5, true,  INVALID_PRODUCER_ID_MAPPING",
        "Ongoing,       -1, 5, true,  INVALID_PRODUCER_ID_MAPPING",
        "Empty,          7, 5, true,  INVALID_TXN_STATE",
        "Empty,          7, 5, false, CompleteAbort 7.6",
        "Empty+,         7, 4, true,  PRODUCER_FENCED",
        "Empty+,         7, 4, false, PRODUCER_FENCED",
        "PrepareCommit,  7, 4, true,  already done 7.5",
        "PrepareCommit,  7, 4, false, INVALID_TXN_STATE",
        "PrepareAbort,   7, 4, false, already done 7.5",
        "PrepareAbort,   7, 4, true,  PRODUCER_FENCED",
        "PrepareAbort,   7, 5, false, finish first",
        "PrepareCommit,  7, 3, true,  PRODUCER_FENCED",
        "CompleteCommit, 7, 4, true,  already done 7.5",
        "CompleteCommit, 7, 4, false, INVALID_TXN_STATE",
        "CompleteCommit, 7, 5, true,  INVALID_TXN_STATE",
        "CompleteCommit, 7, 5, false, CompleteAbort 7.6",
        "CompleteAbort,  7, 4, false, already done 7.5",
        "CompleteAbort,  7, 4, true,  PRODUCER_FENCED",
        "CompleteAbort,  7, 5, true,  INVALID_TXN_STATE",
        "CompleteAbort,  7, 5, false, CompleteAbort 7.6",
        "CompleteAbort,  7, 3, false, PRODUCER_FENCED",
    })
    void responseToEndTransactionDependsOnStoredStateAndProducerEpoch(
            String state, long id, int epoch, boolean committed, String decision) {
        assertThat(summary(EndTransactionDecider.decide(
                        request(id, epoch, committed),
                        Optional.of(item(TransactionItemSamples.named(state))),
                        NO_NEW_PRODUCER_ID)))
                .isEqualTo(decision);
    }

    /**
     * Tests EndTxn for clients before Kafka 4.0. Ending a transaction must not change their epoch.
     *
     * <p>Columns: stored transaction state, epoch in the request, commit (true) or abort, expected decision. In the
     * last column, "7.5" means producer id 7, epoch 5.
     */
    @ParameterizedTest
    @CsvSource({
        "Ongoing,        5, true,  PrepareCommit 7.5",
        "Ongoing,        5, false, PrepareAbort 7.5",
        "Ongoing,        4, true,  PRODUCER_FENCED",
        "Ongoing,        6, false, PRODUCER_FENCED",
        "Empty,          5, true,  INVALID_TXN_STATE",
        "Empty,          5, false, INVALID_TXN_STATE",
        "PrepareCommit,  5, true,  already done 7.5",
        "PrepareCommit,  5, false, INVALID_TXN_STATE",
        "PrepareCommit,  4, true,  PRODUCER_FENCED",
        "CompleteAbort,  5, false, already done 7.5",
        "CompleteAbort,  5, true,  INVALID_TXN_STATE",
        "CompleteAbort,  4, false, PRODUCER_FENCED",
    })
    void endingATransactionKeepsTheEpochForClientsBeforeKafka4(
            String state, int epoch, boolean committed, String decision) {
        EndTransactionRequest request = new EndTransactionRequest("payments", 7, epoch, committed, false);
        assertThat(summary(EndTransactionDecider.decide(
                        request, Optional.of(item(TransactionItemSamples.named(state))), NO_NEW_PRODUCER_ID)))
                .isEqualTo(decision);
    }

    @Test
    void endTransactionWithUnknownTransactionalIdIsRejected() {
        assertThat(TransactionItemSamples.error(
                        EndTransactionDecider.decide(request(7, 5, true), Optional.empty(), NO_NEW_PRODUCER_ID)))
                .isEqualTo(KafkaError.INVALID_PRODUCER_ID_MAPPING);
    }

    @Test
    void transactionKeepsItsPartitionsAndStartTimeInPrepareCommit() {
        TransactionItem decided = written(EndTransactionDecider.decide(
                request(7, 5, true), Optional.of(item(TransactionItemSamples.ongoing())), NO_NEW_PRODUCER_ID));

        assertThat(decided.state())
                .isEqualTo(new TransactionState.Prepare(
                        TransactionItemSamples.CURRENT,
                        true,
                        TransactionItemSamples.STARTED,
                        TransactionItemSamples.ongoing().partitions()));
    }

    @ParameterizedTest
    @CsvSource({"32765, 7.32766", "32766, 900.0"})
    void endTransactionAtMaximumEpochReturnsNewProducerId(int epoch, String next) {
        EndTransactionRequest request = request(7, epoch, true);
        TransactionItem decided = written(EndTransactionDecider.decide(
                request, Optional.of(item(epoch(7, epoch), TransactionItemSamples.ongoing())), NEW_PRODUCER_ID));

        assertThat(decided.next()).hasToString(next);
        assertThat(summary(EndTransactionDecider.decide(request, Optional.of(decided), NO_NEW_PRODUCER_ID)))
                .isEqualTo("already done " + next);
        TransactionState complete = ((TransactionState.Prepare) decided.state()).complete();
        assertThat(summary(EndTransactionDecider.decide(
                        request, Optional.of(decided.with(decided.next(), complete)), NO_NEW_PRODUCER_ID)))
                .isEqualTo("already done " + next);
    }

    private static EndTransactionRequest request(long id, int epoch, boolean committed) {
        return new EndTransactionRequest("payments", id, epoch, committed);
    }
}
