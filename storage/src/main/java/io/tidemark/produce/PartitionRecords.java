package io.tidemark.produce;

import static java.util.stream.Collectors.toMap;

import io.tidemark.common.ErrorName;
import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import io.tidemark.common.RecordError;
import io.tidemark.common.ResultOrError;
import io.tidemark.record.NewRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;

/**
 * The records of one request that go to the same partition, with their indexes in the request. They are appended in
 * parts, each of which is one batch. Used by one thread.
 */
final class PartitionRecords {
    private static final KafkaErrorDetails AFTER_FAILED_PART = new KafkaErrorDetails(
            KafkaError.OPERATION_NOT_ATTEMPTED,
            "The record was not stored, because an earlier record for its partition has failed. Send it again.");

    private static final KafkaErrorDetails BESIDE_INVALID_RECORD = new KafkaErrorDetails(
            KafkaError.OPERATION_NOT_ATTEMPTED,
            "The record was not stored, because another record of its request is refused. Send it again.");

    private final int partition;
    private final boolean isOneBatch;
    private final Map<Integer, ResultOrError<RecordAppendResult>> answers = new HashMap<>();

    /** The records that have no answer yet. */
    private List<IndexedRecord> indexedRecords = new ArrayList<>();

    private int maxPartSize = Integer.MAX_VALUE;

    private record IndexedRecord(int requestIndex, NewRecord newRecord) {}

    /** @param isOneBatch whether the records must be stored together or not at all */
    PartitionRecords(int partition, boolean isOneBatch) {
        this.partition = partition;
        this.isOneBatch = isOneBatch;
    }

    boolean isOneBatch() {
        return isOneBatch;
    }

    int partition() {
        return partition;
    }

    void add(int requestIndex, NewRecord newRecord) {
        indexedRecords.add(new IndexedRecord(requestIndex, newRecord));
    }

    boolean isAnswered() {
        return indexedRecords.isEmpty();
    }

    /** Returns the records of the next part: all that have no answer yet, unless {@link #limitPart} was called. */
    List<NewRecord> part() {
        return indexedRecords.stream()
                .limit(maxPartSize)
                .map(IndexedRecord::newRecord)
                .toList();
    }

    /** Leaves all but the first records to later parts. This holds until a record gets its answer. */
    void limitPart(int count) {
        maxPartSize = count;
    }

    /**
     * Rejects the invalid records after a failed append, so that the append can be retried without them.
     *
     * @param appendError the error of the failed append, which lists the invalid records
     * @return false, without changing anything, if the error lists no records or all records
     */
    boolean rejectInvalid(KafkaErrorDetails appendError) {
        Map<Integer, RecordError> errors = errors(appendError);
        if (errors.isEmpty() || errors.size() == indexedRecords.size()) {
            return false;
        }
        List<IndexedRecord> left = new ArrayList<>();
        for (int i = 0; i < indexedRecords.size(); i++) {
            RecordError error = errors.get(i);
            if (error == null) {
                left.add(indexedRecords.get(i));
            } else {
                answers.put(
                        indexedRecords.get(i).requestIndex(), ResultOrError.failure(error.error(), error.message()));
            }
        }
        keep(left);
        return true;
    }

    /** Answers the records of the part, which is stored. {@code results} gets the index of a record in the part. */
    void partStored(IntFunction<RecordAppendResult> results) {
        int count = Math.min(maxPartSize, indexedRecords.size());
        for (int i = 0; i < count; i++) {
            answers.put(indexedRecords.get(i).requestIndex(), ResultOrError.of(results.apply(i)));
        }
        keep(indexedRecords.subList(count, indexedRecords.size()));
    }

    /** Fails the part, and all later records. Otherwise they would overtake those that the client sends again. */
    void partFailed(KafkaErrorDetails failure) {
        Map<Integer, RecordError> errors = errors(failure);
        for (int i = 0; i < indexedRecords.size(); i++) {
            KafkaErrorDetails common = i < maxPartSize ? failure : AFTER_FAILED_PART;
            RecordError own = errors.get(i);
            answers.put(
                    indexedRecords.get(i).requestIndex(),
                    own == null
                            ? ResultOrError.failure(
                                    new KafkaErrorDetails(common.error(), common.message(), List.of(), common.name()))
                            : ResultOrError.failure(own.error(), own.message()));
        }
        keep(List.of());
    }

    /** Fails all records of a request that has an invalid one. Only those that are to blame get another error. */
    void requestRefused(ResultOrError<?> own) {
        KafkaErrorDetails failure = own instanceof ResultOrError.Failure<?> refused
                        && !refused.details().name().equals(Optional.of(ErrorName.TOO_MANY_RECORDS))
                ? refused.details()
                : BESIDE_INVALID_RECORD;
        partFailed(
                failure.recordErrors().isEmpty()
                        ? failure
                        : new KafkaErrorDetails(
                                BESIDE_INVALID_RECORD.error(),
                                BESIDE_INVALID_RECORD.message(),
                                failure.recordErrors()));
    }

    private void keep(List<IndexedRecord> unanswered) {
        indexedRecords = new ArrayList<>(unanswered);
        maxPartSize = Integer.MAX_VALUE;
    }

    /** Returns the result of each answered record, keyed by its index in the request. */
    Map<Integer, ResultOrError<RecordAppendResult>> answers() {
        return answers;
    }

    private static Map<Integer, RecordError> errors(KafkaErrorDetails appendError) {
        return appendError.recordErrors().stream()
                .collect(toMap(RecordError::batchIndex, error -> error, (first, second) -> first));
    }
}
