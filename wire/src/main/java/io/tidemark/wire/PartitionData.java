package io.tidemark.wire;

import java.util.List;
import java.util.Optional;

/**
 * A partition, with its offsets and its size.
 *
 * @param highWatermark The offset that the next record will get.
 * @param sizeBytes The total size of the batches. Removed records stop counting once maintenance has deleted them and
 *     has recounted the partition.
 * @param storedBytes The space that these batches occupy after segment compression.
 * @param droppedOffsets Present only after a restore. These ranges have no records, and never will.
 * @param keyIndex Present only with the config {@code tidemark.key.index=true}.
 * @param erasures Present only while the partition has unfinished erasure requests from {@code keys:erase}.
 */
@ResourceKind("KafkaPartition")
public record PartitionData(
        Metadata metadata,
        String clusterId,
        String topicName,
        @PartitionNumber int partitionId,
        @Offset long logStartOffset,
        @Offset long lastStableOffset,
        @Offset long highWatermark,
        @Range(min = 0) long sizeBytes,
        // It is boxed so that the CLI shows nothing, instead of 0, for an API that is too old to report it.
        @Range(min = 0) Long storedBytes,
        @OmitEmpty List<DroppedRange> droppedOffsets,
        Optional<KeyIndex> keyIndex,
        Optional<Erasures> erasures,
        Related replicas,
        Related reassignment)
        implements Resource {
    /**
     * A range of offsets.
     *
     * @param toOffset The first offset after the range.
     */
    public record DroppedRange(
            @Offset long fromOffset, @Offset long toOffset) {}

    /**
     * The coverage of the key index. Each offset outside {@code dropped_offsets} is counted in exactly one field.
     *
     * @param missing Offsets that are merged but not indexed, so that a read by key scans them.
     * @param recent Offsets that are not merged yet. Until then, they are covered by small filters or scanned.
     */
    public record KeyIndex(
            @Range(min = 0) long indexed,
            @Range(min = 0) long missing,
            @Range(min = 0) long recent) {}

    /**
     * The unfinished erasure requests. Each is counted in exactly one of the first three fields.
     *
     * @param erasing Requests whose key still has earlier records.
     * @param tombstones Requests of which only the tombstone is left.
     * @param failed Requests whose tombstone was lost, and which must be repeated. They are reported for 30 days.
     * @param oldestTimestamp The time of the oldest request, in epoch milliseconds.
     * @param offsets The offsets of the tombstones of the requests that have not failed. Absent in a list of
     *     partitions.
     */
    public record Erasures(
            @Range(min = 0) int erasing,
            @Range(min = 0) int tombstones,
            @Range(min = 0) int failed,
            long oldestTimestamp,
            Optional<List<Long>> offsets) {}
}
