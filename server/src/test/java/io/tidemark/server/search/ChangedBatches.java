package io.tidemark.server.search;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.store.SeededTestRunner;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;

/** Makes record batches with changed bytes and a valid checksum, so that a change reaches the code behind that check. */
public final class ChangedBatches {
    private static final int HEADER_BYTES = DefaultRecordBatch.RECORD_BATCH_OVERHEAD;
    private static final int LENGTH_POSITION = 8;
    private static final int CHECKSUM_POSITION = 17;
    private static final int ATTRIBUTES_POSITION = 21;
    private static final long TIME_MS = 1_700_000_000_000L;

    /** How many records, headers or bytes a batch has that compresses very well. */
    private static final int MANY = SeededTestRunner.size(20_000, 3_000_000);

    private ChangedBatches() {}

    /** Returns a batch that is changed before its compression, after it, or not at all. */
    public static byte[] next(Mutator mutator) {
        int shape = mutator.oneIn(SeededTestRunner.size(4, 20)) ? mutator.between(1, 3) : 0;
        int count = shape == 1 ? MANY / 10 : shape == 0 ? mutator.between(1, 3) : 1;
        byte[] records = records(
                count,
                shape == 1 ? 0 : shape == 2 ? MANY : mutator.between(0, 2),
                shape == 3 ? new byte[4 * MANY] : shape == 1 ? new byte[0] : value(mutator),
                mutator.oneIn(4) ? mutator.number() : 0);
        int position = mutator.between(0, 2);
        byte[] batch = batch(
                mutator.pick(List.of(CompressionType.values())),
                count,
                position == 1 ? mutator.bytes(records) : records);
        return withChecksum(position == 2 ? mutator.bytes(batch) : batch);
    }

    private static byte[] value(Mutator mutator) {
        return ("{\"id\":" + mutator.text() + "}").getBytes(UTF_8);
    }

    /** Returns records as a batch has them before its compression. */
    public static byte[] records(int count, int headerCount, byte[] value, long timestampDeltaMs) {
        Header[] headers = new Header[headerCount];
        Arrays.fill(headers, new RecordHeader("", new byte[0]));
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            for (int i = 0; i < count; i++) {
                DefaultRecord.writeTo(
                        out, i, timestampDeltaMs, ByteBuffer.allocate(1), ByteBuffer.wrap(value), headers);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /** Compresses any bytes, and puts the header of a batch with this number of records before them. */
    public static byte[] batch(CompressionType codec, int count, byte[] records) {
        ByteBufferOutputStream bytes = new ByteBufferOutputStream(ByteBuffer.allocate(HEADER_BYTES)
                .putLong(0) // base offset
                .putInt(0) // length
                .putInt(RecordBatch.NO_PARTITION_LEADER_EPOCH)
                .put(RecordBatch.MAGIC_VALUE_V2)
                .putInt(0) // checksum
                .putShort(codec.id)
                .putInt(count - 1)
                .putLong(TIME_MS)
                .putLong(TIME_MS)
                .putLong(RecordBatch.NO_PRODUCER_ID)
                .putShort(RecordBatch.NO_PRODUCER_EPOCH)
                .putInt(RecordBatch.NO_SEQUENCE)
                .putInt(count));
        try (OutputStream out = Compression.of(codec).build().wrapForOutput(bytes, RecordBatch.MAGIC_VALUE_V2)) {
            out.write(records);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return withChecksum(Utils.toArray(bytes.buffer().flip()));
    }

    /** Returns a copy whose length and checksum are right. */
    public static byte[] withChecksum(byte[] batch) {
        if (batch.length < ATTRIBUTES_POSITION) {
            return batch;
        }
        CRC32C checksum = new CRC32C();
        checksum.update(batch, ATTRIBUTES_POSITION, batch.length - ATTRIBUTES_POSITION);
        return ByteBuffer.wrap(batch.clone())
                .putInt(LENGTH_POSITION, batch.length - LENGTH_POSITION - Integer.BYTES)
                .putInt(CHECKSUM_POSITION, (int) checksum.getValue())
                .array();
    }
}
