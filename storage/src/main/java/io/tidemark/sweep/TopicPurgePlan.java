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
    /** Delete all items of the topic and the purge entry. No process can write items of this topic any more. */
    DELETE_ITEMS_AND_ENTRY;

    /** How long the purge waits after a topic's creation or deletion began, so that writes in progress can finish. */
    static final Duration SETTLE_TIME = Duration.ofHours(1);

    /**
     * Returns whether to wait, to delete the topic's items, or to drop the purge entry.
     *
     * @param topic the topic that now has the name in the entry, if any. It can be a newer topic with another id. The
     *     caller must first read the entry, and then the topic. If the caller read the topic first, the topic could be
     *     created between the two reads, and its items would be deleted.
     */
    static TopicPurgePlan of(PendingTopicPurge entry, Optional<Topic> topic, Instant now) {
        boolean settled = !now.isBefore(entry.since().plus(SETTLE_TIME));
        Optional<Topic> same = topic.filter(found -> found.id().equals(entry.topic()));
        if (same.isPresent() && !same.get().deleting()) {
            // keep a recent purge entry: a running deletion may have written it, but not yet marked the topic as
            // deleting
            return settled ? DELETE_ENTRY : WAIT;
        }
        return switch (entry.cause()) {
            case CREATING -> settled ? DELETE_ITEMS : WAIT;
            case DELETING -> same.isPresent() && !settled ? WAIT : DELETE_ITEMS;
            case PURGED -> settled ? DELETE_ITEMS_AND_ENTRY : WAIT;
        };
    }
}
