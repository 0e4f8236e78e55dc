package io.tidemark.log;

import io.tidemark.common.KafkaErrorDetails;

/** The result of a fetch: batches or an error. */
public sealed interface FetchResult permits FetchedBatches, FetchResult.OutOfRange, FetchResult.FailedFetch {

    /**
     * The requested offset is outside the log (Kafka's OFFSET_OUT_OF_RANGE). Contains the valid offset range.
     *
     * @param highWatermark the offset that the next new record will get
     */
    record OutOfRange(KafkaErrorDetails details, long logStartOffset, long highWatermark) implements FetchResult {}

    record FailedFetch(KafkaErrorDetails details) implements FetchResult {}
}
