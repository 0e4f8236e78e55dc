package io.tidemark.layout;

import io.tidemark.store.Item;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemValue;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The item of the {@link OrphanSweepCursor}, with what it stores beside the position. Releases without swaps refuse it.
 *
 * @param notedMs when the last scheduled sweep made its last {@linkplain OrphanNotesItem note}; 0 if it made none. Empty if a
 *     release before 0.9.0 has written the item.
 */
public record SweepItem(OrphanSweepCursor cursor, Optional<Long> notedMs) {
    private static final String NOTED = "noted";

    public static Optional<SweepItem> read(ItemStore items) {
        return items.get(OrphanSweepCursor.key()).map(SweepItem::decode);
    }

    /** The raise of the layout also stores a cursor, which has no time if no sweep has run. */
    public boolean isFromEarlierSweep() {
        return notedMs.isEmpty() && cursor.begunAt().isAfter(Instant.EPOCH);
    }

    public Item encode() {
        Map<String, ItemValue> attributes = new HashMap<>(cursor.encode().attributes());
        notedMs.ifPresent(time -> attributes.put(NOTED, ItemValue.of(time)));
        attributes.put(ItemFormatVersion.ATTRIBUTE, ItemValue.of(ItemFormatVersion.SWAPS));
        return new Item(attributes);
    }

    static SweepItem decode(Item item) {
        return new SweepItem(
                OrphanSweepCursor.decode(item),
                item.attribute(NOTED).map(_ -> new AttributeReader("sweep cursor", item).number(NOTED)));
    }
}
