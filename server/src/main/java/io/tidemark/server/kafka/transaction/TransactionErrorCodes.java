package io.tidemark.server.kafka.transaction;

import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.server.kafka.network.RetriedErrors;
import org.apache.kafka.common.protocol.ApiKeys;

/** Chooses the error code for a request that changes a transaction. Old clients do not know PRODUCER_FENCED. */
final class TransactionErrorCodes {
    private TransactionErrorCodes() {}

    /**
     * Returns the error code. A wrong epoch gives PRODUCER_FENCED, or INVALID_PRODUCER_EPOCH for old clients.
     *
     * @param supportsProducerFenced whether the request version supports PRODUCER_FENCED
     */
    static short code(ApiKeys api, ResultOrError<?> result, boolean supportsProducerFenced) {
        if (!(result instanceof ResultOrError.Failure<?> refused)) {
            return KafkaError.NONE.code();
        }
        KafkaError error = refused.details().error();
        if (error != KafkaError.PRODUCER_FENCED && error != KafkaError.INVALID_PRODUCER_EPOCH) {
            return RetriedErrors.replacingStorageError(api, error.code()).code();
        }
        return supportsProducerFenced ? KafkaError.PRODUCER_FENCED.code() : KafkaError.INVALID_PRODUCER_EPOCH.code();
    }
}
