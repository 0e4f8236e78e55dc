package io.tidemark.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.common.RecordError;
import io.tidemark.common.ResultOrError;
import java.time.Instant;
import java.util.Optional;

/** Test helper that validates batches. Start with {@link #lenient}, and then set the topic rule under test. */
final class BatchValidationCase {
    static final long NOW_MS = 1_700_000_000_000L;

    private TimestampType timestampType = TimestampType.CREATE_TIME;
    private long beforeMaxMs = Long.MAX_VALUE;
    private long afterMaxMs = 3_600_000;
    private boolean keyRequired;
    private Optional<CompressionCodec> compression = Optional.empty();
    private Optional<Integer> compressionLevel = Optional.empty();
    private int maxBatchSizeBytes = 1 << 20;
    private int segmentSizeBytes = 1 << 30;
    private int maxInflatedBytes = 1 << 20;

    private BatchValidationCase() {}

    static BatchValidationCase lenient() {
        return new BatchValidationCase();
    }

    BatchValidationCase logAppendTime() {
        timestampType = TimestampType.LOG_APPEND_TIME;
        return this;
    }

    BatchValidationCase within(long beforeMs, long afterMs) {
        beforeMaxMs = beforeMs;
        afterMaxMs = afterMs;
        return this;
    }

    BatchValidationCase compacted() {
        keyRequired = true;
        return this;
    }

    BatchValidationCase storedIn(CompressionCodec codec) {
        compression = Optional.of(codec);
        return this;
    }

    BatchValidationCase level(int level) {
        compressionLevel = Optional.of(level);
        return this;
    }

    BatchValidationCase maxBatch(int sizeBytes) {
        maxBatchSizeBytes = sizeBytes;
        return this;
    }

    BatchValidationCase segment(int sizeBytes) {
        segmentSizeBytes = sizeBytes;
        return this;
    }

    BatchValidationCase maxInflated(int sizeBytes) {
        maxInflatedBytes = sizeBytes;
        return this;
    }

    ResultOrError<ValidatedBatch> answer(Bytes raw) {
        BatchValidationSettings rules = new BatchValidationSettings(
                timestampType,
                beforeMaxMs,
                afterMaxMs,
                keyRequired,
                compression,
                compressionLevel,
                maxBatchSizeBytes,
                segmentSizeBytes);
        return new BatchValidator(maxInflatedBytes, /* collectsTimeEntries= */ true)
                .prepare(raw, rules, Optional.empty(), Instant.ofEpochMilli(NOW_MS));
    }

    ValidatedBatch accepts(HandmadeBatchBuilder batch) {
        return accepts(batch.build());
    }

    ValidatedBatch accepts(Bytes raw) {
        ResultOrError<ValidatedBatch> answer = answer(raw);
        assertThat(answer).isInstanceOf(ResultOrError.Success.class);
        return ((ResultOrError.Success<ValidatedBatch>) answer).value();
    }

    KafkaErrorDetails rejects(Bytes raw) {
        ResultOrError<ValidatedBatch> answer = answer(raw);
        assertThat(answer).isInstanceOf(ResultOrError.Failure.class);
        return ((ResultOrError.Failure<ValidatedBatch>) answer).details();
    }

    void rejects(HandmadeBatchBuilder batch, KafkaError error, Integer... recordErrors) {
        rejects(batch.build(), error, recordErrors);
    }

    /**
     * Checks that the batch is rejected with this error.
     *
     * @param recordErrors indexes of the records that the error must list as invalid
     */
    void rejects(Bytes raw, KafkaError error, Integer... recordErrors) {
        KafkaErrorDetails refusal = rejects(raw);
        assertThat(refusal.error()).as(refusal.message()).isEqualTo(error);
        assertThat(refusal.recordErrors()).extracting(RecordError::batchIndex).containsExactly(recordErrors);
    }
}
