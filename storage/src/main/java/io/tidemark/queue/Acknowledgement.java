package io.tidemark.queue;

import java.util.Optional;
import java.util.Set;

/**
 * What a worker says about records that it got.
 *
 * @param offsets empty for all records that the lock still holds
 * @param reason why the records have failed, for their dead letters. A long one is cut, because it often is the text of
 *     an exception, and a refusal would lose the acknowledgement.
 */
public record Acknowledgement(RecordLock lock, Type type, Optional<Set<Long>> offsets, Optional<String> reason) {
    static final int MAX_REASON_CHARS = 1_000;

    /** What shall happen to the records. */
    public enum Type {
        ACCEPT,
        /** Deliver them again after the group's wait, unless they have reached the delivery limit. */
        RELEASE,
        /** Never deliver them again. They become dead letters, if the group has those. */
        REJECT,
        /** The worker needs more time. This moves the deadline of all records of the lock. */
        RENEW,
        /** The worker is gone. Works like {@link #RELEASE}, but without the wait. No client can send it. */
        ABANDON;

        QueueEvent event() {
            return switch (this) {
                case ACCEPT -> QueueEvent.ACCEPTED;
                case RELEASE, ABANDON -> QueueEvent.RELEASED;
                case REJECT -> QueueEvent.REJECTED;
                case RENEW -> QueueEvent.RENEWED;
            };
        }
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
        reason = reason.filter(text -> !text.isBlank()).map(Acknowledgement::cut);
    }

    public Acknowledgement(RecordLock lock, Type type, Optional<Set<Long>> offsets) {
        this(lock, type, offsets, Optional.empty());
    }

    /** Returns as much of a reason as a dead letter gets. */
    public static String cut(String text) {
        int kept = Math.min(text.codePointCount(0, text.length()), MAX_REASON_CHARS);
        return text.substring(0, text.offsetByCodePoints(0, kept));
    }

    boolean names(long offset) {
        return lock.covers(offset)
                && offsets.map(named -> named.contains(offset)).orElse(true);
    }
}
