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
 * Records of one request that go to the same partition, with their indexes in the request. They are split into parts,
 * each of which is one batch. Used by one thread.
 */
final class PartitionRecords {
    static final KafkaErrorDetails AFTER_FAILED_PART = new KafkaErrorDetails(
            KafkaError.OPERATION_NOT_ATTEMPTED,
            "The record was not stored, because an earlier record for its partition failed. Send it again.");

    static final KafkaErrorDetails OTHER_RECORD_REFUSED = new KafkaErrorDetails(
            KafkaError.OPERATION_NOT_ATTEMPTED,
            "The record was not stored, because another record in the same request was rejected." + " Send it again.");

    private final int partition;
    private final boolean isOneBatch;

    /** Shared with the parts that were taken. */
    private final Map<Integer, ResultOrError<RecordAppendResult>> answers;

    // A request can have thousands of parts, so taking one must not copy the rest.
    private List<NewRecord> records = new ArrayList<>();
    private List<Integer> requestIndexes = new ArrayList<>();

    private int maxPartSize = Integer.MAX_VALUE;

    /** @param isOneBatch whether the records must be stored together or not at all */
    PartitionRecords(int partition, boolean isOneBatch) {
        this(partition, isOneBatch, new HashMap<>());
    }

    private PartitionRecords(
            int partition, boolean isOneBatch, Map<Integer, ResultOrError<RecordAppendResult>> answers) {
        this.partition = partition;
        this.isOneBatch = isOneBatch;
        this.answers = answers;
    }

    boolean isOneBatch() {
        return isOneBatch;
    }

    int partition() {
        return partition;
    }

    void add(int requestIndex, NewRecord newRecord) {
        records.add(newRecord);
        requestIndexes.add(requestIndex);
    }

    boolean isEmpty() {
        return records.isEmpty();
    }

    /** Returns the records of the next part: all that are left, unless {@link #limitPart} was called. */
    List<NewRecord> part() {
        return records.subList(0, Math.min(maxPartSize, records.size()));
    }

    /** Leaves all but the first records to later parts. This holds until a record is taken or rejected. */
    void limitPart(int count) {
        maxPartSize = count;
    }

    /** Removes the records of the next part, and returns them. */
    PartitionRecords takePart() {
        PartitionRecords taken = new PartitionRecords(partition, /* isOneBatch= */ true, answers);
        int count = part().size();
        for (int i = 0; i < count; i++) {
            taken.add(requestIndexes.get(i), records.get(i));
        }
        keep(records.subList(count, records.size()), requestIndexes.subList(count, records.size()));
        return taken;
    }

    /**
     * Rejects the invalid records of a batch, so that it can be built again without them.
     *
     * @param batchError lists the invalid records
     * @return false, without changing anything, if the error lists no records or all records
     */
    boolean rejectInvalid(KafkaErrorDetails batchError) {
        Map<Integer, RecordError> errors = errors(batchError);
        if (errors.isEmpty() || errors.size() == records.size()) {
            return false;
        }
        PartitionRecords valid = new PartitionRecords(partition, isOneBatch);
        for (int i = 0; i < records.size(); i++) {
            RecordError error = errors.get(i);
            if (error == null) {
                valid.add(requestIndexes.get(i), records.get(i));
            } else {
                answers.put(requestIndexes.get(i), ResultOrError.failure(error.error(), error.message()));
            }
        }
        keep(valid.records, valid.requestIndexes);
        return true;
    }

    /** Sets the results of a stored batch. {@code results} gets the index of a record in the batch. */
    void stored(IntFunction<RecordAppendResult> results) {
        for (int i = 0; i < records.size(); i++) {
            answers.put(requestIndexes.get(i), ResultOrError.of(results.apply(i)));
        }
    }

    /** Fails all records. Those that the error lists get their own error. */
    void failed(KafkaErrorDetails failure) {
        failed(errors(failure), failure);
    }

    /** Fails the records of a request that appends nothing. Those that are not to blame get {@code refusal}. */
    void requestRefused(ResultOrError<?> batch, KafkaErrorDetails refusal) {
        if (batch instanceof ResultOrError.Failure<?> own && !isTooMany(own.details())) {
            Map<Integer, RecordError> errors = errors(own.details());
            failed(errors, errors.isEmpty() ? own.details() : refusal);
        } else {
            failed(refusal);
        }
    }

    private void failed(Map<Integer, RecordError> errors, KafkaErrorDetails others) {
        ResultOrError<RecordAppendResult> common = ResultOrError.failure(
                new KafkaErrorDetails(others.error(), others.message(), List.of(), others.name()));
        for (int i = 0; i < records.size(); i++) {
            RecordError own = errors.get(i);
            answers.put(
                    requestIndexes.get(i), own == null ? common : ResultOrError.failure(own.error(), own.message()));
        }
    }

    /** Returns whether each record of a batch is valid, but they do not fit together. */
    static boolean isTooMany(KafkaErrorDetails error) {
        return error.name().equals(Optional.of(ErrorName.TOO_MANY_RECORDS));
    }

    private void keep(List<NewRecord> left, List<Integer> leftIndexes) {
        records = left;
        requestIndexes = leftIndexes;
        maxPartSize = Integer.MAX_VALUE;
    }

    /** Returns the result of each answered record, keyed by its index in the request. */
    Map<Integer, ResultOrError<RecordAppendResult>> answers() {
        return answers;
    }

    private static Map<Integer, RecordError> errors(KafkaErrorDetails appendError) {
        return appendError.recordErrors().stream()
                .collect(toMap(RecordError::batchIndex, error -> error, (first, _) -> first));
    }
}
