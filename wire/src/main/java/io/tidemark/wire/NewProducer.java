package io.tidemark.wire;

import java.util.Optional;

/**
 * Requests a producer id and epoch, like Kafka's InitProducerId.
 *
 * @param transactionalId Absent or null for a producer without transactions.
 * @param transactionTimeoutMs A transaction that stays open for longer than this is aborted. The default is 60000.
 * @param producerId The current id of a producer that resumes after an error.
 * @param producerEpoch Required with {@code producer_id}.
 */
public record NewProducer(
        @Schema("{minLength: 1, maxLength: 512}") Optional<String> transactionalId,
        @Schema("format: int32") Optional<Integer> transactionTimeoutMs,
        Optional<Long> producerId,
        @Range(min = Short.MIN_VALUE, max = Short.MAX_VALUE) Optional<Integer> producerEpoch)
        implements Request {}
