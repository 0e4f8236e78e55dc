package io.tidemark;

import io.tidemark.maintenance.MaintenanceSettings;
import io.tidemark.transaction.TransactionCoordinator;
import java.time.Duration;

/**
 * Settings of a {@link Tidemark} instance.
 *
 * @param maxTransactionTimeout longest timeout that a producer can request for its transactions, like Kafka's
 *     {@code transaction.max.timeout.ms}
 * @param cacheBytes how many bytes of its newest batches the process keeps in memory for readers. Ignored if objects
 *     are stored on the local disk or in memory.
 * @param sealsInBackground whether tails are sealed on a background thread. Must be false on Lambda, which freezes the
 *     process between requests.
 */
public record TidemarkSettings(
        MaintenanceSettings maintenance, Duration maxTransactionTimeout, long cacheBytes, boolean sealsInBackground) {
    /** Default settings, made for Lambda. New batches are not cached, because a short-lived process gains little. */
    public static final TidemarkSettings DEFAULT =
            new TidemarkSettings(MaintenanceSettings.USUAL, TransactionCoordinator.DEFAULT_MAX_TIMEOUT, 0, false);

    public TidemarkSettings withMaintenance(MaintenanceSettings newMaintenance) {
        return new TidemarkSettings(newMaintenance, maxTransactionTimeout, cacheBytes, sealsInBackground);
    }
}
