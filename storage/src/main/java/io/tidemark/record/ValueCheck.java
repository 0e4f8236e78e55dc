package io.tidemark.record;

import io.tidemark.common.Bytes;
import io.tidemark.common.KafkaErrorDetails;
import java.util.List;
import java.util.Optional;

/** Checks the values of one new batch against the schemas of its topic. Used by one thread. */
@FunctionalInterface
public interface ValueCheck {
    /** A record with more bytes is refused without a check. */
    int MAX_RECORD_BYTES = 4 << 20;

    /**
     * Returns why a value must not be stored. INVALID_RECORD refuses its record. Any other error ends the check, and is
     * the error of the batch. May read the store, and throws if that fails.
     *
     * @param value valid only during the call
     */
    Optional<KafkaErrorDetails> refusal(Bytes value, List<RecordHeader> headers);
}
