package io.tidemark.record;

/**
 * Thrown if a batch cannot be read, because its bytes are damaged or invalid. The request returns an error for this
 * partition, and still answers the other partitions.
 */
public final class CorruptBatchException extends UnreadableDataException {
    private static final long serialVersionUID = 1L;

    private final KafkaError error;
    private final String reason;

    public CorruptBatchException(KafkaError error, String reason) {
        super(reason);
        this.error = error;
        this.reason = reason;
    }

    public CorruptBatchException(KafkaError error, String reason, Throwable cause) {
        super(reason, cause);
        this.error = error;
        this.reason = reason;
    }

    public KafkaError error() {
        return error;
    }

    /** Returns the Kafka error that the client gets for this batch. */
    public KafkaErrorDetails details() {
        return new KafkaErrorDetails(error, reason);
    }

    @Override
    public KafkaErrorDetails asStoredDataError() {
        return new KafkaErrorDetails(error, "A stored batch cannot be read: " + reason);
    }
}
