package io.tidemark.produce;

import io.tidemark.common.KafkaError;
import io.tidemark.common.KafkaErrorDetails;
import java.util.Optional;

/**
 * The result for an appended batch. The batch is durable, and all readers can see it.
 *
 * @param baseOffset the offset of the first record
 * @param lastOffset the offset of the last record
 * @param logAppendTimeMs the time of the append in epoch milliseconds, if the topic uses LogAppendTime; otherwise
 *     empty. For a duplicate, this is the time of the repeated request.
 * @param logStartOffset the log start offset of the partition after the append
 */
public record BatchAppendResult(long baseOffset, long lastOffset, Optional<Long> logAppendTimeMs, long logStartOffset) {

    /** Error for a batch that may or may not have been appended. Any other error means that it was not appended. */
    public static final KafkaErrorDetails OUTCOME_UNKNOWN = new KafkaErrorDetails(
            KafkaError.REQUEST_TIMED_OUT,
            "It is not known whether the batch was appended. An idempotent producer can safely send it again. Any other"
                    + " producer may write it twice.");
}
