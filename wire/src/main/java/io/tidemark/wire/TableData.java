package io.tidemark.wire;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The Iceberg table of a topic. A run is one execution of the job that copies records into the table.
 *
 * @param tableName The table's name in the catalog and in SQL.
 * @param state BLOCKED means that a table with this name holds the rows of another topic.
 * @param metadataLocation Iceberg's metadata file after the last run. Null until a run has created the table.
 * @param lag The number of records that have not been copied yet, including aborted records and transaction markers
 *     between them. Null unless the state is ACTIVE or PAUSED, and if a partition cannot be read.
 * @param missedOffsets The number of offsets that were deleted before they were copied.
 * @param rowsWithError The number of rows whose {@code kafka_error} is not NULL, as of the last run.
 * @param heldPartitions The number of partitions in which retention or compaction is waiting for the table.
 * @param lastError Why the last run failed. Empty if it succeeded.
 * @param duckdbCommand A shell command that opens the table in DuckDB. Null until a run has created the table.
 * @param columns The declared columns. Every table also has the columns whose names start with {@code kafka_}.
 * @param derivedColumns The columns that come from schemas or from other programs, sorted by name.
 * @param repairing Whether a repair of {@code refused_columns} has been requested and has not finished.
 * @param refusedColumns The first 100 columns that Spark rejects, sorted by name.
 * @param nextOffsets For each partition, the next offset to copy. Empty if {@code lag} is null.
 * @param endOffsets For each partition, the offset at which the table has no lag. Empty if {@code lag} is null.
 */
@ResourceKind("KafkaTable")
public record TableData(
        Metadata metadata,
        String clusterId,
        String topicName,
        String tableName,
        OpenEnum<State> state,
        @Nullable String metadataLocation,
        @Nullable Long lag,
        long missedOffsets,
        long rowsWithError,
        int heldPartitions,
        String lastError,
        @Nullable String duckdbCommand,
        List<TableColumnData> columns,
        List<DerivedColumn> derivedColumns,
        boolean repairing,
        List<RefusedColumn> refusedColumns,
        List<Long> nextOffsets,
        List<Long> endOffsets)
        implements Resource {
    /** Whether records are being copied. */
    public enum State {
        ACTIVE,
        PAUSED,
        BLOCKED,
        TOPIC_DELETED,
        DROPPING
    }

    /** A column that was not declared. */
    public record DerivedColumn(String name, String type) {}

    /**
     * A column that Spark rejects.
     *
     * @param name For a nested column, a path such as {@code items[].at}.
     */
    public record RefusedColumn(
            String name,
            @Schema("enum: [TIME, RESERVED_NAME]") String reason) {}
}
