package io.tidemark.layout;

import io.tidemark.common.Bytes;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A small object, stored in DynamoDB because that is cheaper and faster than S3. See {@link ObjectId#isSmall}.
 *
 * <p>Partition key: {@code D#0} to {@code D#15}. Sort key: the object key without the prefix {@code data/}.
 */
public final class SmallObjectItem {
    /**
     * Maximum size of the content. DynamoDB charges 4 write units for an object of this size, which costs less than
     * creating an object in S3.
     */
    public static final int MAX_SIZE_BYTES = 4_000;

    private static final String PARTITION_KEY_PREFIX = "D#";
    private static final int SHARDS = 16;
    private static final String HIGHEST = "~";
    private static final String CONTENT = "data";

    private SmallObjectItem() {}

    /** Converts an object key to an item key. Returns empty if the object is stored in S3, not in an item. */
    public static Optional<ItemKey> key(String objectKey) {
        return ObjectId.ofSmallKey(objectKey)
                .map(id -> new ItemKey(PARTITION_KEY_PREFIX + id.prefixNumber() / SHARDS, sortKey(objectKey)));
    }

    /** Converts the DynamoDB key of a small object back to its object key, which starts with {@code data/}. */
    public static String objectKey(ItemKey key) {
        return ObjectId.KEY_PREFIX + key.sortKey();
    }

    /**
     * Returns the queries for all small objects whose keys are in a range, in the order of their keys.
     *
     * @param from the lowest object key, inclusive
     * @param to the highest object key, inclusive
     */
    public static List<ItemRangeQuery> between(String from, String to, int limit) {
        List<ItemRangeQuery> ranges = new ArrayList<>();
        for (int shard = 0; shard < SHARDS; shard++) {
            String lowest = ObjectId.KEY_PREFIX + Integer.toHexString(shard);
            String highest = lowest + HIGHEST;
            String first = from.compareTo(lowest) > 0 ? from : lowest;
            String last = to.compareTo(highest) < 0 ? to : highest;
            if (first.compareTo(last) <= 0) {
                ranges.add(
                        ItemRangeQuery.ascending(PARTITION_KEY_PREFIX + shard, sortKey(first), sortKey(last), limit));
            }
        }
        return ranges;
    }

    public static Item encode(Bytes content) {
        return new ItemBuilder().set(CONTENT, ItemValue.of(content)).build();
    }

    public static Bytes decode(ItemKey key, Item item) {
        return ItemFormatVersion.read("object " + objectKey(key), item).bytes(CONTENT);
    }

    private static String sortKey(String objectKey) {
        return objectKey.substring(ObjectId.KEY_PREFIX.length());
    }
}
