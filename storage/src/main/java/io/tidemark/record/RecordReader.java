package io.tidemark.record;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.utils.BufferSupplier;
import org.apache.kafka.common.utils.ByteUtils;
import org.jspecify.annotations.Nullable;

/**
 * Reads and decompresses the records of a batch one by one. Only one record is in memory at a time, even if the length
 * fields of a damaged batch are wrong. Not thread-safe.
 *
 * <p>Kafka's own iterators are not safe for damaged batches. Some of them allocate as much memory as the length field
 * of a record says. Others do not check this length.
 */
final class RecordReader implements AutoCloseable {
    private static final int FIRST_BUFFER_SIZE_BYTES = 4096;

    private final SerializedBatch batch;
    private final long baseOffset;
    private final LimitedInputStream input;
    private final int count;
    private int read;
    private byte[] buffer = new byte[FIRST_BUFFER_SIZE_BYTES];

    private RecordReader(SerializedBatch batch, long baseOffset, LimitedInputStream input) {
        this.batch = batch;
        this.baseOffset = baseOffset;
        this.input = input;
        this.count = batch.recordCount();
    }

    /**
     * Opens a reader for the records of a batch.
     *
     * @param baseOffset the base offset of the batch. Each record contains only the difference between its own offset
     *     and the base offset.
     * @param maxInflatedBytes maximum size of the records after decompression. Batches without compression have no
     *     limit.
     * @throws CorruptBatchException MESSAGE_TOO_LARGE if the records are larger than the limit, INVALID_RECORD if they
     *     are damaged
     */
    static RecordReader open(SerializedBatch batch, long baseOffset, int maxInflatedBytes, BufferSupplier buffers) {
        if (batch.recordCount() == 0) {
            return new RecordReader(batch, baseOffset, new LimitedInputStream(InputStream.nullInputStream(), 0));
        }
        try {
            CompressionCodec codec = batch.codec().orElseThrow(() -> new IllegalArgumentException("unknown codec"));
            if (codec == CompressionCodec.SNAPPY) {
                SnappySizeValidator.check(batch.payload(), maxInflatedBytes);
            }
            int limit = codec == CompressionCodec.UNCOMPRESSED ? Integer.MAX_VALUE : maxInflatedBytes;
            InputStream inflated = batch.kafka().recordInputStream(buffers);
            return new RecordReader(batch, baseOffset, new LimitedInputStream(inflated, limit));
        } catch (IOException | RuntimeException e) {
            throw unreadable(e);
        }
    }

    boolean hasNext() {
        return read < count;
    }

    /**
     * Reads the next record. The returned record is valid only until the next call, because all records use the same
     * buffer.
     *
     * @throws CorruptBatchException for the same reasons as {@link #open}
     */
    DefaultRecord next() {
        return next(this::parse);
    }

    /**
     * Reads the next record without its key, value and headers. The returned object contains only the offset, the
     * timestamp and the sizes. So even a very large record needs little memory.
     *
     * @throws CorruptBatchException for the same reasons as {@link #open}
     */
    DefaultRecord nextOutline() {
        return next(this::parseOutline);
    }

    /**
     * Reads the next record. If the record is larger than {@code maxSizeBytes}, returns it without key, value and
     * headers, like {@link #nextOutline}.
     *
     * @throws CorruptBatchException for the same reasons as {@link #open}
     */
    DefaultRecord nextUpTo(int maxSizeBytes) {
        return next(size -> size > maxSizeBytes ? parseOutline(size) : parse(size));
    }

    private DefaultRecord next(Parser parser) {
        try {
            DefaultRecord record = parser.parse(ByteUtils.readVarint(input));
            read++;
            if (read == count && input.read() >= 0) {
                throw new IllegalArgumentException("there are more bytes after the last of " + count + " records");
            }
            return record;
        } catch (IOException | RuntimeException e) {
            // If the data is damaged, Kafka's classes and the codecs throw many different exceptions. So catch all of
            // them.
            throw unreadable(e);
        }
    }

    @FunctionalInterface
    private interface Parser {
        DefaultRecord parse(int size) throws IOException;
    }

    /**
     * Reads a record without its key, value and headers. Also checks the length field of the record, because Kafka's
     * parser does not check it.
     */
    private DefaultRecord parseOutline(int size) throws IOException {
        long start = input.position();
        ByteBuffer length = ByteBuffer.wrap(buffer);
        ByteUtils.writeVarint(size, length);
        InputStream framed = new SequenceInputStream(new ByteArrayInputStream(buffer, 0, length.position()), input);
        DefaultRecord record = DefaultRecord.readPartiallyFrom(
                framed, baseOffset, batch.kafka().baseTimestamp(), batch.kafka().baseSequence(), logAppendTimeMs());
        long sizeRead = input.position() - start;
        if (sizeRead != size) {
            throw new IllegalArgumentException(
                    "a record has " + sizeRead + " bytes, but its length field says " + size);
        }
        return record;
    }

    private DefaultRecord parse(int size) throws IOException {
        int start = ByteUtils.sizeOfVarint(size);
        fill(start, size);
        ByteBuffer body = ByteBuffer.wrap(buffer, 0, start + size);
        ByteUtils.writeVarint(size, body);
        body.rewind();
        return DefaultRecord.readFrom(
                body, baseOffset, batch.kafka().baseTimestamp(), batch.kafka().baseSequence(), logAppendTimeMs());
    }

    /**
     * Returns the append time of a LogAppendTime batch, which is the timestamp of all its records. Returns null for
     * other batches, because their records have their own timestamps.
     */
    private @Nullable Long logAppendTimeMs() {
        boolean isLogAppendTime = batch.kafka().timestampType() == TimestampType.LOG_APPEND_TIME.kafka();
        return isLogAppendTime ? Long.valueOf(batch.kafka().maxTimestamp()) : null;
    }

    /**
     * Reads {@code size} bytes into the buffer at index {@code start}. Grows the buffer only as bytes arrive, so that a
     * corrupt {@code size} cannot cause a huge allocation.
     */
    private void fill(int start, int size) throws IOException {
        if (size < 0) {
            throw new IllegalArgumentException("the record length " + size + " is negative");
        }
        int position = start;
        long end = (long) start + size;
        while (position < end) {
            if (position == buffer.length) {
                buffer = Arrays.copyOf(buffer, (int) Math.min(end, 2L * buffer.length));
            }
            int bytesRead = input.read(buffer, position, (int) Math.min(end, buffer.length) - position);
            if (bytesRead < 0) {
                throw new IllegalArgumentException("the batch ends in the middle of a record");
            }
            position += bytesRead;
        }
    }

    private static CorruptBatchException unreadable(Exception cause) {
        if (cause instanceof LimitedInputStream.LimitException) {
            return new CorruptBatchException(
                    KafkaError.MESSAGE_TOO_LARGE,
                    "the decompressed batch is larger than allowed; send smaller batches",
                    cause);
        }
        return new CorruptBatchException(
                KafkaError.INVALID_RECORD, "cannot read the records of the batch: " + cause.getMessage(), cause);
    }

    @Override
    public void close() {
        try {
            input.close();
        } catch (IOException e) {
            throw unreadable(e);
        }
    }
}
