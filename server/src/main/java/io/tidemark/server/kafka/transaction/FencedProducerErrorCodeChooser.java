package io.tidemark.server.kafka.transaction;

import io.tidemark.record.KafkaError;
import io.tidemark.record.KafkaErrorDetails;

/** Chooses the error code for a fenced producer. Old clients do not know PRODUCER_FENCED. */
final class FencedProducerErrorCodeChooser {
    private FencedProducerErrorCodeChooser() {}

    /**
     * Returns the error code. A wrong epoch gives PRODUCER_FENCED, or INVALID_PRODUCER_EPOCH for old clients.
     *
     * @param supportsProducerFenced whether the request version supports PRODUCER_FENCED
     */
    static short code(KafkaErrorDetails refusal, boolean supportsProducerFenced) {
        KafkaError error = refusal.error();
        if (error != KafkaError.PRODUCER_FENCED && error != KafkaError.INVALID_PRODUCER_EPOCH) {
            return error.code();
        }
        return supportsProducerFenced ? KafkaError.PRODUCER_FENCED.code() : KafkaError.INVALID_PRODUCER_EPOCH.code();
    }
}
