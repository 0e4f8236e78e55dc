package io.tidemark.wire;

import java.util.Optional;

/**
 * A subscription's progress in one partition.
 *
 * @param lag The number of offsets that have not been delivered yet.
 * @param lagSeconds The age of the next record, measured as for a queue, or 0 if all records have been delivered.
 * @param tries How many times the function has failed for the next record on its own.
 * @param deadLetters The number of dead letters since the subscription was created, excluding those of its replays.
 * @param skipped The number of offsets that were deleted before they were delivered.
 * @param lastError Why the last invocation failed. Empty if it succeeded.
 * @param errorName Present only if a replay is blocked by its conditions: INVALID_CONDITION or DECIMAL_MARK_NEEDED.
 * @param retryAt After a failure, the earliest time of the next attempt, in RFC 3339 format.
 */
public record SubscriptionProgress(
        @PartitionNumber int partitionId,
        OpenEnum<SubscriptionState> state,
        long nextOffset,
        long lag,
        long lagSeconds,
        int tries,
        long deadLetters,
        long skipped,
        String lastError,
        @Ref("ErrorName") Optional<String> errorName,
        Optional<String> retryAt) {}
