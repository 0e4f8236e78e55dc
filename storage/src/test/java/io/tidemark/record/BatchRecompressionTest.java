package io.tidemark.record;

import static io.tidemark.record.BatchValidationCase.lenient;
import static io.tidemark.record.HandmadeBatchBuilder.ATTRIBUTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.record.HandmadeBatchBuilder.ForgedRecord;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class BatchRecompressionTest {
    private static final CompressionCodec RAW = CompressionCodec.UNCOMPRESSED;

    @ParameterizedTest
    @EnumSource(CompressionCodec.class)
    void recompressedBatchHasTheSameRecordsAndProducer(CompressionCodec target) {
        Bytes raw = HandmadeBatchBuilder.at(target == RAW ? CompressionCodec.ZSTD : RAW, 100, 300, 200)
                .producer(9, 2, 40)
                .orAttributes(0x10)
                .build();

        ValidatedBatch stored = lenient().storedIn(target).accepts(raw);

        StoredBatch batch = StoredBatch.at(0, stored.bytes()).verified();
        assertThat(batch.records()).isEqualTo(StoredBatch.at(0, raw).records());
        assertThat(stored.bytes().at(ATTRIBUTES + 1) & 7)
                .isEqualTo(target.compression().type().id);
        assertThat(stored.producer()).contains(new ProducerIdAndSequence(9, (short) 2, 40));
        assertThat(stored.transactional()).isTrue();
        assertThat(stored.maxTimestampMs()).isEqualTo(300);
        assertThat(lenient().storedIn(target).accepts(stored.bytes()))
                .usingRecursiveComparison()
                .withEqualsForType(Bytes::equals, Bytes.class)
                .ignoringFields("uncompressedSizeBytes")
                .isEqualTo(stored);
    }

    @Test
    void recompressionCorrectsWrongRecordOffsets() {
        Bytes raw = HandmadeBatchBuilder.of(RAW, List.of(ForgedRecord.of(3, 1), ForgedRecord.of(3, 2)))
                .build();

        ValidatedBatch stored = lenient().storedIn(CompressionCodec.GZIP).accepts(raw);

        assertThat(StoredBatch.at(10, stored.bytes()).records())
                .extracting(StoredRecord::offset)
                .containsExactly(10L, 11L);
    }

    @Test
    void recompressionRejectsTimestampsBelowMinusOne() {
        lenient()
                .storedIn(CompressionCodec.GZIP)
                .rejects(HandmadeBatchBuilder.at(RAW, -1, -5), KafkaError.INVALID_TIMESTAMP, 1);
    }

    @Test
    void batchIsRejectedIfItIsTooLargeAfterRecompression() {
        Bytes raw =
                HandmadeBatchBuilder.at(CompressionCodec.ZSTD, new long[500]).build();
        int stored = lenient().storedIn(RAW).accepts(raw).bytes().size();

        assertThat(stored).isGreaterThan(raw.size());
        lenient().storedIn(RAW).maxBatch(stored).accepts(raw);
        lenient().storedIn(RAW).maxBatch(stored - 1).rejects(raw, KafkaError.MESSAGE_TOO_LARGE);
    }

    @Test
    void recompressionUsesTheCompressionLevelOfTheTopic() {
        Bytes raw = HandmadeBatchBuilder.at(RAW, new long[2000]).build();

        int fast = lenient()
                .storedIn(CompressionCodec.GZIP)
                .level(1)
                .accepts(raw)
                .bytes()
                .size();
        int small = lenient()
                .storedIn(CompressionCodec.GZIP)
                .level(9)
                .accepts(raw)
                .bytes()
                .size();

        assertThat(small).isLessThan(fast);
    }
}
