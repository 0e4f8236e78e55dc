package io.tidemark.wire;

/**
 * The result of an erasure request for a partition.
 *
 * @param offset The offset of the tombstone.
 */
public record PartitionErasure(
        @PartitionNumber int partitionId, @Offset long offset) {}
