package io.tidemark.sweep;

import io.tidemark.layout.PendingTopicPurge;
import io.tidemark.topic.Topic;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Decides how to handle a purge entry: a stored request to delete the leftovers of a topic. Does no I/O. */
enum TopicPurgePlan {
    /** Do nothing yet, because a process may still be creating or deleting the topic. */
    WAIT,
    /** Delete only the purge entry, because the topic exists and is in use. */
    DELETE_ENTRY,
    /**
     * Delete all items of the topic, but keep the purge entry. A slow process may still write items of this topic, so a
     * later maintenance run must repeat the deletion.
     */
    DELETE_ITEMS,
    /** Delete the topic's items and its {@link PendingTopicPurge}. No late writes are possible any more. */
    DELETE_ITEMS_AND_ENTRY;

    /** How long the purge waits after a topic's creation or deletion began, so that writes in progress can finish. */
    static final Duration SETTLE_TIME = Duration.ofHours(1);

    /**
     * Decides whether to wait, to delete the topic's items, or to drop the purge entry.
     *
     * <p>Read {@code entry} before {@code topic}. Otherwise a topic created between the two reads would lose its items.
     *
     * @param topic the current topic with the entry's name, if any; may be a newer topic with another id
     */
    static TopicPurgePlan of(PendingTopicPurge entry, Optional<Topic> topic, Instant now) {
        boolean settled = !now.isBefore(entry.writtenAt().plus(SETTLE_TIME));
        Optional<Topic> same = topic.filter(found -> found.id().equals(entry.topic()));
        if (same.isPresent() && !same.get().deleting()) {
            // Keep a recent purge entry: a running DeleteTopics request may have written it, and not yet marked the
            // topic as deleting. Without the entry, the topic's items would never be purged.
            return settled ? DELETE_ENTRY : WAIT;
        }
        return switch (entry.cause()) {
            case CREATING -> settled ? DELETE_ITEMS : WAIT;
            case DELETING -> same.isPresent() && !settled ? WAIT : DELETE_ITEMS;
            case PURGED -> settled ? DELETE_ITEMS_AND_ENTRY : WAIT;
        };
    }
}
