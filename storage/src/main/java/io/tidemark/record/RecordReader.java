package io.tidemark.record;

import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.common.Sha256;
import io.tidemark.concurrent.WorkMemory;
import java.io.ByteArrayInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.LongConsumer;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.record.internal.PartialDefaultRecord;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.jspecify.annotations.Nullable;

/**
 * Reads and decompresses the records of a batch one by one. Only one record is in memory at a time, even if the length
 * fields of a damaged batch are wrong. Not thread-safe.
 *
 * <p>Kafka's own iterators are not safe for damaged batches. Some of them allocate as much memory as the length field
 * of a record says. Others do not check this length.
 *
 * <p>A few compressed bytes can become a large record. So the reader takes what it unpacks from {@link WorkMemory}, and
 * holds it until it is closed.
 */
final class RecordReader implements AutoCloseable {
    /** A record with more headers counts as too large. An empty header has 2 bytes, but becomes several objects. */
    static final int MAX_HEADERS = 100_000;

    /** A longer key is not read into memory by {@link #nextKey}. */
    static final int MAX_KEY_BYTES = 4096;

    /** Up to this size, parsing a whole record is faster than skipping its content. */
    private static final int SMALL_RECORD_BYTES = 4_000;

    private static final int FIRST_BUFFER_SIZE_BYTES = 4096;

    /** How many copies of a record its reader makes, such as the text, the JSON or the row of a table. */
    private static final int COPIES = 8;

    /** The objects of one header, in Kafka's record and in those copies. */
    private static final int HEADER_BYTES = 400;

    /** The position of the byte that names the size of the blocks in an LZ4 frame. */
    private static final int LZ4_BLOCK_SIZE_POSITION = 5;

    /**
     * Zstd keeps what it has unpacked outside the heap, in a window of up to 128 MiB that the producer chooses. So all
     * unpacked bytes count, in steps of the usual window.
     */
    private static final int ZSTD_STEP_BYTES = 2 << 20;

    private final SerializedBatch batch;
    private final long baseOffset;
    private final LimitedInputStream input;
    private final int count;
    private final WorkMemory.Share codecMemory;
    private final WorkMemory.Share recordMemory = WorkMemory.PROCESS.newShare();
    private final RecordFields fields = new RecordFields();
    private final long baseTimestampMs;
    private final @Nullable Long appendTimeMs;

    /** The length of the next record, if {@link #takeSmall} has left the record to Kafka's parser. */
    private OptionalInt leftSize = OptionalInt.empty();

    /** Whether that record is already in the buffer. */
    private boolean isBuffered;

    /** Empty once they are released. */
    private Optional<ReusedCodecs> codecs = Optional.empty();

    private int read;
    private long copiedOffset;
    private byte[] buffer = new byte[FIRST_BUFFER_SIZE_BYTES];

    private RecordReader(
            SerializedBatch batch, long baseOffset, LimitedInputStream input, WorkMemory.Share codecMemory) {
        this.codecMemory = codecMemory;
        this.batch = batch;
        this.baseOffset = baseOffset;
        this.input = input;
        this.count = batch.recordCount();
        this.baseTimestampMs = batch.kafka().baseTimestamp();
        this.appendTimeMs = logAppendTimeMs();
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
        return open(batch, baseOffset, maxInflatedBytes, buffers, Optional.empty());
    }

    /** Works like {@link #open} for a batch that the log has accepted, with the codecs of earlier batches. */
    static RecordReader openStored(SerializedBatch batch, long baseOffset, int maxInflatedBytes) {
        Optional<ReusedCodecs> codecs = batch.codec().orElse(null) == CompressionCodec.UNCOMPRESSED
                ? Optional.empty()
                : Optional.of(ReusedCodecs.take());
        try {
            RecordReader reader = open(batch, baseOffset, maxInflatedBytes, BufferSupplier.NO_CACHING, codecs);
            reader.codecs = codecs;
            return reader;
        } catch (RuntimeException | Error e) {
            codecs.ifPresent(ReusedCodecs::release);
            throw e;
        }
    }

    private static RecordReader open(
            SerializedBatch batch,
            long baseOffset,
            int maxInflatedBytes,
            BufferSupplier buffers,
            Optional<ReusedCodecs> codecs) {
        WorkMemory.Share memory = WorkMemory.PROCESS.newShare();
        if (batch.recordCount() == 0) {
            return new RecordReader(
                    batch, baseOffset, new LimitedInputStream(InputStream.nullInputStream(), 0, _ -> {}), memory);
        }
        try {
            CompressionCodec codec = batch.codec().orElseThrow(() -> new IllegalArgumentException("unknown codec"));
            int blockBytes = blockBytes(batch, codec, maxInflatedBytes);
            // A codec keeps a block twice: compressed and decompressed.
            memory.growTo(2L * blockBytes);
            int limit = codec == CompressionCodec.UNCOMPRESSED ? Integer.MAX_VALUE : maxInflatedBytes;
            InputStream inflated = codecs.isPresent()
                    ? codecs.get().unpack(batch, codec, blockBytes)
                    : batch.kafka().recordInputStream(buffers);
            LongConsumer onProgress = codec == CompressionCodec.ZSTD
                    ? position -> memory.growTo(position - position % ZSTD_STEP_BYTES)
                    : _ -> {};
            return new RecordReader(batch, baseOffset, new LimitedInputStream(inflated, limit, onProgress), memory);
        } catch (IOException | RuntimeException e) {
            memory.close();
            throw unreadable(e);
        } catch (Error e) {
            memory.close();
            throw e;
        }
    }

    /** Returns the size of the blocks for the codecs that let the producer choose it. */
    private static int blockBytes(SerializedBatch batch, CompressionCodec codec, int maxInflatedBytes)
            throws IOException {
        if (codec == CompressionCodec.SNAPPY) {
            return SnappySizeValidator.check(batch.payload(), maxInflatedBytes);
        }
        int position = SerializedBatch.HEADER_SIZE_BYTES + LZ4_BLOCK_SIZE_POSITION;
        if (codec == CompressionCodec.LZ4 && position < batch.buffer().limit()) {
            return 256 << (2 * ((batch.buffer().get(position) >> 4) & 7));
        }
        return 0;
    }

    boolean hasNext() {
        return read < count;
    }

    /** Reads the next record like {@link #nextUpTo}, but as a copy. Returns what the visitor returns. */
    boolean visitNext(int maxSizeBytes, StoredBatch.RecordVisitor visitor) {
        if (takeSmall(maxSizeBytes)) {
            return visitor.visit(
                    new StoredRecord(
                            baseOffset + fields.offsetDelta(),
                            timestampMs(fields.timestampDelta()),
                            fields.key(),
                            fields.value(),
                            fields.headers()),
                    false);
        }
        DefaultRecord record = nextUpTo(maxSizeBytes);
        return record instanceof PartialDefaultRecord
                ? visitor.visit(StoredRecord.withoutContent(record.offset(), record.timestamp()), true)
                : visitor.visit(StoredBatch.logRecord(record), false);
    }

    /** Checks the next record like {@link #nextOutline}, and returns its timestamp. */
    long skipNext() {
        if (takeSmall(SMALL_RECORD_BYTES)) {
            return timestampMs(fields.timestampDelta());
        }
        return nextOutline().timestamp();
    }

    /** Reads a small and sound record into {@link #fields}. Any other record stays the next one. */
    private boolean takeSmall(int maxSizeBytes) {
        try {
            int size = ByteUtils.readVarint(input);
            if (size <= Math.min(maxSizeBytes, SMALL_RECORD_BYTES)) {
                int start = ByteUtils.sizeOfVarint(size);
                fill(start, size);
                if (fields.find(buffer, start, size)) {
                    countRecord();
                    return true;
                }
                isBuffered = true;
            }
            leftSize = OptionalInt.of(size);
            return false;
        } catch (IOException | RuntimeException e) {
            throw unreadable(e);
        }
    }

    private long timestampMs(long delta) {
        return appendTimeMs == null ? baseTimestampMs + delta : appendTimeMs;
    }

    /**
     * Reads the next record. The returned record is valid only until the next call, because all records use the same
     * buffer.
     *
     * @throws CorruptBatchException for the same reasons as {@link #open}
     */
    DefaultRecord next() {
        return next(size -> parse(size, Integer.MAX_VALUE));
    }

    /**
     * Reads the offset, the timestamp and the sizes of the next record. Skips the key, value and headers, unless the
     * record is small. So even a very large record needs little memory.
     *
     * @throws CorruptBatchException for the same reasons as {@link #open}
     */
    DefaultRecord nextOutline() {
        return nextUpTo(SMALL_RECORD_BYTES);
    }

    /**
     * Reads only the offset and the timestamp of the next record. Unlike {@link #nextOutline}, it does not check the rest.
     *
     * @throws CorruptBatchException for the same reasons as {@link #open}
     */
    OffsetAndTimestamp nextTimestamp() {
        return next(size -> {
            Start start = parseStart(size);
            transfer(start.end() - input.position(), OutputStream.nullOutputStream());
            return new OffsetAndTimestamp(baseOffset + start.offsetDelta(), start.timestampMs());
        });
    }

    /**
     * Reads the next record. If it is larger than {@code maxSizeBytes}, or has more than {@link #MAX_HEADERS} headers,
     * returns a {@link PartialDefaultRecord} without key, value and headers.
     *
     * @throws CorruptBatchException for the same reasons as {@link #open}
     */
    DefaultRecord nextUpTo(int maxSizeBytes) {
        return next(size -> size > maxSizeBytes ? parseOutline(size) : parse(size, MAX_HEADERS));
    }

    /**
     * Reads the next record without its value. Also leaves out a key, or all headers, above {@code maxSizeBytes}.
     *
     * @throws CorruptBatchException for the same reasons as {@link #open}
     */
    StoredRecord nextWithoutValue(int maxSizeBytes) {
        return next(size -> {
            Start start = parseStart(size);
            Optional<Bytes> key = fieldUpTo(maxSizeBytes);
            transfer(Math.max(0, ByteUtils.readVarint(input)), OutputStream.nullOutputStream());
            int count = ByteUtils.readVarint(input);
            List<RecordHeader> headers = new ArrayList<>();
            long headersBytes = start.end() - input.position();
            if (count <= MAX_HEADERS && headersBytes <= maxSizeBytes) {
                recordMemory.growTo(headersBytes * COPIES + (long) count * HEADER_BYTES);
                while (headers.size() < count) {
                    String name = fieldUpTo(maxSizeBytes).orElse(Bytes.EMPTY).utf8();
                    headers.add(new RecordHeader(name, fieldUpTo(maxSizeBytes)));
                }
            }
            transfer(start.end() - input.position(), OutputStream.nullOutputStream());
            return new StoredRecord(
                    baseOffset + start.offsetDelta(), start.timestampMs(), key, Optional.empty(), headers);
        });
    }

    private Optional<Bytes> fieldUpTo(int maxSizeBytes) throws IOException {
        int size = ByteUtils.readVarint(input);
        if (size < 0 || size > maxSizeBytes) {
            transfer(Math.max(0, size), OutputStream.nullOutputStream());
            return Optional.empty();
        }
        recordMemory.growTo((long) size * COPIES);
        return Optional.of(Bytes.wrap(input.readNBytes(size)));
    }

    /** What compaction needs to know about a record. */
    record KeyedRecord(long offset, Optional<Bytes> key, boolean hasValue) {}

    /**
     * Reads the key of the next record with little memory. A key above {@link #MAX_KEY_BYTES} is replaced by its hash,
     * padded so that it equals no shorter key.
     *
     * @throws CorruptBatchException for the same reasons as {@link #open}
     */
    KeyedRecord nextKey() {
        if (takeSmall(MAX_KEY_BYTES)) {
            return new KeyedRecord(baseOffset + fields.offsetDelta(), fields.key(), fields.hasValue());
        }
        return next(size -> {
            if (size > MAX_KEY_BYTES) {
                return parseKey(size);
            }
            DefaultRecord record = parse(size, MAX_HEADERS);
            return new KeyedRecord(
                    record.offset(), Optional.ofNullable(record.key()).map(Bytes::copyOf), record.hasValue());
        });
    }

    /**
     * Writes the next record into a new batch, with little memory. Only its timestamp and offset are encoded again.
     *
     * @param offsetDelta the record's position in the new batch; empty to keep its position
     * @return the timestamp of the record
     * @throws CorruptBatchException for the same reasons as {@link #open}
     */
    long copyNext(DataOutputStream out, long baseTimestampMs, OptionalInt offsetDelta) {
        return next(size -> {
            Start start = parseStart(size);
            copiedOffset = baseOffset + start.offsetDelta();
            long timestampDelta = start.timestampMs() - baseTimestampMs;
            int delta = offsetDelta.orElse(start.offsetDelta());
            long rest = start.end() - input.position();
            ByteUtils.writeVarint(
                    Math.toIntExact(1 + ByteUtils.sizeOfVarlong(timestampDelta) + ByteUtils.sizeOfVarint(delta) + rest),
                    out);
            out.write(0);
            ByteUtils.writeVarlong(timestampDelta, out);
            ByteUtils.writeVarint(delta, out);
            transfer(rest, out);
            return start.timestampMs();
        });
    }

    /** Returns the offset of the record that {@link #copyNext} has read last. */
    long copiedOffset() {
        return copiedOffset;
    }

    private <T> T next(Parser<T> parser) {
        try {
            T record = parser.parse(leftSize.isPresent() ? leftSize.getAsInt() : ByteUtils.readVarint(input));
            leftSize = OptionalInt.empty();
            isBuffered = false;
            countRecord();
            return record;
        } catch (IOException | RuntimeException e) {
            // If the data is damaged, Kafka's classes and the codecs throw many different exceptions. So catch all of
            // them.
            throw unreadable(e);
        }
    }

    private void countRecord() throws IOException {
        read++;
        if (read == count && input.read() >= 0) {
            throw new IllegalArgumentException("there are more bytes after the last of " + count + " records");
        }
    }

    @FunctionalInterface
    private interface Parser<T> {
        T parse(int size) throws IOException;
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
        DefaultRecord record = skipContent(framed);
        long sizeRead = input.position() - start;
        if (sizeRead != size) {
            throw new IllegalArgumentException(
                    "a record has " + sizeRead + " bytes, but its length field says " + size);
        }
        return record;
    }

    private DefaultRecord parse(int size, int maxHeaders) throws IOException {
        recordMemory.growTo((long) size * COPIES);
        int start = ByteUtils.sizeOfVarint(size);
        if (!isBuffered) {
            fill(start, size);
        }
        ByteBuffer body = ByteBuffer.wrap(buffer, 0, start + size);
        ByteUtils.writeVarint(size, body);
        int headers = size > FIRST_BUFFER_SIZE_BYTES ? headerCount(body) : 0;
        if (headers > maxHeaders) {
            return skipContent(new ByteArrayInputStream(buffer, 0, start + size));
        }
        recordMemory.growTo((long) size * COPIES + (long) headers * HEADER_BYTES);
        body.rewind();
        return DefaultRecord.readFrom(
                body, baseOffset, baseTimestampMs, batch.kafka().baseSequence(), appendTimeMs);
    }

    private DefaultRecord skipContent(InputStream record) throws IOException {
        // Skipping takes no memory, so Kafka need not limit the size of the record.
        return DefaultRecord.readPartiallyFrom(
                record,
                baseOffset,
                batch.kafka().baseTimestamp(),
                batch.kafka().baseSequence(),
                logAppendTimeMs(),
                Integer.MAX_VALUE);
    }

    /** Skips the attributes, timestamp, offset, key and value of a record, and reads the number of its headers. */
    private static int headerCount(ByteBuffer record) {
        record.get();
        ByteUtils.readVarlong(record);
        ByteUtils.readVarint(record);
        for (int field = 0; field < 2; field++) {
            int size = ByteUtils.readVarint(record);
            record.position(record.position() + Math.max(0, size));
        }
        return ByteUtils.readVarint(record);
    }

    /** The fields before the key of a record, and the position in the input at which the record ends. */
    private record Start(long timestampMs, int offsetDelta, long end) {}

    private Start parseStart(int size) throws IOException {
        long end = input.position() + size;
        transfer(1, OutputStream.nullOutputStream());
        return new Start(timestampMs(ByteUtils.readVarlong(input)), ByteUtils.readVarint(input), end);
    }

    private KeyedRecord parseKey(int size) throws IOException {
        Start start = parseStart(size);
        int keySize = ByteUtils.readVarint(input);
        Optional<Bytes> key = keySize < 0 ? Optional.empty() : Optional.of(Bytes.wrap(keyOrHash(keySize)));
        boolean hasValue = ByteUtils.readVarint(input) >= 0;
        transfer(start.end() - input.position(), OutputStream.nullOutputStream());
        return new KeyedRecord(baseOffset + start.offsetDelta(), key, hasValue);
    }

    private byte[] keyOrHash(int size) throws IOException {
        if (size <= MAX_KEY_BYTES) {
            return input.readNBytes(size);
        }
        MessageDigest hash = Sha256.newDigest();
        transfer(size, new DigestOutputStream(OutputStream.nullOutputStream(), hash));
        return Arrays.copyOf(hash.digest(), MAX_KEY_BYTES + 1);
    }

    private void transfer(long bytes, OutputStream out) throws IOException {
        if (bytes < 0) {
            throw new IllegalArgumentException("a record is longer than its length field says");
        }
        for (long left = bytes; left > 0; ) {
            int bytesRead = input.read(buffer, 0, (int) Math.min(left, buffer.length));
            if (bytesRead < 0) {
                throw new IllegalArgumentException("the batch ends in the middle of a record");
            }
            out.write(buffer, 0, bytesRead);
            left -= bytesRead;
        }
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
        try (codecMemory;
                recordMemory) {
            input.close();
        } catch (IOException e) {
            throw unreadable(e);
        } finally {
            codecs.ifPresent(ReusedCodecs::release);
            codecs = Optional.empty();
        }
    }
}
