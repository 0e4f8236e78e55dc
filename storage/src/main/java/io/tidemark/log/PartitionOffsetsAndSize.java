package io.tidemark.log;

import io.tidemark.layout.PartitionHead;

/**
 * The offsets and the size of a partition.
 *
 * @param sizeBytes total size of all batches. It can be too high, because compaction does not reduce this value.
 */
public record PartitionOffsetsAndSize(PartitionOffsets offsets, long sizeBytes) {

    static PartitionOffsetsAndSize of(PartitionHead head) {
        return new PartitionOffsetsAndSize(PartitionOffsets.of(head), head.sizeBytes());
    }
}
