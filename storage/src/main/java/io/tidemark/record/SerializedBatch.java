package io.tidemark.record;

import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.Optional;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;

/**
 * The bytes of one record batch (format 2), wrapped in Kafka's {@link DefaultRecordBatch}. Other objects may share
 * these bytes. So make a {@link #copy} before you call a setter of Kafka's class.
 *
 * @param buffer the bytes of exactly one batch; its position is always 0
 * @param kafka reads and changes {@code buffer}. Its getters do not check whether the header is valid.
 */
record SerializedBatch(ByteBuffer buffer, DefaultRecordBatch kafka) {
    static final int HEADER_SIZE_BYTES = DefaultRecordBatch.RECORD_BATCH_OVERHEAD;
    private static final int ATTRIBUTES_POSITION = DefaultRecordBatch.CRC_OFFSET + Integer.BYTES;
    private static final int PRODUCER_ID_POSITION = 43;
    private static final int CODEC_MASK = 0x07;

    /**
     * Parses the batch that a produce request contains for one partition. Returns INVALID_RECORD if there is no
     * complete batch, or more than one. Like Kafka, ignores an incomplete second batch.
     *
     * <p>Kafka's implementation is {@code ProduceRequest.validateRecords}.
     *
     * @throws CorruptBatchException CORRUPT_MESSAGE if a length or the format number (magic) is invalid
     */
    static ResultOrError<SerializedBatch> parseSingle(Bytes raw) {
        Optional<MutableRecordBatch> first = parse(raw.sharedWritableBuffer());
        if (first.isEmpty()) {
            return ResultOrError.failure(
                    KafkaError.INVALID_RECORD,
                    raw.size() + " bytes do not contain a complete record batch; send exactly one");
        }
        if (!(first.get() instanceof DefaultRecordBatch kafka)) {
            return ResultOrError.failure(
                    KafkaError.INVALID_RECORD,
                    "magic " + first.get().magic() + " is an old message format; send record batch format 2");
        }
        int size = kafka.sizeInBytes();
        if (parse(raw.slice(size, raw.size() - size).sharedWritableBuffer()).isPresent()) {
            return ResultOrError.failure(
                    KafkaError.INVALID_RECORD, "there is a second record batch at byte " + size + "; send exactly one");
        }
        return ResultOrError.of(new SerializedBatch(raw.slice(0, size).sharedWritableBuffer(), kafka));
    }

    /**
     * Parses the first batch in {@code stored}. Ignores the bytes after this batch.
     *
     * @throws CorruptBatchException CORRUPT_MESSAGE if there is no complete batch
     */
    static SerializedBatch parseFirst(ByteBuffer stored) {
        Optional<MutableRecordBatch> first = parse(stored);
        if (first.isPresent()
                && first.get() instanceof DefaultRecordBatch kafka
                && kafka.sizeInBytes() >= HEADER_SIZE_BYTES) {
            return new SerializedBatch(stored.slice(stored.position(), kafka.sizeInBytes()), kafka);
        }
        throw new CorruptBatchException(
                KafkaError.CORRUPT_MESSAGE,
                stored.remaining() + " stored bytes do not start with a complete record batch of format 2");
    }

    private static Optional<MutableRecordBatch> parse(ByteBuffer bytes) {
        try {
            Iterator<MutableRecordBatch> batches =
                    MemoryRecords.readableRecords(bytes).batches().iterator();
            return batches.hasNext() ? Optional.of(batches.next()) : Optional.empty();
        } catch (CorruptRecordException | IllegalArgumentException e) {
            // Kafka's parser throws IllegalArgumentException if a corrupt length field is close to Integer.MAX_VALUE.
            throw new CorruptBatchException(
                    KafkaError.CORRUPT_MESSAGE,
                    "the record batch has an invalid length or magic: " + e.getMessage(),
                    e);
        }
    }

    /** Returns a copy of this batch with its own bytes. Changes of the copy do not change this batch. */
    SerializedBatch copy() {
        return parseFirst(Bytes.copyOf(buffer).sharedWritableBuffer());
    }

    Bytes bytes() {
        return Bytes.shareOrCopy(buffer);
    }

    void setProducerId(long producerId) {
        if (producerId != kafka.producerId()) {
            buffer.putLong(PRODUCER_ID_POSITION, producerId);
            buffer.putInt(
                    DefaultRecordBatch.CRC_OFFSET,
                    bytes().part(ATTRIBUTES_POSITION, Integer.MAX_VALUE).crc32c());
        }
    }

    /** Returns all 16 attribute bits. Kafka's class returns only 8 of them. */
    int attributes() {
        return Short.toUnsignedInt(buffer.getShort(ATTRIBUTES_POSITION));
    }

    /** Returns the codec. Returns empty if the attributes contain an unknown codec number. */
    Optional<CompressionCodec> codec() {
        return CompressionCodec.ofId(attributes() & CODEC_MASK);
    }

    /** Returns the bytes after the header. They contain the records, which can be compressed. */
    Bytes payload() {
        return Bytes.shareOrCopy(buffer.slice(HEADER_SIZE_BYTES, buffer.limit() - HEADER_SIZE_BYTES));
    }

    int recordCount() {
        return kafka.countOrNull();
    }

    int lastOffsetDelta() {
        return (int) (kafka.lastOffset() - kafka.baseOffset());
    }

    /**
     * Returns the producer id, epoch and sequence of an idempotent batch. Returns empty for other batches and for
     * transaction markers.
     */
    Optional<ProducerIdAndSequence> producer() {
        if (!kafka.hasProducerId() || kafka.producerEpoch() < 0 || kafka.baseSequence() < 0) {
            return Optional.empty();
        }
        return Optional.of(new ProducerIdAndSequence(kafka.producerId(), kafka.producerEpoch(), kafka.baseSequence()));
    }
}
