package io.tidemark.maintenance;

import io.tidemark.layout.ItemFormatVersion;
import io.tidemark.layout.MaintenanceQueueEntry;
import io.tidemark.layout.PartitionMaintenanceTask;
import io.tidemark.layout.TransactionMaintenanceTask;
import io.tidemark.store.ConditionalWriteResult;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemStore;
import io.tidemark.topic.PartitionId;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Queue of the partitions and transactional ids that need maintenance. Reading an entry does not remove it: the entry
 * stays in the queue until maintenance replaces or deletes it. Thread-safe.
 */
final class MaintenanceQueue {
    /**
     * How many of a partition's entries a run still deletes after its time is over. Leaving the rest is harmless,
     * because they only cause another visit.
     */
    private static final int MAX_LATE_DELETES = 100;

    private final ItemStore items;
    private final BooleanSupplier isOver;

    MaintenanceQueue(ItemStore items) {
        this(items, () -> false);
    }

    private MaintenanceQueue(ItemStore items, BooleanSupplier isOver) {
        this.items = items;
        this.isOver = isOver;
    }

    /** Returns a view of this queue that limits its deletes once the run's time is over. */
    MaintenanceQueue within(MaintenanceTimeLimits time) {
        return new MaintenanceQueue(items, time::isOverForPartitions);
    }

    DueEntries due(Instant now, MaintenanceFailureLog failures) {
        return new DueEntries(items, now, failures);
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
            deleteAll(entries.stream()
                    .filter(entry -> !next.equals(Optional.of(entry)))
                    .toList());
        }
    }

    void deleteAll(List<? extends MaintenanceQueueEntry> entries) {
        for (int i = 0; i < entries.size() && (i < MAX_LATE_DELETES || !isOver.getAsBoolean()); i++) {
            delete(entries.get(i));
        }
    }

    boolean has(MaintenanceQueueEntry entry) {
        return items.get(entry.key()).isPresent();
    }

    void put(MaintenanceQueueEntry entry) {
        items.put(entry.key(), entry.encode(), List.of());
    }

    void putClaim(PartitionMaintenanceTask claim) {
        items.put(claim.key(), claim.encodeAsClaim(), List.of());
    }

    /** Returns the partitions of a shard whose claims end between these times. */
    Set<PartitionId> claimed(String shardKey, Instant after, Instant before) {
        Set<PartitionId> claimed = new HashSet<>();
        new ItemIterator(items, PartitionMaintenanceTask.between(shardKey, after, before, DueEntries.ENTRIES_PER_QUERY))
                .forEachRemaining(entry -> {
                    if (PartitionMaintenanceTask.isClaim(entry.item())) {
                        claimed.add(PartitionMaintenanceTask.decode(entry.key(), entry.item())
                                .partition());
                    }
                });
        return claimed;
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
