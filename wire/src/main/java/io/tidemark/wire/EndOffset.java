package io.tidemark.wire;

/** The end of a partition, which is the offset after its last record. */
public record EndOffset(
        @PartitionNumber int partitionId, @Offset long offset) {}
