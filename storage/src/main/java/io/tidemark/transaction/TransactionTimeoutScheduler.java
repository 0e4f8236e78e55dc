package io.tidemark.transaction;

import io.tidemark.concurrent.LruCache;
import io.tidemark.layout.DueTransactionEntry;
import io.tidemark.producer.TransactionalId;
import io.tidemark.store.ItemStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds transactional ids to the maintenance queue, so that maintenance can abort transactions after their timeout.
 *
 * <p>One queue entry can serve many transactions. If the current transaction has not timed out yet when the entry is
 * due, maintenance replaces the entry by a later one. So a producer with one transaction each second needs only one or
 * two entries a minute. Thread-safe.
 */
final class TransactionTimeoutScheduler {
    /**
     * A new transaction uses an existing queue entry only if more than this time is left until the entry is due.
     * Otherwise, maintenance could handle and remove the entry before the transaction is stored.
     */
    static final Duration MIN_AHEAD = Duration.ofSeconds(30);

    /** How far the clock of the maintenance process may be ahead of the clock of this process. */
    private static final Duration MAX_CLOCK_SKEW = Duration.ofSeconds(1);

    private static final int MAX_CACHED = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(TransactionTimeoutScheduler.class);

    private final ItemStore items;
    private final RuntimeEnvironment environment;
    private final LruCache<TransactionalId, Instant> lastEntries = new LruCache<>(MAX_CACHED);

    TransactionTimeoutScheduler(ItemStore items, RuntimeEnvironment environment) {
        this.items = items;
        this.environment = environment;
    }

    /**
     * Ensures that maintenance checks this transactional id at the given time or earlier.
     *
     * @throws StoreUnavailableException if the entry for the maintenance queue could not be stored
     */
    void scheduleNotAfter(TransactionalId id, Instant time) {
        Instant minTime = environment.clock().instant().plus(MIN_AHEAD);
        boolean hasEntry = lastEntries
                .get(id)
                .filter(due -> due.isAfter(minTime) && !due.isAfter(time))
                .isPresent();
        if (!hasEntry) {
            put(id, time);
        }
    }

    /**
     * Adds a new queue entry for this transactional id if its previous entry may already be due. Call this after the
     * item of the id was stored.
     *
     * <p>Maintenance may have handled the previous entry before the item was stored, and found nothing to do. The new
     * entry gets a later time, and so a different key. With the same key, maintenance could delete it by mistake.
     */
    void rescheduleIfDue(TransactionalId id) {
        Instant latestHandled = environment.clock().instant().plus(MAX_CLOCK_SKEW);
        if (lastEntries.get(id).filter(due -> due.isAfter(latestHandled)).isEmpty()) {
            tryToPut(id, latestHandled.plusMillis(1));
        }
    }

    /** Tries to make the transactional id due now, so that the next maintenance run writes the missing markers. */
    void scheduleNow(TransactionalId id) {
        tryToPut(id, environment.clock().instant());
    }

    /** Adds an entry to the maintenance queue. Ignores a failure, because the daily sweep adds missing entries. */
    private void tryToPut(TransactionalId id, Instant time) {
        try {
            put(id, time);
        } catch (StoreUnavailableException e) {
            LOG.warn("cannot add a transactional id to the maintenance queue, transactionalId={}", id);
        }
    }

    private void put(TransactionalId id, Instant time) {
        DueTransactionEntry entry = new DueTransactionEntry(id, Instant.ofEpochMilli(time.toEpochMilli()));
        items.put(entry.key(), entry.encode(), List.of());
        lastEntries.put(id, entry.at());
    }
}
