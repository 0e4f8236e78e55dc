package io.tidemark.wire;

import org.jspecify.annotations.Nullable;

/**
 * A queue's progress in one partition.
 *
 * @param startOffset All offsets below this one are finished.
 * @param lag The number of unfinished offsets, including {@code held}, {@code dead} and {@code waiting}.
 * @param held The number of offsets that have been delivered but not acknowledged, even if their lock has expired.
 * @param dead The number of offsets whose dead letter has not been written yet.
 * @param skipped The number of offsets that were deleted before the queue finished them, since the last seek.
 * @param waiting The number of released offsets whose next delivery is not due yet.
 * @param lagSeconds The age of the record at {@code start_offset}, as defined in
 *     {@code docs/reference/delivery.md#lag-metrics}. It is 0 if there is no lag, and null if the record could not be
 *     read.
 */
public record QueuePartitionData(
        @PartitionNumber int partitionId,
        long startOffset,
        long lag,
        long held,
        long dead,
        long skipped,
        long waiting,
        @Nullable Long lagSeconds) {}
