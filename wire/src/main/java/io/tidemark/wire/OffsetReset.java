package io.tidemark.wire;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;

/**
 * Moves the committed offsets of a consumer group in one topic. Specify either {@code timestamp}, or both
 * {@code partition_id} and {@code offset}, or {@code partitions}.
 *
 * @param timestamp The group continues with the first record at or after this time, in all partitions or in
 *     {@code partition_id}.
 * @param validateOnly If true, the response reports what the request would do, but nothing is moved.
 * @param allow A reset to a time that would skip unread records fails with CONSENT_NEEDED unless this list contains
 *     {@code skip_records}.
 */
@Schema("examples: [{topic_name: orders, timestamp: '2026-12-21T09:30:00Z'}]")
public record OffsetReset(
        String topicName,
        @PartitionNumber @Range(min = 0) Optional<Integer> partitionId,
        @Ref("TimestampText") Optional<JsonNode> timestamp,
        @Offset @Range(min = 0) Optional<Long> offset,
        @OmitEmpty @MaxItems(1_000) List<Partition> partitions,
        Optional<Boolean> validateOnly,
        @OmitEmpty @MaxItems(4) List<RiskyChange> allow)
        implements Request {
    /** The new offset for one partition. */
    public record Partition(
            @PartitionNumber @Range(min = 0) int partitionId,
            @Offset @Range(min = 0) long offset) {}
}
