package io.tidemark.record;

import static io.tidemark.record.BatchValidationCase.lenient;
import static io.tidemark.record.HandmadeBatchBuilder.ATTRIBUTES;
import static io.tidemark.record.HandmadeBatchBuilder.COUNT;
import static io.tidemark.record.HandmadeBatchBuilder.LAST_OFFSET_DELTA;
import static io.tidemark.record.HandmadeBatchBuilder.LENGTH;
import static io.tidemark.record.HandmadeBatchBuilder.MAGIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BatchHeaderValidatorTest {
    private static final CompressionCodec RAW = CompressionCodec.UNCOMPRESSED;

    @Test
    void emptyOrTruncatedBatchIsRejected() {
        Bytes whole = HandmadeBatchBuilder.at(RAW, 1).build();

        lenient().rejects(Bytes.EMPTY, KafkaError.INVALID_RECORD);
        lenient().rejects(whole.slice(0, whole.size() - 3), KafkaError.INVALID_RECORD);
    }

    @Test
    void trailingBytesAreIgnoredUnlessTheyFormASecondBatch() {
        Bytes batch = HandmadeBatchBuilder.at(RAW, 1).build();

        lenient().rejects(Bytes.concat(List.of(batch, batch)), KafkaError.INVALID_RECORD);
        assertThat(lenient().accepts(Bytes.concat(List.of(batch, Bytes.utf8("junk!")))))
                .usingRecursiveComparison()
                .withEqualsForType(Bytes::equals, Bytes.class)
                .isEqualTo(lenient().accepts(batch));
    }

    @ParameterizedTest
    @CsvSource({"0,INVALID_RECORD", "1,INVALID_RECORD", "3,CORRUPT_MESSAGE", "-1,CORRUPT_MESSAGE"})
    void batchWithFormatVersionOtherThanTwoIsRejected(byte magic, KafkaError error) {
        lenient().rejects(HandmadeBatchBuilder.at(RAW, 1).set(MAGIC, magic), error);
    }

    @ParameterizedTest
    @CsvSource({
        "-5,CORRUPT_MESSAGE",
        "10,CORRUPT_MESSAGE",
        "13,CORRUPT_MESSAGE",
        "14,CORRUPT_MESSAGE",
        "48,CORRUPT_MESSAGE",
        "49,CORRUPT_MESSAGE",
        "1000,INVALID_RECORD",
        "2147483647,CORRUPT_MESSAGE"
    })
    void batchWithWrongLengthInItsHeaderIsRejected(int length, KafkaError error) {
        lenient().rejects(HandmadeBatchBuilder.at(RAW, 1).set(LENGTH, length), error);
    }

    @Test
    void batchWithBaseOffsetOtherThanZeroIsRejected() {
        lenient().rejects(HandmadeBatchBuilder.at(RAW, 1).set(0, 5L), KafkaError.INVALID_RECORD);
    }

    @Test
    void sizeLimitIsCheckedBeforeChecksum() {
        Bytes raw = HandmadeBatchBuilder.at(RAW, 1).build();
        Bytes damaged = HandmadeBatchBuilder.of(raw).flip(70, 1).bytes();

        lenient().maxBatch(raw.size()).accepts(raw);
        lenient().maxBatch(raw.size() - 1).rejects(raw, KafkaError.MESSAGE_TOO_LARGE);
        lenient().maxBatch(raw.size() - 1).rejects(damaged, KafkaError.MESSAGE_TOO_LARGE);
        lenient().maxBatch(raw.size()).rejects(damaged, KafkaError.CORRUPT_MESSAGE);
    }

    @ParameterizedTest
    @CsvSource({"2,2", "1,0", "0,1", "0,-1", "-1,0", "2147483647,1", "2147483647,-2147483648"})
    void batchIsRejectedIfRecordCountContradictsLastOffsetDelta(int count, int lastOffsetDelta) {
        lenient()
                .rejects(
                        HandmadeBatchBuilder.at(RAW, 1, 2).set(COUNT, count).set(LAST_OFFSET_DELTA, lastOffsetDelta),
                        KafkaError.INVALID_RECORD);
    }

    @ParameterizedTest
    @ValueSource(ints = {0x20, 0x40, 0x80, 0x100, 0x8000, 5, 6, 7})
    void batchWithInvalidAttributeBitsOrUnknownCodecIsRejected(int attributes) {
        lenient()
                .rejects(
                        HandmadeBatchBuilder.at(RAW, 1).set(ATTRIBUTES, (short) attributes), KafkaError.INVALID_RECORD);
    }

    @Test
    void batchWithProducerIdButNoEpochOrSequenceIsRejected() {
        lenient().rejects(HandmadeBatchBuilder.at(RAW, 1).producer(13, 0, -1), KafkaError.INVALID_RECORD);
        lenient().rejects(HandmadeBatchBuilder.at(RAW, 1).producer(13, -1, 0), KafkaError.INVALID_RECORD);
        assertThat(lenient()
                        .accepts(HandmadeBatchBuilder.at(RAW, 1).producer(0, 0, 0))
                        .producer())
                .contains(new ProducerIdAndSequence(0, (short) 0, 0));
        assertThat(lenient()
                        .accepts(HandmadeBatchBuilder.at(RAW, 1).producer(-1, -1, 7))
                        .producer())
                .isEmpty();
    }

    @Test
    void transactionalBatchWithoutProducerIdIsRejected() {
        HandmadeBatchBuilder batch = HandmadeBatchBuilder.at(RAW, 1).orAttributes(0x10);

        lenient().rejects(batch.build(), KafkaError.INVALID_RECORD);
        assertThat(lenient().accepts(batch.producer(5, 1, 0).build()).transactional())
                .isTrue();
    }
}
