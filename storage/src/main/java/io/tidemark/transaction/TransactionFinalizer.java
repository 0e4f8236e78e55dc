package io.tidemark.transaction;

import io.tidemark.layout.PartitionInTransaction;
import io.tidemark.layout.TransactionItem;
import io.tidemark.layout.TransactionState;
import io.tidemark.partition.ParallelTaskRunner;
import io.tidemark.producer.ProducerAndTransactionNumber;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.RuntimeEnvironment;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes a transaction after the decision to commit or abort: writes the marker in each partition, and then stores
 * the final state. This is idempotent, and any process can do it at any time. Thread-safe.
 */
final class TransactionFinalizer {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionFinalizer.class);

    private static final Comparator<PartitionInTransaction> BY_NAME_AND_NUMBER = Comparator.comparing(
                    (PartitionInTransaction added) -> added.topic().value())
            .thenComparing(added -> added.partition().partition());

    private final TransactionStateStore store;
    private final TransactionMarkerWriter markers;
    private final RuntimeEnvironment environment;

    TransactionFinalizer(TransactionStateStore store, TransactionMarkerWriter markers, RuntimeEnvironment environment) {
        this.store = store;
        this.markers = markers;
        this.environment = environment;
    }

    /**
     * Writes the markers of a transaction, and stores that the transaction is complete.
     *
     * @param item the item with the decision to commit or abort, in state {@link TransactionState.Prepare}
     * @return the item as it is stored now; empty if another process has deleted it
     * @throws RuntimeException if the transaction has not ended in every partition; call this method again
     */
    Optional<TransactionItem> finish(TransactionItem item) {
        TransactionState.Prepare prepare = (TransactionState.Prepare) item.state();
        // sort the partitions, so that simulation tests with the same random seed have the same result
        List<PartitionInTransaction> partitions =
                prepare.partitions().stream().sorted(BY_NAME_AND_NUMBER).toList();
        ProducerAndTransactionNumber transaction =
                new ProducerAndTransactionNumber(prepare.transaction(), item.number());
        boolean newEpoch = !item.next().equals(prepare.transaction());
        List<Boolean> ended = ParallelTaskRunner.map(environment.executor(), partitions, added -> {
            markers.end(added.topic(), added.partition(), transaction, prepare.committed(), newEpoch);
            return true;
        });
        LOG.debug("transaction ended, transactionalId={} partitions={}", item.id(), ended.size());
        ConditionalWriteResult<TransactionItem> outcome =
                store.replace(Optional.of(item), item.with(item.next(), prepare.complete()));
        if (outcome instanceof ConditionalWriteResult.Applied<TransactionItem> applied) {
            return Optional.of(applied.item());
        }
        return ((ConditionalWriteResult.ConditionFailed<TransactionItem>) outcome).current();
    }

    /** Completes a transaction like {@link #finish}, but returns empty instead of throwing an exception. */
    Optional<TransactionItem> tryToFinish(TransactionItem item) {
        try {
            return finish(item);
        } catch (RuntimeException e) {
            LOG.warn("some markers of a transaction are not written yet, transactionalId={}", item.id(), e);
            return Optional.empty();
        }
    }
}
