package io.tidemark.lake;

import static java.util.stream.Collectors.joining;

import io.tidemark.common.ResultOrError;
import io.tidemark.log.PartitionOffsets;
import io.tidemark.topic.TableColumns;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * How far a topic is copied. It changes in the same commit as the rows; see {@link SnapshotPositions}.
 *
 * @param nextOffsets for each partition, the first offset that is not copied. Partitions beyond the list begin at 0.
 * @param columns the declaration with which the newest rows were written
 * @param missedOffsets how many offsets were deleted from the log before they were copied
 */
record CopyPosition(List<Long> nextOffsets, TableColumns columns, long missedOffsets) {
    static final String NEXT = "tidemark.next";
    static final String COLUMNS = "tidemark.columns";
    static final String MISSED = "tidemark.missed-offsets";

    CopyPosition {
        nextOffsets = List.copyOf(nextOffsets);
    }

    Map<String, String> encode() {
        return Map.of(
                NEXT, encodeOffsets(nextOffsets), COLUMNS, columns.toString(), MISSED, Long.toString(missedOffsets));
    }

    static String encodeOffsets(List<Long> offsets) {
        return offsets.stream().map(String::valueOf).collect(joining(","));
    }

    static CopyPosition decode(Map<String, String> properties) {
        if (!(TableColumns.parse(properties.getOrDefault(COLUMNS, ""))
                instanceof ResultOrError.Success<TableColumns> columns)) {
            throw damaged(COLUMNS);
        }
        List<Long> next = decodeOffsets(NEXT, properties.getOrDefault(NEXT, ""));
        return new CopyPosition(next, columns.value(), number(MISSED, properties.getOrDefault(MISSED, "0")));
    }

    static List<Long> decodeOffsets(String property, String text) {
        return Stream.of(text.split(",", -1))
                .map(offset -> number(property, offset))
                .toList();
    }

    private static long number(String property, String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException _) {
            throw damaged(property);
        }
    }

    private static TableException damaged(String property) {
        return new TableException("The table's property " + property + " is missing or invalid. Restore it, or drop"
                + " the table to copy the topic again.");
    }

    long nextOffset(int partition) {
        return partition < nextOffsets.size() ? nextOffsets.get(partition) : 0;
    }

    /**
     * Returns a position that means the same, but is not equal. A copier of any release that has read this one can then
     * not commit its file, which has the columns of before.
     */
    CopyPosition fenced() {
        return new CopyPosition(
                Stream.concat(nextOffsets.stream(), Stream.of(0L)).toList(), columns, missedOffsets);
    }

    boolean hasReached(List<PartitionOffsets> ends) {
        return IntStream.range(0, ends.size())
                .allMatch(partition ->
                        nextOffset(partition) >= ends.get(partition).lastStableOffset());
    }

    /** Returns the columns for new rows. The table has more than the config if a rival has seen a newer config. */
    TableColumns columnsFor(TableColumns declared) {
        if (columns.firstNotKept(declared).isEmpty()) {
            return columns;
        }
        declared.firstNotKept(columns).ifPresent(column -> {
            throw new TableException("The table has the column '" + column
                    + "', but tidemark.table.columns declares a different column at that position."
                    + " Drop the table to copy the topic again with the new columns.");
        });
        return declared;
    }
}
