package io.tidemark.wire;

import java.util.List;
import java.util.Optional;

/**
 * Looks up offsets in several partitions, like Kafka's ListOffsets.
 *
 * @param isolationLevel The default is {@code read_uncommitted}.
 * @param includeTimestamps The same as the query parameter with this name.
 */
public record OffsetsQuery(
        @Schema("{$ref: null, type: string, enum: [read_uncommitted, read_committed]}")
        Optional<Isolation> isolationLevel,

        @OmitEmpty boolean includeTimestamps,
        @MaxItems(1_000) List<Partition> partitions)
        implements Request {
    /**
     * The lookup in one partition.
     *
     * @param topicName Required unless the path names the topic, in which case it must not name another one.
     * @param timestamp Epoch milliseconds, or one of Kafka's special values: -1 latest, -2 earliest, -3 max timestamp,
     *     -4 earliest local, -5 latest tiered, -6 earliest pending upload.
     */
    public record Partition(
            Optional<String> topicName, @PartitionNumber int partitionId, long timestamp) {}

    /** Returns a query for the topic in the path. */
    public static OffsetsQuery atTime(Isolation isolation, List<Integer> partitions, long timestamp) {
        return new OffsetsQuery(
                Optional.of(isolation),
                /* includeTimestamps= */ false,
                partitions.stream()
                        .map(id -> new Partition(Optional.empty(), id, timestamp))
                        .toList());
    }
}
