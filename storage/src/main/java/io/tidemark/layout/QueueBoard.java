package io.tidemark.layout;

import io.tidemark.common.Bytes;
import io.tidemark.queue.group.GroupId;
import io.tidemark.store.AttributePath;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.TopicId;
import java.util.BitSet;
import java.util.List;

/**
 * Says which partitions of a queue had work at the last scan. The item has the partition key {@code Q#<topic id>}, and
 * the group id as sort key. It is only a hint, and anybody may delete it.
 *
 * @param turnAtMs when a worker last took the turn to scan
 * @param pauseMs how long after that the next scan is due
 * @param partitions in ascending order. They are stored as one bit each, lowest first.
 */
public record QueueBoard(long turnAtMs, long pauseMs, List<Integer> partitions) {
    private static final AttributePath TURN_AT = AttributePath.of("turn");
    private static final AttributePath PAUSE = AttributePath.of("pause");
    private static final String PARTITIONS = "work";
    private static final String PREFIX = "Q#";

    public QueueBoard {
        partitions = List.copyOf(partitions);
    }

    public static ItemKey key(TopicId topic, GroupId group) {
        return new ItemKey(PREFIX + topic, group.value());
    }

    /** Returns the query for the boards of all queues on a topic. */
    public static ItemRangeQuery range(TopicId topic, int limit) {
        return ItemRangeQuery.ascending(PREFIX + topic, GroupItem.LOWEST_SORT_KEY, GroupItem.HIGHEST_SORT_KEY, limit);
    }

    /** Returns the condition that nobody has taken a later turn. */
    public ItemCondition sameTurnCondition() {
        return ItemCondition.equal(TURN_AT, ItemValue.of(turnAtMs));
    }

    public Item encode() {
        BitSet bits = new BitSet();
        partitions.forEach(bits::set);
        return new ItemBuilder()
                .set(TURN_AT, ItemValue.of(turnAtMs))
                .set(PAUSE, ItemValue.of(pauseMs))
                .set(PARTITIONS, ItemValue.of(Bytes.wrap(bits.toByteArray())))
                .build();
    }

    /** @throws UnreadableItemException if the item is damaged, or newer than this release */
    public static QueueBoard decode(ItemKey key, Item item) {
        AttributeReader attributes = ItemFormatVersion.read("board " + key.partitionKey() + " " + key.sortKey(), item);
        BitSet bits = BitSet.valueOf(attributes.bytes(PARTITIONS).asByteBuffer());
        return new QueueBoard(
                attributes.number(TURN_AT),
                attributes.number(PAUSE),
                bits.stream().boxed().toList());
    }
}
