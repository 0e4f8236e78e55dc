package io.tidemark.record;

import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * A batch that was read from the log. Its records are parsed only on demand. Thread-safe.
 *
 * <p>A new batch is uploaded before it gets its offsets, so its stored header may have the base offset 0. The caller
 * therefore passes the real base offset to {@link #at}.
 *
 * <p>Parsing does not copy the bytes. Do not change the bytes while you use the batch.
 */
public final class StoredBatch {
    /**
     * Maximum size of the records of a stored batch after decompression. New batches have a lower limit, so only a
     * damaged batch can be larger.
     */
    public static final int MAX_READ_INFLATED_BYTES = 256 << 20;

    /** Position of the maximum timestamp in the bytes of a batch. The timestamp has 8 bytes. */
    public static final int MAX_TIMESTAMP_POSITION = 35;

    private final SerializedBatch batch;
    private final long baseOffset;
    private final long lastOffset;

    private StoredBatch(SerializedBatch batch, long baseOffset) {
        this.batch = batch;
        this.baseOffset = baseOffset;
        this.lastOffset = baseOffset + batch.lastOffsetDelta();
    }

    /**
     * Parses the first batch in {@code bytes}. Ignores the bytes after this batch.
     *
     * @throws CorruptBatchException CORRUPT_MESSAGE if the batch is incomplete or its header is invalid
     */
    public static StoredBatch at(long baseOffset, Bytes bytes) {
        return parse(baseOffset, bytes.sharedWritableBuffer());
    }

    /**
     * Parses the batch at the position of the buffer, like {@link #at}. Also changes the header in the buffer to what a
     * client expects: the real base offset, and leader epoch 0. Do not change the buffer while you use the batch.
     */
    public static StoredBatch withOffsetInPlace(long baseOffset, ByteBuffer buffer) {
        StoredBatch stored = parse(baseOffset, buffer);
        stored.writeOffset(stored.batch);
        return stored;
    }

    private static StoredBatch parse(long baseOffset, ByteBuffer buffer) {
        SerializedBatch batch = SerializedBatch.parseFirst(buffer);
        if (batch.lastOffsetDelta() < 0
                || batch.recordCount() < 0
                || batch.recordCount() - 1 > batch.lastOffsetDelta()) {
            throw new CorruptBatchException(
                    KafkaError.CORRUPT_MESSAGE,
                    "the batch at offset " + baseOffset + " has " + batch.recordCount()
                            + " records and last offset delta " + batch.lastOffsetDelta());
        }
        return new StoredBatch(batch, baseOffset);
    }

    /**
     * Returns whether {@code bytes} contain the whole first batch. Only compares the number of bytes with the size
     * field in the header, and does not check the content.
     */
    public static boolean isComplete(ByteBuffer bytes) {
        if (bytes.remaining() < Records.LOG_OVERHEAD) {
            return false;
        }
        return bytes.remaining() - Records.LOG_OVERHEAD >= bytes.getInt(bytes.position() + Records.SIZE_OFFSET);
    }

    public long baseOffset() {
        return baseOffset;
    }

    public long lastOffset() {
        return lastOffset;
    }

    /**
     * Returns the number of offsets that belong to the batch. After a compaction, the batch may have fewer records than
     * offsets.
     */
    public int offsetCount() {
        return batch.lastOffsetDelta() + 1;
    }

    /** Returns the largest record timestamp in epoch milliseconds, or -1 if no record has a timestamp. */
    public long maxTimestampMs() {
        return batch.kafka().maxTimestamp();
    }

    /** Returns the number of records, as the header states it. A transaction marker has one. */
    public int recordCount() {
        return batch.recordCount();
    }

    /**
     * Reads all records and returns their smallest timestamp. A negative timestamp counts as -1.
     *
     * @throws CorruptBatchException for the same reasons as {@link #records}
     */
    public long findMinTimestampMs() {
        long minMs = maxTimestampMs();
        try (RecordReader reader = open()) {
            while (reader.hasNext()) {
                minMs = Math.min(minMs, reader.skipNext());
            }
        }
        return Math.max(RecordBatch.NO_TIMESTAMP, minMs);
    }

    public TimestampType timestampType() {
        return batch.kafka().timestampType() == TimestampType.LOG_APPEND_TIME.kafka()
                ? TimestampType.LOG_APPEND_TIME
                : TimestampType.CREATE_TIME;
    }

    public boolean isControl() {
        return batch.kafka().isControlBatch();
    }

    /** Returns whether the records of this batch are compressed. */
    public boolean isCompressed() {
        return batch.kafka().isCompressed();
    }

    public boolean isTransactional() {
        return batch.kafka().isTransactional();
    }

    /**
     * Returns whether this transaction marker commits or aborts the transaction. Returns empty if the batch is not a
     * transaction marker, or if compaction has removed the marker's record.
     */
    public Optional<TransactionResult> transactionResult() {
        return isControl() ? TransactionMarker.resultOf(batch.kafka()) : Optional.empty();
    }

    /**
     * Returns true for a marker that commits, and false for one that aborts.
     *
     * @throws java.util.NoSuchElementException if the batch has no {@link #transactionResult}
     */
    public boolean commits() {
        return transactionResult().orElseThrow() == TransactionResult.COMMIT;
    }

    /**
     * Returns the producer id, epoch and sequence of an idempotent batch. Returns empty for other batches and for
     * transaction markers.
     */
    public Optional<ProducerIdAndSequence> producer() {
        return batch.producer();
    }

    /** Returns the producer id of an idempotent batch or of a transaction marker. Returns empty for other batches. */
    public Optional<Long> producerId() {
        return batch.kafka().hasProducerId() ? Optional.of(batch.kafka().producerId()) : Optional.empty();
    }

    /**
     * Returns the delete horizon in epoch milliseconds. After this time, compaction may remove the tombstones and
     * transaction markers in this batch. Returns empty until compaction has set the delete horizon.
     */
    public Optional<Long> deleteHorizonMs() {
        OptionalLong horizon = batch.kafka().deleteHorizonMs();
        return horizon.isPresent() ? Optional.of(horizon.getAsLong()) : Optional.empty();
    }

    public int sizeBytes() {
        return batch.buffer().limit();
    }

    /**
     * Checks the CRC-32C and returns this batch.
     *
     * @throws CorruptBatchException CORRUPT_MESSAGE if the checksum does not match
     */
    public StoredBatch verified() {
        if (!batch.kafka().isValid()) {
            throw new CorruptBatchException(
                    KafkaError.CORRUPT_MESSAGE, "the CRC-32C of the batch at offset " + baseOffset + " does not match");
        }
        return this;
    }

    /**
     * Reads and decompresses all records, in offset order. Does not check the checksum; call {@link #verified} for
     * that.
     *
     * @throws CorruptBatchException INVALID_RECORD if the records cannot be read, MESSAGE_TOO_LARGE if they are larger
     *     than {@link #MAX_READ_INFLATED_BYTES}
     */
    public List<StoredRecord> records() {
        List<StoredRecord> records = new ArrayList<>();
        readWhile(RecordReader::next, record -> records.add(logRecord(record)));
        return records;
    }

    /**
     * Receives the records of a batch one by one. Each method returns true to get the next record, and false to stop.
     */
    public interface RecordSink {
        boolean take(StoredRecord record);

        /** Is called instead of {@link #take} for a record that is too large to read. Returns true to continue. */
        boolean tooLarge(long offset);
    }

    /**
     * Gives the records to {@code sink} in offset order, until {@code sink} returns false. Only one record is in memory
     * at a time. If a record is larger than {@code maxRecordSizeBytes}, or has more than 100,000 headers,
     * {@code sink} gets only its offset.
     *
     * @throws CorruptBatchException for the same reasons as {@link #records}
     */
    public void read(int maxRecordSizeBytes, RecordSink sink) {
        visit(maxRecordSizeBytes, (record, isTooLarge) -> {
            if (isTooLarge) {
                return sink.tooLarge(record.offset());
            }
            return sink.take(record);
        });
    }

    /** Receives the records of a batch one by one. Returns true to get the next record, and false to stop. */
    public interface RecordVisitor {
        /** If the record is too large to read, it has only its offset and timestamp. */
        boolean visit(StoredRecord record, boolean isTooLarge);
    }

    /** Works like {@link #read}, but also gives the timestamp of a record that is too large. */
    public void visit(int maxRecordSizeBytes, RecordVisitor visitor) {
        RecordVisitor checking = (record, isTooLarge) -> {
            checkOffset(record.offset());
            return visitor.visit(record, isTooLarge);
        };
        try (RecordReader reader = open()) {
            boolean more = true;
            while (more && reader.hasNext()) {
                more = reader.visitNext(maxRecordSizeBytes, checking);
            }
        }
    }

    /**
     * Returns what can be read of a record that is too large: all but its value. Also leaves out a key, or all headers,
     * above {@code maxSizeBytes}.
     *
     * @param offset the offset of a record of this batch
     */
    public StoredRecord withoutValue(long offset, int maxSizeBytes) {
        try (RecordReader reader = open()) {
            StoredRecord record = reader.nextWithoutValue(maxSizeBytes);
            while (record.offset() != offset) {
                record = reader.nextWithoutValue(maxSizeBytes);
            }
            return record;
        }
    }

    /**
     * Gives the offset and timestamp of each record to {@code action}, in offset order.
     *
     * @throws CorruptBatchException for the same reasons as {@link #records}
     */
    public void readTimestamps(Consumer<OffsetAndTimestamp> action) {
        readWhile(RecordReader::nextOutline, record -> {
            action.accept(new OffsetAndTimestamp(record.offset(), record.timestamp()));
            return true;
        });
    }

    /** Receives the keys of a batch one by one. Returns true to get the next key, and false to stop. */
    public interface KeySink {
        boolean take(long offset, Optional<Bytes> key);
    }

    private void readWhile(Function<RecordReader, DefaultRecord> next, Predicate<DefaultRecord> consumer) {
        try (RecordReader reader = open()) {
            boolean more = true;
            while (more && reader.hasNext()) {
                more = consumer.test(checked(next.apply(reader)));
            }
        }
    }

    /**
     * Returns the first record that has at least the timestamp {@code timestampMs} and at least the offset
     * {@code fromOffset}. Does not read the records after this record.
     *
     * @throws CorruptBatchException for the same reasons as {@link #records}
     */
    public Optional<OffsetAndTimestamp> firstAtOrAfter(long timestampMs, long fromOffset) {
        if (maxTimestampMs() < timestampMs || lastOffset() < fromOffset) {
            return Optional.empty();
        }
        return walkTo(timestampMs, fromOffset).or(() -> readTo(timestampMs, fromOffset));
    }

    /** Is much faster than {@link #readTo}, but leaves compressed records, append times and all damage to it. */
    private Optional<OffsetAndTimestamp> walkTo(long timestampMs, long fromOffset) {
        if (batch.codec().orElse(null) != CompressionCodec.UNCOMPRESSED
                || timestampType() != TimestampType.CREATE_TIME) {
            return Optional.empty();
        }
        ByteBuffer records = batch.buffer().duplicate().position(SerializedBatch.HEADER_SIZE_BYTES);
        long baseTimestampMs = batch.kafka().baseTimestamp();
        try {
            for (int left = recordCount(); left > 0; left--) {
                int size = ByteUtils.readVarint(records);
                int end = records.position() + size;
                records.get(); // the attributes
                long recordMs = baseTimestampMs + ByteUtils.readVarlong(records);
                long offset = baseOffset + ByteUtils.readVarint(records);
                boolean fits = end >= records.position() && offset >= baseOffset && offset <= lastOffset();
                if (!fits || records.position(end).hasRemaining() != (left > 1)) {
                    return Optional.empty();
                }
                if (recordMs >= timestampMs && offset >= fromOffset) {
                    return Optional.of(new OffsetAndTimestamp(offset, recordMs));
                }
            }
            return Optional.empty();
        } catch (BufferUnderflowException | IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private Optional<OffsetAndTimestamp> readTo(long timestampMs, long fromOffset) {
        try (RecordReader reader = open()) {
            while (reader.hasNext()) {
                OffsetAndTimestamp record = reader.nextTimestamp();
                checkOffset(record.offset());
                if (record.timestampMs() >= timestampMs && record.offset() >= fromOffset) {
                    return Optional.of(record);
                }
            }
        }
        return Optional.empty();
    }

    /**
     * Returns the record with the largest timestamp, among the records at or above {@code fromOffset}. If several
     * records have this timestamp, returns the first one. Ignores timestamps below -1, the value for "no timestamp".
     *
     * @throws CorruptBatchException for the same reasons as {@link #records}
     */
    public Optional<OffsetAndTimestamp> firstWithMaxTimestamp(long fromOffset) {
        Optional<OffsetAndTimestamp> maximum = Optional.empty();
        long maxMs = RecordBatch.NO_TIMESTAMP - 1;
        try (RecordReader reader = open()) {
            while (reader.hasNext()) {
                DefaultRecord record = checked(reader.nextOutline());
                if (record.offset() >= fromOffset && record.timestamp() > maxMs) {
                    maxMs = record.timestamp();
                    maximum = Optional.of(new OffsetAndTimestamp(record.offset(), maxMs));
                }
            }
        }
        return maximum;
    }

    /**
     * Returns the bytes of the batch for the client. The header contains the real base offset and the leader epoch 0.
     * The checksum stays valid, because it does not include these fields.
     */
    public Bytes bytesWithOffset() {
        SerializedBatch copy = batch.copy();
        writeOffset(copy);
        return copy.bytes();
    }

    /** Works like {@link #bytesWithOffset}, but with another producer id, and the checksum for that. */
    public Bytes bytesWithProducerId(long producerId) {
        SerializedBatch copy = batch.copy();
        writeOffset(copy);
        copy.setProducerId(producerId);
        return copy.bytes();
    }

    /** Works like {@link #bytesWithOffset}, without a copy if the header is right. The result can hold a larger buffer. */
    public Bytes sharedBytesWithOffset() {
        return batch.kafka().baseOffset() == baseOffset && batch.kafka().partitionLeaderEpoch() == 0
                ? batch.bytes()
                : bytesWithOffset();
    }

    private void writeOffset(SerializedBatch target) {
        target.kafka().setLastOffset(lastOffset());
        target.kafka().setPartitionLeaderEpoch(0);
    }

    /** Returns the batch as a {@link SerializedBatch}, for classes that write a changed copy of it. */
    SerializedBatch view() {
        return batch;
    }

    RecordReader open() {
        return RecordReader.openStored(batch, baseOffset, MAX_READ_INFLATED_BYTES);
    }

    private DefaultRecord checked(DefaultRecord record) {
        checkOffset(record.offset());
        return record;
    }

    void checkOffset(long offset) {
        if (offset < baseOffset || offset > lastOffset()) {
            throw new CorruptBatchException(
                    KafkaError.INVALID_RECORD,
                    "record offset " + offset + " is outside of its batch " + baseOffset + ".." + lastOffset());
        }
    }

    static StoredRecord logRecord(DefaultRecord record) {
        Optional<Bytes> key = Optional.ofNullable(record.key()).map(Bytes::copyOf);
        Optional<Bytes> value = Optional.ofNullable(record.value()).map(Bytes::copyOf);
        return new StoredRecord(record.offset(), record.timestamp(), key, value, headersOf(record));
    }

    static List<RecordHeader> headersOf(DefaultRecord record) {
        return record.headers().length == 0
                ? List.of()
                : Arrays.stream(record.headers()).map(StoredBatch::recordHeader).toList();
    }

    private static RecordHeader recordHeader(Header header) {
        return new RecordHeader(
                header.key(), Optional.ofNullable(header.value()).map(Bytes::copyOf));
    }
}
