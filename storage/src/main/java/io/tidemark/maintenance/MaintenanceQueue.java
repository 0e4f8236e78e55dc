package io.tidemark.maintenance;

import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.MaintenanceQueueEntry;
import io.tidemark.layout.PartitionMaintenanceTask;
import io.tidemark.layout.TransactionMaintenanceTask;
import io.tidemark.layout.UnreadableItemException;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemStore;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Queue of the partitions and transactional ids that need maintenance. Reading an entry does not remove it: the entry
 * stays in the queue until maintenance replaces or deletes it. Thread-safe.
 */
final class MaintenanceQueue {
    private static final int ENTRIES_PER_QUERY = 100;

    /**
     * The queue is split into {@link PartitionMaintenanceTask#SHARDS} shards. One maintenance run takes at most this
     * many partitions from each shard. Later runs take the rest.
     */
    private static final int MAX_PARTITIONS = 100;

    /**
     * Maximum number of entries that one maintenance run reads from each shard. After {@link #MAX_PARTITIONS}
     * partitions, the run keeps reading up to this limit, to find transactional ids that are queued behind them.
     */
    private static final int MAX_READ = 1_000;

    private final ItemStore items;

    MaintenanceQueue(ItemStore items) {
        this.items = items;
    }

    /**
     * Returns the queue entries that are due, oldest first. If an entry or a whole shard of the queue cannot be read,
     * adds the error to {@code failures}, and continues with the next one.
     */
    List<MaintenanceQueueEntry> due(Instant now, MaintenanceFailureLog failures) {
        List<MaintenanceQueueEntry> due = new ArrayList<>();
        for (int shard = 0; shard < PartitionMaintenanceTask.SHARDS; shard++) {
            try {
                due.addAll(readShard(shard, now, failures));
            } catch (RuntimeException e) {
                failures.failed(Optional.empty(), "shard " + shard + " of the queue", e);
            }
        }
        due.sort(Comparator.comparing(MaintenanceQueueEntry::at));
        return due;
    }

    private List<MaintenanceQueueEntry> readShard(int shard, Instant now, MaintenanceFailureLog failures) {
        List<MaintenanceQueueEntry> due = new ArrayList<>();
        int partitions = 0;
        ItemIterator stored = new ItemIterator(items, PartitionMaintenanceTask.due(shard, now, ENTRIES_PER_QUERY));
        for (int read = 0; read < MAX_READ && stored.hasNext(); read++) {
            Optional<MaintenanceQueueEntry> entry = decode(stored.next(), failures);
            boolean isPartition =
                    entry.filter(PartitionMaintenanceTask.class::isInstance).isPresent();
            if (!isPartition || partitions < MAX_PARTITIONS) {
                entry.ifPresent(due::add);
            }
            partitions += isPartition ? 1 : 0;
        }
        return due;
    }

    private static Optional<MaintenanceQueueEntry> decode(
            ItemQueryResult.ItemWithKey stored, MaintenanceFailureLog failures) {
        try {
            return Optional.of(MaintenanceQueueEntry.decode(stored.key(), stored.item()));
        } catch (UnreadableItemException | IllegalArgumentException e) {
            failures.failed(Optional.empty(), "due entry " + stored.key().sortKey(), e);
            return Optional.empty();
        }
    }

    /** Reschedules the transactional id for {@code next}, or deletes its queue entry if {@code next} is empty. */
    void replace(TransactionMaintenanceTask entry, Optional<Instant> next) {
        replace(List.of(entry), next.map(time -> new TransactionMaintenanceTask(entry.id(), time)));
    }

    /**
     * Writes the new queue entry before deleting the old ones. Otherwise a crash in between would lose the scheduled
     * work.
     */
    <E extends MaintenanceQueueEntry> void replace(List<E> entries, Optional<E> next) {
        if (!next.map(List::of).equals(Optional.of(entries))) {
            next.ifPresent(this::put);
            entries.stream().filter(entry -> !next.equals(Optional.of(entry))).forEach(this::delete);
        }
    }

    void put(MaintenanceQueueEntry entry) {
        items.put(entry.key(), entry.encode(), List.of());
    }

    void delete(MaintenanceQueueEntry entry) {
        items.delete(entry.key(), List.of());
    }

    /** Deletes the entry. Of several runs that try this, only one gets true. */
    boolean take(MaintenanceQueueEntry entry) {
        return items.delete(entry.key(), List.of(ItemFormatVersion.currentCondition()))
                instanceof ConditionalWriteResult.Applied;
    }
}
