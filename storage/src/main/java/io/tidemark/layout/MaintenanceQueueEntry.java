package io.tidemark.layout;

import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import java.time.Instant;

/** An entry in the maintenance queue. It says what maintenance must check, and when. */
public sealed interface MaintenanceQueueEntry permits ScheduledPartitionCheck, ScheduledTransactionCheck {
    ItemKey key();

    Instant at();

    Item encode();

    /**
     * Decodes an entry.
     *
     * @throws UnreadableItemException if the key contains neither a partition nor a transactional id
     */
    static MaintenanceQueueEntry decode(ItemKey key, Item item) {
        return ScheduledTransactionCheck.isAt(key)
                ? ScheduledTransactionCheck.decode(key, item)
                : ScheduledPartitionCheck.decode(key, item);
    }
}
