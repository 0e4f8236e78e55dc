package io.tidemark.transaction;

import io.tidemark.layout.TransactionItem;
import io.tidemark.layout.TransactionState;
import java.time.Duration;
import java.time.Instant;

/**
 * Decides when maintenance must handle a transactional id. Does no I/O.
 *
 * <p>There are three cases:
 *
 * <ul>
 *   <li>An open transaction is aborted after its timeout.
 *   <li>If the decision to commit or abort is stored, but some markers are missing, these markers are written at once.
 *   <li>A transactional id is deleted if it was not used for 7 days.
 * </ul>
 */
final class TransactionExpiryRules {
    /**
     * How long an unused transactional id is kept. This is the default of Kafka's
     * {@code transactional.id.expiration.ms}.
     */
    static final Duration EXPIRATION = Duration.ofDays(7);

    /**
     * The time of a transactional id's expiry check is rounded up to this interval. Each transaction postpones the
     * expiry of its id. Without rounding, each transaction would need a new entry in the maintenance queue.
     */
    private static final Duration EXPIRY_STEP = Duration.ofDays(1);

    /** Large prime multiplier for hash codes, which spreads the expiry checks of transactional ids over the day. */
    private static final long MIX = 2_654_435_761L;

    private TransactionExpiryRules() {}

    static boolean isDue(TransactionItem item, Instant now) {
        if (item.state() instanceof TransactionState.Prepare) {
            return true;
        }
        Instant due = item.deadline().orElseGet(() -> item.changedAt().plus(EXPIRATION));
        return !now.isBefore(due);
    }

    /**
     * Returns when maintenance must next check a transactional id for a timeout, missing markers or expiry. The result
     * depends only on the stored state of the id.
     */
    static Instant nextCheck(TransactionItem item) {
        if (item.state() instanceof TransactionState.Prepare) {
            return item.changedAt();
        }
        return item.deadline().orElseGet(() -> expiryCheck(item));
    }

    /**
     * Returns when to check whether the transactional id has expired. The id's hash code selects the time of day, so
     * that the checks do not all happen at midnight.
     */
    private static Instant expiryCheck(TransactionItem item) {
        long stepMs = EXPIRY_STEP.toMillis();
        long timeOfDayMs = Math.floorMod(item.id().hashCode() * MIX, stepMs);
        long expiryMs = item.changedAt().plus(EXPIRATION).toEpochMilli() - timeOfDayMs;
        return Instant.ofEpochMilli(Math.floorDiv(expiryMs + stepMs - 1, stepMs) * stepMs + timeOfDayMs);
    }
}
