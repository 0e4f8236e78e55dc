package io.tidemark.layout;

import io.tidemark.store.AttributePath;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.TopicId;
import io.tidemark.topic.TopicName;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * Item that tells maintenance to clean up after a deleted or half-created topic. It has the partition key {@code N} and
 * the sort key {@code purge#<topic id>}.
 *
 * <p>Write this item before creating or deleting a topic. Otherwise a crash leaves items that maintenance cannot find.
 *
 * <p>Maintenance never purges a live topic, and gives an unfinished creation one hour to complete.
 *
 * @param name the topic's name, needed to read the topic item
 * @param writtenAt when this item was written, with millisecond precision
 */
public record PendingTopicPurge(TopicId topic, TopicName name, int partitionCount, Cause cause, Instant writtenAt) {
    private static final String PARTITION_KEY = "N";
    private static final String SORT_PREFIX = "purge#";
    private static final String HIGHEST_SUFFIX = "~";
    private static final String NAME = "name";
    private static final String PARTITIONS = "partitions";
    private static final AttributePath CAUSE = AttributePath.of("cause");
    private static final AttributePath WRITTEN_AT = AttributePath.of("since");

    /** Why the topic may need a cleanup. Stored as the constant's name in lower case. */
    public enum Cause {
        /**
         * The topic is being created. If the creation crashes, maintenance deletes the items of the half-created topic.
         * If it succeeds, no cleanup is needed.
         */
        CREATING,
        /** The topic is being deleted. */
        DELETING,
        /**
         * Maintenance has deleted the topic's items. It repeats the cleanup later, in case a delayed write has added
         * another item.
         */
        PURGED;

        private String stored() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * Returns a copy that says that the topic's items were deleted at {@code time}. Store the copy only after deleting
     * them. Maintenance repeats the cleanup later, in case a delayed write has added another item.
     */
    public PendingTopicPurge purgedAt(Instant time) {
        return new PendingTopicPurge(topic, name, partitionCount, Cause.PURGED, time);
    }

    public static ItemKey key(TopicId topic) {
        return new ItemKey(PARTITION_KEY, SORT_PREFIX + topic);
    }

    /** Returns the query for all pending purges, sorted by topic id. */
    public static ItemRangeQuery range(int limit) {
        return ItemRangeQuery.ascending(PARTITION_KEY, SORT_PREFIX, SORT_PREFIX + HIGHEST_SUFFIX, limit);
    }

    /** Returns write conditions that fail if another process has changed this item. */
    public List<ItemCondition> unchangedConditions() {
        return List.of(
                ItemFormatVersion.currentCondition(),
                ItemCondition.equal(CAUSE, ItemValue.of(cause.stored())),
                ItemCondition.equal(WRITTEN_AT, ItemValue.of(writtenAt.toEpochMilli())));
    }

    public Item encode() {
        return new ItemBuilder()
                .set(NAME, ItemValue.of(name.value()))
                .set(PARTITIONS, ItemValue.of(partitionCount))
                .set(CAUSE, ItemValue.of(cause.stored()))
                .set(WRITTEN_AT, ItemValue.of(writtenAt.toEpochMilli()))
                .build();
    }

    public static PendingTopicPurge decode(ItemKey key, Item item) {
        AttributeReader attributes = ItemFormatVersion.read("purge entry " + key.sortKey(), item);
        String stored = attributes.text(CAUSE.attribute());
        Cause cause = Arrays.stream(Cause.values())
                .filter(candidate -> candidate.stored().equals(stored))
                .findFirst()
                .orElseThrow(() -> attributes.damaged(CAUSE.attribute(), "a known cause"));
        return new PendingTopicPurge(
                TopicId.parse(key.sortKey().substring(SORT_PREFIX.length())),
                new TopicName(attributes.text(NAME)),
                Math.toIntExact(attributes.number(PARTITIONS)),
                cause,
                Instant.ofEpochMilli(attributes.number(WRITTEN_AT)));
    }
}
