package io.tidemark.table;

import io.tidemark.topic.RefusedColumns;
import io.tidemark.topic.StoredTable;
import io.tidemark.topic.TableColumns;
import io.tidemark.topic.TopicName;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The table of a topic, as users see it.
 *
 * @param metadataLocation the table's current metadata file; empty until a run has created the table
 * @param lag the offsets between the table and the last record of the topic. Empty if the table's topic is gone, or if
 *     a partition cannot be read.
 * @param columns the declared columns. The next run adds those that the table does not have yet.
 * @param missedOffsets how many offsets were deleted from the log before they were copied
 * @param derivedColumns the type of each column that is neither fixed nor declared, by name
 * @param nextOffsets the next offset to copy in each partition. Empty if there is no {@code lag}.
 * @param endOffsets the offset after the last record of each partition. Empty if there is no {@code lag}.
 * @param heldPartitions in how many partitions retention or compaction waits for the table
 * @param rowsWithError how many rows have a note in {@code kafka_error}
 */
public record TableStatus(
        TopicName topic,
        State state,
        Optional<String> metadataLocation,
        Optional<Long> lag,
        TableColumns columns,
        long missedOffsets,
        Optional<String> error,
        Map<String, String> derivedColumns,
        List<Long> nextOffsets,
        List<Long> endOffsets,
        int heldPartitions,
        RefusedColumns refusedColumns,
        long rowsWithError) {

    /** Whether runs copy records into the table. */
    public enum State {
        ACTIVE,
        /** The config {@code tidemark.table.enable} is false. The rows stay. */
        PAUSED,
        /** The table's name is in use for the rows of another topic, such as an earlier one with the same name. */
        BLOCKED,
        TOPIC_DELETED,
        DROPPING
    }

    public String name() {
        return StoredTable.nameFor(topic);
    }
}
