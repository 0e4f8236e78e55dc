package io.tidemark.producer;

/**
 * Arithmetic on producer sequence numbers, which wrap from {@link Integer#MAX_VALUE} to 0.
 *
 * <p>Kafka's implementation is {@code org.apache.kafka.common.record.internal.DefaultRecordBatch.incrementSequence}.
 */
final class SequenceNumbers {
    private SequenceNumbers() {}

    /** Returns the sequence number {@code count} records after {@code sequence}. */
    static int after(int sequence, int count) {
        return (int) (((long) sequence + count) & Integer.MAX_VALUE);
    }

    /** Returns the sequence number {@code count} records before {@code sequence}. */
    static int before(int sequence, int count) {
        return (int) (((long) sequence - count) & Integer.MAX_VALUE);
    }
}
