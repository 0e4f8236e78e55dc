package io.tidemark.delivery;

import io.tidemark.layout.Subscription;
import io.tidemark.layout.SubscriptionCursor;
import java.util.Optional;

/**
 * The records that a delivery has selected while it waits for a full batch. With them, it reads only what is new. If
 * they get no memory, it reads from its cursor again. Used by one thread.
 */
final class KeptRecords implements AutoCloseable {
    private final DeliveryMemory.Reservation memory;
    private Optional<Selection> kept = Optional.empty();

    private record Selection(Subscription subscription, SubscriptionCursor cursor, RecordsToDeliver records) {}

    KeptRecords(DeliveryMemory memory) {
        this.memory = memory.reservation();
    }

    void keep(Subscription subscription, SubscriptionCursor cursor, RecordsToDeliver records) {
        if (memory.tryRenewForLong(records.sizeBytes())) {
            kept = Optional.of(new Selection(subscription, cursor, records));
        } else {
            kept = Optional.empty();
        }
    }

    /** Forgets the records if they were selected with other settings, or before a seek or a failure. */
    void dropIfChanged(Subscription subscription, SubscriptionCursor cursor) {
        if (kept.filter(old ->
                        old.subscription().equals(subscription) && old.cursor().equals(cursor))
                .isEmpty()) {
            close();
        }
    }

    Optional<RecordsToDeliver> records() {
        return kept.map(Selection::records);
    }

    /** Returns the first offset that the delivery has not looked at. */
    long unreadFrom(SubscriptionCursor cursor) {
        return records().map(RecordsToDeliver::end).orElse(cursor.next());
    }

    @Override
    public void close() {
        kept = Optional.empty();
        memory.close();
    }
}
