package io.tidemark.layout;

import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicConfig;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * An entry in the maintenance queue: maintenance must check this partition at the time {@code at}. The item has the
 * sort key {@code due#<time>#<topic id>#<partition>}, and one of the partition keys {@code N#0} to {@code N#15}.
 *
 * <p>The time is usually rounded to a multiple of {@link #STEP}, so that a busy partition has few entries.
 *
 * @param topic the name of the topic. Maintenance needs the name to read the topic.
 * @param at when to check the partition, with millisecond precision
 */
public record PartitionMaintenanceTask(TopicName topic, PartitionId partition, Instant at)
        implements MaintenanceQueueEntry {
    /**
     * Number of shards of the maintenance queue. Each shard is one DynamoDB partition key. Each maintenance run queries
     * all shards.
     */
    public static final int SHARDS = 16;

    public static final Duration STEP = Duration.ofMinutes(10);

    static final String PARTITION_KEY_PREFIX = "N#";
    static final String PREFIX = "due#";
    private static final String SEPARATOR = "#";
    private static final String TOPIC = "topic";
    private static final String CLAIM = "claim";

    /** Creates an entry whose time is not rounded to {@link #STEP}. It does not replace the partition's other entries. */
    public static PartitionMaintenanceTask exactly(TopicName topic, PartitionId partition, Instant time) {
        return new PartitionMaintenanceTask(topic, partition, Instant.ofEpochMilli(time.toEpochMilli()));
    }

    /**
     * Creates a maintenance queue entry that is due at or after {@code time}. Rounds the time up to a multiple of ten
     * minutes ({@link #STEP}), so that a busy partition has few entries.
     */
    public static PartitionMaintenanceTask notBefore(TopicName topic, PartitionId partition, Instant time) {
        long toNextMs = STEP.toMillis() - 1;
        long roundedUpMs = Math.min(time.toEpochMilli(), Long.MAX_VALUE - toNextMs) + toNextMs;
        return notAfter(topic, partition, Instant.ofEpochMilli(roundedUpMs));
    }

    /**
     * Creates a maintenance queue entry that is due at or before {@code time}. Rounds the time down to a multiple of
     * ten minutes ({@link #STEP}), so that a busy partition has few entries.
     */
    public static PartitionMaintenanceTask notAfter(TopicName topic, PartitionId partition, Instant time) {
        long stepMs = STEP.toMillis();
        long steps = Math.max(0, Math.floorDiv(time.toEpochMilli(), stepMs));
        return new PartitionMaintenanceTask(topic, partition, Instant.ofEpochMilli(steps * stepMs));
    }

    /** Returns the topic's retention if rounding to {@link #STEP} could take longer than that. Such times stay exact. */
    public static Optional<Duration> shortRetention(TopicConfig config) {
        return config.retentionTime().filter(retention -> retention.compareTo(STEP) < 0);
    }

    @Override
    public ItemKey key() {
        // All processes must put a partition into the same shard of the maintenance queue. UUID.hashCode() is the same
        // in all Java versions, but the hash code of a Java record such as PartitionId may differ.
        int shard = Math.floorMod(31 * partition.topic().value().hashCode() + partition.partition(), SHARDS);
        return new ItemKey(
                PARTITION_KEY_PREFIX + shard,
                PREFIX
                        + PartitionItemKeys.sortable(at.toEpochMilli())
                        + SEPARATOR
                        + partition.topic()
                        + SEPARATOR
                        + partition.partition());
    }

    /** Returns the query for the entries of one queue shard that are scheduled at or before {@code now}. */
    public static ItemRangeQuery due(int shard, Instant now, int limit) {
        return ItemRangeQuery.ascending(
                PARTITION_KEY_PREFIX + shard,
                PREFIX,
                PREFIX + PartitionItemKeys.sortable(now.toEpochMilli()) + "~",
                limit);
    }

    /** Returns the query for the entries under this partition key that are scheduled after one time, and before another. */
    public static ItemRangeQuery between(String shardKey, Instant after, Instant before, int limit) {
        return ItemRangeQuery.ascending(
                shardKey,
                PREFIX + PartitionItemKeys.sortable(after.toEpochMilli()) + "~",
                PREFIX + PartitionItemKeys.sortable(before.toEpochMilli()),
                limit);
    }

    /** Also says that a run has the partition until this entry is due. Earlier releases see an ordinary entry. */
    public Item encodeAsClaim() {
        return new ItemBuilder()
                .set(TOPIC, ItemValue.of(topic.value()))
                .set(CLAIM, ItemValue.of(1))
                .build();
    }

    public static boolean isClaim(Item item) {
        return item.attributes().containsKey(CLAIM);
    }

    @Override
    public Item encode() {
        return new ItemBuilder().set(TOPIC, ItemValue.of(topic.value())).build();
    }

    public static PartitionMaintenanceTask decode(ItemKey key, Item item) {
        AttributeReader attributes = ItemFormatVersion.read("due entry " + key.sortKey(), item);
        String[] parts = key.sortKey().split(SEPARATOR, -1);
        if (parts.length != 4) {
            throw new UnreadableItemException("due entry " + key.sortKey() + " lacks a time, topic or partition");
        }
        return new PartitionMaintenanceTask(
                new TopicName(attributes.text(TOPIC)),
                new PartitionId(TopicId.parse(parts[2]), Integer.parseInt(parts[3])),
                Instant.ofEpochMilli(Long.parseLong(parts[1])));
    }
}
