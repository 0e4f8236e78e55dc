package io.tidemark.layout;

import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.SubscriptionAndPartition;
import io.tidemark.topic.SubscriptionName;
import io.tidemark.topic.TopicId;
import java.time.Duration;
import java.time.Instant;

/**
 * A stored timer that triggers a check for undelivered records in one partition of a subscription.
 *
 * <p>The item has the partition key {@code W} and the sort key {@code <time>#<topic id>#<partition>#<subscription>}.
 *
 * @param at when the timer fires; a multiple of {@link #STEP}
 */
public record DeliveryRetryTimer(Instant at, SubscriptionAndPartition partition) {
    /** Interval at which retry timers are polled. A retry timer's time is rounded up to a multiple of this interval. */
    public static final Duration STEP = Duration.ofMinutes(1);

    private static final String PARTITION_KEY = "W";
    private static final String LOWEST = "!";
    private static final String SEPARATOR = "#";
    private static final int PARTS = 4;

    /** Creates a timer that fires at {@code time}, rounded up to a multiple of {@link #STEP}. */
    public static DeliveryRetryTimer notBefore(Instant time, SubscriptionAndPartition partition) {
        long stepMs = STEP.toMillis();
        long steps = Math.floorDiv(Math.max(0, time.toEpochMilli()) + stepMs - 1, stepMs);
        return new DeliveryRetryTimer(Instant.ofEpochMilli(steps * stepMs), partition);
    }

    /** Returns the query for the retry timers that fire at or before {@code now}, oldest first. */
    public static ItemRangeQuery due(Instant now, int limit) {
        return ItemRangeQuery.ascending(
                PARTITION_KEY, LOWEST, PartitionItemKeys.sortable(now.toEpochMilli()) + "~", limit);
    }

    public ItemKey key() {
        return new ItemKey(
                PARTITION_KEY,
                String.join(
                        SEPARATOR,
                        PartitionItemKeys.sortable(at.toEpochMilli()),
                        partition.partition().topic().toString(),
                        Integer.toString(partition.partition().partition()),
                        partition.subscription().value()));
    }

    /**
     * Encodes this timer, which schedules a delivery retry, as an item. The item holds only a format version, because
     * its key already contains the time, the partition and the subscription.
     */
    public Item encode() {
        return new ItemBuilder().build();
    }

    public static DeliveryRetryTimer decode(ItemKey key) {
        String[] parts = key.sortKey().split(SEPARATOR, PARTS);
        if (parts.length != PARTS) {
            throw new UnreadableItemException(
                    "delivery retry timer " + key.sortKey() + " must contain a time, a partition and a name");
        }
        return new DeliveryRetryTimer(
                Instant.ofEpochMilli(Long.parseLong(parts[0])),
                new SubscriptionAndPartition(
                        new PartitionId(TopicId.parse(parts[1]), Integer.parseInt(parts[2])),
                        new SubscriptionName(parts[3])));
    }
}
