package io.tidemark.record;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Optional;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.BufferSupplier;

/**
 * Checks a record batch from a client, and prepares the batch for storage. Thread-safe.
 *
 * <p>Makes the same checks as Kafka, in the same order, with the same errors. A test compares the results with Kafka's
 * {@code LogValidator}. A few checks are stricter than in Kafka: {@link BatchHeaderValidator} and {@link BatchRecordsValidator}
 * list them. Two errors are also different:
 *
 * <ul>
 *   <li>If records cannot be decompressed or parsed, the error is INVALID_RECORD, never UNKNOWN_SERVER_ERROR. This
 *       includes a record with a wrong length. Kafka does not always notice a wrong length.
 *   <li>If a batch is too large after decompression, the error is MESSAGE_TOO_LARGE. Kafka's producer then splits the
 *       batch and sends the parts.
 * </ul>
 */
public final class BatchValidator {
    /**
     * Upper bound for {@code maxInflatedBytes}. Re-encoding can triple the size of tiny records, and the result must
     * still fit into {@link StoredBatch#MAX_READ_INFLATED_BYTES}.
     */
    public static final int HIGHEST_LIMIT_BYTES = StoredBatch.MAX_READ_INFLATED_BYTES / 4;

    private final int maxInflatedBytes;

    /**
     * Creates a validator that rejects batches above a maximum size.
     *
     * @param maxInflatedBytes the maximum size of the records of a batch after decompression, up to
     *     {@link #HIGHEST_LIMIT_BYTES}
     */
    public BatchValidator(int maxInflatedBytes) {
        if (maxInflatedBytes < 1 || maxInflatedBytes > HIGHEST_LIMIT_BYTES) {
            throw new IllegalArgumentException(
                    "maxInflatedBytes " + maxInflatedBytes + " is not in 1.." + HIGHEST_LIMIT_BYTES);
        }
        this.maxInflatedBytes = maxInflatedBytes;
    }

    /**
     * Validates a batch, and returns the batch to store or an error. Never throws for invalid bytes. The result is
     * deterministic.
     *
     * <p>Sets the base offset and the leader epoch to 0. Changes other bytes only to correct the header's timestamp or
     * timestamp type, or to apply the topic's codec.
     *
     * @param raw the bytes that the client sent for one partition
     * @param now the time of the append
     */
    public ResultOrError<ValidatedBatch> prepare(Bytes raw, BatchValidationSettings rules, Instant now) {
        try {
            return BatchBytes.parseSingle(raw)
                    .then(batch -> BatchHeaderValidator.check(batch, rules))
                    .then(batch -> prepare(batch, rules, now.toEpochMilli()));
        } catch (CorruptBatchException e) {
            return ResultOrError.failure(e.details());
        }
    }

    private ResultOrError<ValidatedBatch> prepare(BatchBytes batch, BatchValidationSettings rules, long nowMs) {
        try (BufferSupplier buffers = BufferSupplier.create()) {
            BatchRecordsValidator checked = checkRecords(batch, rules, nowMs, buffers);
            Optional<KafkaErrorDetails> refusal = checked.details();
            if (refusal.isPresent()) {
                return ResultOrError.failure(refusal.get());
            }
            BatchBytes stored = checked.changesCodec()
                    ? changeCodec(batch, rules, checked, nowMs, buffers)
                    : correctHeader(batch, rules, checked.maxTimestampMs());
            return checkSize(stored, rules).map(valid -> prepared(valid, rules, nowMs));
        }
    }

    private BatchRecordsValidator checkRecords(
            BatchBytes batch, BatchValidationSettings rules, long nowMs, BufferSupplier buffers) {
        BatchRecordsValidator checked =
                new BatchRecordsValidator(rules, batch, batch.codec().orElseThrow(), nowMs);
        try (RecordReader records = RecordReader.open(batch, 0, maxInflatedBytes, buffers)) {
            while (records.hasNext()) {
                checked.add(records.nextOutline());
            }
        }
        return checked;
    }

    /**
     * Returns a copy of the batch that is compressed with the codec of the topic. Its records get the offsets 0, 1, 2
     * and so on. Its producer, sequence and transaction stay the same.
     *
     * <p>Kafka's implementation is {@code LogValidator.buildRecordsAndAssignOffsets}.
     */
    private BatchBytes changeCodec(
            BatchBytes batch,
            BatchValidationSettings rules,
            BatchRecordsValidator checked,
            long nowMs,
            BufferSupplier buffers) {
        CompressionCodec codec = checked.target();
        int expectedSizeBytes = codec == CompressionCodec.UNCOMPRESSED
                ? checked.uncompressedSizeBytes()
                : batch.bytes().size();
        DefaultRecordBatch header = batch.kafka();
        MemoryRecordsBuilder builder = MemoryRecords.builder(
                ByteBuffer.allocate(expectedSizeBytes),
                RecordBatch.CURRENT_MAGIC_VALUE,
                rules.compressionLevel().map(codec::compression).orElseGet(codec::compression),
                rules.timestampType().kafka(),
                0L,
                nowMs,
                header.hasProducerId() ? header.producerId() : RecordBatch.NO_PRODUCER_ID,
                header.producerEpoch(),
                header.baseSequence(),
                header.isTransactional(),
                0);
        try (RecordReader records = RecordReader.open(batch, 0, maxInflatedBytes, buffers)) {
            for (long offset = 0; records.hasNext(); offset++) {
                builder.appendWithOffset(offset, records.next());
            }
        }
        return BatchBytes.parseFirst(Bytes.copyOf(builder.build().buffer()));
    }

    private static BatchBytes correctHeader(BatchBytes batch, BatchValidationSettings rules, long maxTimestampMs) {
        BatchBytes stored = batch.copy();
        stored.kafka().setMaxTimestamp(rules.timestampType().kafka(), maxTimestampMs);
        stored.kafka().setPartitionLeaderEpoch(0);
        return stored;
    }

    private static ResultOrError<BatchBytes> checkSize(BatchBytes stored, BatchValidationSettings rules) {
        int size = stored.bytes().size();
        if (size > rules.maxBatchSizeBytes()) {
            return BatchHeaderValidator.tooLarge(size, rules);
        }
        if (size > rules.segmentSizeBytes()) {
            return ResultOrError.failure(
                    KafkaError.RECORD_LIST_TOO_LARGE,
                    "the batch has " + size + " bytes, segment.bytes allows " + rules.segmentSizeBytes());
        }
        return ResultOrError.of(stored);
    }

    private static ValidatedBatch prepared(BatchBytes stored, BatchValidationSettings rules, long nowMs) {
        boolean isLogAppendTime = rules.timestampType() == TimestampType.LOG_APPEND_TIME;
        return new ValidatedBatch(
                stored.bytes(),
                stored.recordCount(),
                stored.kafka().maxTimestamp(),
                isLogAppendTime ? Optional.of(nowMs) : Optional.empty(),
                stored.producer(),
                stored.kafka().isTransactional());
    }
}
