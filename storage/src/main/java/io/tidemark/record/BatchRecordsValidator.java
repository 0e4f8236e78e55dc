package io.tidemark.record;

import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.common.RecordError;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.record.internal.PartialDefaultRecord;

/**
 * Checks the records of a client's batch one by one. After the last record, says whether the batch must be
 * recompressed, and which maximum timestamp its header needs. Not thread-safe.
 *
 * <p>Kafka makes these checks in {@code LogValidator.validateRecord}. Tidemark differs from Kafka in three cases:
 *
 * <ul>
 *   <li>A producer must not send a batch with the timestamp type LogAppendTime. Kafka accepts such a batch on a
 *       CreateTime topic if the maximum timestamp is in range.
 *   <li>If a batch keeps its codec, its records must have the offsets 0, 1, 2 and so on. For other offsets, Tidemark
 *       returns INVALID_RECORD. Kafka stores such a batch unchanged if it is uncompressed, and returns
 *       UNKNOWN_SERVER_ERROR if it is compressed.
 *   <li>If the batch needs another codec, its timestamps must be at least -1, because Kafka's classes cannot write
 *       lower timestamps. For a lower timestamp, Tidemark returns INVALID_TIMESTAMP, and Kafka returns
 *       UNKNOWN_SERVER_ERROR.
 * </ul>
 */
final class BatchRecordsValidator {
    /**
     * The maximum number of invalid records that an error response lists. The error message always contains the total
     * number of invalid records.
     */
    static final int MAX_RECORD_ERRORS = 10_000;

    private static final long NO_TIMESTAMP = -1;

    private final BatchValidationSettings rules;
    private final Optional<ValueCheck> values;
    private final CompressionCodec source;
    private final CompressionCodec target;
    private final boolean claimsLogAppendTime;
    private final long nowMs;
    private final Errors errors = new Errors();
    private final TimeEntries timeEntries = new TimeEntries(NO_TIMESTAMP);
    private final int maxTimeEntryBytes; // is small, because no pool counts the time entries before the append
    private int index;
    private long firstTimestampMs;
    private long minTimestampMs = Long.MAX_VALUE;
    private long maxTimestampMs = NO_TIMESTAMP;
    private long sizeBytes = SerializedBatch.HEADER_SIZE_BYTES;

    BatchRecordsValidator(
            BatchValidationSettings rules,
            Optional<ValueCheck> values,
            SerializedBatch batch,
            long nowMs,
            boolean collectsTimeEntries) {
        this.rules = rules;
        this.values = values;
        this.source = batch.codec().orElseThrow();
        this.target = rules.compression().orElse(source);
        this.claimsLogAppendTime = batch.kafka().timestampType() == TimestampType.LOG_APPEND_TIME.kafka();
        this.nowMs = nowMs;
        this.maxTimeEntryBytes = collectsTimeEntries ? Math.min(batch.buffer().limit() / 2, 64 << 10) : 0;
    }

    void add(DefaultRecord record) {
        long timestampMs = record.timestamp();
        if (index == 0) {
            firstTimestampMs = timestampMs;
        }
        if (rules.keyRequired() && !record.hasKey()) {
            errors.add(index, KafkaError.INVALID_RECORD, "a compacted topic needs a key in each record");
        } else if (claimsLogAppendTime) {
            errors.add(index, KafkaError.INVALID_TIMESTAMP, "a producer cannot use the timestamp type LogAppendTime");
        } else if (isOutOfRange(timestampMs)) {
            errors.add(index, KafkaError.INVALID_TIMESTAMP, errors.isFull() ? "" : outOfRange(timestampMs));
        } else if (changesCodec() && timestampMs < 0 && timestampMs != NO_TIMESTAMP) {
            errors.add(index, KafkaError.INVALID_TIMESTAMP, "timestamp " + timestampMs + " is below -1");
        } else if (!changesCodec() && record.offset() != index) {
            errors.add(
                    index, KafkaError.INVALID_RECORD, "the offset delta is " + record.offset() + ", expected " + index);
        } else if (values.isPresent() && record.hasValue()) {
            checkValue(record, values.get());
        }
        if (timeEntries.sizeBytes() < maxTimeEntryBytes) {
            timeEntries.add(index, rules.timestampType() == TimestampType.LOG_APPEND_TIME ? nowMs : timestampMs);
        }
        minTimestampMs = Math.min(minTimestampMs, Math.max(NO_TIMESTAMP, timestampMs));
        maxTimestampMs = Math.max(maxTimestampMs, timestampMs);
        sizeBytes += record.sizeInBytes();
        index++;
    }

    private void checkValue(DefaultRecord record, ValueCheck check) {
        if (record instanceof PartialDefaultRecord) {
            errors.add(
                    index,
                    KafkaError.INVALID_RECORD,
                    "a record larger than " + (ValueCheck.MAX_RECORD_BYTES >> 20) + " MiB, or with more than "
                            + RecordReader.MAX_HEADERS + " headers, cannot be validated");
            return;
        }
        check.refusal(Bytes.shareOrCopy(record.value()), StoredBatch.headersOf(record))
                .ifPresent(refusal -> {
                    if (refusal.error() != KafkaError.INVALID_RECORD) {
                        throw new CorruptBatchException(refusal.error(), refusal.message());
                    }
                    errors.add(index, refusal.error(), refusal.message());
                });
    }

    /**
     * Returns whether the timestamp of a record is too old, or too far in the future.
     *
     * <p>For extreme timestamps, the subtraction can overflow and give a wrong result. Kafka has the same overflow, so
     * Tidemark accepts the same records as Kafka.
     */
    private boolean isOutOfRange(long timestampMs) {
        if (rules.timestampType() == TimestampType.LOG_APPEND_TIME || timestampMs == NO_TIMESTAMP) {
            return false;
        }
        long ageMs = nowMs - timestampMs;
        return ageMs > rules.timestampBeforeMaxMs() || -ageMs > rules.timestampAfterMaxMs();
    }

    private String outOfRange(long timestampMs) {
        String limit = timestampMs > nowMs
                ? "message.timestamp.after.max.ms allows at most " + rules.timestampAfterMaxMs() + " ms after it"
                : "message.timestamp.before.max.ms allows at most " + rules.timestampBeforeMaxMs() + " ms before it";
        return "timestamp " + Instant.ofEpochMilli(timestampMs) + " is out of range: the current time is "
                + Instant.ofEpochMilli(nowMs) + ", and the topic's " + limit;
    }

    /**
     * Returns the error of the whole batch. Returns empty if all records are valid. Must be called after the last
     * record was checked.
     */
    Optional<KafkaErrorDetails> details() {
        return errors.isEmpty() ? Optional.empty() : Optional.of(errors.refusal(index));
    }

    /**
     * Returns whether the batch must be compressed again, because the topic needs another codec than the client has
     * used.
     */
    boolean changesCodec() {
        return source != target;
    }

    long firstTimestampMs() {
        return firstTimestampMs;
    }

    CompressionCodec target() {
        return target;
    }

    /**
     * Returns the maximum timestamp for the batch header. On a LogAppendTime topic, this is the time of the append. On
     * other topics, it is the largest record timestamp, but at least -1.
     */
    long maxTimestampMs() {
        return rules.timestampType() == TimestampType.LOG_APPEND_TIME ? nowMs : maxTimestampMs;
    }

    /** Returns the smallest timestamp that a consumer will see in the batch, but at least -1. */
    long minTimestampMs() {
        return rules.timestampType() == TimestampType.LOG_APPEND_TIME ? nowMs : minTimestampMs;
    }

    TimeEntries timeEntries() {
        return timeEntries;
    }

    /** Returns the approximate size that the whole batch has without compression. */
    int uncompressedSizeBytes() {
        return (int) Math.min(sizeBytes, Integer.MAX_VALUE);
    }

    /**
     * Collects the errors of the records, and chooses the error of the whole batch. This is INVALID_TIMESTAMP if at
     * least one record has that error, otherwise INVALID_RECORD.
     */
    private static final class Errors {
        private final List<RecordError> listed = new ArrayList<>();
        private int count;
        private KafkaError error = KafkaError.INVALID_RECORD;

        void add(int batchIndex, KafkaError kind, String message) {
            count++;
            if (kind == KafkaError.INVALID_TIMESTAMP) {
                error = kind;
            }
            if (!isFull()) {
                listed.add(new RecordError(batchIndex, kind, message));
            }
        }

        /** Returns whether further errors are only counted, so that a costly message need not be built. */
        boolean isFull() {
            return listed.size() >= MAX_RECORD_ERRORS;
        }

        boolean isEmpty() {
            return count == 0;
        }

        KafkaErrorDetails refusal(int records) {
            RecordError first = listed.get(0);
            return new KafkaErrorDetails(
                    error,
                    count + " of " + records + " records are invalid, the first is record " + first.batchIndex() + ": "
                            + first.message(),
                    listed);
        }
    }
}
