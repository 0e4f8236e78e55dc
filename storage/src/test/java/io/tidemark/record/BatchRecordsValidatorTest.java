package io.tidemark.record;

import static io.tidemark.record.BatchValidationCase.NOW_MS;
import static io.tidemark.record.BatchValidationCase.lenient;
import static io.tidemark.record.HandmadeBatchBuilder.MAX_TIMESTAMP;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.record.HandmadeBatchBuilder.ForgedRecord;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class BatchRecordsValidatorTest {
    private static final CompressionCodec RAW = CompressionCodec.UNCOMPRESSED;

    @ParameterizedTest
    @CsvSource({"-1,-1", "-5,-1", "-1,5"})
    void negativeMaxTimestampIsClampedToMinusOne(long first, long second) {
        assertThat(lenient()
                        .accepts(HandmadeBatchBuilder.at(RAW, first, second))
                        .maxTimestampMs())
                .isEqualTo(Math.max(-1, Math.max(first, second)));
    }

    @Test
    void topicWithLogAppendTimeAcceptsAnyTimestamp() {
        lenient().logAppendTime().within(0, 0).accepts(HandmadeBatchBuilder.at(RAW, 5, Long.MAX_VALUE));
    }

    @Test
    void clientBatchWithTimestampTypeLogAppendTimeIsRejected() {
        Bytes raw = HandmadeBatchBuilder.at(RAW, 100, 200)
                .set(MAX_TIMESTAMP, NOW_MS)
                .orAttributes(0x08)
                .build();

        for (BatchValidationCase rules : List.of(lenient(), lenient().logAppendTime())) {
            rules.rejects(raw, KafkaError.INVALID_TIMESTAMP, 0, 1);
        }
    }

    @Test
    void compactedTopicRejectsEachRecordWithoutKey() {
        Bytes raw = HandmadeBatchBuilder.of(
                        CompressionCodec.ZSTD,
                        List.of(
                                ForgedRecord.of(0, 1).withoutKey(),
                                ForgedRecord.of(1, 1),
                                ForgedRecord.of(2, 1).withoutKey()))
                .build();

        lenient().compacted().rejects(raw, KafkaError.INVALID_RECORD, 0, 2);
        lenient().accepts(raw);
    }

    @Test
    void compactedTopicAcceptsEmptyKey() {
        ForgedRecord emptyKey = new ForgedRecord(0, 1, Bytes.EMPTY.sharedWritableBuffer(), null);

        lenient().compacted().accepts(HandmadeBatchBuilder.of(RAW, List.of(emptyKey)));
    }

    @Test
    void timestampOutsideOfAllowedRangeIsRejected() {
        BatchValidationCase rules = lenient().within(1000, 60);

        rules.accepts(HandmadeBatchBuilder.at(RAW, NOW_MS - 1000, NOW_MS + 60, -1));
        rules.rejects(
                HandmadeBatchBuilder.at(RAW, NOW_MS - 1001, NOW_MS, NOW_MS + 61), KafkaError.INVALID_TIMESTAMP, 0, 2);
    }

    @Test
    void errorForInvalidTimestampContainsTheTimestampAndTheLimits() {
        Bytes raw = HandmadeBatchBuilder.at(RAW, 4_070_908_800_000L).build();

        assertThat(lenient().within(Long.MAX_VALUE, 60).rejects(raw).message())
                .endsWith("timestamp 2099-01-01T00:00:00Z is out of range: the current time is "
                        + Instant.ofEpochMilli(NOW_MS)
                        + ", and the topic's message.timestamp.after.max.ms allows at most 60 ms after it");
    }

    @Test
    void batchWithInvalidTimestampAndMissingKeyGetsTimestampError() {
        Bytes raw = HandmadeBatchBuilder.of(
                        RAW, List.of(ForgedRecord.of(0, NOW_MS).withoutKey(), ForgedRecord.of(1, 5)))
                .build();

        lenient().compacted().within(1000, 1000).rejects(raw, KafkaError.INVALID_TIMESTAMP, 0, 1);
    }

    @ParameterizedTest
    @EnumSource(CompressionCodec.class)
    void recordsWithRepeatedOrMissingOffsetsAreRejected(CompressionCodec codec) {
        Bytes raw = HandmadeBatchBuilder.of(
                        codec, List.of(ForgedRecord.of(0, 1), ForgedRecord.of(0, 1), ForgedRecord.of(5, 1)))
                .build();

        lenient().rejects(raw, KafkaError.INVALID_RECORD, 1, 2);
    }

    @Test
    void errorCountsAllInvalidRecordsButListsOnlySome() {
        Bytes raw = HandmadeBatchBuilder.at(
                        CompressionCodec.ZSTD, new long[BatchRecordsValidator.MAX_RECORD_ERRORS + 1])
                .build();

        KafkaErrorDetails refusal = lenient().within(1000, 1000).rejects(raw);

        assertThat(refusal.recordErrors()).hasSize(BatchRecordsValidator.MAX_RECORD_ERRORS);
        assertThat(refusal.message()).startsWith("10001 of 10001 records");
    }

    @Test
    void recordsThatTheErrorDoesNotListGetNoMessage() {
        int listed = BatchRecordsValidator.MAX_RECORD_ERRORS;
        int more = 20_000;
        allocatedToReject(listed); // loads the classes

        long allocatedForMore = allocatedToReject(listed + more) - allocatedToReject(listed);

        assertThat(allocatedForMore / more).isLessThan(600);
    }

    private static long allocatedToReject(int records) {
        Bytes raw = HandmadeBatchBuilder.at(CompressionCodec.ZSTD, new long[records])
                .build();
        return ExpandingBatches.allocatedBy(() ->
                assertThat(lenient().within(1000, 1000).rejects(raw).message()).startsWith(records + " of " + records));
    }
}
