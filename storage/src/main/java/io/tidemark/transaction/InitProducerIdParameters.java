package io.tidemark.transaction;

import io.tidemark.common.RequestDeadline;
import java.time.Duration;
import java.util.Optional;

/**
 * Request for a producer id and epoch: Kafka's InitProducerId.
 *
 * @param transactionalId empty for an idempotent producer without transactions
 * @param timeout how long a transaction may stay open; ignored without a transactional id
 * @param producerId current id of a producer that continues after an error (KIP-360); empty for a new producer
 * @param producerEpoch current epoch of this producer; empty for a new producer
 * @param deadline after this deadline, the request does not change the stored transaction state
 */
public record InitProducerIdParameters(
        Optional<String> transactionalId,
        Duration timeout,
        Optional<Long> producerId,
        Optional<Integer> producerEpoch,
        RequestDeadline deadline) {

    /** Creates a request without a deadline. */
    public InitProducerIdParameters(
            Optional<String> transactionalId,
            Duration timeout,
            Optional<Long> producerId,
            Optional<Integer> producerEpoch) {
        this(transactionalId, timeout, producerId, producerEpoch, RequestDeadline.NONE);
    }

    /** Returns the request of a new producer, which has no producer id yet. */
    public static InitProducerIdParameters begin(Optional<String> transactionalId, Duration timeout) {
        return new InitProducerIdParameters(transactionalId, timeout, Optional.empty(), Optional.empty());
    }
}
