package io.tidemark.wire;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One page of a read. With {@code split_bytes}, it is a plan, which has splits instead of records.
 *
 * @param nextPageToken Absent only on the last page.
 * @param caughtUp True if a read with {@code follow} has no more records for now. Otherwise absent.
 * @param retryAfterMs Present only with {@code follow}: how long to wait before the next request. It is 0 unless the
 *     page has caught up and has no records. {@code max_wait_ms} counts toward the pause.
 * @param lost Offsets that were deleted before the read reached them.
 * @param topicId Present only with {@code end_offsets}.
 * @param compacted Present only with {@code end_offsets}, and only if the topic is compacted. The write order then
 *     determines the state of a key.
 * @param endOffsets Where each selected partition ends for this read. With {@code read_committed}, that is the last
 *     stable offset. The first page has this field. With {@code follow}, so does each page after one with
 *     {@code caught_up}, unless it has {@code lost}. An event stream does not have it. // After its last page, or after
 *     a page with {@code caught_up}, the read has returned every matching record below these offsets. They say nothing
 *     about records that {@code from}, {@code to} or a search exclude. A read from {@code latest} starts at these
 *     offsets.
 * @param heldBack Can be present on a page with {@code end_offsets}, except at {@code latest}, and in the plan of a
 *     read without {@code page_token}.
 * @param pageToken Present only on the first page of a read with {@code follow} or {@code order=newest} that was
 *     requested without a token. It returns this page again, and {@code lost} then lists the records that have been
 *     deleted in the meantime.
 * @param maxParallel How many splits of this read a caller should request at once. Present in a plan, and on a page
 *     that is not the last, unless it has caught up, has used the key index, or has hit a damaged batch.
 * @param readBytes The stored bytes that this request has read. Present with {@code max_parallel}, except in a plan.
 * @param tooLarge Present only with {@code stats}: the records that are in no group, because they or their group keys
 *     are too large, or because their schema cannot decode them.
 * @param digits Present only if {@code stats} has this field, in which case the numbers in the tallies are rounded.
 * @param withoutNumber Present only with {@code stats}. For each field whose numbers a result aggregates, how many
 *     records in this page's rows have no number there.
 * @param rows Present only with {@code stats}, in no particular order. A plan has none.
 * @param maxParallelSetting Present only in a plan from AWS Lambda: the input of the Terraform module that determines
 *     {@code max_parallel}.
 * @param splits Present only in a plan. They are sorted by partition, and within a partition in the order of the read.
 */
@ResourceKind("KafkaRecordPage")
public record RecordPage(
        Optional<String> nextPageToken,
        @OmitEmpty boolean caughtUp,
        @Range(min = 0) @Schema("format: int32") Optional<Integer> retryAfterMs,
        Optional<UncomparedData> uncompared,
        @OmitEmpty List<LostOffsets> lost,
        @Schema("format: uuid") Optional<String> topicId,
        @OmitEmpty @Schema("const: true") boolean compacted,
        Optional<List<EndOffset>> endOffsets,
        @OmitEmpty List<HeldBackOffsets> heldBack,
        Optional<String> pageToken,
        @Range(min = 1) @Schema("format: int32") Optional<Integer> maxParallel,
        @Range(min = 0) Optional<Long> readBytes,
        @OmitEmpty List<LostOffsets> tooLarge,
        @Schema("format: int32") Optional<Integer> digits,
        Optional<Map<String, Long>> withoutNumber,
        @OmitEmpty @Streamed("StatsRow") List<JsonNode> rows,
        @Streamed("RangeRecord") List<JsonNode> data,
        Optional<String> maxParallelSetting,
        @OmitEmpty List<SplitData> splits)
        implements Resource, ReadProgress {
    /** The fields that a plan has, in their order. */
    @ResourceKind("KafkaRecordPage")
    public record Plan(
            Optional<String> nextPageToken,
            @OmitEmpty boolean caughtUp,
            @OmitEmpty List<HeldBackOffsets> heldBack,
            List<JsonNode> data,
            int maxParallel,
            Optional<String> maxParallelSetting,
            List<SplitData> splits)
            implements Resource {}

    /** The fields with which an event stream ends a page. */
    public record Checkpoint(
            Optional<String> nextPageToken,
            @OmitEmpty boolean caughtUp,
            Optional<UncomparedData> uncompared,
            @OmitEmpty List<LostOffsets> lost) {}
}
