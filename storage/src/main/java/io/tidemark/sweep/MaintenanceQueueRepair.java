package io.tidemark.sweep;

import io.tidemark.layout.BatchLocationsCursor;
import io.tidemark.layout.MaintenanceQueueEntry;
import io.tidemark.layout.PartitionHead;
import io.tidemark.layout.PartitionMaintenanceTask;
import io.tidemark.layout.TransactionItem;
import io.tidemark.layout.TransactionMaintenanceTask;
import io.tidemark.layout.UnreadableItemException;
import io.tidemark.partition.IdleProducerStore;
import io.tidemark.producer.TransactionalId;
import io.tidemark.store.ItemIterator;
import io.tidemark.store.ItemQueryResult;
import io.tidemark.store.ItemRangeQuery;
import io.tidemark.store.ItemStore;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicConfig;
import io.tidemark.transaction.ExpiredTransactionCleaner;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds missing entries to the maintenance queue. This queue lists the partitions and transactional ids that maintenance
 * must check. An entry is missing if a process crashed before writing it.
 *
 * <p>Runs as part of the daily {@link OrphanObjectSweep}, with a new instance each time. Used by one thread.
 */
final class MaintenanceQueueRepair {
    /**
     * Maximum number of maintenance queue entries that one sweep restores. An entry is missing if a process crashed
     * before writing it. Later sweeps restore the rest.
     */
    static final int MAX_RESTORED = 10_000;

    /**
     * Maximum number of existing maintenance queue entries to keep in memory. This class uses them to find out which
     * entries are missing. If the queue is longer, a partition may get a second entry, which does no harm.
     */
    private static final int MAX_QUEUED = 1_000_000;

    private static final int ENTRIES_PER_QUERY = 500;
    private static final Instant END_OF_TIME = Instant.ofEpochMilli(Long.MAX_VALUE);

    private static final Logger LOG = LoggerFactory.getLogger(MaintenanceQueueRepair.class);

    private final ItemStore items;
    private final Instant now;
    private final Map<PartitionId, Instant> queuedPartitions = new HashMap<>();
    private final Map<TransactionalId, Instant> queuedTransactions = new HashMap<>();
    private int restored;

    MaintenanceQueueRepair(ItemStore items, Instant now) {
        this.items = items;
        this.now = now;
    }

    /**
     * Reads which partitions and transactional ids are already in the maintenance queue. Call this before the methods
     * that add missing entries.
     */
    void readQueue() {
        for (int shard = 0; shard < PartitionMaintenanceTask.SHARDS; shard++) {
            ItemIterator stored =
                    new ItemIterator(items, PartitionMaintenanceTask.due(shard, END_OF_TIME, ENTRIES_PER_QUERY));
            while (queuedPartitions.size() + queuedTransactions.size() < MAX_QUEUED && stored.hasNext()) {
                readEntry(stored.next());
            }
        }
    }

    /**
     * Notes that a partition or transactional id is already in the maintenance queue, to avoid adding it twice. Skips
     * an unreadable queue entry.
     */
    private void readEntry(ItemQueryResult.ItemWithKey stored) {
        MaintenanceQueueEntry entry;
        try {
            entry = MaintenanceQueueEntry.decode(stored.key(), stored.item());
        } catch (UnreadableItemException | IllegalArgumentException e) {
            LOG.error("cannot read an entry of the maintenance queue, key={}", stored.key(), e);
            return;
        }
        switch (entry) {
            case PartitionMaintenanceTask partition ->
                queuedPartitions.merge(partition.partition(), partition.at(), BinaryOperator.minBy(Instant::compareTo));
            case TransactionMaintenanceTask transaction ->
                queuedTransactions.merge(transaction.id(), transaction.at(), BinaryOperator.minBy(Instant::compareTo));
        }
    }

    /** Adds the partition to the maintenance queue, if it needs maintenance and is not in the queue. */
    void restorePartition(ReferencedObjectFinder.CheckedPartition checked) {
        if (restored == MAX_RESTORED || checked.topic().deleting() || !lacksEntry(checked)) {
            return;
        }
        PartitionMaintenanceTask entry =
                PartitionMaintenanceTask.notBefore(checked.topic().name(), checked.partition(), now);
        items.put(entry.key(), entry.encode(), List.of());
        restored++;
    }

    /** An entry from before a migration may wait for a retention of years. Work that is due does not wait for that. */
    private boolean lacksEntry(ReferencedObjectFinder.CheckedPartition checked) {
        Instant queued = queuedPartitions.get(checked.partition());
        return queued == null
                ? checked.isDue() || needsMaintenance(checked)
                : checked.isDue() && queued.isAfter(now.plus(OrphanObjectSweep.EVERY));
    }

    private boolean needsMaintenance(ReferencedObjectFinder.CheckedPartition checked) {
        PartitionHead head = checked.head();
        PartitionHead.Offsets offsets = head.offsets();
        TopicConfig config = checked.topic().config();
        boolean hasRetention = config.retentionTime().isPresent()
                || config.retentionSizeBytes().isPresent();
        return checked.hasObsoleteItems()
                || head.timeIndex().indexVersion() == 0
                || !head.tail().isEmpty()
                || Math.max(offsets.low(), offsets.merged()) < offsets.sealed()
                || (config.isCompacted() && offsets.cleaned() < offsets.merged())
                || (hasRetention && offsets.low() < offsets.high())
                || IdleProducerStore.hasTooManyProducers(head)
                || head.fencing().offloadedBelow() > 0
                || BatchLocationsCursor.firstUnchecked(items, checked.partition(), head, config) < offsets.merged();
    }

    /**
     * Makes sure that maintenance checks each transactional id on time, for example when its transaction times out.
     * Adds a queue entry if the id has none for that time or earlier.
     */
    void restoreTransactions() {
        for (ItemRangeQuery range : TransactionItem.ranges(ENTRIES_PER_QUERY)) {
            ItemIterator stored = new ItemIterator(items, range);
            while (restored < MAX_RESTORED && stored.hasNext()) {
                restoreTransaction(stored.next());
            }
        }
    }

    private void restoreTransaction(ItemQueryResult.ItemWithKey stored) {
        try {
            TransactionItem item = TransactionItem.decode(stored.key(), stored.item());
            Instant due = ExpiredTransactionCleaner.nextCheck(item);
            Optional<Instant> queued = Optional.ofNullable(queuedTransactions.get(item.id()));
            if (queued.isPresent() && !queued.get().isAfter(due)) {
                return;
            }
            TransactionMaintenanceTask entry = new TransactionMaintenanceTask(item.id(), due);
            items.put(entry.key(), entry.encode(), List.of());
            restored++;
        } catch (UnreadableItemException | IllegalArgumentException e) {
            LOG.error("cannot read a transactional id, key={}", stored.key(), e);
        }
    }

    int restored() {
        return restored;
    }
}
