package io.tidemark.layout;

import io.tidemark.store.AttributePath;
import io.tidemark.store.Item;
import io.tidemark.store.ItemCondition;
import io.tidemark.store.ItemKey;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemStore;
import io.tidemark.store.ItemValue;
import io.tidemark.topic.Topic;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Marks a store that {@code tidemark copy} is filling. Its topics come last, so until then everything else looks abandoned.
 * Whoever cleans up must look for this item after reading what it would remove.
 *
 * <p>The item has the partition key {@code T} and the sort key {@code " copy"}, which is below the range of the topics. So the
 * creation of a topic finds it with a query that it makes anyway.
 *
 * @param bucket the bucket that gets the objects; empty for a directory
 * @param fingerprint a hash of the source's items
 * @param revision random, and new with each write. So a late write, or a run that another has replaced, changes nothing.
 */
public record UnfinishedCopy(String bucket, long fingerprint, Phase phase, long revision) {
    public static final ItemKey KEY = new ItemKey("T", " copy");
    public static final String MESSAGE =
            "A copy into this log is unfinished. Wait for `tidemark copy` to finish, or run it again.";

    /**
     * An attribute of what a copy has paused or disabled. So the copy of a backup still knows what to start again. It has the
     * item's revision, and is void after a change. A subscription has no revision, so a pause or resume removes it.
     */
    public static final String STOPPED_BY_COPY = "stoppedByCopy";

    private static final AttributePath REVISION = AttributePath.of("revision");
    private static final String TOPIC = "topic";

    /** What the next run of the command must do. Stored as its name. */
    public enum Phase {
        /** Remove the items that the source does not have. */
        CLEAR,
        /** Copy all objects, and all items but the topics. */
        CONTENT,
        /** Write the topics. From here on, the source is not needed, and clients can change the target. */
        TOPICS
    }

    /** @throws UnreadableItemException if the table is retired, for which it has an item with the same key */
    public static boolean isIn(ItemStore items) {
        return items.get(KEY)
                .map(item -> ItemFormatVersion.read("marker of an unfinished copy", item))
                .isPresent();
    }

    /**
     * Returns the purge entry in which the item of a topic waits for its turn. As in the creation of a topic, it makes partitions
     * known that no topic names yet.
     */
    public static ItemQueryResult.ItemWithKey waiting(ItemQueryResult.ItemWithKey topicItem) {
        Topic topic = TopicItem.decode(topicItem.key(), topicItem.item()).topic();
        Map<String, ItemValue> entry = new HashMap<>(new PendingTopicPurge(
                        topic.id(),
                        topic.name(),
                        topic.partitionCount(),
                        PendingTopicPurge.Cause.CREATING,
                        topic.createdAt())
                .encode()
                .attributes());
        entry.put(TOPIC, new ItemValue.Dictionary(topicItem.item().attributes()));
        return new ItemQueryResult.ItemWithKey(PendingTopicPurge.key(topic.id()), new Item(entry));
    }

    /** Returns the item of the topic that {@linkplain #waiting waits} in a purge entry. */
    public static Optional<ItemQueryResult.ItemWithKey> topicIn(ItemQueryResult.ItemWithKey entry) {
        return entry.item()
                .attribute(TOPIC)
                .map(_ -> new ItemQueryResult.ItemWithKey(
                        TopicItem.key(PendingTopicPurge.decode(entry.key(), entry.item())
                                .name()),
                        new Item(new AttributeReader("purge entry", entry.item()).map(TOPIC))));
    }

    public ItemCondition unchangedCondition() {
        return ItemCondition.equal(REVISION, ItemValue.of(revision));
    }

    public Item encode() {
        return new ItemBuilder()
                .set("bucket", ItemValue.of(bucket))
                .set("source", ItemValue.of(fingerprint))
                .set("phase", ItemValue.of(phase.name()))
                .set(REVISION, ItemValue.of(revision))
                .build();
    }

    public static UnfinishedCopy decode(Item item) {
        AttributeReader read = ItemFormatVersion.read("marker of an unfinished copy", item);
        Phase phase = Stream.of(Phase.values())
                .filter(known -> known.name().equals(read.text("phase")))
                .findFirst()
                .orElseThrow(() -> read.damaged("phase", "a known phase"));
        return new UnfinishedCopy(read.text("bucket"), read.number("source"), phase, read.number(REVISION));
    }
}
