package io.tidemark.produce;

import static java.util.stream.Collectors.toMap;

import io.tidemark.record.KafkaErrorDetails;
import io.tidemark.record.NewRecord;
import io.tidemark.record.RecordError;
import io.tidemark.record.ResultOrError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The records of one request that go to the same partition, with their indexes in the request. Used by one thread. */
final class PartitionRecords {
    private final int partition;
    private final Map<Integer, ResultOrError<RecordAppendResult>> rejected = new HashMap<>();
    private List<IndexedRecord> indexedRecords = new ArrayList<>();

    private record IndexedRecord(int requestIndex, NewRecord newRecord) {}

    PartitionRecords(int partition) {
        this.partition = partition;
    }

    int partition() {
        return partition;
    }

    void add(int requestIndex, NewRecord newRecord) {
        indexedRecords.add(new IndexedRecord(requestIndex, newRecord));
    }

    /** Returns the records that were not rejected. */
    List<NewRecord> records() {
        return indexedRecords.stream().map(IndexedRecord::newRecord).toList();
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
                rejected.put(
                        indexedRecords.get(i).requestIndex(), ResultOrError.failure(error.error(), error.message()));
            }
        }
        indexedRecords = left;
        return true;
    }

    /**
     * Returns the result of each record, keyed by its index in the request.
     *
     * @param storedTimestamps the timestamps of records that an earlier attempt of this request has stored, by offset.
     *     A client that retries gets these original timestamps.
     */
    Map<Integer, ResultOrError<RecordAppendResult>> answers(
            ResultOrError<BatchAppendResult> produced, ResultOrError<Map<Long, Long>> storedTimestamps) {
        Map<Integer, ResultOrError<RecordAppendResult>> answers = new HashMap<>(rejected);
        Map<Integer, RecordError> errors = produced instanceof ResultOrError.Failure<BatchAppendResult> refused
                ? errors(refused.details())
                : Map.of();
        for (int i = 0; i < indexedRecords.size(); i++) {
            answers.put(indexedRecords.get(i).requestIndex(), answer(produced, errors, i, storedTimestamps));
        }
        return answers;
    }

    private ResultOrError<RecordAppendResult> answer(
            ResultOrError<BatchAppendResult> produced,
            Map<Integer, RecordError> errors,
            int index,
            ResultOrError<Map<Long, Long>> storedTimestamps) {
        if (produced instanceof ResultOrError.Failure<BatchAppendResult> refused) {
            RecordError error = errors.get(index);
            return error == null
                    ? ResultOrError.failure(
                            refused.details().error(), refused.details().message())
                    : ResultOrError.failure(error.error(), error.message());
        }
        return produced.then(batch -> storedTimestamps.map(stored -> {
            long offset = batch.baseOffset() + index;
            long sentMs = batch.logAppendTimeMs()
                    .orElse(indexedRecords.get(index).newRecord().timestampMs());
            return new RecordAppendResult(partition, offset, stored.getOrDefault(offset, sentMs));
        }));
    }

    private static Map<Integer, RecordError> errors(KafkaErrorDetails appendError) {
        return appendError.recordErrors().stream()
                .collect(toMap(RecordError::batchIndex, error -> error, (first, second) -> first));
    }
}
