package io.tidemark.server.kafka.transaction;

import io.tidemark.record.KafkaError;
import io.tidemark.record.KafkaErrorDetails;

/** Chooses the error code for a fenced producer. Old clients do not know PRODUCER_FENCED. */
final class ProducerFencedErrorConverter {
    private ProducerFencedErrorConverter() {}

    /**
     * Returns the error code, with INVALID_PRODUCER_EPOCH instead of PRODUCER_FENCED for old clients.
     *
     * @param supportsProducerFenced whether the request version supports PRODUCER_FENCED
     */
    static short code(KafkaErrorDetails refusal, boolean supportsProducerFenced) {
        return refusal.error() == KafkaError.PRODUCER_FENCED && !supportsProducerFenced
                ? KafkaError.INVALID_PRODUCER_EPOCH.code()
                : refusal.error().code();
    }
}
