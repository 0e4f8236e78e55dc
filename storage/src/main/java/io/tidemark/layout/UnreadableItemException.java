package io.tidemark.layout;

import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.record.UnreadableDataException;

/** Thrown if a stored item is damaged, or if a newer release of Tidemark wrote the item. */
public final class UnreadableItemException extends UnreadableDataException {
    private static final long serialVersionUID = 1L;

    public UnreadableItemException(String message) {
        super(message);
    }

    @Override
    public KafkaErrorDetails asStoredDataError() {
        return new KafkaErrorDetails(KafkaError.KAFKA_STORAGE_ERROR, String.valueOf(getMessage()));
    }
}
