package io.tidemark.delivery;

import io.tidemark.layout.Subscription;
import io.tidemark.layout.SubscriptionCursor;
import io.tidemark.layout.SubscriptionCursor.Attempts;
import io.tidemark.layout.SubscriptionCursor.State;
import io.tidemark.layout.SubscriptionCursor.Totals;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A subscription with its progress in each partition, in the order of the partitions.
 *
 * @param deadLetters empty for a replay, a redrive, and a subscription that keeps no dead letters
 */
public record SubscriptionStatus(
        Subscription subscription, List<Progress> partitions, Optional<DeadLetters> deadLetters) {

    /**
     * The state of a subscription's dead-letter topic. The cursors cannot tell it, because each replay has new ones.
     *
     * @param pending number of offsets in that topic that no redrive has passed
     * @param redrive empty before the first redrive
     */
    public record DeadLetters(long pending, Optional<SubscriptionStatus> redrive) {}

    /**
     * The progress in one partition.
     *
     * @param lag number of offsets from the next record to deliver up to the last committed record
     * @param behind age of the next record to deliver; empty if all records are delivered, or if the record has no
     *     timestamp
     * @param heldBack number of offsets of a replay that it cannot read before an open transaction has ended
     */
    public record Progress(
            int partition, SubscriptionCursor cursor, long lag, Optional<Duration> behind, long heldBack) {
        /** From this many failures on, the pause before the next try is at least a minute. */
        private static final int LASTING_FAILURES = 3;

        private static final Duration LASTING_DELAY = Duration.ofMinutes(1);

        /** Stands for the missing cursor of a replay, so that it does not look done. */
        static Progress unstarted(int partition) {
            Attempts why = new Attempts(
                    0, 0, 0, Instant.EPOCH, 0, "the replay has not started. Send the replay request again");
            SubscriptionCursor none = new SubscriptionCursor(
                    0, 0, State.WAITING, Optional.empty(), why, new Totals(0, 0), Optional.empty(), 0);
            return new Progress(partition, none, 0, Optional.empty(), 0);
        }

        /**
         * Returns the state of the cursor, but WAITING if errors hold records back for more than a moment. That is not
         * stored, because a stored WAITING means that the record has used all its tries.
         */
        public State state() {
            Attempts attempts = cursor.attempts();
            int failures = attempts.tries() + attempts.refusals();
            // The error of a dead letter stays until the next call has ended, but holds nothing back.
            boolean isBehindADeadLetter = failures == 0
                    && attempts.batchSize() == 1
                    && cursor.totals().deadLetters() > 0;
            // A wait without a failure of the function follows several failures of the stores.
            boolean lasts = failures >= LASTING_FAILURES
                    || (failures == 0 && attempts.notBefore().isAfter(Instant.EPOCH))
                    || (!isBehindADeadLetter
                            && behind.filter(age -> age.compareTo(LASTING_DELAY) >= 0)
                                    .isPresent());
            boolean isHeldBack = lag > 0 && !attempts.lastError().isEmpty() && lasts;
            return cursor.state() == State.ACTIVE && isHeldBack ? State.WAITING : cursor.state();
        }
    }

    public SubscriptionStatus {
        partitions = List.copyOf(partitions);
    }

    /** Returns whether this is a replay that has no record left, and no call that may still have some. */
    public boolean isDone() {
        return subscription.isReplay()
                && partitions.stream()
                        .allMatch(each -> each.lag() == 0
                                && each.heldBack() == 0
                                && each.cursor().until().isPresent()
                                && each.cursor().lease().isEmpty());
    }

    /**
     * Returns the state of the whole subscription. It is PAUSED if a user has paused it. Otherwise it is WAITING if
     * failed deliveries block any partition, and ACTIVE if not.
     */
    public State state() {
        if (subscription.paused()) {
            return State.PAUSED;
        }
        boolean isWaiting = partitions.stream().anyMatch(each -> each.state() == State.WAITING);
        return isWaiting ? State.WAITING : State.ACTIVE;
    }
}
