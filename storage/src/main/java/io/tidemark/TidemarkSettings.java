package io.tidemark;

import io.tidemark.maintenance.MaintenanceSettings;
import io.tidemark.topic.TopicDefaults;
import io.tidemark.transaction.TransactionCoordinator;
import java.time.Duration;
import java.util.OptionalInt;

/**
 * Settings of the {@link TidemarkServices} of a process.
 *
 * @param maxTransactionTimeout longest timeout that a producer can request for its transactions, like Kafka's
 *     {@code transaction.max.timeout.ms}
 * @param cacheBytes how many bytes of its newest batches the process keeps in memory for readers. Ignored if objects
 *     are stored on the local disk or in memory.
 * @param sealsInBackground whether tails are sealed on a background thread. Must be false on Lambda, which freezes the
 *     process between requests.
 * @param topicDefaults what a new topic gets if its creator does not choose
 * @param commitInterval how long a server collects the requests of Kafka clients for one write. A longer interval lowers
 *     the bill, and delays the answers. Zero writes at once. HTTP requests never wait for it.
 * @param promptWindow a client that keeps sending within this time after each answer does not wait for the interval
 * @param maxEarlyFlushes how often a server may write for Kafka clients between two regular writes; empty for no limit
 */
public record TidemarkSettings(
        MaintenanceSettings maintenance,
        Duration maxTransactionTimeout,
        long cacheBytes,
        boolean sealsInBackground,
        TopicDefaults topicDefaults,
        Duration commitInterval,
        Duration promptWindow,
        OptionalInt maxEarlyFlushes) {
    private static final Duration USUAL_PROMPT_WINDOW = Duration.ofMillis(20);

    /** Default settings, made for Lambda. New batches are not cached, because a short-lived process gains little. */
    public static final TidemarkSettings DEFAULT =
            new TidemarkSettings(MaintenanceSettings.USUAL, TransactionCoordinator.DEFAULT_MAX_TIMEOUT, 0, false);

    public TidemarkSettings {
        if (commitInterval.isNegative() || promptWindow.isNegative()) {
            throw new IllegalArgumentException("the commit interval " + commitInterval + " and the prompt window "
                    + promptWindow + " must not be negative");
        }
        if (maxEarlyFlushes.orElse(0) < 0) {
            throw new IllegalArgumentException(
                    "the limit of early flushes, " + maxEarlyFlushes.getAsInt() + ", must not be negative");
        }
    }

    /** Creates settings with the usual topic defaults, and without a commit interval. */
    public TidemarkSettings(
            MaintenanceSettings maintenance,
            Duration maxTransactionTimeout,
            long cacheBytes,
            boolean sealsInBackground) {
        this(
                maintenance,
                maxTransactionTimeout,
                cacheBytes,
                sealsInBackground,
                TopicDefaults.STANDARD,
                Duration.ZERO,
                USUAL_PROMPT_WINDOW,
                OptionalInt.empty());
    }

    public TidemarkSettings withTopicDefaults(TopicDefaults newDefaults) {
        return new TidemarkSettings(
                maintenance,
                maxTransactionTimeout,
                cacheBytes,
                sealsInBackground,
                newDefaults,
                commitInterval,
                promptWindow,
                maxEarlyFlushes);
    }

    public TidemarkSettings withMaintenance(MaintenanceSettings newMaintenance) {
        return new TidemarkSettings(
                newMaintenance,
                maxTransactionTimeout,
                cacheBytes,
                sealsInBackground,
                topicDefaults,
                commitInterval,
                promptWindow,
                maxEarlyFlushes);
    }

    public TidemarkSettings withCommitInterval(Duration interval) {
        return new TidemarkSettings(
                maintenance,
                maxTransactionTimeout,
                cacheBytes,
                sealsInBackground,
                topicDefaults,
                interval,
                promptWindow,
                maxEarlyFlushes);
    }

    public TidemarkSettings withMaxEarlyFlushes(OptionalInt limit) {
        return new TidemarkSettings(
                maintenance,
                maxTransactionTimeout,
                cacheBytes,
                sealsInBackground,
                topicDefaults,
                commitInterval,
                promptWindow,
                limit);
    }
}
