package io.tidemark.queue;

import io.tidemark.layout.Mark;
import io.tidemark.queue.group.GroupConfigKey;

/**
 * The configs that the states of records depend on.
 *
 * @param maxSpan how many offsets the leases of a partition may cover together
 * @param backoffMs the wait after a first failed delivery
 * @param keepsFailed whether a record comes again after the delivery limit, because it is a dead letter that gets no copy
 */
record ShareRules(int deliveryLimit, int maxSpan, boolean hasDeadLetters, long backoffMs, boolean keepsFailed) {
    /** A record gets this many of its last deliveries alone. So one that crashes workers spares its neighbours. */
    private static final int DELIVERIES_ALONE = 2;

    /** Returns the mark of an offset that no worker holds any more, and that nobody has accepted. */
    Mark released(Mark mark) {
        return mark.deliveries() >= deliveryLimit && !keepsFailed
                ? rejected(mark)
                : new Mark(Mark.State.FREE, Math.min(mark.deliveries(), deliveryLimit));
    }

    Mark rejected(Mark mark) {
        return hasDeadLetters ? new Mark(Mark.State.DEAD, mark.deliveries()) : Mark.DONE;
    }

    /** Returns how long a record waits after so many failed deliveries. */
    long waitMs(int deliveries) {
        long longest = GroupConfigKey.Limits.RETRY_BACKOFF.max();
        long doubled = deliveries == 0 ? 0 : Math.min(backoffMs << (deliveries - 1), longest);
        return keepsFailed && deliveries >= deliveryLimit ? longest : doubled;
    }

    boolean goesAlone(Mark free) {
        return free.deliveries() > 0 && free.deliveries() + DELIVERIES_ALONE >= deliveryLimit;
    }
}
