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
     * Minimum time until a scheduled timeout check runs, if the producer's next transaction is to reuse that check. A
     * check that is due sooner could run before the new transaction is stored, and miss it.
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
     * Schedules another timeout check if the previous one may have run already. Call this after storing a transaction.
     * If storing was slow, the previous check missed the transaction, which might then not be aborted on time.
     *
     * <p>Each check is an item in the maintenance queue, and its key contains its due time. The new check gets a later
     * time, and so a different key. Otherwise maintenance could delete it when it deletes the finished check.
     */
    void rescheduleIfDue(TransactionalId id) {
        Instant latestHandled = environment.clock().instant().plus(MAX_CLOCK_SKEW);
        if (lastEntries.get(id).filter(due -> due.isAfter(latestHandled)).isEmpty()) {
            tryToPut(id, latestHandled.plusMillis(1));
        }
    }

    /** Asks maintenance to write the missing transaction markers as soon as possible (best effort). */
    void scheduleNow(TransactionalId id) {
        tryToPut(id, environment.clock().instant());
    }

    /**
     * Adds an entry to the maintenance queue. Only logs a failure, because maintenance restores missing entries daily.
     */
    private void tryToPut(TransactionalId id, Instant time) {
        try {
            put(id, time);
        } catch (StoreUnavailableException e) {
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
