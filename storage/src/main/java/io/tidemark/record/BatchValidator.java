package io.tidemark.record;

import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.common.ResultOrError;
import io.tidemark.concurrent.HeapShare;
import io.tidemark.concurrent.WorkMemory;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/**
 * Validates a record batch from a client, and prepares it for storage. Thread-safe.
 *
 * <p>The checks, their order and their errors match Kafka's {@code LogValidator}, with these exceptions:
 *
 * <ul>
 *   <li>Some checks are stricter; see {@link BatchHeaderValidator} and {@link BatchRecordsValidator}.
 *   <li>Malformed records, such as those with a wrong length, always get INVALID_RECORD.
 *   <li>A batch that is too large after decompression gets MESSAGE_TOO_LARGE, so that the producer splits it.
 * </ul>
 */
public final class BatchValidator {
    /**
     * Highest configurable limit for the decompressed size of a new batch.
     *
     * <p>A stored batch must stay below {@link StoredBatch#MAX_READ_INFLATED_BYTES}, even if it grows. Compaction and
     * recompression encode its timestamps and offsets again, which can make tiny records three times as large. So a new
     * batch may have only a quarter of that size.
     */
    public static final int HIGHEST_LIMIT_BYTES = StoredBatch.MAX_READ_INFLATED_BYTES / 4;

    private final int maxInflatedBytes;
    private final boolean collectsTimeEntries;

    /**
     * Creates a validator that rejects batches above a maximum size.
     *
     * @param maxInflatedBytes the maximum size of the records of a batch after decompression, up to
     *     {@link #HIGHEST_LIMIT_BYTES}
     */
    public BatchValidator(int maxInflatedBytes, boolean collectsTimeEntries) {
        if (maxInflatedBytes < 1 || maxInflatedBytes > HIGHEST_LIMIT_BYTES) {
            throw new IllegalArgumentException(
                    "maxInflatedBytes " + maxInflatedBytes + " is not in 1.." + HIGHEST_LIMIT_BYTES);
        }
        this.maxInflatedBytes = maxInflatedBytes;
        this.collectsTimeEntries = collectsTimeEntries;
    }

    /**
     * Returns how the batch after this one begins. Reads only the header, and checks nothing. Returns empty if the bytes
     * are no batch of an idempotent producer.
     */
    public static Optional<ProducerIdAndSequence> nextSequence(Bytes raw) {
        try {
            SerializedBatch batch = SerializedBatch.parseFirst(raw.sharedWritableBuffer());
            return batch.producer()
                    .map(first -> new ProducerIdAndSequence(
                            first.producerId(),
                            first.producerEpoch(),
                            (first.baseSequence() + batch.recordCount()) & Integer.MAX_VALUE));
        } catch (CorruptBatchException _) {
            return Optional.empty();
        }
    }

    /**
     * Validates a batch, and returns the batch to store or an error. Never throws for invalid bytes. The result is
     * deterministic.
     *
     * <p>Sets the base offset and the leader epoch to 0. Changes other bytes only to correct the header's timestamp or
     * timestamp type, or to apply the topic's codec.
     *
     * @param raw the bytes that the client sent for one partition
     * @param values gets each value, in the same pass over the records. This method throws what that check throws.
     * @param now the time of the append
     */
    public ResultOrError<ValidatedBatch> prepare(
            Bytes raw, BatchValidationSettings rules, Optional<ValueCheck> values, Instant now) {
        try {
            return SerializedBatch.parseSingle(raw)
                    .then(batch -> BatchHeaderValidator.check(batch, rules))
                    .then(batch -> prepare(batch, rules, values, now.toEpochMilli()));
        } catch (CorruptBatchException e) {
            return ResultOrError.failure(e.details());
        }
    }

    private ResultOrError<ValidatedBatch> prepare(
            SerializedBatch batch, BatchValidationSettings rules, Optional<ValueCheck> values, long nowMs) {
        try (BufferSupplier buffers = BufferSupplier.create()) {
            BatchRecordsValidator checked = checkRecords(batch, rules, values, nowMs, buffers);
            Optional<KafkaErrorDetails> refusal = checked.details();
            if (refusal.isPresent()) {
                return ResultOrError.failure(refusal.get());
            }
            ResultOrError<SerializedBatch> stored = checked.changesCodec()
                    ? changeCodec(batch, rules, checked, buffers)
                    : ResultOrError.of(correctHeader(batch, rules, checked.maxTimestampMs()));
            return stored.then(built -> checkSize(built, rules)).map(valid -> prepared(valid, checked, rules, nowMs));
        }
    }

    private BatchRecordsValidator checkRecords(
            SerializedBatch batch,
            BatchValidationSettings rules,
            Optional<ValueCheck> values,
            long nowMs,
            BufferSupplier buffers) {
        BatchRecordsValidator checked = new BatchRecordsValidator(rules, values, batch, nowMs, collectsTimeEntries);
        try (RecordReader records = RecordReader.open(batch, 0, maxInflatedBytes, buffers)) {
            while (records.hasNext()) {
                checked.add(values.isPresent() ? records.nextUpTo(ValueCheck.MAX_RECORD_BYTES) : records.nextOutline());
            }
        }
        return checked;
    }

    /**
     * Returns a copy of the batch that is compressed with the codec of the topic. Its records get the offsets 0, 1, 2
     * and so on. Its producer, sequence and transaction stay the same. A copy that is too large is never in memory.
     *
     * <p>Kafka's implementation is {@code LogValidator.buildRecordsAndAssignOffsets}.
     */
    private ResultOrError<SerializedBatch> changeCodec(
            SerializedBatch batch,
            BatchValidationSettings rules,
            BatchRecordsValidator checked,
            BufferSupplier buffers) {
        CompressionCodec codec = checked.target();
        Compression compression =
                rules.compressionLevel().map(codec::compression).orElseGet(codec::compression);
        int sentBytes = batch.buffer().limit();
        int maxBytes = Math.min(rules.maxBatchSizeBytes(), Math.max(sentBytes, HeapShare.LARGEST_PIECE_BYTES));
        try (WorkMemory.Share memory = WorkMemory.PROCESS.newShare()) {
            memory.growTo(2L * Math.min(maxBytes, checked.uncompressedSizeBytes()));
            LimitedOutputStream out = new LimitedOutputStream(
                    codec == CompressionCodec.UNCOMPRESSED ? checked.uncompressedSizeBytes() : sentBytes, maxBytes);
            out.write(new byte[SerializedBatch.HEADER_SIZE_BYTES], 0, SerializedBatch.HEADER_SIZE_BYTES);
            try (RecordReader reader = RecordReader.open(batch, 0, maxInflatedBytes, buffers);
                    DataOutputStream records =
                            new DataOutputStream(compression.wrapForOutput(out, RecordBatch.CURRENT_MAGIC_VALUE))) {
                for (int offset = 0; reader.hasNext(); offset++) {
                    reader.copyNext(records, checked.firstTimestampMs(), OptionalInt.of(offset));
                }
            } catch (IOException e) {
                throw new IllegalStateException("cannot write a batch to memory", e);
            }
            if (out.sizeBytes() > rules.maxBatchSizeBytes()) {
                return BatchHeaderValidator.tooLarge(out.sizeBytes(), rules);
            }
            if (out.sizeBytes() > maxBytes) {
                return ResultOrError.failure(
                        KafkaError.MESSAGE_TOO_LARGE,
                        "the batch has " + out.sizeBytes()
                                + " bytes with the topic's compression.type, but may grow only to " + maxBytes
                                + "; send smaller batches");
            }
            return ResultOrError.of(withHeader(out.buffer().flip(), batch, rules, checked));
        }
    }

    private static SerializedBatch withHeader(
            ByteBuffer copy, SerializedBatch sent, BatchValidationSettings rules, BatchRecordsValidator checked) {
        DefaultRecordBatch header = sent.kafka();
        DefaultRecordBatch.writeHeader(
                copy,
                0,
                sent.recordCount() - 1,
                copy.limit(),
                RecordBatch.CURRENT_MAGIC_VALUE,
                checked.target().compression().type(),
                rules.timestampType().kafka(),
                checked.firstTimestampMs(),
                checked.maxTimestampMs(),
                header.hasProducerId() ? header.producerId() : RecordBatch.NO_PRODUCER_ID,
                header.producerEpoch(),
                header.baseSequence(),
                header.isTransactional(),
                /* isControlBatch= */ false,
                /* isDeleteHorizonSet= */ false,
                0,
                sent.recordCount());
        return SerializedBatch.parseFirst(Bytes.copyOf(copy.rewind()).sharedWritableBuffer());
    }

    private static SerializedBatch correctHeader(
            SerializedBatch batch, BatchValidationSettings rules, long maxTimestampMs) {
        SerializedBatch stored = batch.copy();
        stored.kafka().setMaxTimestamp(rules.timestampType().kafka(), maxTimestampMs);
        stored.kafka().setPartitionLeaderEpoch(0);
        return stored;
    }

    private static ResultOrError<SerializedBatch> checkSize(SerializedBatch stored, BatchValidationSettings rules) {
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

    private static ValidatedBatch prepared(
            SerializedBatch stored, BatchRecordsValidator checked, BatchValidationSettings rules, long nowMs) {
        boolean isLogAppendTime = rules.timestampType() == TimestampType.LOG_APPEND_TIME;
        return new ValidatedBatch(
                stored.bytes(),
                checked.uncompressedSizeBytes(),
                stored.recordCount(),
                checked.minTimestampMs(),
                stored.kafka().maxTimestamp(),
                isLogAppendTime ? Optional.of(nowMs) : Optional.empty(),
                stored.producer(),
                stored.kafka().isTransactional(),
                checked.timeEntries());
    }
}
