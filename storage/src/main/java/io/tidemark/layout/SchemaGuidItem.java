package io.tidemark.layout;

import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemValue;
import java.util.UUID;

/** Stores the id of the schema with a GUID. The item has the partition key {@code RG}, and the GUID as sort key. */
public final class SchemaGuidItem {
    public static final String PARTITION_KEY = "RG";

    private static final String ID = "id";

    private SchemaGuidItem() {}

    public static ItemKey key(UUID guid) {
        return new ItemKey(PARTITION_KEY, guid.toString());
    }

    public static ItemRangeQuery range(int limit) {
        return ItemRangeQuery.ascending(PARTITION_KEY, "0", "g", limit);
    }

    public static Item encode(int id) {
        return new ItemBuilder().set(ID, ItemValue.of(id)).build();
    }

    /** @throws UnreadableItemException if the item is damaged, or newer than this release */
    public static int decode(ItemKey key, Item item) {
        AttributeReader attributes = ItemFormatVersion.read("schema GUID " + key.sortKey(), item);
        long id = attributes.number(ID);
        if (id < 0 || id > Integer.MAX_VALUE) {
            throw attributes.damaged(ID, "a schema id");
        }
        return (int) id;
    }
}
