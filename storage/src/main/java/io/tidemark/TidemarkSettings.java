package io.tidemark;

import io.tidemark.maintenance.MaintenanceSettings;
import io.tidemark.topic.TopicDefaults;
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
 * @param topicDefaults what a new topic gets if its creator does not choose
 */
public record TidemarkSettings(
        MaintenanceSettings maintenance,
        Duration maxTransactionTimeout,
        long cacheBytes,
        boolean sealsInBackground,
        TopicDefaults topicDefaults) {
    /** Default settings, made for Lambda. New batches are not cached, because a short-lived process gains little. */
    public static final TidemarkSettings DEFAULT =
            new TidemarkSettings(MaintenanceSettings.USUAL, TransactionCoordinator.DEFAULT_MAX_TIMEOUT, 0, false);

    /** Creates settings with Kafka's defaults for new topics. */
    public TidemarkSettings(
            MaintenanceSettings maintenance,
            Duration maxTransactionTimeout,
            long cacheBytes,
            boolean sealsInBackground) {
        this(maintenance, maxTransactionTimeout, cacheBytes, sealsInBackground, TopicDefaults.KAFKA);
    }

    public TidemarkSettings withTopicDefaults(TopicDefaults newDefaults) {
        return new TidemarkSettings(maintenance, maxTransactionTimeout, cacheBytes, sealsInBackground, newDefaults);
    }

    public TidemarkSettings withMaintenance(MaintenanceSettings newMaintenance) {
        return new TidemarkSettings(
                newMaintenance, maxTransactionTimeout, cacheBytes, sealsInBackground, topicDefaults);
    }
}
