package io.tidemark.server.kafka.transaction;

import io.tidemark.record.KafkaError;
import io.tidemark.record.KafkaErrorDetails;

/** Chooses the error code for a producer that a newer one has replaced. Old clients do not know PRODUCER_FENCED. */
final class FencedErrorConverter {
    private FencedErrorConverter() {}

    /** @param isKnown whether clients that send this version of the request know PRODUCER_FENCED */
    static short code(KafkaErrorDetails refusal, boolean isKnown) {
        return refusal.error() == KafkaError.PRODUCER_FENCED && !isKnown
                ? KafkaError.INVALID_PRODUCER_EPOCH.code()
                : refusal.error().code();
    }
}
