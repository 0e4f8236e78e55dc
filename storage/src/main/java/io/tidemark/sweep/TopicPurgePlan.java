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
    /**
     * A stored request asks to delete the topic's items, but the topic is still in use. This happens, for example, if
     * DeleteTopics crashed right after storing the request. Remove the request, and keep the items.
     */
    DELETE_REQUEST,
    /**
     * Delete the topic's items, but keep the purge request. Writes that are still in flight can create new items, so
     * maintenance must delete the items again later.
     */
    DELETE_ITEMS,
    /**
     * Delete the topic's items a second time, and then remove the purge request. Writes that were in flight during the
     * first deletion may have created new items. Those writes have finished by now.
     */
    DELETE_ITEMS_AND_REQUEST;

    /**
     * Time after which a CreateTopics, DeleteTopics or other write is assumed to have finished or crashed. Maintenance
     * waits this long before it cleans up after an operation that may still be running.
     */
    static final Duration SETTLE_TIME = Duration.ofHours(1);

    /**
     * Decides what to do with a stored request to delete a topic's items.
     *
     * <p>The caller must read the request first, and the topic second. In the other order, a topic created between the
     * two reads would seem to be missing. Maintenance could then delete its items.
     *
     * @param topic the result of looking up the topic by name. It has another id if it was deleted and created again.
     */
    static TopicPurgePlan of(PendingTopicPurge entry, Optional<Topic> topic, Instant now) {
        boolean settled = !now.isBefore(entry.writtenAt().plus(SETTLE_TIME));
        Optional<Topic> same = topic.filter(found -> found.id().equals(entry.topic()));
        if (same.isPresent() && !same.get().deleting()) {
            // The topic is still in use. But DeleteTopics may have stored this request and be about to delete the
            // topic. Without the request, the topic's items would then stay forever. So remove the request only after
            // SETTLE_TIME.
            return settled ? DELETE_REQUEST : WAIT;
        }
        return switch (entry.cause()) {
            case CREATING -> settled ? DELETE_ITEMS : WAIT;
            case DELETING -> same.isPresent() && !settled ? WAIT : DELETE_ITEMS;
            case PURGED -> settled ? DELETE_ITEMS_AND_REQUEST : WAIT;
        };
    }
}
