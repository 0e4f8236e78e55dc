package io.tidemark.store;

import java.util.Optional;

/**
 * A query for the items that have one partition key, and a sort key in a range.
 *
 * @param partition the partition key
 * @param from the lowest sort key, inclusive, not empty
 * @param to the highest sort key, inclusive, not empty. If it is below {@code from}, the range is empty.
 * @param direction whether the result begins with the lowest or the highest sort key
 * @param limit maximum number of items that one query returns, at least 1
 * @param after the last sort key that the previous query has read. This query continues after that key. Empty for the
 *     first query.
 */
public record ItemRangeQuery(
        String partition, String from, String to, Direction direction, int limit, Optional<String> after) {
    /** Whether a query returns the lowest or the highest sort keys first. */
    public enum Direction {
        ASCENDING,
        DESCENDING
    }

    public ItemRangeQuery {
        if (partition.isEmpty() || from.isEmpty() || to.isEmpty()) {
            throw new IllegalArgumentException("a query needs a partition key and two sort keys, not '" + partition
                    + "', '" + from + "' and '" + to + "'");
        }
        if (limit < 1) {
            throw new IllegalArgumentException("a query needs a limit of 1 or more, not " + limit);
        }
    }

    /** Returns the query for all items with this partition key. */
    public static ItemRangeQuery allOf(String partition, int limit) {
        return ascending(partition, "\u0000", "\uDBFF\uDFFF".repeat(ItemKey.MAX_SORT_BYTES / 4), limit);
    }

    public static ItemRangeQuery ascending(String partition, String from, String to, int limit) {
        return new ItemRangeQuery(partition, from, to, Direction.ASCENDING, limit, Optional.empty());
    }

    public static ItemRangeQuery descending(String partition, String from, String to, int limit) {
        return new ItemRangeQuery(partition, from, to, Direction.DESCENDING, limit, Optional.empty());
    }

    /** Returns the query for the rest of this range. It begins after the item with the sort key {@code sort}. */
    public ItemRangeQuery continuedAfter(String sort) {
        return new ItemRangeQuery(partition, from, to, direction, limit, Optional.of(sort));
    }
}
