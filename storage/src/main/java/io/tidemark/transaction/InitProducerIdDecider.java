package io.tidemark.transaction;

import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.layout.TransactionItem;
import io.tidemark.layout.TransactionState;
import io.tidemark.producer.ProducerEpoch;
import io.tidemark.producer.ProducerIds;
import io.tidemark.producer.TransactionalId;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Decides how to answer an InitProducerId request, and how to change the item of the transactional id. Does no I/O.
 *
 * <p>Source in Kafka: {@code kafka.coordinator.transaction.TransactionCoordinator.prepareInitProducerIdTransit}.
 */
final class InitProducerIdDecider {
    private InitProducerIdDecider() {}

    /**
     * Returns an error if an InitProducerId request has an invalid value. Checks only the request itself, not the
     * stored state of its transactional id.
     *
     * @param maxTimeout longest timeout that a producer can request for its transactions
     */
    static Optional<KafkaErrorDetails> validate(InitProducerIdParameters request, Duration maxTimeout) {
        if (request.producerId().isPresent() != request.producerEpoch().isPresent()) {
            return Optional.of(new KafkaErrorDetails(
                    KafkaError.INVALID_REQUEST, "Specify both a producer id and a producer epoch, or neither."));
        }
        Duration timeout = request.timeout();
        if (request.transactionalId().isPresent()
                && (timeout.isNegative() || timeout.isZero() || timeout.compareTo(maxTimeout) > 0)) {
            return Optional.of(new KafkaErrorDetails(
                    KafkaError.INVALID_TRANSACTION_TIMEOUT,
                    "The transaction timeout is " + timeout.toMillis() + " ms, but must be from 1 to "
                            + maxTimeout.toMillis() + " ms."));
        }
        return Optional.empty();
    }

    /**
     * Decides which epoch the producer gets.
     *
     * <p>If the producer's last transaction is still open, the decision is to abort the transaction. The producer must
     * then retry its request to get an epoch.
     *
     * @param newProducerId supplies a new producer id if one is needed
     */
    static TransactionCoordinatorDecision decide(
            TransactionalId id,
            InitProducerIdParameters request,
            Optional<TransactionItem> stored,
            LongSupplier newProducerId,
            Instant now) {
        if (stored.isEmpty()) {
            ProducerEpoch first = new ProducerEpoch(newProducerId.getAsLong(), (short) 0);
            TransactionState empty = new TransactionState.Empty(Optional.empty());
            return new TransactionCoordinatorDecision.WriteState(
                    new TransactionItem(id, first, 0, request.timeout(), empty, now, 0));
        }
        TransactionItem item = stored.get();
        if (item.state() instanceof TransactionState.Prepare) {
            return new TransactionCoordinatorDecision.FinishFirst(item);
        }
        Optional<ProducerEpoch> previous = previousEpoch(item.state());
        boolean continues = request.producerId().isPresent();
        boolean sentCurrent = continues && isFrom(request, item.next());
        boolean sentPrevious =
                continues && previous.filter(epoch -> isFrom(request, epoch)).isPresent();
        if (continues && !sentCurrent && !sentPrevious) {
            return TransactionCoordinatorDecision.refused(
                    KafkaError.PRODUCER_FENCED,
                    "A newer producer with the transactional id \"" + id + "\" has started, or the id has expired.");
        }
        if (item.state() instanceof TransactionState.Ongoing open) {
            return new TransactionCoordinatorDecision.WriteState(
                    EndTransactionDecider.end(item, open, false, item.next().next(newProducerId)));
        }
        TransactionItem withTimeout = new TransactionItem(
                id, item.next(), item.number(), request.timeout(), item.state(), item.changedAt(), item.revision());
        if (sentPrevious && !sentCurrent) {
            return new TransactionCoordinatorDecision.WriteState(
                    withTimeout.with(item.next(), new TransactionState.Empty(previous)));
        }
        Optional<ProducerEpoch> sent = continues ? Optional.of(item.next()) : Optional.empty();
        return new TransactionCoordinatorDecision.WriteState(
                withTimeout.with(item.next().next(newProducerId), new TransactionState.Empty(sent)));
    }

    /** Gives the producer a new id if the stored one is a counted one, which anybody can guess. */
    static TransactionCoordinatorDecision withSecretId(
            TransactionCoordinatorDecision decision, LongSupplier secretIds) {
        return decision instanceof TransactionCoordinatorDecision.WriteState write
                        && write.item().state() instanceof TransactionState.Empty empty
                        && !ProducerIds.isSecret(write.item().next().producerId())
                ? new TransactionCoordinatorDecision.WriteState(
                        write.item().with(new ProducerEpoch(secretIds.getAsLong(), (short) 0), empty))
                : decision;
    }

    /**
     * Returns the producer's previous epoch, if known. The producer still sends that epoch if the response with its new
     * epoch was lost.
     */
    private static Optional<ProducerEpoch> previousEpoch(TransactionState state) {
        return switch (state) {
            case TransactionState.Empty empty -> empty.before();
            case TransactionState.Complete complete -> Optional.of(complete.transaction());
            case TransactionState.Ongoing _, TransactionState.Prepare _ -> Optional.empty();
        };
    }

    private static boolean isFrom(InitProducerIdParameters request, ProducerEpoch epoch) {
        return request.producerId().equals(Optional.of(epoch.producerId()))
                && request.producerEpoch().equals(Optional.of((int) epoch.epoch()));
    }
}
