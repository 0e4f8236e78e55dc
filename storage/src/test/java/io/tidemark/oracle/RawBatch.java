package io.tidemark.oracle;

import io.tidemark.common.Bytes;
import io.tidemark.record.CompressionCodec;
import io.tidemark.record.ProducerIdAndSequence;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.apache.kafka.common.utils.internals.Crc32C;
import org.jspecify.annotations.Nullable;

/**
 * Record batch (format v2) as a client sends it. Tests can also build invalid batches, which Kafka's own client never
 * sends. Immutable.
 *
 * @param timestampsMs one timestamp for each record; any value is allowed
 * @param keys one key for each record; empty for a record without a key
 * @param offsetDeltas one offset delta for each record
 */
record RawBatch(
        List<Long> timestampsMs,
        List<Optional<String>> keys,
        List<Integer> offsetDeltas,
        CompressionCodec codec,
        Optional<ProducerIdAndSequence> producer,
        String value) {

    /**
     * Position of the base offset in an encoded batch, in bytes. The next constants are the positions of the other
     * fields.
     */
    static final int BASE_OFFSET = 0;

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
    static final int RECORD_COUNT = 57;
    static final int RECORDS = 61;

    static final int LOG_APPEND_TIME_BIT = 8;

    /** Returns a valid, uncompressed batch with one record for each timestamp. All records have the key "k". */
    static RawBatch of(long... timestampsMs) {
        List<Optional<String>> keys = new ArrayList<>();
        List<Integer> deltas = new ArrayList<>();
        for (int i = 0; i < timestampsMs.length; i++) {
            keys.add(Optional.of("k"));
            deltas.add(i);
        }
        return new RawBatch(
                Arrays.stream(timestampsMs).boxed().toList(),
                keys,
                deltas,
                CompressionCodec.UNCOMPRESSED,
                Optional.empty(),
                "v");
    }

    RawBatch in(CompressionCodec other) {
        return new RawBatch(timestampsMs, keys, offsetDeltas, other, producer, value);
    }

    RawBatch by(long producerId, int producerEpoch, int baseSequence) {
        ProducerIdAndSequence idAndSequence =
                new ProducerIdAndSequence(producerId, (short) producerEpoch, baseSequence);
        return new RawBatch(timestampsMs, keys, offsetDeltas, codec, Optional.of(idAndSequence), value);
    }

    /** Returns a copy of this batch with other keys, one for each record. Null means that the record has no key. */
    RawBatch keyed(@Nullable String... others) {
        List<Optional<String>> list =
                Arrays.stream(others).map(Optional::ofNullable).toList();
        return new RawBatch(timestampsMs, list, offsetDeltas, codec, producer, value);
    }

    RawBatch valued(String other) {
        return new RawBatch(timestampsMs, keys, offsetDeltas, codec, producer, other);
    }

    RawBatch deltas(Integer... others) {
        return new RawBatch(timestampsMs, keys, List.of(others), codec, producer, value);
    }

    Bytes bytes() {
        byte[] records = records();
        int count = timestampsMs.size();
        long maxTimestamp =
                timestampsMs.stream().mapToLong(Long::longValue).max().orElse(-1);
        ByteBuffer batch = ByteBuffer.allocate(RECORDS + records.length);
        batch.putLong(0)
                .putInt(RECORDS - LEADER_EPOCH + records.length)
                .putInt(-1)
                .put((byte) 2)
                .putInt(0);
        batch.putShort((short) kafkaType().id).putInt(count - 1);
        batch.putLong(timestampsMs.get(0)).putLong(Math.max(-1, maxTimestamp));
        batch.putLong(producer.map(ProducerIdAndSequence::producerId).orElse(-1L));
        batch.putShort(producer.map(ProducerIdAndSequence::producerEpoch).orElse((short) -1));
        batch.putInt(producer.map(ProducerIdAndSequence::baseSequence).orElse(-1));
        batch.putInt(count).put(records);
        return withCrc(batch.array());
    }

    /** Encodes this batch, lets the callback change its bytes, and then corrects the checksum. */
    Bytes forged(Consumer<ByteBuffer> forgery) {
        byte[] batch = bytes().toByteArray();
        forgery.accept(ByteBuffer.wrap(batch));
        return withCrc(batch);
    }

    /** Encodes this batch and changes its bytes, but does not correct the checksum. So the batch looks damaged. */
    Bytes damaged(Consumer<ByteBuffer> damage) {
        byte[] batch = bytes().toByteArray();
        damage.accept(ByteBuffer.wrap(batch));
        return Bytes.wrap(batch);
    }

    /** Returns a copy of the batch with this append time, as a LogAppendTime topic stores it. */
    static Bytes appendedAt(Bytes batch, long nowMs) {
        byte[] stamped = batch.toByteArray();
        ByteBuffer header = ByteBuffer.wrap(stamped);
        header.putShort(ATTRIBUTES, (short) (header.getShort(ATTRIBUTES) | LOG_APPEND_TIME_BIT));
        header.putLong(MAX_TIMESTAMP, nowMs);
        return withCrc(stamped);
    }

    /** Returns a copy of the batch with this base offset and leader epoch 0, as a broker stores it. */
    static Bytes withBaseOffset(Bytes batch, long baseOffset) {
        byte[] copy = batch.toByteArray();
        ByteBuffer.wrap(copy).putLong(BASE_OFFSET, baseOffset).putInt(LEADER_EPOCH, 0);
        return Bytes.wrap(copy);
    }

    /** Returns the timestamp of each record in the batch, as a consumer sees it. */
    static List<Long> timestampsOf(Bytes batch) {
        List<Long> timestamps = new ArrayList<>();
        MemoryRecords.readableRecords(ByteBuffer.wrap(batch.toByteArray()))
                .records()
                .forEach(record -> timestamps.add(record.timestamp()));
        return timestamps;
    }

    private byte[] records() {
        ByteBufferOutputStream buffer = new ByteBufferOutputStream(256);
        try (DataOutputStream out =
                new DataOutputStream(Compression.of(kafkaType()).build().wrapForOutput(buffer, (byte) 2))) {
            for (int i = 0; i < timestampsMs.size(); i++) {
                long delta = timestampsMs.get(i) - timestampsMs.get(0);
                DefaultRecord.writeTo(out, offsetDeltas.get(i), delta, key(i), utf8(value), new Header[0]);
            }
        } catch (IOException cannotBe) {
            throw new UncheckedIOException(cannotBe);
        }
        ByteBuffer written = buffer.buffer().flip();
        byte[] records = new byte[written.remaining()];
        written.get(records);
        return records;
    }

    private @Nullable ByteBuffer key(int record) {
        return keys.get(record).map(RawBatch::utf8).orElse(null);
    }

    private CompressionType kafkaType() {
        return codec == CompressionCodec.UNCOMPRESSED
                ? CompressionType.NONE
                : CompressionType.forName(codec.configValue());
    }

    /** Writes the correct checksum into the batch, and returns the batch. */
    static Bytes withCrc(byte[] batch) {
        long crc = Crc32C.compute(batch, ATTRIBUTES, batch.length - ATTRIBUTES);
        ByteBuffer.wrap(batch).putInt(CRC, (int) crc);
        return Bytes.wrap(batch);
    }

    private static ByteBuffer utf8(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }
}
