package io.tidemark.transaction;

import io.tidemark.common.RequestDeadline;

/**
 * Request to commit or abort a transaction: Kafka's EndTxn. The values come from the client and are not
 * checked yet.
 *
 * @param committed true to commit, false to abort
 * @param newEpoch whether the producer gets a new epoch for its next transaction. False for clients before Kafka 4.0,
 *     which send EndTxn below version 5 and keep their epoch.
 * @param deadline after this deadline, the request has no effect
 */
public record EndTransactionRequest(
        String transactionalId,
        long producerId,
        int producerEpoch,
        boolean committed,
        boolean newEpoch,
        RequestDeadline deadline) {

    /** Creates a request without a deadline. */
    public EndTransactionRequest(
            String transactionalId, long producerId, int producerEpoch, boolean committed, boolean newEpoch) {
        this(transactionalId, producerId, producerEpoch, committed, newEpoch, RequestDeadline.NONE);
    }

    /** Creates a request that also bumps the producer epoch, as clients since Kafka 4.0 expect. */
    public EndTransactionRequest(String transactionalId, long producerId, int producerEpoch, boolean committed) {
        this(transactionalId, producerId, producerEpoch, committed, true);
    }
}
