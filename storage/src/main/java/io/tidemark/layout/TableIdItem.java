package io.tidemark.layout;

import io.tidemark.store.AttributePath;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;
import java.time.Instant;
import java.util.Optional;

/**
 * The random id by which a {@link BucketMark} tells its table from a new one with the same name. The item has the partition
 * key {@code N} and the sort key {@code id}.
 */
public final class TableIdItem {
    public static final ItemKey KEY = new ItemKey("N", "id");

    private static final String ID = "id";
    private static final String ADOPTED = "adopted";
    private static final AttributePath BUCKET = AttributePath.of("bucket");

    private TableIdItem() {}

    public static Optional<String> read(ItemStore items) {
        return items.get(KEY)
                .map(item ->
                        ItemFormatVersion.read("id of the DynamoDB table", item).text(ID));
    }

    /** Returns when the table has adopted its bucket; empty if it has not, or if a release before 0.11.0 did that. */
    public static Optional<Instant> readAdoption(ItemStore items) {
        return items.get(KEY)
                .filter(item -> item.attribute(ADOPTED).isPresent())
                .map(item -> Instant.ofEpochMilli(
                        ItemFormatVersion.read("id of the DynamoDB table", item).number(ADOPTED)));
    }

    /** Returns the bucket that the table works with. A copy of that bucket has the same mark, so only this tells them apart. */
    public static Optional<String> readBucket(ItemStore items) {
        return items.get(KEY)
                .flatMap(item ->
                        ItemFormatVersion.read("id of the DynamoDB table", item).optionalText(BUCKET));
    }

    public static ItemUpdate noteBucket(String name) {
        return ItemUpdate.builder()
                .when(ItemFormatVersion.currentCondition())
                .set(BUCKET, ItemValue.of(name))
                .build();
    }

    public static Item encode(String id, Instant adoption) {
        return new ItemBuilder()
                .set(ID, ItemValue.of(id))
                .set(ADOPTED, ItemValue.of(adoption.toEpochMilli()))
                .build();
    }

    public static Item encode(String id) {
        return new ItemBuilder().set(ID, ItemValue.of(id)).build();
    }
}
