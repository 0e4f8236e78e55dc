package io.tidemark.transaction;

import io.tidemark.common.KafkaError;
import io.tidemark.layout.TransactionItem;
import io.tidemark.layout.TransactionState;
import io.tidemark.producer.ProducerEpoch;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Decides the response to an EndTxn request, and the new state of the transactional id. Does no I/O.
 *
 * <p>Clients before Kafka 4.0 keep their epoch when a transaction ends. They get a new epoch only from InitProducerId,
 * or after a timeout.
 *
 * <p>Source in Kafka: {@code kafka.coordinator.transaction.TransactionCoordinator.endTransaction}. One difference: a
 * retry that arrives while the markers are being written gets the normal response. Kafka returns
 * CONCURRENT_TRANSACTIONS.
 */
final class EndTransactionDecider {
    private EndTransactionDecider() {}

    /**
     * Decides whether to end the transaction, reject the request, or answer it as a retry.
     *
     * @param newProducerId supplies a new producer id when the 16-bit epoch of the current id cannot grow any more
     */
    static TransactionCoordinatorDecision decide(
            EndTransactionRequest request, Optional<TransactionItem> stored, LongSupplier newProducerId) {
        if (stored.isEmpty()) {
            return TransactionCoordinatorDecision.unknownProducer(request.transactionalId(), request.producerId());
        }
        TransactionItem item = stored.get();
        Optional<Ended> ended = ended(item.state());
        boolean isRetry = request.newEpoch()
                && !isFrom(request, item.next())
                && ended.filter(last -> isFrom(request, last.transaction())).isPresent();
        if (isRetry) {
            return decideEnded(request, item, ended.get().committed());
        }
        if (request.producerId() != item.next().producerId()) {
            return TransactionCoordinatorDecision.unknownProducer(request.transactionalId(), request.producerId());
        }
        if (!isFrom(request, item.next())) {
            return TransactionCoordinatorDecision.refused(
                    KafkaError.PRODUCER_FENCED,
                    "Producer " + request.producerId() + " sent epoch " + request.producerEpoch()
                            + ", which is not its current one. Its transaction was aborted after its timeout, or a newer instance of this producer"
                            + " is active.");
        }
        if (item.state() instanceof TransactionState.Ongoing open) {
            ProducerEpoch next = request.newEpoch() ? item.next().next(newProducerId) : item.next();
            return new TransactionCoordinatorDecision.WriteState(end(item, open, request.committed(), next));
        }
        if (!request.newEpoch() && ended.isPresent()) {
            return decideEnded(request, item, ended.get().committed());
        }
        if (item.state() instanceof TransactionState.Prepare) {
            return new TransactionCoordinatorDecision.FinishFirst(item);
        }
        if (request.committed() || !request.newEpoch()) {
            return TransactionCoordinatorDecision.refused(
                    KafkaError.INVALID_TXN_STATE, "There is no open transaction to end.");
        }
        return new TransactionCoordinatorDecision.WriteState(
                item.with(item.next().next(newProducerId), new TransactionState.Complete(item.next(), false)));
    }

    /** A transaction for which the decision to commit or abort is already stored. */
    private record Ended(ProducerEpoch transaction, boolean committed) {}

    private static Optional<Ended> ended(TransactionState state) {
        return switch (state) {
            case TransactionState.Prepare prepare -> Optional.of(new Ended(prepare.transaction(), prepare.committed()));
            case TransactionState.Complete complete ->
                Optional.of(new Ended(complete.transaction(), complete.committed()));
            case TransactionState.Empty _, TransactionState.Ongoing _ -> Optional.empty();
        };
    }

    /**
     * Returns the new state of a transactional id whose open transaction is ending: PrepareCommit or PrepareAbort.
     *
     * @param next the producer id and epoch for the next transaction
     */
    static TransactionItem end(
            TransactionItem item, TransactionState.Ongoing open, boolean committed, ProducerEpoch next) {
        return item.with(next, open.decided(item.next(), committed));
    }

    private static boolean isFrom(EndTransactionRequest request, ProducerEpoch epoch) {
        return request.producerId() == epoch.producerId() && request.producerEpoch() == epoch.epoch();
    }

    /**
     * Handles EndTxn for a transaction that has already ended: either the request is a retry, or the transaction timed
     * out and was aborted.
     */
    private static TransactionCoordinatorDecision decideEnded(
            EndTransactionRequest request, TransactionItem item, boolean committed) {
        if (request.committed() == committed) {
            return new TransactionCoordinatorDecision.AlreadyDone(item);
        }
        if (committed) {
            return TransactionCoordinatorDecision.refused(
                    KafkaError.INVALID_TXN_STATE, "The transaction was already committed and cannot be aborted.");
        }
        // After a timeout, Kafka Streams recovers from PRODUCER_FENCED, but not from INVALID_TXN_STATE.
        return TransactionCoordinatorDecision.refused(
                request.newEpoch() ? KafkaError.PRODUCER_FENCED : KafkaError.INVALID_TXN_STATE,
                "The transaction was already aborted, by this producer or after its timeout, and cannot be"
                        + " committed.");
    }
}
