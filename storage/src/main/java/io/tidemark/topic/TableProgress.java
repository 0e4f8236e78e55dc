package io.tidemark.topic;

import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What the last run knew about a topic's table. Users see it, and retention waits for its offsets. The table itself says
 * where copying goes on.
 *
 * @param metadataLocation the table's current metadata file; empty until the table exists
 * @param nextOffsets the next offset to copy, for each partition from 0 on. Newer partitions may be missing.
 * @param columns the declared columns that the table has
 * @param missedOffsets how many offsets were deleted from the log before they were copied
 * @param error why the last run failed. Only its first {@link #MAX_ERROR_CHARS} characters are kept.
 * @param derivedColumns the type of each column that is neither fixed nor declared, by name
 * @param rowsWithError how many rows have a note in {@code kafka_error}
 * @param obstacle why the table would keep the rows of an erased key, or an empty text. Absent after a run of 0.11.0.
 */
public record TableProgress(
        Optional<String> metadataLocation,
        List<Long> nextOffsets,
        TableColumns columns,
        long missedOffsets,
        Optional<String> error,
        Map<String, String> derivedColumns,
        RefusedColumns refusedColumns,
        long rowsWithError,
        Optional<String> obstacle) {
    public static final int MAX_ERROR_CHARS = 1_000;

    /** The progress of a table that no run has reported on. */
    public static final TableProgress NONE =
            new TableProgress(Optional.empty(), List.of(), TableColumns.NONE, 0, Optional.empty());

    public TableProgress {
        nextOffsets = List.copyOf(nextOffsets);
        error = error.map(TableProgress::shortened);
        derivedColumns = Collections.unmodifiableMap(new TreeMap<>(derivedColumns));
    }

    /** Creates the progress of a table without derived columns. */
    public TableProgress(
            Optional<String> metadataLocation,
            List<Long> nextOffsets,
            TableColumns columns,
            long missedOffsets,
            Optional<String> error) {
        this(
                metadataLocation,
                nextOffsets,
                columns,
                missedOffsets,
                error,
                Map.of(),
                RefusedColumns.NONE,
                0,
                Optional.empty());
    }

    public TableProgress withError(String message) {
        return with(Optional.of(message), refusedColumns.repairRequestedAt(), rowsWithError, obstacle);
    }

    public TableProgress with(
            Optional<String> newError,
            Optional<Instant> repairRequestedAt,
            long newRowsWithError,
            Optional<String> newObstacle) {
        RefusedColumns refused = new RefusedColumns(refusedColumns.reasons(), repairRequestedAt);
        return new TableProgress(
                metadataLocation,
                nextOffsets,
                columns,
                missedOffsets,
                newError,
                derivedColumns,
                refused,
                newRowsWithError,
                newObstacle);
    }

    public long nextOffset(int partition) {
        return partition < nextOffsets.size() ? nextOffsets.get(partition) : 0;
    }

    private static String shortened(String text) {
        return text.codePointCount(0, text.length()) <= MAX_ERROR_CHARS
                ? text
                : text.substring(0, text.offsetByCodePoints(0, MAX_ERROR_CHARS));
    }
}
