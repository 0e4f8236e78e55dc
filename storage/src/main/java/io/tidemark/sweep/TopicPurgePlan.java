package io.tidemark.sweep;

import io.tidemark.layout.PendingTopicPurge;
import io.tidemark.topic.Topic;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Decides what maintenance does with a {@link PendingTopicPurge}. Does no I/O. */
enum TopicPurgePlan {
    /** Do nothing yet, because a process may still be creating or deleting the topic. */
    WAIT,
    /** Delete only the {@link PendingTopicPurge}, because the topic is in use. */
    DELETE_ENTRY,
    /** Delete the topic's items, but keep its {@link PendingTopicPurge}: a second purge must remove late writes. */
    DELETE_ITEMS,
    /** Delete the topic's items and its {@link PendingTopicPurge}. No late writes are possible any more. */
    DELETE_ITEMS_AND_ENTRY;

    /** How long the purge waits after a topic's creation or deletion began, so that writes in progress can finish. */
    static final Duration SETTLE_TIME = Duration.ofHours(1);

    /**
     * Chooses the action for a pending purge.
     *
     * <p>Read {@code entry} before {@code topic}. Otherwise a topic created between the two reads would lose its items.
     *
     * @param topic the topic that now has this name, if any; it may have been recreated with another id
     */
    static TopicPurgePlan of(PendingTopicPurge entry, Optional<Topic> topic, Instant now) {
        boolean settled = !now.isBefore(entry.writtenAt().plus(SETTLE_TIME));
        Optional<Topic> same = topic.filter(found -> found.id().equals(entry.topic()));
        if (same.isPresent() && !same.get().deleting()) {
            // Keep a recent PendingTopicPurge, because DeleteTopics may have just started. Otherwise the topic's items
            // would never be purged.
            return settled ? DELETE_ENTRY : WAIT;
        }
        return switch (entry.cause()) {
            case CREATING -> settled ? DELETE_ITEMS : WAIT;
            case DELETING -> same.isPresent() && !settled ? WAIT : DELETE_ITEMS;
            case PURGED -> settled ? DELETE_ITEMS_AND_ENTRY : WAIT;
        };
    }
}
