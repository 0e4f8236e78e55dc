package io.tidemark.record;

import static io.tidemark.record.BatchValidationCase.lenient;
import static io.tidemark.record.HandmadeBatchBuilder.ATTRIBUTES;
import static io.tidemark.record.HandmadeBatchBuilder.COUNT;
import static io.tidemark.record.HandmadeBatchBuilder.LAST_OFFSET_DELTA;
import static io.tidemark.record.HandmadeBatchBuilder.PAYLOAD;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.Exhaustive;
import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.common.ResultOrError;
import io.tidemark.record.HandmadeBatchBuilder.ForgedRecord;
import io.tidemark.store.SeededTestRunner;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.xerial.snappy.Snappy;

/**
 * Tests the validator with damaged and malicious batches. It must reject every unreadable batch, and stay within its
 * memory limit.
 */
class DamagedBatchValidationTest {
    private static final long SEED = SeededTestRunner.firstSeed(4711L);
    private static final int MIB = 1 << 20;

    @ParameterizedTest
    @EnumSource(CompressionCodec.class)
    void truncatedBatchIsRejected(CompressionCodec codec) {
        Bytes raw = HandmadeBatchBuilder.at(codec, 100, 200, 300).build();

        for (int size = 0; size < raw.size(); size++) {
            lenient().rejects(raw.slice(0, size), KafkaError.INVALID_RECORD);
        }
    }

    @ParameterizedTest
    @EnumSource(CompressionCodec.class)
    void truncatedRecordsAreRejectedDespiteValidBatchHeader(CompressionCodec codec) {
        Bytes payload = HandmadeBatchBuilder.at(codec, 100, 200, 300).build();

        for (int size = PAYLOAD; size < payload.size(); size++) {
            ByteBuffer cut = payload.slice(PAYLOAD, size - PAYLOAD).sharedWritableBuffer();
            HandmadeBatchBuilder batch = HandmadeBatchBuilder.of(cut)
                    .set(ATTRIBUTES, (short) codec.compression().type().id)
                    .set(COUNT, 3)
                    .set(LAST_OFFSET_DELTA, 2);
            lenient().rejects(batch.build(), KafkaError.INVALID_RECORD);
        }
    }

    @ParameterizedTest
    @EnumSource(CompressionCodec.class)
    void batchWithFlippedBitIsEitherRejectedOrFullyReadable(CompressionCodec codec) {
        Bytes raw =
                HandmadeBatchBuilder.at(codec, 100, 300, 200).producer(3, 1, 5).build();
        for (int bit = 0; bit < raw.size() * 8; bit++) {
            assertRejectedOrReadable(
                    HandmadeBatchBuilder.of(raw).flip(bit / 8, 1 << (bit % 8)).build());
        }
    }

    @ParameterizedTest
    @EnumSource(CompressionCodec.class)
    void batchWithRandomDamageIsEitherRejectedOrFullyReadable(CompressionCodec codec) {
        Bytes raw = HandmadeBatchBuilder.at(codec, 100, 300, 200, 50, 70).build();
        for (int i = 0; i < 1000; i++) {
            SplittableRandom random = new SplittableRandom(SEED + i);
            HandmadeBatchBuilder batch = HandmadeBatchBuilder.of(raw);
            for (int hits = random.nextInt(1, 8); hits > 0; hits--) {
                batch.set(random.nextInt(PAYLOAD, raw.size()), (byte) random.nextInt());
            }
            assertRejectedOrReadable(batch.build());
        }
    }

    @ParameterizedTest
    @EnumSource(value = CompressionCodec.class, names = "UNCOMPRESSED", mode = EnumSource.Mode.EXCLUDE)
    void batchIsRejectedIfItsDecompressedSizeIsAboveTheLimit(CompressionCodec codec) {
        ForgedRecord zeros = new ForgedRecord(0, 1, null, ByteBuffer.allocate(MIB));
        Bytes raw = HandmadeBatchBuilder.of(codec, List.of(zeros)).build();
        int inflated = HandmadeBatchBuilder.of(CompressionCodec.UNCOMPRESSED, List.of(zeros))
                        .size()
                - PAYLOAD;

        lenient().maxInflated(inflated + 1).accepts(raw);
        lenient().maxInflated(inflated).accepts(raw);
        lenient().maxInflated(inflated - 1).rejects(raw, KafkaError.MESSAGE_TOO_LARGE);
    }

    @ParameterizedTest
    @EnumSource(value = CompressionCodec.class, names = "UNCOMPRESSED", mode = EnumSource.Mode.EXCLUDE)
    @Exhaustive
    void smallBatchWithHugeDecompressedSizeIsRejected(CompressionCodec codec) {
        ForgedRecord zeros = new ForgedRecord(0, 1, null, ByteBuffer.allocate(MIB / 4));
        Bytes raw =
                HandmadeBatchBuilder.of(codec, Collections.nCopies(400, zeros)).build();

        lenient().maxBatch(16 * MIB).rejects(raw, KafkaError.MESSAGE_TOO_LARGE);
    }

    @Test
    void decompressionLimitDoesNotApplyToUncompressedBatch() {
        lenient().maxInflated(1).accepts(HandmadeBatchBuilder.at(CompressionCodec.UNCOMPRESSED, 1));
    }

    @ParameterizedTest
    @EnumSource(CompressionCodec.class)
    void recordWithWrongLengthIsRejected(CompressionCodec codec) throws IOException {
        for (int length : List.of(Integer.MAX_VALUE, Integer.MAX_VALUE - 8, -1, Integer.MIN_VALUE, 0)) {
            lenient().rejects(batchWithRecordLength(codec, length), KafkaError.INVALID_RECORD);
        }
    }

    private static Bytes batchWithRecordLength(CompressionCodec codec, int length) throws IOException {
        ByteBufferOutputStream payload = new ByteBufferOutputStream(64);
        try (DataOutputStream out = new DataOutputStream(codec.compression().wrapForOutput(payload, (byte) 2))) {
            ByteUtils.writeVarint(length, out);
            out.write(new byte[20]);
        }
        return HandmadeBatchBuilder.of(payload.buffer().flip())
                .set(ATTRIBUTES, (short) codec.compression().type().id)
                .build();
    }

    @Test
    void recordWithHugeHeaderCountIsRejected() {
        ByteBuffer payload = ByteBuffer.allocate(64);
        ByteUtils.writeVarint(10, payload);
        payload.put(new byte[3]);
        ByteUtils.writeVarint(-1, payload);
        ByteUtils.writeVarint(-1, payload);
        ByteUtils.writeVarint(Integer.MAX_VALUE, payload);

        lenient().rejects(HandmadeBatchBuilder.of(payload.flip()), KafkaError.INVALID_RECORD);
    }

    @Test
    void snappyDataWithoutStreamHeaderIsAccepted() throws IOException {
        Bytes records =
                HandmadeBatchBuilder.at(CompressionCodec.UNCOMPRESSED, 100).build();
        byte[] block =
                Snappy.compress(records.slice(PAYLOAD, records.size() - PAYLOAD).toByteArray());

        assertThat(lenient().accepts(snappy(block)).maxTimestampMs()).isEqualTo(100);
    }

    @Test
    void snappyBlockWithTooLargeSizeFieldIsRejected() {
        byte[] length = ByteBuffer.allocate(64 * 1024)
                .put(new byte[] {(byte) 0xff, (byte) 0xff, (byte) 0xff, (byte) 0xff, 0x07})
                .array();

        lenient().rejects(snappy(length), KafkaError.INVALID_RECORD);
    }

    private static Bytes snappy(byte[] payload) {
        return HandmadeBatchBuilder.of(ByteBuffer.wrap(payload))
                .set(ATTRIBUTES, (short) CompressionCodec.SNAPPY.compression().type().id)
                .build();
    }

    /** Checks that the batch is either rejected, or has only readable records that match its header. */
    private static void assertRejectedOrReadable(Bytes raw) {
        ResultOrError<ValidatedBatch> answer = lenient().answer(raw);
        if (answer instanceof ResultOrError.Success<ValidatedBatch> success) {
            StoredBatch batch = StoredBatch.at(0, success.value().bytes()).verified();
            List<StoredRecord> records = batch.records();
            assertThat(records).hasSize(success.value().recordCount());
            assertThat(batch.maxTimestampMs())
                    .isEqualTo(records.stream()
                            .mapToLong(StoredRecord::timestampMs)
                            .reduce(-1, Math::max));
        }
    }
}
