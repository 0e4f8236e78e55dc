package io.tidemark.sweep;

import io.tidemark.layout.PendingTopicPurge;
import io.tidemark.topic.Topic;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * What maintenance does with a purge request ({@link PendingTopicPurge}). Such a request asks to delete the items of a
 * topic that was deleted or only partly created. Does no I/O.
 */
enum TopicPurgePlan {
    /** Do nothing yet, because a process may still be creating or deleting the topic. */
    WAIT,
    /** Cancel the purge, because the topic is in use: delete the purge request, and keep the topic's items. */
    DELETE_ENTRY,
    /**
     * Delete the topic's items, but keep the purge request. Writes that are still in flight can create new items, so
     * maintenance must delete the items again later.
     */
    DELETE_ITEMS,
    /**
     * Delete the topic's remaining items, and then the purge request. Maintenance has deleted the items once before,
     * but writes in flight may have created new ones. Those writes have finished by now.
     */
    DELETE_ITEMS_AND_ENTRY;

    /** How long the purge waits after a topic's creation or deletion began, so that writes in progress can finish. */
    static final Duration SETTLE_TIME = Duration.ofHours(1);

    /**
     * Decides what to do with a request to purge a topic, that is, to delete its items.
     *
     * <p>The caller must read the request from the store before it reads the topic. Otherwise a topic created between
     * the two reads would lose its items.
     *
     * @param topic the topic that now has the name in the request, if any; it may have been recreated with another id
     */
    static TopicPurgePlan of(PendingTopicPurge entry, Optional<Topic> topic, Instant now) {
        boolean settled = !now.isBefore(entry.writtenAt().plus(SETTLE_TIME));
        Optional<Topic> same = topic.filter(found -> found.id().equals(entry.topic()));
        if (same.isPresent() && !same.get().deleting()) {
            // There is a request to delete this topic's items, but the topic is still in use. DeleteTopics stores such
            // a request first, and deletes the topic afterwards. So keep a recent request, because DeleteTopics may
            // still be running. Otherwise the topic's items would never be deleted.
            return settled ? DELETE_ENTRY : WAIT;
        }
        return switch (entry.cause()) {
            case CREATING -> settled ? DELETE_ITEMS : WAIT;
            case DELETING -> same.isPresent() && !settled ? WAIT : DELETE_ITEMS;
            case PURGED -> settled ? DELETE_ITEMS_AND_ENTRY : WAIT;
        };
    }
}
