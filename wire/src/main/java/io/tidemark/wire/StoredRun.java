package io.tidemark.wire;

import java.util.Optional;

/**
 * Records of one request that have consecutive offsets in a partition.
 *
 * @param offset The offset of the first record.
 * @param repeated True if an earlier request with the same idempotency key or sequence number stored these records.
 */
public record StoredRun(
        @Ref("Warning") Optional<String> warning,
        @PartitionNumber int partitionId,
        @Offset long offset,
        @Range(min = 1) int recordCount,
        @OmitEmpty boolean repeated) {}
