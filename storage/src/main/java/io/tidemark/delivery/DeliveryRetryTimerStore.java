package io.tidemark.delivery;

import io.tidemark.concurrent.LruCache;
import io.tidemark.layout.DeliveryRetryTimer;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemStore;
import io.tidemark.topic.SubscriptionAndPartition;
import java.time.Instant;
import java.util.List;

/**
 * Stores and reads {@link DeliveryRetryTimer}s. Each timer triggers a check for records that a subscriber has not
 * received yet. Thread-safe.
 *
 * <p>To save writes, this class does not store the same timer again before it fires. This is safe, because no process
 * deletes a timer before its time.
 */
final class DeliveryRetryTimerStore {
    private static final int MAX_REMEMBERED = 10_000;
    private static final int ITEMS_PER_QUERY = 100;

    private final ItemStore items;
    private final LruCache<SubscriptionAndPartition, DeliveryRetryTimer> written = new LruCache<>(MAX_REMEMBERED);

    DeliveryRetryTimerStore(ItemStore items) {
        this.items = items;
    }

    /**
     * Stores a timer that retries a delivery to a subscriber, in case the delivery never starts.
     *
     * <p>A delivery is an asynchronous Lambda invocation. Our Terraform module lets it wait at most one minute to
     * start. After that, the delivery has started or is lost. So the timer is set to one minute from now, rounded up.
     */
    void putForStart(SubscriptionAndPartition partition, Instant now) {
        put(DeliveryRetryTimer.notBefore(now.plus(DeliveryRetryTimer.STEP), partition), now);
    }

    /**
     * Stores a timer that retries a delivery to a subscriber.
     *
     * <p>Skips the write if this process has already stored the same timer, and the timer is not due yet. A timer that
     * is due may have been deleted, so it is written again.
     */
    void put(DeliveryRetryTimer retryTimer, Instant now) {
        boolean isThere =
                written.get(retryTimer.partition()).filter(retryTimer::equals).isPresent()
                        && retryTimer.at().isAfter(now);
        if (!isThere) {
            items.put(retryTimer.key(), retryTimer.encode(), List.of());
            written.put(retryTimer.partition(), retryTimer);
        }
    }

    void delete(DeliveryRetryTimer retryTimer) {
        items.delete(retryTimer.key(), List.of());
    }

    /** Returns the retry timers whose scheduled time has been reached, oldest first. */
    ItemIterator due(Instant now) {
        return new ItemIterator(items, DeliveryRetryTimer.due(now, ITEMS_PER_QUERY));
    }
}
