package io.tidemark.record;

import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;

/**
 * Thrown if a batch cannot be read, because its bytes are damaged or invalid. The request returns an error for this
 * partition, and still answers the other partitions.
 */
public final class CorruptBatchException extends UnreadableDataException {
    private static final long serialVersionUID = 1L;

    private final KafkaError error;
    private final String reason;
    private long firstOffset = -1;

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

    /** Notes the first offset of the stored batch, run or block that cannot be read. */
    public CorruptBatchException at(long offset) {
        firstOffset = offset;
        return this;
    }

    /** Returns the offset of {@link #at}, or -1 if it is not known. */
    public long firstOffset() {
        return firstOffset;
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
