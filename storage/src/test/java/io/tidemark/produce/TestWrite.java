package io.tidemark.produce;

import static io.tidemark.simulation.TopicEnvironment.START_MS;
import static io.tidemark.simulation.TopicEnvironment.TOPIC;
import static io.tidemark.simulation.TopicEnvironment.value;

import io.tidemark.TestProcess;
import io.tidemark.common.Bytes;
import io.tidemark.common.ResultOrError;
import io.tidemark.produce.ProduceRecordsRequest.RecordWithPartition;
import io.tidemark.record.NewRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;

/** A write of one record to the topic {@code orders}, with or without a condition. */
record TestWrite(String key, int valueBytes, Optional<Integer> partition, Optional<String> idempotencyKey) {
    static TestWrite of(String key) {
        return new TestWrite(key, 10, Optional.of(0), Optional.empty());
    }

    TestWrite sized(int bytes) {
        return new TestWrite(key, bytes, partition, idempotencyKey);
    }

    TestWrite byKey() {
        return new TestWrite(key, valueBytes, Optional.empty(), idempotencyKey);
    }

    TestWrite repeatable(String name) {
        return new TestWrite(key, valueBytes, partition, Optional.of(name));
    }

    static WriteCondition sameKey(long offset) {
        return new WriteCondition(WriteCondition.Scope.KEY, Map.of(), Optional.of(offset), Optional.empty());
    }

    static WriteCondition anyKey(long offset) {
        return new WriteCondition(WriteCondition.Scope.PARTITION, Map.of(), Optional.of(offset), Optional.empty());
    }

    /** Writes without a condition, and returns the offset. */
    long append(TestProcess process) {
        return value(process.produceRecords(request()).get(0)).offset();
    }

    String appendIf(TestProcess process, WriteCondition condition) {
        return appendIf(process, condition, _ -> {});
    }

    /** Returns the outcome as text, such as "stored 3", "repeated 3" or "CHANGED 2". */
    String appendIf(TestProcess process, WriteCondition condition, LongConsumer searched) {
        ConditionalWriteOutcome outcome = process.conditionalWrites().produce(request(), condition, searched);
        if (outcome instanceof ConditionalWriteOutcome.Unmet unmet) {
            return unmet.reason() + " " + unmet.offset();
        }
        if (!(outcome instanceof ConditionalWriteOutcome.Results results)) {
            return outcome.toString();
        }
        if (results.records().get(0) instanceof ResultOrError.Failure<RecordAppendResult> failed) {
            return failed.details().equals(BatchAppendResult.OUTCOME_UNKNOWN)
                    ? "unknown"
                    : failed.details().error().name();
        }
        RecordAppendResult result = value(results.records().get(0));
        return (result.repeated() ? "repeated " : "stored ") + result.offset();
    }

    /** A key that begins with "#" is left out, and a negative size gives a tombstone. */
    NewRecord record() {
        return new NewRecord(
                START_MS,
                Optional.of(key).filter(text -> !text.startsWith("#")).map(Bytes::utf8),
                valueBytes < 0 ? Optional.empty() : Optional.of(Bytes.wrap(new byte[valueBytes])),
                List.of());
    }

    private ProduceRecordsRequest request() {
        return new ProduceRecordsRequest(
                        TOPIC,
                        List.of(new RecordWithPartition(partition, record())),
                        Optional.empty(),
                        Optional.empty())
                .withIdempotencyKey(idempotencyKey);
    }
}
