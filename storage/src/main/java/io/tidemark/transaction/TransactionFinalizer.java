package io.tidemark.transaction;

import io.tidemark.concurrent.ParallelTaskRunner;
import io.tidemark.layout.PartitionInTransaction;
import io.tidemark.layout.TransactionItem;
import io.tidemark.layout.TransactionState;
import io.tidemark.producer.ProducerAndTransactionNumber;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.topic.PartitionId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes a transaction after the decision to commit or abort: writes the marker in each partition, and then stores
 * the final state. This is idempotent, and any process can do it at any time. Thread-safe.
 */
final class TransactionFinalizer {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionFinalizer.class);

    /** Partitions are sorted, so that simulations with the same seed have the same result. */
    private static final Comparator<PartitionInTransaction> BY_NAME_AND_NUMBER = Comparator.comparing(
                    (PartitionInTransaction added) -> added.topic().value())
            .thenComparingInt(added -> added.partition().partition())
            .thenComparing(added -> added.partition().topic().value());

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
        return finish(item, Set.of());
    }

    private Optional<TransactionItem> finish(TransactionItem item, Set<PartitionId> written) {
        TransactionState.Prepare prepare = (TransactionState.Prepare) item.state();
        List<PartitionInTransaction> partitions = prepare.partitions().stream()
                .filter(added -> !written.contains(added.partition()))
                .sorted(BY_NAME_AND_NUMBER)
                .toList();
        ProducerAndTransactionNumber transaction = transactionOf(item);
        boolean newEpoch = !item.next().equals(prepare.transaction());
        List<Boolean> ended = ParallelTaskRunner.map(environment.executor(), partitions, added -> {
            markers.end(added.topic(), added.partition(), transaction, prepare.committed(), newEpoch);
            return true;
        });
        LOG.debug("transaction ended, transactionalId={} partitions={}", item.id(), ended.size());
        return switch (store.replace(Optional.of(item), item.with(item.next(), prepare.complete()))) {
            case ConditionalWriteResult.Applied(var stored) -> Optional.of(stored);
            case ConditionalWriteResult.ConditionFailed(var current) -> current;
        };
    }

    private static ProducerAndTransactionNumber transactionOf(TransactionItem item) {
        return new ProducerAndTransactionNumber(((TransactionState.Prepare) item.state()).transaction(), item.number());
    }

    /**
     * Tries to write the markers of these transactions with one update for each partition. Each of them must be decided
     * as committed, with a new epoch for its producer.
     *
     * @return for each transaction, the partitions that certainly have its marker now
     */
    Map<TransactionItem, Set<PartitionId>> writeSharedMarkers(List<TransactionItem> items) {
        Map<PartitionInTransaction, List<ProducerAndTransactionNumber>> byPartition = new TreeMap<>(BY_NAME_AND_NUMBER);
        Map<ProducerAndTransactionNumber, Set<PartitionId>> written = new HashMap<>();
        for (TransactionItem item : items) {
            written.put(transactionOf(item), ConcurrentHashMap.newKeySet());
            for (PartitionInTransaction added : ((TransactionState.Prepare) item.state()).partitions()) {
                byPartition.computeIfAbsent(added, _ -> new ArrayList<>()).add(transactionOf(item));
            }
        }
        ParallelTaskRunner.map(environment.executor(), List.copyOf(byPartition.entrySet()), entry -> {
            PartitionInTransaction added = entry.getKey();
            markers.tryToCommitTogether(added.topic(), added.partition(), entry.getValue())
                    .forEach(ended -> Objects.requireNonNull(written.get(ended)).add(added.partition()));
            return true;
        });
        return items.stream()
                .distinct()
                .collect(Collectors.toMap(
                        item -> item, item -> Objects.requireNonNull(written.get(transactionOf(item)))));
    }

    /**
     * Completes a transaction like {@link #finish}, but returns empty instead of throwing an exception.
     *
     * @param written the partitions that have their marker already
     */
    Optional<TransactionItem> tryToFinish(TransactionItem item, Set<PartitionId> written) {
        try {
            return finish(item, written);
        } catch (RuntimeException e) {
            LOG.warn("some markers of a transaction are not written yet, transactionalId={}", item.id(), e);
            return Optional.empty();
        }
    }
}
