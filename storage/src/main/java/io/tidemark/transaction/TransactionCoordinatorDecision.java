package io.tidemark.transaction;

import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.layout.TransactionItem;

/**
 * What the transaction coordinator must do for a request such as EndTxn. For example, it must store a new transaction
 * state, or reject the request.
 */
sealed interface TransactionCoordinatorDecision {

    /** Replace the stored item of the transactional id with this item. */
    record WriteState(TransactionItem item) implements TransactionCoordinatorDecision {}

    /** Change nothing, because the transaction is already in the requested state. */
    record AlreadyDone(TransactionItem item) implements TransactionCoordinatorDecision {}

    /** Write the missing commit or abort markers of the previous transaction, and then evaluate the request again. */
    record FinishFirst(TransactionItem item) implements TransactionCoordinatorDecision {}

    /** Change nothing, and answer the request with this error. */
    record RejectRequest(KafkaErrorDetails details) implements TransactionCoordinatorDecision {}

    static TransactionCoordinatorDecision refused(KafkaError error, String message) {
        return new RejectRequest(new KafkaErrorDetails(error, message));
    }

    static TransactionCoordinatorDecision unknownProducer(String transactionalId, long producerId) {
        return refused(
                KafkaError.INVALID_PRODUCER_ID_MAPPING,
                "The transactional id \"" + transactionalId + "\" does not have the producer id " + producerId
                        + ". Get the current one with InitProducerId (over HTTP: POST /producers).");
    }
}
