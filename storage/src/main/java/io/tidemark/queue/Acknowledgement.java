package io.tidemark.queue;

import java.util.Optional;
import java.util.Set;

/**
 * What a worker says about records that it got.
 *
 * @param offsets empty for all records that the lock still holds
 */
public record Acknowledgement(RecordLock lock, Type type, Optional<Set<Long>> offsets) {
    /** What shall happen to the records. */
    public enum Type {
        ACCEPT,
        /** Deliver them again, unless they have reached the delivery limit. */
        RELEASE,
        /** Never deliver them again. They become dead letters, if the group has those. */
        REJECT,
        /** The worker needs more time. This moves the deadline of all records of the lock. */
        RENEW
    }

    /** What has become of an acknowledgement. */
    public enum Result {
        APPLIED,
        /** The records were finished before, by any worker. A repeated acceptance gets this. */
        FINISHED,
        /** Nothing has changed: a record was released or given to another worker, or the queue was moved. */
        LOCK_LOST
    }

    public Acknowledgement {
        offsets = offsets.map(Set::copyOf);
    }

    boolean names(long offset) {
        return lock.covers(offset)
                && offsets.map(named -> named.contains(offset)).orElse(true);
    }
}
