package io.tidemark.record;

import io.tidemark.common.Bytes;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.apache.kafka.common.utils.internals.Crc32C;
import org.jspecify.annotations.Nullable;

/**
 * Builds batches for tests of the validation. Each header field can have any value, also an invalid one. {@link #build}
 * computes the correct checksum, because a wrong one would hide all other errors.
 */
final class HandmadeBatchBuilder {
    static final int LENGTH = 8;
    static final int LEADER_EPOCH = 12;
    static final int MAGIC = 16;
    static final int CRC = 17;
    static final int ATTRIBUTES = 21;
    static final int LAST_OFFSET_DELTA = 23;
    static final int BASE_TIMESTAMP = 27;
    static final int MAX_TIMESTAMP = 35;
    static final int PRODUCER_ID = 43;
    static final int PRODUCER_EPOCH = 51;
    static final int BASE_SEQUENCE = 53;
    static final int COUNT = 57;
    static final int PAYLOAD = 61;

    private final ByteBuffer buffer;

    private HandmadeBatchBuilder(ByteBuffer buffer) {
        this.buffer = buffer;
    }

    /** Creates a batch with these records. Its header is valid, like that of a real producer. */
    static HandmadeBatchBuilder of(CompressionCodec codec, List<ForgedRecord> records) {
        ByteBufferOutputStream payload = new ByteBufferOutputStream(1024);
        try (DataOutputStream out = new DataOutputStream(codec.compression().wrapForOutput(payload, (byte) 2))) {
            for (ForgedRecord record : records) {
                DefaultRecord.writeTo(
                        out,
                        record.offsetDelta(),
                        record.timestampDelta(),
                        record.key(),
                        record.value(),
                        new Header[0]);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        HandmadeBatchBuilder batch = of(payload.buffer().flip());
        long max =
                records.stream().mapToLong(ForgedRecord::timestampDelta).max().orElse(-1);
        return batch.set(ATTRIBUTES, (short) codec.compression().type().id)
                .set(LAST_OFFSET_DELTA, records.size() - 1)
                .set(COUNT, records.size())
                .set(MAX_TIMESTAMP, Math.max(-1, max));
    }

    /**
     * Creates a batch with {@code payload} as its raw record data. The header describes one uncompressed record without
     * a producer.
     */
    static HandmadeBatchBuilder of(ByteBuffer payload) {
        ByteBuffer buffer = ByteBuffer.allocate(PAYLOAD + payload.remaining());
        buffer.position(PAYLOAD);
        buffer.put(payload).rewind();
        return new HandmadeBatchBuilder(buffer)
                .set(LENGTH, buffer.capacity() - LENGTH - Integer.BYTES)
                .set(LEADER_EPOCH, -1)
                .set(MAGIC, (byte) 2)
                .set(COUNT, 1)
                .set(PRODUCER_ID, -1L)
                .set(PRODUCER_EPOCH, (short) -1)
                .set(BASE_SEQUENCE, -1);
    }

    static HandmadeBatchBuilder of(Bytes raw) {
        return new HandmadeBatchBuilder(ByteBuffer.wrap(raw.toByteArray()));
    }

    /**
     * Creates a batch with one record for each timestamp. Each record has a key, and the offset deltas are 0, 1, 2, …
     */
    static HandmadeBatchBuilder at(CompressionCodec codec, long... timestampsMs) {
        List<ForgedRecord> records = new ArrayList<>();
        for (long timestampMs : timestampsMs) {
            records.add(ForgedRecord.of(records.size(), timestampMs));
        }
        return of(codec, records);
    }

    HandmadeBatchBuilder producer(long id, int epoch, int sequence) {
        return set(PRODUCER_ID, id).set(PRODUCER_EPOCH, (short) epoch).set(BASE_SEQUENCE, sequence);
    }

    HandmadeBatchBuilder orAttributes(int bits) {
        return set(ATTRIBUTES, (short) (buffer.getShort(ATTRIBUTES) | bits));
    }

    HandmadeBatchBuilder set(int position, long value) {
        buffer.putLong(position, value);
        return this;
    }

    HandmadeBatchBuilder set(int position, int value) {
        buffer.putInt(position, value);
        return this;
    }

    HandmadeBatchBuilder set(int position, short value) {
        buffer.putShort(position, value);
        return this;
    }

    HandmadeBatchBuilder set(int position, byte value) {
        buffer.put(position, value);
        return this;
    }

    HandmadeBatchBuilder flip(int position, int mask) {
        return set(position, (byte) (buffer.get(position) ^ mask));
    }

    int size() {
        return buffer.capacity();
    }

    /** Returns the bytes of the batch with a correct checksum. */
    Bytes build() {
        int crc = (int) Crc32C.compute(buffer, ATTRIBUTES, size() - ATTRIBUTES);
        return set(CRC, crc).bytes();
    }

    /**
     * Returns the bytes of the batch without computing the checksum. If a test has changed a field, the checksum is
     * wrong.
     */
    Bytes bytes() {
        return Bytes.copyOf(buffer);
    }

    /**
     * Record of a {@link HandmadeBatchBuilder}, with its fields as they are stored. The base timestamp of the batch is
     * 0, so the timestamp delta is the timestamp itself.
     */
    record ForgedRecord(
            int offsetDelta,
            long timestampDelta,
            @Nullable ByteBuffer key,
            @Nullable ByteBuffer value) {
        static ForgedRecord of(int offsetDelta, long timestampMs) {
            return new ForgedRecord(offsetDelta, timestampMs, text("k" + offsetDelta), text("value-" + timestampMs));
        }

        ForgedRecord withoutKey() {
            return new ForgedRecord(offsetDelta, timestampDelta, null, value);
        }

        private static ByteBuffer text(String text) {
            return Bytes.utf8(text).sharedWritableBuffer();
        }
    }
}
