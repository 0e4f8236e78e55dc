package io.tidemark.transaction;

import static io.tidemark.transaction.TransactionItemSamples.ID;
import static io.tidemark.transaction.TransactionItemSamples.NOW;
import static io.tidemark.transaction.TransactionItemSamples.P0;
import static io.tidemark.transaction.TransactionItemSamples.P1;
import static io.tidemark.transaction.TransactionItemSamples.epoch;
import static io.tidemark.transaction.TransactionItemSamples.item;
import static io.tidemark.transaction.TransactionItemSamples.summary;
import static io.tidemark.transaction.TransactionItemSamples.written;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.KafkaError;
import io.tidemark.layout.PartitionInTransaction;
import io.tidemark.layout.TransactionState;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AddToTransactionDeciderTest {
    @ParameterizedTest
    @CsvSource({
        "Empty,          7, 5, Ongoing 7.5",
        "Empty+,         7, 5, Ongoing 7.5",
        "Ongoing,        7, 5, Ongoing 7.5",
        "CompleteCommit, 7, 5, Ongoing 7.5",
        "CompleteAbort,  7, 5, Ongoing 7.5",
        "PrepareCommit,  7, 5, finish first",
        "PrepareAbort,   7, 5, finish first",
        "PrepareCommit,  7, 4, INVALID_PRODUCER_EPOCH",
        "Empty+,         7, 4, INVALID_PRODUCER_EPOCH",
        "Ongoing,        7, 6, INVALID_PRODUCER_EPOCH",
        "Ongoing,        8, 5, INVALID_PRODUCER_ID_MAPPING",
        "Empty,          8, 0, INVALID_PRODUCER_ID_MAPPING",
    })
    void onlyProducerWithCurrentEpochMayAddPartitions(String state, long id, int epoch, String decision) {
        assertThat(summary(AddToTransactionDecider.decide(
                        ID, epoch(id, epoch), Set.of(P1), Optional.of(item(TransactionItemSamples.named(state))), NOW)))
                .isEqualTo(decision);
    }

    @Test
    void addingPartitionsForUnknownTransactionalIdIsRefused() {
        assertThat(TransactionItemSamples.error(
                        AddToTransactionDecider.decide(ID, epoch(7, 0), Set.of(P0), Optional.empty(), NOW)))
                .isEqualTo(KafkaError.INVALID_PRODUCER_ID_MAPPING);
    }

    @Test
    void addingFirstPartitionsOpensATransaction() {
        TransactionCoordinatorDecision decision = AddToTransactionDecider.decide(
                ID,
                TransactionItemSamples.CURRENT,
                Set.of(P0, P1),
                Optional.of(item(TransactionItemSamples.complete(true))),
                NOW);

        assertThat(written(decision).state()).isEqualTo(new TransactionState.Ongoing(NOW, Set.of(P0, P1)));
        assertThat(written(decision).number())
                .as("number of the new transaction: one more than before")
                .isEqualTo(41);
    }

    @ParameterizedTest
    @CsvSource({
        "Ongoing,        7, 5, 0, already done 7.5",
        "Ongoing,        7, 5, 1, INVALID_TXN_STATE",
        "Empty,          7, 5, 0, INVALID_TXN_STATE",
        "PrepareCommit,  7, 5, 0, INVALID_TXN_STATE",
        "CompleteAbort,  7, 5, 0, INVALID_TXN_STATE",
        "Ongoing,        7, 4, 0, INVALID_PRODUCER_EPOCH",
        "Ongoing,        8, 5, 0, INVALID_PRODUCER_ID_MAPPING",
    })
    void olderClientCanWriteOnlyToPartitionsOfItsOpenTransaction(
            String state, long id, int epoch, int partition, String decision) {
        assertThat(summary(AddToTransactionDecider.verify(
                        ID,
                        epoch(id, epoch),
                        Set.of(TransactionItemSamples.partition(partition)),
                        Optional.of(item(TransactionItemSamples.named(state))))))
                .isEqualTo(decision);
    }

    @Test
    void addingPartitionsKeepsTheStartTimeOfTheTransaction() {
        TransactionCoordinatorDecision decision = AddToTransactionDecider.decide(
                ID,
                TransactionItemSamples.CURRENT,
                Set.of(P0, P1),
                Optional.of(item(TransactionItemSamples.ongoing())),
                NOW);

        assertThat(written(decision).state())
                .isEqualTo(new TransactionState.Ongoing(TransactionItemSamples.STARTED, Set.of(P0, P1)));
    }

    @Test
    void addingPartitionsAgainDoesNotChangeTheTransaction() {
        assertThat(summary(AddToTransactionDecider.decide(
                        ID,
                        TransactionItemSamples.CURRENT,
                        Set.of(P0),
                        Optional.of(item(TransactionItemSamples.ongoing())),
                        NOW)))
                .isEqualTo("already done 7.5");
    }

    @ParameterizedTest
    @CsvSource({"998, Ongoing 7.5", "999, Ongoing 7.5", "1000, POLICY_VIOLATION"})
    void transactionWithMoreThan1000PartitionsIsRefused(int more, String decision) {
        Set<PartitionInTransaction> partitions = IntStream.rangeClosed(1, more)
                .mapToObj(TransactionItemSamples::partition)
                .collect(Collectors.toSet());

        assertThat(summary(AddToTransactionDecider.decide(
                        ID,
                        TransactionItemSamples.CURRENT,
                        partitions,
                        Optional.of(item(TransactionItemSamples.ongoing())),
                        NOW)))
                .isEqualTo(decision);
    }
}
