package io.tidemark.record;

import io.tidemark.common.Bytes;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.Optional;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * A transaction marker: the control batch that ends a producer's transaction in a partition (KIP-98).
 *
 * <p>Until the marker is merged into a segment, only its fields are stored. Readers build the batch with
 * {@link #bytes}.
 *
 * <p>Kafka's implementation is {@code MemoryRecords.writeEndTransactionalMarker}. On a LogAppendTime topic, the marker
 * has the timestamp type LogAppendTime, as in Kafka.
 *
 * @param producerEpoch the epoch of the transaction. If the producer gets a new epoch when the transaction ends
 *     (KIP-890), this is the new epoch.
 * @param timestampMs when the marker was written, in epoch milliseconds
 */
public record TransactionMarker(
        long producerId, short producerEpoch, TransactionResult result, TimestampType timestampType, long timestampMs) {

    /**
     * The coordinator epoch in the marker. Kafka uses this number to detect outdated coordinators. Tidemark does not
     * need it, so it is always 0.
     */
    private static final int COORDINATOR_EPOCH = 0;

    /** Builds the bytes of the control batch, with base offset 0. */
    public Bytes bytes() {
        ControlRecordType type =
                result == TransactionResult.COMMIT ? ControlRecordType.COMMIT : ControlRecordType.ABORT;
        ByteBuffer buffer = MemoryRecords.withEndTransactionMarker(
                        0L,
                        timestampMs,
                        0,
                        producerId,
                        producerEpoch,
                        new EndTransactionMarker(type, COORDINATOR_EPOCH))
                .buffer();
        SerializedBatch batch = SerializedBatch.parseFirst(Bytes.copyOf(buffer).sharedWritableBuffer());
        if (timestampType == TimestampType.LOG_APPEND_TIME) {
            batch.kafka().setMaxTimestamp(timestampType.kafka(), timestampMs);
        }
        return batch.bytes();
    }

    /**
     * Returns whether a transaction marker commits or aborts the transaction. Returns empty for other control batches,
     * or if compaction has removed the marker's record.
     */
    static Optional<TransactionResult> resultOf(RecordBatch control) {
        Iterator<Record> records = control.iterator();
        if (!records.hasNext()) {
            return Optional.empty();
        }
        return switch (ControlRecordType.parse(records.next().key())) {
            case COMMIT -> Optional.of(TransactionResult.COMMIT);
            case ABORT -> Optional.of(TransactionResult.ABORT);
            default -> Optional.empty();
        };
    }
}
