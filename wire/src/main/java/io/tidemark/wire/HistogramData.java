package io.tidemark.wire;

import java.util.List;
import java.util.Optional;

/**
 * The number of records over time. With {@code split_bytes}, it is a plan.
 *
 * @param exact Whether {@code at_least} equals {@code at_most} in all buckets. False in a plan.
 * @param nextPageToken Present if another request can continue counting.
 * @param maxParallel How many splits a caller should request at once. Present in a plan, and for an unfinished search,
 *     unless it has used the key index or has hit a damaged batch.
 * @param readBytes The stored bytes that this request has read. Present with {@code max_parallel}, except in a plan.
 * @param heldBack Can be present in the first response.
 * @param maxParallelSetting Present only in a plan from AWS Lambda: the input of the Terraform module that determines
 *     {@code max_parallel}.
 * @param splits Present only in a plan. Add the last response of each split to the {@code data} and {@code uncompared}
 *     of the last plan, which count only what came before the first plan.
 */
@ResourceKind("KafkaRecordHistogram")
public record HistogramData(
        boolean exact,
        Optional<String> nextPageToken,
        @Range(min = 1) @Schema("format: int32") Optional<Integer> maxParallel,
        @Range(min = 0) Optional<Long> readBytes,
        Optional<UncomparedData> uncompared,
        @OmitEmpty List<HeldBackOffsets> heldBack,
        List<HistogramBucket> data,
        Optional<String> maxParallelSetting,
        @OmitEmpty List<SplitData> splits)
        implements Resource, ReadProgress {
    /** The fields that a plan has, in their order. */
    @ResourceKind("KafkaRecordHistogram")
    public record Plan(
            boolean exact,
            Optional<String> nextPageToken,
            Optional<UncomparedData> uncompared,
            @OmitEmpty List<HeldBackOffsets> heldBack,
            List<HistogramBucket> data,
            int maxParallel,
            Optional<String> maxParallelSetting,
            List<SplitData> splits)
            implements Resource {}
}
