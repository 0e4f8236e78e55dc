package io.tidemark.transaction;

import io.tidemark.layout.TransactionItem;
import io.tidemark.record.KafkaError;
import io.tidemark.record.KafkaErrorDetails;

/**
 * The transaction coordinator's decision on how a request changes a {@link TransactionItem}. See
 * {@link EndTransactionRules} for an example.
 */
sealed interface TransactionUpdateDecision {

    /** Replace the stored item of the transactional id with this item. */
    record WriteState(TransactionItem item) implements TransactionUpdateDecision {}

    /** Change nothing, because the item already has the requested state. */
    record AlreadyDone(TransactionItem item) implements TransactionUpdateDecision {}

    /** Write the missing commit or abort markers of the previous transaction, and then evaluate the request again. */
    record FinishFirst(TransactionItem item) implements TransactionUpdateDecision {}

    /** Change nothing, and answer the request with this error. */
    record RejectRequest(KafkaErrorDetails details) implements TransactionUpdateDecision {}

    static TransactionUpdateDecision refused(KafkaError error, String message) {
        return new RejectRequest(new KafkaErrorDetails(error, message));
    }

    static TransactionUpdateDecision unknownProducer(String transactionalId, long producerId) {
        return refused(
                KafkaError.INVALID_PRODUCER_ID_MAPPING,
                "The transactional id \"" + transactionalId + "\" does not have the producer id " + producerId
                        + ". Get the current one with InitProducerId.");
    }
}
