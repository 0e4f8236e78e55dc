package io.tidemark.layout;

import io.tidemark.queue.group.GroupId;
import io.tidemark.store.AttributePath;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.PartitionId;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What a queue has handed out of one partition. The item has the partition's key, and the sort key {@code Q#<group id>}.
 * {@link ShareUpdate} changes it.
 *
 * <p>Leases lie below {@code next}, and never overlap. Every other offset below {@code next} is finished. The map "at" has
 * the first offset of each lease, and the map "lease" the rest.
 *
 * @param queueId an item with another id than the group's entry is left from a deleted queue, and counts as absent
 * @param epoch random. A seek replaces it, which ends all locks and all updates that are on their way.
 * @param next the first offset that was never handed out
 * @param leases in the order of their tokens
 * @param count the number of leases. It is stored because a condition cannot compute it; the same holds for {@code span}.
 * @param span the number of offsets in all leases
 * @param skipped how many offsets were deleted from the log before the queue had finished them, since the last seek
 */
public record ShareItem(
        long queueId,
        long epoch,
        long next,
        Map<LeaseToken, Lease> leases,
        long count,
        long span,
        long skipped,
        long writtenAtMs) {
    /** With this many leases and {@link Lease#MAX_OFFSETS} offsets, the item stays within {@link #MAX_SIZE_BYTES}. */
    public static final int MAX_LEASES = 100;

    public static final int MAX_SIZE_BYTES = 8_192;

    static final AttributePath EPOCH = AttributePath.of("epoch");
    static final AttributePath NEXT = AttributePath.of("next");
    static final AttributePath COUNT = AttributePath.of("count");
    static final AttributePath SPAN = AttributePath.of("span");
    static final AttributePath SKIPPED = AttributePath.of("skipped");
    static final AttributePath WRITTEN_AT = AttributePath.of("time");
    static final String FIRST_OFFSETS = "at";
    static final String LEASES = "lease";

    private static final AttributePath QUEUE_ID = AttributePath.of("queue");
    private static final String PREFIX = "Q#";

    public ShareItem {
        leases = Collections.unmodifiableMap(new TreeMap<>(leases));
    }

    /** Returns the item of a queue that has handed out nothing, and begins at {@code next}. */
    public static ShareItem startingAt(long next, long queueId, long epoch, long nowMs) {
        return new ShareItem(queueId, epoch, next, Map.of(), 0, 0, 0, nowMs);
    }

    public static ItemKey key(PartitionId partition, GroupId group) {
        return new ItemKey(PartitionItemKeys.partitionKey(partition), PREFIX + group.value());
    }

    /** Returns the query for the items of all queues in a partition. */
    public static ItemRangeQuery range(PartitionId partition, int limit) {
        return ItemRangeQuery.ascending(
                PartitionItemKeys.partitionKey(partition), PREFIX, PREFIX + GroupItem.HIGHEST_SORT_KEY, limit);
    }

    /** Returns the condition that the stored item belongs to this queue. */
    public static ItemCondition ofQueueCondition(long queueId) {
        return ItemCondition.equal(QUEUE_ID, ItemValue.of(queueId));
    }

    /** Returns the condition that nobody has replaced or deleted this item. Its leases may have changed. */
    public ItemCondition sameEpochCondition() {
        return ItemCondition.equal(EPOCH, ItemValue.of(epoch));
    }

    /** Returns the condition that nobody has got the record at this offset. */
    public static ItemCondition notPastCondition(long offset) {
        return ItemCondition.atMost(NEXT, offset);
    }

    public Optional<Lease> lease(LeaseToken token) {
        return Optional.ofNullable(leases.get(token));
    }

    /** Returns the number of offsets in these leases. */
    public static int spanOf(Collection<Lease> leases) {
        return leases.stream().mapToInt(lease -> lease.marks().size()).sum();
    }

    public Item encode() {
        Map<String, ItemValue> firstOffsets = new HashMap<>();
        Map<String, ItemValue> packed = new HashMap<>();
        leases.forEach((token, lease) -> {
            firstOffsets.put(token.key(), ItemValue.of(lease.first()));
            packed.put(token.key(), ItemValue.of(lease.pack()));
        });
        return new ItemBuilder()
                .set(QUEUE_ID, ItemValue.of(queueId))
                .set(EPOCH, ItemValue.of(epoch))
                .set(NEXT, ItemValue.of(next))
                .set(FIRST_OFFSETS, new ItemValue.Dictionary(firstOffsets))
                .set(LEASES, new ItemValue.Dictionary(packed))
                .set(COUNT, ItemValue.of(count))
                .set(SPAN, ItemValue.of(span))
                .set(SKIPPED, ItemValue.of(skipped))
                .set(WRITTEN_AT, ItemValue.of(writtenAtMs))
                .build();
    }

    /** @throws UnreadableItemException if the item is damaged, or newer than this release */
    public static ShareItem decode(ItemKey key, Item item) {
        AttributeReader attributes =
                ItemFormatVersion.read("share item " + key.partitionKey() + " " + key.sortKey(), item);
        return new ShareItem(
                attributes.number(QUEUE_ID),
                attributes.number(EPOCH),
                attributes.number(NEXT),
                decodeLeases(attributes),
                attributes.number(COUNT),
                attributes.number(SPAN),
                attributes.number(SKIPPED),
                attributes.number(WRITTEN_AT));
    }

    private static Map<LeaseToken, Lease> decodeLeases(AttributeReader attributes) {
        Map<String, ItemValue> firstOffsets = attributes.map(FIRST_OFFSETS);
        Map<String, ItemValue> packed = attributes.map(LEASES);
        if (!firstOffsets.keySet().equals(packed.keySet())) {
            throw attributes.damaged(FIRST_OFFSETS, "a map with the tokens of the leases");
        }
        Map<LeaseToken, Lease> leases = new HashMap<>();
        packed.forEach((key, value) -> {
            if (!(firstOffsets.get(key) instanceof ItemValue.Number first) || !(value instanceof ItemValue.Blob blob)) {
                throw attributes.damaged(LEASES, "a map of leases");
            }
            try {
                leases.put(LeaseToken.ofKey(key), Lease.unpack(first.value(), blob.value()));
            } catch (IllegalArgumentException e) {
                throw new UnreadableItemException(attributes.name() + ": " + e.getMessage());
            }
        });
        return leases;
    }
}
