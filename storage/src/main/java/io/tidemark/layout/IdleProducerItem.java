package io.tidemark.layout;

import io.tidemark.producer.ProducerState;
import io.tidemark.store.AttributePath;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.PartitionId;
import java.nio.BufferUnderflowException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The state of an idle producer that was moved out of the head, so that the head stays small. Its item has the sort key
 * {@code Y#<producer id>}. Maintenance deletes the item after a day.
 *
 * @param offloadedAt when the state was moved, with millisecond precision
 */
public record IdleProducerItem(long producerId, ProducerState state, Instant offloadedAt) {
    private static final String PREFIX = "Y#";
    private static final AttributePath STATE = AttributePath.of("px");
    private static final AttributePath NEWEST_OFFSET = AttributePath.of("po");
    private static final AttributePath OFFLOADED_AT = AttributePath.of("at");

    public static ItemKey key(PartitionId partition, long producerId) {
        return new ItemKey(PartitionItemKeys.partitionKey(partition), PREFIX + PartitionItemKeys.sortable(producerId));
    }

    /**
     * Returns the query for the stored states of a partition's idle producers. Maintenance and appends move these
     * states from the head into separate items, so that the head stays small.
     */
    public static ItemRangeQuery range(PartitionId partition, int limit) {
        return ItemRangeQuery.ascending(
                PartitionItemKeys.partitionKey(partition),
                PREFIX + PartitionItemKeys.sortable(0),
                PREFIX + PartitionItemKeys.sortable(Long.MAX_VALUE),
                limit);
    }

    /**
     * Returns write conditions that fail if this producer's stored state has changed since it was read. Maintenance
     * uses them when it deletes an expired state, so that it never deletes a newer one.
     */
    public List<ItemCondition> unchangedConditions() {
        return List.of(
                ItemFormatVersion.currentCondition(),
                ItemCondition.equal(STATE, ItemValue.of(ProducerStateCodec.pack(state))),
                ItemCondition.equal(OFFLOADED_AT, ItemValue.of(offloadedAt.toEpochMilli())),
                state.newestOffset()
                        .map(offset -> ItemCondition.equal(NEWEST_OFFSET, ItemValue.of(offset)))
                        .orElseGet(() -> ItemCondition.absent(NEWEST_OFFSET)));
    }

    public Item encode() {
        ItemBuilder item = new ItemBuilder()
                .set(STATE, ItemValue.of(ProducerStateCodec.pack(state)))
                .set(OFFLOADED_AT, ItemValue.of(offloadedAt.toEpochMilli()));
        state.newestOffset().ifPresent(offset -> item.set(NEWEST_OFFSET, ItemValue.of(offset)));
        return item.build();
    }

    public static IdleProducerItem decode(ItemKey key, Item item) {
        AttributeReader attributes = ItemFormatVersion.read("offloaded producer " + key.sortKey(), item);
        Optional<Long> newestOffset = item.attribute(NEWEST_OFFSET.attribute()).isPresent()
                ? Optional.of(attributes.number(NEWEST_OFFSET))
                : Optional.empty();
        try {
            ProducerState state = ProducerStateCodec.unpack(attributes.bytes(STATE.attribute()), newestOffset);
            return new IdleProducerItem(
                    Long.parseLong(key.sortKey().substring(PREFIX.length())),
                    state,
                    Instant.ofEpochMilli(attributes.number(OFFLOADED_AT)));
        } catch (BufferUnderflowException | IllegalArgumentException _) {
            throw attributes.damaged(STATE.attribute(), "a packed producer");
        }
    }
}
