package io.tidemark.produce;

import io.tidemark.common.ResultOrError;
import java.util.List;

/** The answer to a write with a {@link WriteCondition}. */
public sealed interface ConditionalWriteOutcome {
    /** The results, as for a write without a condition. Either all are successes, or all are failures. */
    record Results(List<ResultOrError<RecordAppendResult>> records) implements ConditionalWriteOutcome {}

    /** The request cannot be right, whatever the log contains. It has stored nothing. */
    record Invalid(String message) implements ConditionalWriteOutcome {}

    /** The topic has another id than the condition names. The request has stored nothing. */
    record OtherTopic() implements ConditionalWriteOutcome {}

    /** The check has refused the write. Nothing was stored, and its idempotency key was not found. */
    record Unmet(Reason reason, int partition, long offset) implements ConditionalWriteOutcome {}

    /** Why the check has refused a write, and what the offset of {@link Unmet} means. */
    enum Reason {
        /** The record at the offset counts. */
        CHANGED,
        /** The record at the offset may count, but no committed read can see it yet. */
        OPEN_TRANSACTION,
        /** The check has read as much as one request may. No record below the offset counts. */
        UNFINISHED,
        /** The condition's offset is above the high watermark, which is the offset. */
        ABOVE_END,
        /** The writer has seen records that a restore has dropped. The offset is the high watermark. */
        DROPPED,
        /** Records that may count were deleted. The offset is the log start. */
        DELETED
    }
}
