package io.tidemark.layout;

import io.tidemark.common.Bytes;
import io.tidemark.common.Sha256;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.TopicId;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;

/**
 * The record that a key was erased, from which a restore repeats the erasure. Its item has the partition key {@code E},
 * and a sort key that begins with the time. It is not stored with its topic, because a restore can bring a deleted
 * topic back. It never changes, and releases before 0.13.0 never read this partition key.
 *
 * @param keyHash see {@link #hashOf}. It has no bytes if this record only {@linkplain InPartition accounts for a head}.
 */
public record ErasureRecord(long timeMs, TopicId topic, Bytes keyHash, Scope scope) {
    /** DynamoDB can restore a table to a time of this age. */
    public static final Duration RETENTION = Duration.ofDays(35);

    public static final String PARTITION_KEY = "E";

    private static final int ITEMS_PER_QUERY = 1_000;
    private static final String PARTITION = "partition";

    /** Where the key was erased. No offset is used twice, so the offsets separate its earlier and later writes. */
    public sealed interface Scope {}

    /**
     * @param end the offset after the tombstone, and so the new value of {@code erased} in the head
     * @param erasedBefore the value that {@code erased} had before. Each such value is the end of another record, so
     *     the records form a chain. A broken chain shows an erasure without a record, such as one of release 0.12.0.
     */
    public record InPartition(int partition, long end, long erasedBefore) implements Scope {}

    /** The components are those of a {@link RowRemoval}. */
    public record InTable(String origin, List<Long> ends) implements Scope {}

    /** Returns the hash of a key, salted with the random id of its topic. */
    public static Bytes hashOf(TopicId topic, Bytes key) {
        return salted(topic, Sha256.of(key.asByteBuffer()));
    }

    /** Works like {@link #hashOf} for a caller that has only the SHA-256 of the key. */
    public static Bytes salted(TopicId topic, Bytes sha256) {
        return Sha256.of(
                Bytes.concat(List.of(Bytes.utf8(topic.toString()), sha256)).asByteBuffer());
    }

    public ItemKey key() {
        String target = switch (scope) {
            case InPartition in -> in.partition() + "#" + in.end();
            case InTable in -> "table#" + in.origin();
        };
        String hash = HexFormat.of().formatHex(keyHash.part(0, 8).toByteArray());
        return new ItemKey(PARTITION_KEY, PartitionItemKeys.sortable(timeMs) + "#" + topic + "#" + target + "#" + hash);
    }

    public static ItemRangeQuery all() {
        return ItemRangeQuery.allOf(PARTITION_KEY, ITEMS_PER_QUERY);
    }

    /** Returns the query for the records that are older than {@link #RETENTION}. */
    public static ItemRangeQuery expired(Instant now) {
        long endMs = Math.max(0, now.minus(RETENTION).toEpochMilli());
        return ItemRangeQuery.ascending(
                PARTITION_KEY, PartitionItemKeys.sortable(0), PartitionItemKeys.sortable(endMs), ITEMS_PER_QUERY);
    }

    public void store(ItemStore items) {
        items.put(key(), encode(), List.of(ItemFormatVersion.absentCondition()));
    }

    public Item encode() {
        ItemBuilder item = new ItemBuilder()
                .set("time", ItemValue.of(timeMs))
                .set("topic", ItemValue.of(topic.toString()))
                .set("hash", ItemValue.of(keyHash));
        switch (scope) {
            case InPartition in ->
                item.set(PARTITION, ItemValue.of(in.partition()))
                        .set("end", ItemValue.of(in.end()))
                        .set("before", ItemValue.of(in.erasedBefore()));
            case InTable in ->
                item.set("origin", ItemValue.of(in.origin())).set("ends", ItemValue.of(TableItem.text(in.ends())));
        }
        return item.build();
    }

    /** @throws UnreadableItemException if the item is damaged, or newer than this release */
    public static ErasureRecord decode(ItemKey key, Item item) {
        AttributeReader read = ItemFormatVersion.read("erasure record " + key.sortKey(), item);
        try {
            Scope scope = item.attribute(PARTITION).isPresent()
                    ? new InPartition(
                            Math.toIntExact(read.number(PARTITION)), read.number("end"), read.number("before"))
                    : new InTable(read.text("origin"), TableItem.offsets(read.text("ends")));
            return new ErasureRecord(read.number("time"), TopicId.parse(read.text("topic")), read.bytes("hash"), scope);
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new UnreadableItemException(read.name() + ": " + e.getMessage());
        }
    }
}
