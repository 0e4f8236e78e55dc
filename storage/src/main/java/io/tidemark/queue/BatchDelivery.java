package io.tidemark.queue;

import io.tidemark.common.KafkaErrorDetails;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * What a share consumer has achieved in one partition.
 *
 * @param isAcknowledged false if a lock was lost. None of the acknowledgements has applied then.
 * @param batches in the order of their offsets. They can have more records than the consumer has acquired.
 * @param ranges the acquired offsets, in ascending order. Each has a record.
 * @param hasPassedOffsets whether offsets without a record were finished, so that another try gets further
 * @param failure why a read has failed
 */
public record BatchDelivery(
        boolean isAcknowledged,
        List<ByteBuffer> batches,
        List<Range> ranges,
        boolean hasPassedOffsets,
        Optional<KafkaErrorDetails> failure) {
    /** Consecutive offsets of one lock that were delivered equally often. */
    public record Range(RecordLock lock, long first, long last, int deliveries) {}
}
