package io.tidemark.layout;

import io.tidemark.store.AttributePath;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemUpdate;
import io.tidemark.store.ItemValue;

/**
 * A range of {@link #SIZE} producer ids that one process has reserved.
 *
 * <p>A process reserves ids by atomically increasing a counter item, so ranges never overlap. The counter has the
 * partition key {@code N} and the sort key {@code producer-ids}.
 */
public record ProducerIdBlock(long end) {
    /** Number of producer ids that a process reserves at once. Kafka uses the same number. */
    public static final int SIZE = 1_000;

    private static final ItemKey KEY = new ItemKey("N", "producer-ids");
    private static final AttributePath NEXT = AttributePath.of("next");

    /** Returns the block with the lowest ids. This is the first block that any process reserves. */
    public static ProducerIdBlock first() {
        return new ProducerIdBlock(SIZE);
    }

    /** Returns the lowest producer id in this range. */
    public long begin() {
        return end - SIZE;
    }

    public static ItemKey key() {
        return KEY;
    }

    /** Returns the item update that reserves the next block of producer ids. */
    public static ItemUpdate take() {
        return ItemUpdate.builder()
                .when(ItemFormatVersion.currentCondition())
                .add(NEXT, SIZE)
                .build();
    }

    public Item encode() {
        return new ItemBuilder().set(NEXT, ItemValue.of(end)).build();
    }

    public static ProducerIdBlock decode(Item item) {
        return new ProducerIdBlock(
                ItemFormatVersion.read("counter of producer ids", item).number(NEXT));
    }
}
