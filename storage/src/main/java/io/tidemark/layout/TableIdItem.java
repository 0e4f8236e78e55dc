package io.tidemark.layout;

import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemValue;
import java.util.Optional;

/**
 * The random id by which a {@link BucketMark} tells its table from a new one with the same name. The item has the partition
 * key {@code N} and the sort key {@code id}.
 */
public final class TableIdItem {
    public static final ItemKey KEY = new ItemKey("N", "id");

    private static final String ID = "id";

    private TableIdItem() {}

    public static Optional<String> read(ItemStore items) {
        return items.get(KEY)
                .map(item -> ItemFormatVersion.read("id of the table", item).text(ID));
    }

    public static Item encode(String id) {
        return new ItemBuilder().set(ID, ItemValue.of(id)).build();
    }
}
