package io.tidemark.transaction;

import io.tidemark.layout.TransactionItem;
import io.tidemark.producer.ProducerEpoch;

/**
 * Response to an EndTxn request. The decision to commit or abort is durable and does not change.
 *
 * @param state Kafka's name of the transaction's state, for example {@code CompleteCommit}. A {@code Prepare...} state
 *     means that maintenance will write the missing markers.
 * @param next producer id and epoch for the next transaction; its sequence numbers start at 0
 */
public record EndTransactionResult(String state, ProducerEpoch next) {
    static EndTransactionResult of(TransactionItem item) {
        return new EndTransactionResult(item.state().text(), item.next());
    }
}
