package io.tidemark.delivery;

import io.tidemark.concurrent.LruCache;
import io.tidemark.layout.DeliveryReminder;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemStore;
import io.tidemark.topic.SubscribedPartition;
import java.time.Instant;
import java.util.List;

/**
 * Stores and reads {@link DeliveryReminder}s, the timers that trigger a check for undelivered records. Thread-safe.
 *
 * <p>A process skips writing a reminder that it has already stored. This is safe, because a reminder is never deleted
 * before its scheduled time.
 */
final class DeliveryReminderStore {
    private static final int MAX_REMEMBERED = 10_000;
    private static final int ITEMS_PER_QUERY = 100;

    private final ItemStore items;
    private final LruCache<SubscribedPartition, DeliveryReminder> written = new LruCache<>(MAX_REMEMBERED);

    DeliveryReminderStore(ItemStore items) {
        this.items = items;
    }

    /**
     * Schedules a retry in one to two minutes, in case the asynchronous invocation that starts the delivery is lost.
     * Lambda discards that invocation if it is still queued after one minute.
     */
    void putForStart(SubscribedPartition partition, Instant now) {
        put(DeliveryReminder.notBefore(now.plus(DeliveryReminder.STEP), partition), now);
    }

    /** Stores the reminder. No-op if this process has just stored it and its time is still in the future. */
    void put(DeliveryReminder reminder, Instant now) {
        boolean isThere =
                written.get(reminder.partition()).filter(reminder::equals).isPresent()
                        && reminder.at().isAfter(now);
        if (!isThere) {
            items.put(reminder.key(), reminder.encode(), List.of());
            written.put(reminder.partition(), reminder);
        }
    }

    void delete(DeliveryReminder reminder) {
        items.delete(reminder.key(), List.of());
    }

    /** Returns the reminders whose scheduled time has been reached, oldest first. */
    ItemIterator due(Instant now) {
        return new ItemIterator(items, DeliveryReminder.due(now, ITEMS_PER_QUERY));
    }
}
