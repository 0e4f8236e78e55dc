package io.tidemark.log;

import io.tidemark.layout.PartitionHead;

/**
 * The offsets and the size of a partition.
 *
 * @param sizeBytes total size of all batches. Removed records stay in it until maintenance recounts it.
 * @param storedBytes how much space these batches take in the store, where segments can be compressed
 * @param hasErasures whether the partition has ever had an erasure request
 */
public record PartitionOffsetsAndSize(PartitionOffsets offsets, long sizeBytes, long storedBytes, boolean hasErasures) {
    static PartitionOffsetsAndSize of(PartitionHead head) {
        return new PartitionOffsetsAndSize(
                PartitionOffsets.of(head),
                Math.max(0, head.sizeBytes()),
                head.storedBytes(),
                head.offsets().erased() > 0);
    }
}
