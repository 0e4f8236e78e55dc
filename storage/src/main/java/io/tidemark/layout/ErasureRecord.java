package io.tidemark.layout;

import io.tidemark.common.Bytes;
import io.tidemark.common.Sha256;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.DroppedOffsets;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;

/**
 * The record that a key was erased from a topic, from which a restore repeats the erasure. Its item has the partition
 * key {@code E}, and a sort key that begins with the time. It is not stored with its topic, because a restore can bring
 * a deleted topic back. It never changes, and releases before 0.13.0 never read this partition key.
 *
 * @param keyHash see {@link #hashOf}
 * @param origin in the scope {@link Scope#TABLE}, the only topic whose dead letters lose their rows; otherwise empty
 * @param ends for each partition, the first offset that stays. No offset is used twice, so this separates the key's
 *     earlier writes from its later ones.
 */
public record ErasureRecord(
        long timeMs, TopicName topic, TopicId topicId, Bytes keyHash, Scope scope, String origin, List<Long> ends) {
    /** DynamoDB can restore a table to a time of this age. */
    public static final Duration RETENTION = Duration.ofDays(35);

    public static final String PARTITION_KEY = "E";

    private static final int ITEMS_PER_QUERY = 1_000;

    /** What the caller has asked to erase. A restore must not remove more. Stored as the name in lower case. */
    public enum Scope {
        /** The records of one partition, and their dead letters. All other partitions have the end 0. */
        PARTITION,
        /** The rows of the topic's Iceberg table. */
        TABLE,
        /** The records of all partitions, their dead letters, and the Iceberg rows of both. */
        TOPIC
    }

    /** Returns the hash of a key, salted with the random id of its topic. */
    public static Bytes hashOf(TopicId topic, Bytes key) {
        return salted(topic, Sha256.of(key.asByteBuffer()));
    }

    /** Works like {@link #hashOf} for a caller that has only the SHA-256 of the key. */
    public static Bytes salted(TopicId topic, Bytes sha256) {
        return Sha256.of(
                Bytes.concat(List.of(Bytes.utf8(topic.toString()), sha256)).asByteBuffer());
    }

    /** Returns whether a topic, or its Iceberg table, can have data from before this erasure. */
    public boolean canAffect(TopicId id, Instant createdAt) {
        return id.equals(topicId) || createdAt.toEpochMilli() <= timeMs;
    }

    /** Returns the offset below which the key is erased in a restored partition. */
    public long endIn(PartitionId partition) {
        if (partition.topic().equals(topicId) && partition.partition() < ends.size()) {
            return ends.get(partition.partition());
        }
        return endElsewhere();
    }

    /**
     * Returns the end for a partition that {@link #ends} does not list, such as one of a deleted topic with the same
     * name. It lies above each offset that was in use at the time of the erasure, and not above any later jump.
     */
    public long endElsewhere() {
        if (scope == Scope.PARTITION) {
            return 0;
        }
        return Math.max(DroppedOffsets.unusedOffsetAt(Instant.ofEpochMilli(timeMs)), DroppedOffsets.SHORTEST_JUMP);
    }

    /** Records that differ get different sort keys, also within one millisecond. */
    public ItemKey key() {
        Bytes content = Bytes.concat(List.of(keyHash, Bytes.utf8(scope + ":" + origin + ":" + TableItem.text(ends))));
        String id = HexFormat.of().formatHex(Sha256.of(content.asByteBuffer()).toByteArray(), 0, 16);
        return new ItemKey(PARTITION_KEY, PartitionItemKeys.sortable(timeMs) + "#" + id);
    }

    public static ItemRangeQuery all() {
        return before("", Long.MAX_VALUE);
    }

    /** Returns the query for the records that are older than {@link #RETENTION}. */
    public static ItemRangeQuery expired(Instant now) {
        return before("", now.minus(RETENTION).toEpochMilli());
    }

    /** Returns the query for the items whose sort key consists of this prefix, an earlier time, and any suffix. */
    static ItemRangeQuery before(String prefix, long endMs) {
        return ItemRangeQuery.ascending(
                PARTITION_KEY,
                prefix + PartitionItemKeys.sortable(0),
                prefix + PartitionItemKeys.sortable(Math.max(0, endMs)),
                ITEMS_PER_QUERY);
    }

    public void store(ItemStore items) {
        items.put(key(), encode(), List.of(ItemFormatVersion.absentCondition()));
    }

    public Item encode() {
        return new ItemBuilder()
                .set("time", ItemValue.of(timeMs))
                .set("name", ItemValue.of(topic.value()))
                .set("topic", ItemValue.of(topicId.toString()))
                .set("hash", ItemValue.of(keyHash))
                .set("scope", ItemValue.of(scope.name().toLowerCase(Locale.ROOT)))
                .set("origin", ItemValue.of(origin))
                .set("ends", ItemValue.of(TableItem.text(ends)))
                .build();
    }

    /** @throws UnreadableItemException if the item is damaged, or newer than this release */
    public static ErasureRecord decode(ItemKey key, Item item) {
        AttributeReader read = ItemFormatVersion.read("erasure record " + key.sortKey(), item);
        try {
            return new ErasureRecord(
                    read.number("time"),
                    new TopicName(read.text("name")),
                    TopicId.parse(read.text("topic")),
                    read.bytes("hash"),
                    Scope.valueOf(read.text("scope").toUpperCase(Locale.ROOT)),
                    read.text("origin"),
                    TableItem.offsets(read.text("ends")));
        } catch (IllegalArgumentException e) {
            throw new UnreadableItemException(read.name() + ": " + e.getMessage());
        }
    }
}
