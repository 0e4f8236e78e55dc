package io.tidemark.wire;

import org.jspecify.annotations.Nullable;

/**
 * The effect of a seek on one partition.
 *
 * @param offset The offset of the next record after the seek.
 * @param previousOffset The position before the seek, or null if there was none.
 * @param skipped The number of offsets that the seek skips.
 * @param readAgain The number of offsets that will be read again.
 */
public record Move(
        String topicName,
        @PartitionNumber int partitionId,
        @Offset long offset,
        @Nullable Long previousOffset,
        long skipped,
        long readAgain) {}
