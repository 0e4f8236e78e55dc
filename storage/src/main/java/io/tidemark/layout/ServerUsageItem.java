package io.tidemark.layout;

import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemValue;
import java.time.Instant;

/**
 * What a server tells the others about its requests to the stores. The item has the partition key {@code N} and the sort
 * key {@code usage#<incarnation id>}. Earlier releases never read it.
 *
 * @param incarnationId identifies the server process
 * @param time when the server wrote the item, by its own clock
 * @param usage a JSON object, which only servers read
 */
public record ServerUsageItem(String incarnationId, Instant time, String usage) {
    private static final String PARTITION_KEY = "N";
    private static final String SORT_PREFIX = "usage#";
    private static final String AFTER_SORT_PREFIX = "usage$";
    private static final String TIME = "time";
    private static final String USAGE = "usage";

    public static ItemKey key(String incarnationId) {
        return new ItemKey(PARTITION_KEY, SORT_PREFIX + incarnationId);
    }

    /** Returns the query for the items of all servers. */
    public static ItemRangeQuery range(int limit) {
        return ItemRangeQuery.ascending(PARTITION_KEY, SORT_PREFIX, AFTER_SORT_PREFIX, limit);
    }

    public Item encode() {
        return new ItemBuilder()
                .set(TIME, ItemValue.of(time.toEpochMilli()))
                .set(USAGE, ItemValue.of(usage))
                .build();
    }

    public static ServerUsageItem decode(ItemKey key, Item item) {
        AttributeReader attributes = ItemFormatVersion.read(key.sortKey(), item);
        return new ServerUsageItem(
                key.sortKey().substring(SORT_PREFIX.length()),
                Instant.ofEpochMilli(attributes.number(TIME)),
                attributes.text(USAGE));
    }
}
