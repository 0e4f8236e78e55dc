package io.tidemark.record;

import static io.tidemark.record.BatchValidationCase.NOW_MS;
import static io.tidemark.record.BatchValidationCase.lenient;
import static io.tidemark.record.HandmadeBatchBuilder.ATTRIBUTES;
import static io.tidemark.record.HandmadeBatchBuilder.COUNT;
import static io.tidemark.record.HandmadeBatchBuilder.LAST_OFFSET_DELTA;
import static io.tidemark.record.HandmadeBatchBuilder.LEADER_EPOCH;
import static io.tidemark.record.HandmadeBatchBuilder.MAX_TIMESTAMP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class BatchValidatorTest {
    private static final CompressionCodec RAW = CompressionCodec.UNCOMPRESSED;

    @Test
    void validBatchIsStoredUnchangedExceptForItsLeaderEpoch() {
        Bytes raw = HandmadeBatchBuilder.at(RAW, 100, 300, 200)
                .set(LEADER_EPOCH, 77)
                .build();

        ValidatedBatch stored = lenient().accepts(raw);

        assertThat(stored.bytes())
                .isEqualTo(HandmadeBatchBuilder.of(raw).set(LEADER_EPOCH, 0).bytes());
        assertThat(stored.recordCount()).isEqualTo(3);
        assertThat(stored.maxTimestampMs()).isEqualTo(300);
        assertThat(stored.logAppendTimeMs()).isEmpty();
        assertThat(stored.producer()).isEmpty();
        assertThat(stored.transactional()).isFalse();
    }

    @Test
    void smallestTimestampIsTheOneThatConsumersSeeButAtLeastMinusOne() {
        Bytes mixed =
                HandmadeBatchBuilder.at(CompressionCodec.GZIP, 200, 100, 300).build();
        Bytes negative = HandmadeBatchBuilder.at(RAW, 200, -7).build();

        assertThat(lenient().accepts(mixed).minTimestampMs()).isEqualTo(100);
        assertThat(lenient().accepts(negative).minTimestampMs()).isEqualTo(-1);
        assertThat(lenient().logAppendTime().accepts(mixed).minTimestampMs()).isEqualTo(NOW_MS);
        assertThat(StoredBatch.at(0, mixed).findMinTimestampMs()).isEqualTo(100);
        assertThat(StoredBatch.at(0, negative).findMinTimestampMs()).isEqualTo(-1);
    }

    @Test
    void validationDoesNotChangeTheBytesOfTheRequest() {
        Bytes raw = HandmadeBatchBuilder.at(RAW, 100).set(MAX_TIMESTAMP, 999L).build();
        byte[] before = raw.toByteArray();

        lenient().logAppendTime().accepts(raw);

        assertThat(raw.toByteArray()).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(longs = {999, 1})
    void validationCorrectsWrongMaximumTimestampInBatchHeader(long wrongMaxMs) {
        Bytes raw = HandmadeBatchBuilder.at(CompressionCodec.GZIP, 100, 200)
                .set(MAX_TIMESTAMP, wrongMaxMs)
                .build();

        ValidatedBatch stored = lenient().accepts(raw);

        assertThat(stored.bytes())
                .isEqualTo(HandmadeBatchBuilder.of(raw)
                        .set(MAX_TIMESTAMP, 200L)
                        .set(LEADER_EPOCH, 0)
                        .build());
        assertThat(StoredBatch.at(0, stored.bytes()).verified().maxTimestampMs())
                .isEqualTo(200);
    }

    @Test
    void settingLogAppendTimeChangesOnlyTheBatchHeader() {
        Bytes raw = HandmadeBatchBuilder.at(CompressionCodec.LZ4, 100, 200).build();

        ValidatedBatch stored = lenient().logAppendTime().accepts(raw);

        assertThat(stored.logAppendTimeMs()).contains(NOW_MS);
        assertThat(stored.maxTimestampMs()).isEqualTo(NOW_MS);
        assertThat(stored.bytes())
                .isEqualTo(HandmadeBatchBuilder.of(raw)
                        .set(LEADER_EPOCH, 0)
                        .set(MAX_TIMESTAMP, NOW_MS)
                        .orAttributes(0x08)
                        .build());
    }

    @Test
    void batchIsRejectedIfItExceedsSegmentBytes() {
        Bytes raw = HandmadeBatchBuilder.at(RAW, 1).build();

        lenient().segment(raw.size()).accepts(raw);
        lenient().segment(raw.size() - 1).rejects(raw, KafkaError.RECORD_LIST_TOO_LARGE);
    }

    @ParameterizedTest
    @EnumSource(CompressionCodec.class)
    void batchWithWrongRecordCountInItsHeaderIsRejected(CompressionCodec codec) {
        for (int count : List.of(1, 3, Integer.MAX_VALUE)) {
            lenient()
                    .rejects(
                            HandmadeBatchBuilder.at(codec, 1, 2)
                                    .set(COUNT, count)
                                    .set(LAST_OFFSET_DELTA, count - 1),
                            KafkaError.INVALID_RECORD);
        }
    }

    @ParameterizedTest
    @EnumSource(value = CompressionCodec.class, names = "UNCOMPRESSED", mode = EnumSource.Mode.EXCLUDE)
    void batchWithWrongCodecInItsHeaderIsRejected(CompressionCodec codec) {
        short attributes = codec.compression().type().id;

        lenient().rejects(HandmadeBatchBuilder.at(RAW, 1).set(ATTRIBUTES, attributes), KafkaError.INVALID_RECORD);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, BatchValidator.HIGHEST_LIMIT_BYTES + 1})
    void invalidDecompressionLimitIsRejected(int limitBytes) {
        assertThat(new BatchValidator(BatchValidator.HIGHEST_LIMIT_BYTES, /* collectsTimeEntries= */ true))
                .isNotNull();
        assertThatThrownBy(() -> new BatchValidator(limitBytes, /* collectsTimeEntries= */ true))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
