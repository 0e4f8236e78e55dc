package io.tidemark.transaction;

import io.tidemark.concurrent.LruCache;
import io.tidemark.layout.TransactionMaintenanceTask;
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
 * Schedules timeout checks for transactions in the maintenance queue. Thread-safe.
 *
 * <p>Consecutive transactions of a producer share one queue entry. If a check finds that the current transaction has
 * not timed out, maintenance reschedules the check.
 */
final class TransactionTimeoutScheduler {
    /**
     * A new transaction reuses only a timeout check that is more than this far in the future. Reuse saves a write. But
     * an earlier check could run before the transaction is stored, and miss it.
     */
    static final Duration MIN_AHEAD = Duration.ofSeconds(30);

    /**
     * How far the clock of the maintenance process may be ahead of ours. Maintenance may run a timeout check this much
     * too early by our clock.
     */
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
     * Ensures that maintenance will check whether the transaction of this transactional id has timed out. The check is
     * scheduled for the given time or earlier.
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
     * Schedules another timeout check if the first one may already have run. Call this after storing a transaction.
     *
     * <p>The first check is scheduled before the transaction is stored. If storing is slow, that check can run too
     * early and find no transaction.
     *
     * <p>Maintenance deletes a finished check by its key, which contains the due time. The new check gets a later due
     * time, so that it is not deleted too.
     */
    void rescheduleIfDue(TransactionalId id) {
        Instant latestHandled = environment.clock().instant().plus(MAX_CLOCK_SKEW);
        if (lastEntries.get(id).filter(due -> due.isAfter(latestHandled)).isEmpty()) {
            tryToPut(id, latestHandled.plusMillis(1));
        }
    }

    /** Asks maintenance to finish a commit or abort whose markers are not all written yet (best effort). */
    void scheduleNow(TransactionalId id) {
        tryToPut(id, environment.clock().instant());
    }

    /**
     * Asks maintenance to check this transactional id at the given time. If the store is unavailable, only logs a
     * warning, because maintenance schedules missing checks once a day.
     */
    private void tryToPut(TransactionalId id, Instant time) {
        try {
            put(id, time);
        } catch (StoreUnavailableException _) {
            LOG.warn("cannot add a transactional id to the maintenance queue, transactionalId={}", id);
        }
    }

    private void put(TransactionalId id, Instant time) {
        TransactionMaintenanceTask entry =
                new TransactionMaintenanceTask(id, Instant.ofEpochMilli(time.toEpochMilli()));
        items.put(entry.key(), entry.encode(), List.of());
        lastEntries.put(id, entry.at());
    }
}
