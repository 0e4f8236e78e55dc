package io.tidemark.layout;

import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.PartitionId;

/**
 * An aborted transaction of a partition. Its item has the sort key {@code A#<marker offset>}. READ_COMMITTED readers
 * skip the transactional records of this producer from {@code firstOffset} to the abort marker.
 *
 * <p>Kafka's class for this is {@code org.apache.kafka.storage.internals.log.AbortedTxn}.
 *
 * @param markerOffset the offset of the abort marker
 * @param firstOffset the offset of the transaction's first record. It may be below the log start, if this record was
 *     deleted.
 * @param stableOffset transactions that abort after this one have no records below this offset; 0 if unknown. So a
 *     fetch of lower offsets does not need to load any later {@code AbortedTransaction} item.
 */
public record AbortedTransaction(long markerOffset, long producerId, long firstOffset, long stableOffset) {
    private static final String PREFIX = "A#";
    private static final String PRODUCER = "producer";
    private static final String FIRST = "first";
    private static final String STABLE = "stable";

    public static ItemKey key(PartitionId partition, long markerOffset) {
        return new ItemKey(PartitionItemKeys.partitionKey(partition), sortKey(markerOffset));
    }

    /** Returns the query for the aborted transactions whose markers are at or above {@code offset}. */
    public static ItemRangeQuery from(PartitionId partition, long offset, int limit) {
        return ItemRangeQuery.ascending(
                PartitionItemKeys.partitionKey(partition), sortKey(offset), sortKey(Long.MAX_VALUE), limit);
    }

    /** Returns the query for the aborted transactions whose markers are below {@code offset}, which must be above 0. */
    public static ItemRangeQuery below(PartitionId partition, long offset, int limit) {
        return ItemRangeQuery.ascending(
                PartitionItemKeys.partitionKey(partition), sortKey(0), sortKey(offset - 1), limit);
    }

    /** Works like {@link #below}, in descending order. */
    public static ItemRangeQuery lastBelow(PartitionId partition, long offset, int limit) {
        return ItemRangeQuery.descending(
                PartitionItemKeys.partitionKey(partition), sortKey(0), sortKey(offset - 1), limit);
    }

    public Item encode() {
        return new ItemBuilder()
                .set(PRODUCER, ItemValue.of(producerId))
                .set(FIRST, ItemValue.of(firstOffset))
                .set(STABLE, ItemValue.of(stableOffset))
                .build();
    }

    public static AbortedTransaction decode(ItemKey key, Item item) {
        AttributeReader attributes =
                ItemFormatVersion.read("aborted transaction " + key.sortKey() + " of " + key.partitionKey(), item);
        return new AbortedTransaction(
                Long.parseLong(key.sortKey().substring(PREFIX.length())),
                attributes.number(PRODUCER),
                attributes.number(FIRST),
                attributes.number(STABLE));
    }

    private static String sortKey(long markerOffset) {
        return PREFIX + PartitionItemKeys.sortable(markerOffset);
    }
}
