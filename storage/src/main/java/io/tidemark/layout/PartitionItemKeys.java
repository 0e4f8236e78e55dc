package io.tidemark.layout;

import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemStore;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicId;
import java.util.Optional;

/** Builds the keys of all items that belong to a partition of a topic. */
public final class PartitionItemKeys {
    private static final String PREFIX = "P#";
    private static final String SEPARATOR = "#";
    private static final String LOWEST_SORT_KEY = "!";
    private static final String HIGHEST_SORT_KEY = "~";

    /** Length of the text that {@link #sortable} returns. */
    static final int SORTABLE_LENGTH = 20;

    private PartitionItemKeys() {}

    /** Returns the query for all items of a partition. */
    public static ItemRangeQuery everything(PartitionId partition, int limit) {
        return ItemRangeQuery.ascending(partitionKey(partition), LOWEST_SORT_KEY, HIGHEST_SORT_KEY, limit);
    }

    static String partitionKey(PartitionId partition) {
        return PREFIX + partition.topic() + SEPARATOR + partition.partition();
    }

    /**
     * Parses a DynamoDB partition key, and returns the topic partition that it names. Returns empty if it names none.
     */
    static Optional<PartitionId> partitionOf(String partitionKey) {
        if (!partitionKey.startsWith(PREFIX)) {
            return Optional.empty();
        }
        String[] ids = partitionKey.substring(PREFIX.length()).split(SEPARATOR, 2);
        return Optional.of(new PartitionId(TopicId.parse(ids[0]), Integer.parseInt(ids[1])));
    }

    /** Returns the number with leading zeros. So the sort keys have the same order as the numbers. */
    static String sortable(long number) {
        if (number < 0) {
            throw new IllegalArgumentException("a sort key cannot contain the negative number " + number);
        }
        String digits = Long.toString(number);
        return "0".repeat(SORTABLE_LENGTH - digits.length()) + digits;
    }

    /** Returns the offset in the key of the first page or segment of a range. Does not decode the item. */
    public static Optional<Long> firstOffset(ItemStore items, ItemRangeQuery range) {
        return ItemIterator.first(items, range)
                .map(found -> found.key().sortKey())
                .map(sort -> Long.parseLong(sort.substring(sort.indexOf('#') + 1)));
    }
}
