package io.tidemark.log;

import io.tidemark.layout.PartitionHead;

/**
 * The offsets and the size of a partition.
 *
 * @param sizeBytes total size of all batches. It can be too high, because compaction does not reduce this value.
 * @param hasErasures whether the partition has ever had an order to erase the history of a key
 */
public record PartitionOffsetsAndSize(PartitionOffsets offsets, long sizeBytes, boolean hasErasures) {
    static PartitionOffsetsAndSize of(PartitionHead head) {
        return new PartitionOffsetsAndSize(
                PartitionOffsets.of(head), head.sizeBytes(), head.offsets().erased() > 0);
    }
}
