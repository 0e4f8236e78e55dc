package io.tidemark;

import io.tidemark.maintenance.MaintenanceSettings;
import io.tidemark.transaction.TransactionCoordinator;
import java.time.Duration;

/**
 * Settings of a process.
 *
 * @param maxTransactionTimeout longest timeout that a producer can request for its transactions, like Kafka's
 *     {@code transaction.max.timeout.ms}
 * @param cacheBytes how many bytes of its newest batches the process keeps in memory for readers. Local stores
 *     do not use this cache.
 * @param sealsInBackground whether another thread seals long tails, so that appends do not wait for it. A Lambda
 *     function cannot do this, because Lambda freezes the process between requests.
 */
public record TidemarkSettings(
        MaintenanceSettings maintenance, Duration maxTransactionTimeout, long cacheBytes, boolean sealsInBackground) {
    /** Default settings. They have no cache, because a short-lived process would hardly use one. */
    public static final TidemarkSettings DEFAULT =
            new TidemarkSettings(MaintenanceSettings.USUAL, TransactionCoordinator.DEFAULT_MAX_TIMEOUT, 0, false);

    public TidemarkSettings withMaintenance(MaintenanceSettings newMaintenance) {
        return new TidemarkSettings(newMaintenance, maxTransactionTimeout, cacheBytes, sealsInBackground);
    }
}
