package io.tidemark.wire;

import java.util.List;

/** Deletes the beginning of partitions. */
public record Deletion(@MaxItems(1_000) List<Partition> partitions) implements Request {
    /**
     * What to delete in one partition.
     *
     * @param beforeOffset The new log start offset, or -1 for the high watermark.
     */
    public record Partition(
            @PartitionNumber int partitionId,
            @Range(min = -1) long beforeOffset) {}
}
