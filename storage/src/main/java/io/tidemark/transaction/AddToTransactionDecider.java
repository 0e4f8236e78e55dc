package io.tidemark.transaction;

import io.tidemark.common.KafkaError;
import io.tidemark.layout.PartitionInTransaction;
import io.tidemark.layout.TransactionItem;
import io.tidemark.layout.TransactionState;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.producer.TransactionalId;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether a producer may add partitions to its transaction. Does no I/O.
 *
 * <p>Source in Kafka: {@code kafka.coordinator.transaction.TransactionCoordinator.handleAddPartitionsToTransaction}.
 */
final class AddToTransactionDecider {
    /** Maximum number of partitions of a transaction. This limits the size of the item that stores the transaction. */
    static final int MAX_PARTITIONS = 1_000;

    private AddToTransactionDecider() {}

    /**
     * Decides whether the producer may add these partitions to its transaction. If no transaction is open, begins a new
     * one.
     */
    static TransactionCoordinatorDecision decide(
            TransactionalId id,
            ProducerEpoch producer,
            Set<PartitionInTransaction> partitions,
            Optional<TransactionItem> stored,
            Instant now) {
        Optional<TransactionCoordinatorDecision> refused = checkProducer(id, producer, stored);
        if (refused.isPresent()) {
            return refused.get();
        }
        TransactionItem item = stored.orElseThrow();
        if (item.state() instanceof TransactionState.Prepare) {
            return new TransactionCoordinatorDecision.FinishFirst(item);
        }
        TransactionState.Ongoing extended = ongoing(item.state(), now).with(partitions);
        if (extended.equals(item.state())) {
            return new TransactionCoordinatorDecision.AlreadyDone(item);
        }
        if (extended.partitions().size() > MAX_PARTITIONS) {
            return TransactionCoordinatorDecision.refused(
                    KafkaError.POLICY_VIOLATION,
                    "A transaction can write to at most " + MAX_PARTITIONS + " partitions.");
        }
        boolean isOpen = item.state() instanceof TransactionState.Ongoing;
        return new TransactionCoordinatorDecision.WriteState(
                isOpen ? item.with(item.next(), extended) : item.withNext(extended));
    }

    /**
     * Checks that the open transaction already contains these partitions. Clients before Kafka 4.0 must add them with
     * AddPartitionsToTxn before they write. Without this check, a delayed batch from a finished transaction could open
     * a new transaction.
     */
    static TransactionCoordinatorDecision verify(
            TransactionalId id,
            ProducerEpoch producer,
            Set<PartitionInTransaction> partitions,
            Optional<TransactionItem> stored) {
        Optional<TransactionCoordinatorDecision> refused = checkProducer(id, producer, stored);
        if (refused.isPresent()) {
            return refused.get();
        }
        TransactionItem item = stored.orElseThrow();
        if (item.state() instanceof TransactionState.Ongoing open
                && open.partitions().containsAll(partitions)) {
            return new TransactionCoordinatorDecision.AlreadyDone(item);
        }
        return TransactionCoordinatorDecision.refused(
                KafkaError.INVALID_TXN_STATE,
                "The partition is not in an open transaction of this producer. Add it with AddPartitionsToTxn.");
    }

    private static Optional<TransactionCoordinatorDecision> checkProducer(
            TransactionalId id, ProducerEpoch producer, Optional<TransactionItem> stored) {
        if (stored.isEmpty() || stored.get().next().producerId() != producer.producerId()) {
            return Optional.of(TransactionCoordinatorDecision.unknownProducer(id.value(), producer.producerId()));
        }
        ProducerEpoch current = stored.get().next();
        if (current.equals(producer)) {
            return Optional.empty();
        }
        return Optional.of(
                TransactionCoordinatorDecision.refused(
                        KafkaError.INVALID_PRODUCER_EPOCH,
                        "Producer " + producer.producerId() + " sent epoch " + producer.epoch()
                                + ", which is not its current one. Its transaction has ended, or a newer instance of this producer is active."));
    }

    /** Returns the open transaction of the producer. If none is open, returns a new transaction without partitions. */
    private static TransactionState.Ongoing ongoing(TransactionState state, Instant now) {
        if (state instanceof TransactionState.Ongoing ongoing) {
            return ongoing;
        }
        return new TransactionState.Ongoing(now.truncatedTo(ChronoUnit.MILLIS), Set.of());
    }
}
