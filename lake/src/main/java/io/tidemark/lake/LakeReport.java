package io.tidemark.lake;

import java.util.List;

/**
 * What one run has done, in all tables together.
 *
 * @param rows the rows that were committed
 * @param bytes the size of the batches that these rows come from
 * @param rowsWithError those of the rows that have a note in {@code kafka_error}
 * @param missedOffsets the offsets that were deleted from the log before this run could copy them
 * @param failedTables the names of the tables that have failed. A table that has lost a race is not among them.
 * @param hasMore whether the time ended before the work
 */
public record LakeReport(
        long rows, long bytes, long rowsWithError, long missedOffsets, List<String> failedTables, boolean hasMore) {
    public LakeReport {
        failedTables = List.copyOf(failedTables);
    }

    public boolean isIdle() {
        return rows == 0 && missedOffsets == 0 && failedTables.isEmpty() && !hasMore;
    }
}
