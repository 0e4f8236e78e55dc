package io.tidemark.partition;

import io.tidemark.concurrent.LruCache;
import io.tidemark.layout.PartitionMaintenanceTask;
import io.tidemark.store.ItemStore;
import io.tidemark.store.RuntimeEnvironment;
import io.tidemark.store.StoreUnavailableException;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.Topic;
import io.tidemark.topic.TopicName;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds partitions to the maintenance queue, which tells scheduled maintenance when to work on which partition.
 * Thread-safe.
 *
 * <p>To save requests, this class skips a write if it has just written the same queue entry.
 *
 * <p>A failed write only delays maintenance, because the daily sweep adds missing entries to the queue. A throttled
 * one is repeated with the next append: the tail of a busy partition may not be empty again until then.
 */
final class MaintenanceScheduler {
    /**
     * Delay between an append and the maintenance that it schedules. Running sooner would be too early: maintenance
     * seals a tail only when its oldest batch is 10 minutes old.
     */
    private static final Duration DELAY = Duration.ofMinutes(10);

    /** Limits the queue entries of a busy partition whose records expire almost at once. */
    private static final Duration MIN_DELAY = Duration.ofSeconds(10);

    private static final int MAX_REMEMBERED = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(MaintenanceScheduler.class);

    private final ItemStore items;
    private final RuntimeEnvironment environment;
    private final Function<TopicName, Optional<Topic>> knownTopics;
    private final LruCache<PartitionId, PartitionMaintenanceTask> written = new LruCache<>(MAX_REMEMBERED);
    private final LruCache<PartitionId, Boolean> throttled = new LruCache<>(MAX_REMEMBERED);

    MaintenanceScheduler(
            ItemStore items, RuntimeEnvironment environment, Function<TopicName, Optional<Topic>> knownTopics) {
        this.knownTopics = knownTopics;
        this.items = items;
        this.environment = environment;
    }

    /** Adds the partition to the maintenance queue. If the store is unavailable, only logs a warning. */
    void schedule(TopicName topic, PartitionId partition) {
        PartitionMaintenanceTask entry = entryFor(topic, partition);
        if (written.put(partition, entry).filter(entry::equals).isPresent()) {
            return;
        }
        try {
            items.put(entry.key(), entry.encode(), List.of());
            throttled.remove(partition);
        } catch (StoreUnavailableException e) {
            written.remove(partition);
            if (StoreUnavailableException.isThrottling(e)) {
                boolean wasThrottledBefore = throttled.put(partition, true).isPresent();
                if (wasThrottledBefore) {
                    return;
                }
            }
            LOG.warn(
                    "a partition may be missing from the maintenance queue, topic={} partition={}",
                    topic,
                    partition.partition());
        }
    }

    /** Returns whether the partition still lacks an entry, because its write was throttled. */
    boolean wasThrottled(PartitionId partition) {
        return throttled.get(partition).isPresent();
    }

    /**
     * Returns the entry for batches that are appended now. With a short retention, it is due when they expire. An entry
     * that is due somewhat earlier serves them too, because that visit schedules the next one.
     */
    private PartitionMaintenanceTask entryFor(TopicName topic, PartitionId partition) {
        Instant now = environment.clock().instant();
        Optional<Duration> retention =
                knownTopics.apply(topic).flatMap(known -> PartitionMaintenanceTask.shortRetention(known.config()));
        if (retention.isEmpty()) {
            return PartitionMaintenanceTask.notBefore(topic, partition, now.plus(DELAY));
        }
        Duration delay = retention.get().compareTo(MIN_DELAY) < 0 ? MIN_DELAY : retention.get();
        return written.get(partition)
                .filter(last -> last.at().isAfter(now.plus(delay.dividedBy(2))))
                .filter(last -> !last.at().isAfter(now.plus(delay)))
                .orElseGet(() -> PartitionMaintenanceTask.exactly(topic, partition, now.plus(delay)));
    }
}
