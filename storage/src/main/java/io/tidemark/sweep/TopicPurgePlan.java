package io.tidemark.sweep;

import io.tidemark.layout.PendingTopicPurge;
import io.tidemark.topic.Topic;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * What maintenance does with a purge entry ({@link PendingTopicPurge}). Such an entry asks to delete the items of a
 * topic that was deleted or only partly created. Does no I/O.
 */
enum TopicPurgePlan {
    /** Do nothing yet, because a process may still be creating or deleting the topic. */
    WAIT,
    /**
     * A purge entry asks to delete the topic's items, but the topic is still in use. This happens, for example, if
     * DeleteTopics crashed right after storing the entry. Remove the entry, and keep the items.
     */
    DELETE_ENTRY,
    /**
     * Delete the topic's items, but keep the purge entry. Writes that are still in flight can create new items, so
     * maintenance must delete the items again later.
     */
    DELETE_ITEMS,
    /**
     * Delete the topic's items a second time, and then remove the purge entry. Writes that were in flight during the
     * first deletion may have created new items. Those writes have finished by now.
     */
    DELETE_ITEMS_AND_ENTRY;

    /**
     * Time after which a CreateTopics, DeleteTopics or other write is assumed to have finished or crashed. Maintenance
     * waits this long before it cleans up after an operation that may still be running.
     */
    static final Duration SETTLE_TIME = Duration.ofHours(1);

    /**
     * Decides what to do with a purge entry.
     *
     * <p>The caller must read the entry first, and the topic second. In the other order, a topic created between the
     * two reads would seem to be missing. Maintenance could then delete its items.
     *
     * @param topic the result of looking up the topic by name. It has another id if it was deleted and created again.
     */
    static TopicPurgePlan of(PendingTopicPurge entry, Optional<Topic> topic, Instant now) {
        boolean settled = !now.isBefore(entry.writtenAt().plus(SETTLE_TIME));
        Optional<Topic> same = topic.filter(found -> found.id().equals(entry.topic()));
        if (same.isPresent() && !same.get().deleting()) {
            // The topic is still in use. But DeleteTopics may have stored this entry and be about to delete the
            // topic. Without the entry, the topic's items would then stay forever. So remove the entry only after
            // SETTLE_TIME.
            return settled ? DELETE_ENTRY : WAIT;
        }
        return switch (entry.cause()) {
            case CREATING -> settled ? DELETE_ITEMS : WAIT;
            case DELETING -> same.isPresent() && !settled ? WAIT : DELETE_ITEMS;
            case PURGED -> settled ? DELETE_ITEMS_AND_ENTRY : WAIT;
        };
    }
}
