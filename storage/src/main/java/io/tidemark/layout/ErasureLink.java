package io.tidemark.layout;

import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicId;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * Says that {@code erased} in a partition's head has changed from one value to another, and that no {@link
 * ErasureRecord} is missing for this change. The links of a partition form a chain. A break in it shows an erasure
 * without a record, such as one of release 0.12.0.
 *
 * <p>The item has the partition key and the retention of the erasure records, and a sort key that begins with {@code
 * link#}.
 */
public record ErasureLink(long timeMs, PartitionId partition, long before, long after) {
    private static final String PREFIX = "link#";
    private static final long HEAD_IS_DELETED = Long.MAX_VALUE;

    /**
     * Returns the links that preserve the last values of {@code erased} when the heads of a topic are deleted.
     * Partition 0 always gets one, which tells this deletion from one by release 0.12.0.
     */
    public static List<ErasureLink> closing(Map<PartitionId, PartitionHead> heads, Instant now) {
        return heads.entrySet().stream()
                .map(head -> new ErasureLink(
                        now.toEpochMilli(),
                        head.getKey(),
                        head.getValue().offsets().erased(),
                        HEAD_IS_DELETED))
                .filter(link -> link.before() > 0 || link.partition().partition() == 0)
                .toList();
    }

    public boolean isClosing() {
        return after == HEAD_IS_DELETED;
    }

    public ItemKey key() {
        String id = partition.topic() + "#" + partition.partition() + "#" + after;
        return new ItemKey(ErasureRecord.PARTITION_KEY, PREFIX + PartitionItemKeys.sortable(timeMs) + "#" + id);
    }

    public static ItemRangeQuery all() {
        return ErasureRecord.before(PREFIX, Long.MAX_VALUE);
    }

    /** Returns the query for the links that are older than {@link ErasureRecord#RETENTION}. */
    public static ItemRangeQuery expired(Instant now) {
        return ErasureRecord.before(PREFIX, now.minus(ErasureRecord.RETENTION).toEpochMilli());
    }

    public void store(ItemStore items) {
        items.put(key(), encode(), List.of(ItemFormatVersion.absentCondition()));
    }

    public Item encode() {
        return new ItemBuilder()
                .set("time", ItemValue.of(timeMs))
                .set("topic", ItemValue.of(partition.topic().toString()))
                .set("partition", ItemValue.of(partition.partition()))
                .set("before", ItemValue.of(before))
                .set("after", ItemValue.of(after))
                .build();
    }

    /** @throws UnreadableItemException if the item is damaged, or newer than this release */
    public static ErasureLink decode(ItemKey key, Item item) {
        AttributeReader read = ItemFormatVersion.read("erasure link " + key.sortKey(), item);
        try {
            PartitionId partition =
                    new PartitionId(TopicId.parse(read.text("topic")), Math.toIntExact(read.number("partition")));
            return new ErasureLink(read.number("time"), partition, read.number("before"), read.number("after"));
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new UnreadableItemException(read.name() + ": " + e.getMessage());
        }
    }
}
