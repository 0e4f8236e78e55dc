package io.tidemark.layout;

import io.tidemark.producer.TransactionalId;
import io.tidemark.store.Item;
import io.tidemark.store.ItemKey;
import java.time.Instant;

/**
 * Maintenance queue entry that schedules a check of a transactional id, for example for a timeout.
 *
 * <p>The item has the sort key {@code due#<time>#x#<transactional id>}.
 *
 * @param at when to check the transactional id, with millisecond precision. It is not rounded, so that maintenance
 *     aborts a transaction soon after its timeout.
 */
public record TransactionMaintenanceTask(TransactionalId id, Instant at) implements MaintenanceQueueEntry {
    private static final String INFIX = "#x#";
    private static final int INFIX_POSITION =
            PartitionMaintenanceTask.PREFIX.length() + PartitionItemKeys.SORTABLE_LENGTH;

    @Override
    public ItemKey key() {
        // The maintenance queue is spread over several partition keys (shards). All processes must choose the same
        // shard for a transactional id. String.hashCode() is safe for this: it is the same in all Java versions.
        int shard = Math.floorMod(id.value().hashCode(), PartitionMaintenanceTask.SHARDS);
        return new ItemKey(
                PartitionMaintenanceTask.PARTITION_KEY_PREFIX + shard,
                PartitionMaintenanceTask.PREFIX + PartitionItemKeys.sortable(at.toEpochMilli()) + INFIX + id.value());
    }

    @Override
    public Item encode() {
        return new ItemBuilder().build();
    }

    static boolean isAt(ItemKey key) {
        return key.sortKey().startsWith(INFIX, INFIX_POSITION);
    }

    static TransactionMaintenanceTask decode(ItemKey key, Item item) {
        ItemFormatVersion.read("due entry " + key.sortKey(), item);
        try {
            return new TransactionMaintenanceTask(
                    new TransactionalId(key.sortKey().substring(INFIX_POSITION + INFIX.length())),
                    Instant.ofEpochMilli(Long.parseLong(
                            key.sortKey().substring(PartitionMaintenanceTask.PREFIX.length(), INFIX_POSITION))));
        } catch (IllegalArgumentException _) {
            throw new UnreadableItemException("due entry " + key.sortKey() + " lacks a time or transactional id");
        }
    }
}
