package io.tidemark.maintenance;

import io.tidemark.layout.PartitionMaintenanceTask;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicName;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** A partition with those of its queue entries that one maintenance run handles. Used by one thread at a time. */
final class QueuedPartition {
    /** The oldest entries come first. Partitions that are due together have the order of their batches in an object. */
    private static final Comparator<PartitionMaintenanceTask> ORDER = Comparator.comparing(PartitionMaintenanceTask::at)
            .<UUID>thenComparing(entry -> entry.partition().topic().value())
            .thenComparingInt(entry -> entry.partition().partition());

    private final MaintenanceQueue queue;
    private final PartitionMaintenanceTask oldest;
    private final List<PartitionMaintenanceTask> entries = new ArrayList<>();
    private boolean isClaimed;

    private QueuedPartition(MaintenanceQueue queue, PartitionMaintenanceTask oldest) {
        this.queue = queue;
        this.oldest = oldest;
    }

    /** Returns each partition of these entries once, in the order in which a run handles them. */
    static List<QueuedPartition> of(MaintenanceQueue queue, List<PartitionMaintenanceTask> entries) {
        Map<PartitionId, QueuedPartition> partitions = new LinkedHashMap<>();
        for (PartitionMaintenanceTask entry : entries.stream().sorted(ORDER).toList()) {
            partitions
                    .computeIfAbsent(entry.partition(), any -> new QueuedPartition(queue, entry))
                    .entries
                    .add(entry);
        }
        return List.copyOf(partitions.values());
    }

    TopicName topic() {
        return oldest.topic();
    }

    PartitionId id() {
        return oldest.partition();
    }

    boolean isClaimed() {
        return isClaimed;
    }

    /**
     * Hides the partition from other runs, by replacing its entries with one for a later time. If this run crashes,
     * the partition is due again at that time.
     *
     * @param until should be a time that no other entry has, because this run will delete the entry
     * @return false if another run has taken the oldest entry first
     */
    boolean claim(Instant until) {
        PartitionMaintenanceTask claim = PartitionMaintenanceTask.exactly(topic(), id(), until);
        List<PartitionMaintenanceTask> later = List.copyOf(entries.subList(1, entries.size()));
        entries.add(claim);
        isClaimed = true;
        queue.put(claim);
        if (!queue.take(oldest)) {
            queue.delete(claim);
            entries.clear();
            isClaimed = false;
            return false;
        }
        queue.deleteAll(later);
        entries.retainAll(List.of(claim));
        return true;
    }

    /** Gives a claimed partition its old place in the queue. */
    void release() {
        if (isClaimed) {
            replace(Optional.of(oldest));
        }
    }

    /**
     * Moves the partition back in the queue after its maintenance has failed or was not finished. The next maintenance
     * run then handles other waiting partitions first.
     */
    void postpone(Instant now) {
        PartitionMaintenanceTask later = PartitionMaintenanceTask.notAfter(topic(), id(), now);
        if (isClaimed || later.at().isAfter(oldest.at())) {
            replace(Optional.of(later));
        }
    }

    /** Replaces the entries by {@code next}, or only deletes them. */
    void replace(Optional<PartitionMaintenanceTask> next) {
        queue.replace(entries, next);
    }
}
