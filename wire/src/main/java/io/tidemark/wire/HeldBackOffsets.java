package io.tidemark.wire;

/**
 * A partition that ends early for {@code read_committed}, because a transaction is open.
 *
 * @param offsets The number of offsets that are left out, from the last stable offset to the high watermark.
 * @param mayBeInRange False if it is certain that none of their records has a timestamp between {@code from} and
 *     {@code to}. Search conditions are not considered.
 */
public record HeldBackOffsets(
        @PartitionNumber int partitionId, @Range(min = 1) long offsets, boolean mayBeInRange) {}
