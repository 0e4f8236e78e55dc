package io.tidemark.layout;

import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicConfig;

/**
 * Says how far maintenance has given {@link BatchLocations} to the index entries of a partition's segments. Its item
 * has the sort key {@code J}. It is not in the head, because each append pays for the size of the head.
 *
 * <p>A lost or outdated cursor is harmless: maintenance checks these segments again.
 *
 * @param indexVersion the version of the time index. A rebuilt index has no batch locations in segments.
 * @param next the offset after the last segment that was checked
 */
public record BatchLocationsCursor(long indexVersion, long next) {
    private static final String SORT_KEY = "J";
    private static final String INDEX = "index";
    private static final String NEXT = "next";

    public static ItemKey key(PartitionId partition) {
        return new ItemKey(PartitionItemKeys.partitionKey(partition), SORT_KEY);
    }

    /**
     * Returns the offset from which the segments of a partition are still to be checked. If it is not below the head's
     * {@code merged}, nothing is left. Compacted segments need no batch locations, because each compaction would
     * outdate them.
     */
    public static long firstUnchecked(ItemStore items, PartitionId partition, PartitionHead head, TopicConfig config) {
        PartitionHead.Offsets offsets = head.offsets();
        long version = head.timeIndex().indexVersion();
        long first = Math.max(offsets.low(), offsets.cleaned());
        if (config.isCompacted() || version == 0 || first >= offsets.merged()) {
            return offsets.merged();
        }
        ItemKey key = key(partition);
        try {
            return items.get(key)
                    .map(item -> decode(key, item))
                    .filter(cursor -> cursor.indexVersion() == version)
                    .map(cursor -> Math.max(first, cursor.next()))
                    .orElse(first);
        } catch (UnreadableItemException _) {
            return first;
        }
    }

    public Item encode() {
        return new ItemBuilder()
                .set(INDEX, ItemValue.of(indexVersion))
                .set(NEXT, ItemValue.of(next))
                .build();
    }

    public static BatchLocationsCursor decode(ItemKey key, Item item) {
        AttributeReader attributes = ItemFormatVersion.read("batch location cursor of " + key.partitionKey(), item);
        return new BatchLocationsCursor(attributes.number(INDEX), attributes.number(NEXT));
    }
}
