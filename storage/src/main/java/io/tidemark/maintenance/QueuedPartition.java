package io.tidemark.maintenance;

import io.tidemark.layout.PartitionMaintenanceTask;
import io.tidemark.topic.PartitionId;
import io.tidemark.topic.TopicName;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;

/** A partition with those of its queue entries that one maintenance run handles. Used by one thread at a time. */
final class QueuedPartition {
    /** The oldest entries come first. Partitions that are due together have the order of their batches in an object. */
    private static final Comparator<PartitionMaintenanceTask> ORDER = Comparator.comparing(PartitionMaintenanceTask::at)
            .<UUID>thenComparing(entry -> entry.partition().topic().value())
            .thenComparingInt(entry -> entry.partition().partition());

    private final MaintenanceQueue queue;
    private final PartitionMaintenanceTask oldest;

    /** A claim comes first. */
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
                    .computeIfAbsent(entry.partition(), _ -> new QueuedPartition(queue, entry))
                    .entries
                    .add(entry);
        }
        return List.copyOf(partitions.values());
    }

    /**
     * Cuts partitions into groups, oldest first. Runs that read the queue at different moments should cut it alike.
     *
     * <p>With a size of 32, partitions 0 to 31 of a topic are one group if all are due, and so are 32 to 63. The others
     * are counted from the end of the queue, because runs shorten it at its front.
     */
    static List<List<QueuedPartition>> groupsOf(List<QueuedPartition> partitions, int size) {
        Function<QueuedPartition, PartitionId> block =
                queued -> new PartitionId(queued.id().topic(), queued.id().partition() / size);
        Map<PartitionId, List<QueuedPartition>> blocks =
                partitions.stream().collect(Collectors.groupingBy(block, HashMap::new, Collectors.toList()));
        blocks.values().removeIf(members -> members.size() < size);
        List<List<QueuedPartition>> groups = new ArrayList<>(blocks.values());
        List<QueuedPartition> others = partitions.stream()
                .filter(queued -> !blocks.containsKey(block.apply(queued)))
                .toList();
        for (int to = others.size(); to > 0; to -= size) {
            groups.add(others.subList(Math.max(0, to - size), to));
        }
        // The last member counts. Otherwise a slow partition would keep its position through its neighbours.
        groups.sort(Comparator.<List<QueuedPartition>, Instant>comparing(
                        group -> group.getLast().oldest.at())
                .thenComparing(group -> group.get(0).oldest, ORDER));
        return groups;
    }

    TopicName topic() {
        return oldest.topic();
    }

    PartitionId id() {
        return oldest.partition();
    }

    boolean isStillQueued() {
        return queue.has(oldest);
    }

    /**
     * Hides the partition from other runs, by replacing its oldest entry with one for a later time. If this run crashes,
     * the partition is due again at that time.
     *
     * @param until should be a time that no other entry has, because this run will delete the entry
     * @return false if another run has taken the oldest entry first
     */
    boolean claim(Instant until) {
        PartitionMaintenanceTask claim = PartitionMaintenanceTask.exactly(topic(), id(), until);
        entries.add(0, claim);
        isClaimed = true;
        queue.putClaim(claim);
        if (!queue.take(oldest)) {
            queue.delete(claim);
            entries.clear();
            isClaimed = false;
            return false;
        }
        entries.remove(oldest);
        return true;
    }

    /** Gives a claimed partition its old position in the queue. */
    void release() {
        if (isClaimed) {
            queue.replace(entries.subList(0, 1), Optional.of(oldest));
        }
    }

    /**
     * Moves the partition back in the queue after its maintenance has failed or was not finished. The next maintenance
     * run then handles other waiting partitions first.
     */
    void postpone(Instant now) {
        PartitionMaintenanceTask later = PartitionMaintenanceTask.notAfter(topic(), id(), now);
        if (isClaimed && entries.contains(oldest)) {
            // The claim has failed, and its deletion of the oldest entry may still arrive. So that key is of no use.
            later = PartitionMaintenanceTask.exactly(topic(), id(), oldest.at().plusMillis(1));
        }
        if (isClaimed || later.at().isAfter(oldest.at())) {
            replace(Optional.of(later));
        }
    }

    /** Replaces the entries by {@code next}, or only deletes them. */
    void replace(Optional<PartitionMaintenanceTask> next) {
        queue.replace(entries, next);
    }
}
