package io.tidemark.produce;

import io.tidemark.common.ResultOrError;
import io.tidemark.partition.PartitionErrorConverter;
import io.tidemark.producer.ProducerAndTransactionNumber;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Ties the batches of clients before Kafka 4.0 to the transaction that is open when they arrive. These clients keep
 * their epoch. So a batch that waits for the commit interval could otherwise join the next transaction.
 *
 * <p>Asks the coordinator once for each producer. So use an instance only for requests that arrived before it was
 * created. Used by one thread.
 */
final class TransactionBinder {
    private final TransactionPartitionAdder coordinator;
    private final Map<List<Object>, ResultOrError<ProducerAndTransactionNumber>> open = new HashMap<>();

    TransactionBinder(TransactionPartitionAdder coordinator) {
        this.coordinator = coordinator;
    }

    /** Returns false if a batch has no open transaction. Such a batch must be judged at once, and not wait. */
    boolean bind(List<PendingBatch> batches) {
        boolean allBound = true;
        for (PendingBatch batch : batches) {
            if (batch.content().transactional() && !batch.addsPartitions()) {
                allBound &= open.computeIfAbsent(batch.transactionKey(), _ -> openTransaction(batch))
                                instanceof ResultOrError.Success<ProducerAndTransactionNumber> found
                        && batch.tryBindTo(found.value(), /* isCurrent= */ true);
            }
        }
        return allBound;
    }

    private ResultOrError<ProducerAndTransactionNumber> openTransaction(PendingBatch batch) {
        return PartitionErrorConverter.guard(
                batch.name(),
                () -> coordinator.add(
                        batch.transactionalId().orElseThrow(), batch.producerEpoch(), List.of(), /* adds= */ false));
    }
}
