package io.tidemark.layout;

import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import java.time.Instant;

/** An entry in the maintenance queue. It says what maintenance must check, and when. */
public sealed interface MaintenanceQueueEntry permits PartitionMaintenanceTask, TransactionMaintenanceTask {
    ItemKey key();

    Instant at();

    Item encode();

    /**
     * Decodes an entry.
     *
     * @throws UnreadableItemException if the key contains neither a partition nor a transactional id
     */
    static MaintenanceQueueEntry decode(ItemKey key, Item item) {
        return TransactionMaintenanceTask.isAt(key)
                ? TransactionMaintenanceTask.decode(key, item)
                : PartitionMaintenanceTask.decode(key, item);
    }
}
