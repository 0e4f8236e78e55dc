package io.tidemark.delivery;

import io.tidemark.layout.Subscription;
import io.tidemark.layout.SubscriptionCursor;
import io.tidemark.layout.SubscriptionCursor.State;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A subscription with its progress in each partition, in the order of the partitions. */
public record SubscriptionStatus(Subscription subscription, List<Progress> partitions) {

    /**
     * The progress in one partition.
     *
     * @param lag number of offsets from the next record to deliver up to the last committed record
     * @param behind age of the next record to deliver; empty if all records are delivered, or if the record has no
     *     timestamp
     */
    public record Progress(int partition, SubscriptionCursor cursor, long lag, Optional<Duration> behind) {}

    public SubscriptionStatus {
        partitions = List.copyOf(partitions);
    }

    /**
     * Returns the state of the whole subscription. It is PAUSED if a user has paused it. Otherwise it is WAITING if
     * failed deliveries block any partition, and ACTIVE if not.
     */
    public State state() {
        if (subscription.paused()) {
            return State.PAUSED;
        }
        boolean isWaiting = partitions.stream().anyMatch(each -> each.cursor().state() == State.WAITING);
        return isWaiting ? State.WAITING : State.ACTIVE;
    }
}
