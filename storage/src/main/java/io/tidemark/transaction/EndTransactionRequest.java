package io.tidemark.transaction;

/**
 * Request to commit or abort a transaction: Kafka's EndTxn. The values come from the client and are not
 * checked yet.
 *
 * @param committed true to commit, false to abort
 * @param newEpoch whether the producer gets a new epoch for its next transaction. False for clients before Kafka 4.0,
 *     which send EndTxn below version 5 and keep their epoch.
 */
public record EndTransactionRequest(
        String transactionalId, long producerId, int producerEpoch, boolean committed, boolean newEpoch) {

    /** Creates a request that also bumps the producer epoch, as clients since Kafka 4.0 expect. */
    public EndTransactionRequest(String transactionalId, long producerId, int producerEpoch, boolean committed) {
        this(transactionalId, producerId, producerEpoch, committed, true);
    }
}
