package io.tidemark.wire;

/** A range of offsets, from {@code from_offset} (inclusive) to {@code to_offset} (exclusive). */
public record LostOffsets(
        @PartitionNumber int partitionId,
        @Offset long fromOffset,
        @Offset long toOffset) {}
