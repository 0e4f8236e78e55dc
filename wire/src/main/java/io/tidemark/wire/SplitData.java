package io.tidemark.wire;

import java.util.Optional;

/**
 * A part of a read that can be requested in parallel with the others: the offsets from {@code from_offset} (inclusive)
 * to {@code to_offset} (exclusive).
 *
 * <p>Request each {@code page_token} with the parameters of the plan, but without {@code split_bytes} and
 * {@code follow}, until a response has no {@code next_page_token}. Send the header {@code Priority: u=7}, so that a
 * server handles writes first.
 *
 * @param bytes The size of the stored batches that may contain the requested times. Without {@code page_token}, it is
 *     an estimate.
 * @param time The smallest timestamp in the split, in epoch milliseconds, but never less than that of the previous
 *     split. With {@code order=newest}, no record in the split or below it is later.
 * @param pageToken Absent for the remainder of a partition that has not been split yet. The plan's
 *     {@code next_page_token} covers it.
 */
public record SplitData(
        @PartitionNumber int partitionId,
        @Offset long fromOffset,
        @Offset long toOffset,
        @Range(min = 0) long bytes,
        long time,
        Optional<String> pageToken) {}
